package io.nexus.statemachine.ratis;

import io.nexus.statemachine.command.Batch;
import io.nexus.statemachine.model.Invariant.InvariantBrokenException;
import java.io.IOException;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Implements the storage-independent part of Ratis' state machine contract. Only this JVM proposes batches, reads
 * bypass Ratis, and leader changes and log failures are forwarded to {@link GroupHooks}.
 */
public abstract class LogOnlyStateMachine implements StateMachine, StateMachine.EventApi, StateMachine.LeaderEventApi {
    private final int segment;
    private final GroupHooks hooks;
    private final LifeCycle lifeCycle = new LifeCycle(getClass().getSimpleName());
    private final SyncedLog syncedLog = new SyncedLog();
    private volatile @Nullable RaftServer server;
    private volatile @Nullable RaftGroupId groupId;
    private volatile boolean stopped;
    private volatile boolean closeExpected;

    LogOnlyStateMachine(int segment, GroupHooks hooks) {
        this.segment = segment;
        this.hooks = hooks;
    }

    /** Returns the reason for rejecting a proposal, or null if the batch may be proposed now. */
    abstract @Nullable String rejectionReason(Batch batch);

    @Override
    public void initialize(RaftServer raftServer, RaftGroupId id, RaftStorage storage) throws IOException {
        server = raftServer;
        groupId = id;
        lifeCycle.setName(id.toString());
        syncedLog.open(storage.getStorageDir().getCurrentDir().toPath());
        DurableVoteFile.install(storage, cause -> {
            if (!isClosing()) { // The directory of a removed group may be gone already.
                hooks.fatal(segment, cause);
            }
        });
    }

    final LifeCycle lifeCycle() {
        return lifeCycle;
    }

    @Override
    public final LifeCycle.State getLifeCycleState() {
        return lifeCycle.getCurrentState();
    }

    /**
     * Returns true once Ratis has started to close the group. This must be polled, because Ratis notifies the state
     * machine only after the updater thread has ended.
     */
    final boolean isDivisionClosing() {
        try {
            return !division().getInfo().isAlive();
        } catch (IOException e) {
            return true; // the server no longer has this group
        }
    }

    /** Returns whether the log is on disk up to this index. */
    final boolean isSynced(long index) {
        try {
            return index <= SyncedLog.end(division());
        } catch (IOException e) {
            return true; // the server no longer has this group, and closes its log
        }
    }

    private RaftServer.Division division() throws IOException {
        return Objects.requireNonNull(server).getDivision(Objects.requireNonNull(groupId));
    }

    /** Resets the tracking of synced entries. Must be called when a snapshot has replaced the log. */
    final void logRestarted() {
        syncedLog.restart();
    }

    @Override
    public final DataApi data() {
        return syncedLog;
    }

    /* --------------- proposals --------------- */

    @Override
    public final TransactionContext startTransaction(RaftClientRequest request) {
        Message message = request.getMessage();
        TransactionContext context = TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .setLogData(message.getContent())
                .setStateMachineContext(message)
                .build();
        if (!(message instanceof BatchMessage batch)) {
            return context.setException(new IOException("only the local node may propose batches"));
        }
        String rejection = rejectionReason(batch.batch());
        if (rejection != null) {
            return context.setException(new IOException(rejection));
        }
        batch.started();
        return context;
    }

    /** Ratis also cancels an appended entry if it loses leadership at that moment; that entry may still commit. */
    @Override
    public final TransactionContext cancelTransaction(TransactionContext context) {
        if (context.getStateMachineContext() instanceof BatchMessage batch && context.getLogEntry() == null) {
            batch.cancelled();
        }
        return context;
    }

    /** Never rejects, because Ratis leaks the permit of a request that is rejected here. */
    @Override
    public final TransactionContext preAppendTransaction(TransactionContext context) {
        return context;
    }

    @Override
    public final TransactionContext applyTransactionSerial(TransactionContext context) {
        return context;
    }

    /* --------------- reads --------------- */

    @Override
    public final CompletableFuture<Message> query(Message request) {
        return CompletableFuture.failedFuture(new IOException("reads through Ratis are not supported"));
    }

    @Override
    public final CompletableFuture<Message> queryStale(Message request, long minIndex) {
        return query(request);
    }

    /* --------------- events --------------- */

    @Override
    public final void notifyLeaderChanged(RaftGroupMemberId member, @Nullable RaftPeerId leader) {
        hooks.leaderChanged(segment, leader == null ? null : leader.toString());
    }

    @Override
    public final void notifyNotLeader(Collection<TransactionContext> pending) {
        hooks.notLeader(segment);
    }

    /** After a disk failure the log rejects all entries, although the group still reports that it is running. */
    @Override
    public final void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        hooks.fatal(segment, cause);
    }

    /* --------------- shutdown --------------- */

    /** Returns true once the group has stopped applying entries on this node. Does not block. */
    public final boolean stopped() {
        return stopped;
    }

    final void stop() {
        stopped = true;
    }

    /** Marks the coming shutdown as intentional, so that it is not reported as a failure. */
    final void expectClose() {
        closeExpected = true;
    }

    final boolean isClosing() {
        return closeExpected || isDivisionClosing();
    }

    /**
     * Stops the group if an invariant is broken, or the whole node after any other failure. Throws unless the group is
     * already closing.
     */
    final void failed(Throwable cause) {
        stopped = true;
        if (cause instanceof InvariantBrokenException) {
            hooks.groupStopped(segment, cause);
        } else {
            hooks.fatal(segment, cause);
        }
        if (isClosing()) {
            return; // the Ratis updater would spin forever if it failed while its group is closing
        }
        // An exception on the updater thread closes the group, whereas Ratis would only log a failed future.
        throw new IllegalStateException("segment " + segment + " stopped", cause);
    }

    /** Called after the group has closed: on request, after a long JVM pause, or on removal from the group. */
    @Override
    public final void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
        if (closeExpected || stopped) {
            return;
        }
        if (allServer) {
            hooks.fatal(segment, new IllegalStateException("Ratis closed its server by itself"));
        } else {
            stopped = true;
            hooks.groupStopped(segment, new IllegalStateException("this node is no longer a member of the group"));
        }
    }
}
