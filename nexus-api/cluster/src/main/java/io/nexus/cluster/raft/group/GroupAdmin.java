package io.nexus.cluster.raft.group;

import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.raft.HostedGroup;
import io.nexus.cluster.raft.log.RaftGroupDirectory;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.ratis.GroupIds;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, reconfigures and removes Raft groups by sending admin requests to the Ratis server in this JVM. Some
 * requests block, so all of them start one at a time on a dedicated thread. A long operation, such as waiting for a new
 * replica to catch up, does not occupy that thread. Thread-safe.
 */
final class GroupAdmin implements AutoCloseable {
    static final long TRANSFER_TIMEOUT_MILLIS = 2_500;
    private static final Logger LOG = LoggerFactory.getLogger(GroupAdmin.class);
    private static final long SNAPSHOT_TIMEOUT_MILLIS = 60_000;
    private static final long RECONFIGURATION_TIMEOUT_SECONDS = 60;

    private final RaftServer server;
    private final RaftGroupDirectory directory;
    private final IntFunction<RaftGroupId> groupIds;
    private final RatisRequestIds ids;
    private final ExecutorService thread = Threads.daemons("raft-group-changes").fixedPool(1);

    /**
     * @param groupIds returns the id of the segment's running Raft group, or else the id that a new one should have
     */
    GroupAdmin(
            RaftServer server, RaftGroupDirectory directory, IntFunction<RaftGroupId> groupIds, RatisRequestIds ids) {
        this.server = server;
        this.directory = directory;
        this.groupIds = groupIds;
        this.ids = ids;
    }

    /**
     * Bootstraps a Raft group. The future completes only when the initial configuration is on disk. Ratis would store
     * it with the first log entry, so a replica that crashed before that entry would restart without peers and wait
     * forever.
     *
     * @param beforeClose called before a half-created replica is closed and started again
     */
    CompletableFuture<Void> bootstrap(RaftGroupId id, List<NodeEntry> members, Runnable beforeClose) {
        RaftGroup group =
                RaftGroup.valueOf(id, members.stream().map(GroupAdmin::peer).toList());
        return onThread(() -> {
            requireNoOtherIncarnation(id);
            boolean running = isRunning(group.getGroupId());
            boolean hasMembers = running && hasMembers(group.getGroupId());
            if (running && !hasMembers) {
                // The node crashed after creating the directory and before saving the configuration. The term and vote
                // in that directory must survive, so only the division is recreated.
                beforeClose.run();
                expectSuccess(server.groupManagement(GroupManagementRequest.newRemove(
                        ids.client(), server.getId(), ids.next(), group.getGroupId(), false, false)));
            }
            if (!hasMembers) {
                add(group, !Files.exists(directory.of(group.getGroupId())));
            }
            directory.saveInitialConfiguration(group);
        });
    }

    private boolean hasMembers(RaftGroupId group) throws IOException {
        return !server.getDivision(group).getRaftConf().getCurrentPeers().isEmpty();
    }

    /** Starts a replica with an empty configuration, unless the Raft group is already running. */
    CompletableFuture<Void> createEmpty(RaftGroupId id) {
        return onThread(() -> {
            requireNoOtherIncarnation(id);
            if (!isRunning(id)) {
                add(RaftGroup.valueOf(id), !Files.exists(directory.of(id)));
            }
        });
    }

    /** Two Raft groups of one segment would write to the same rows. */
    private void requireNoOtherIncarnation(RaftGroupId id) throws IOException {
        RaftGroupId current = id(GroupIds.segment(id));
        if (!current.equals(id) && isRunning(current)) {
            throw new IOException("incarnation " + GroupIds.incarnation(current) + " of segment " + GroupIds.segment(id)
                    + " is still running on this node");
        }
    }

    /** Starts a closed replica again from its directory. The caller runs {@link #onThread}. */
    void reopen(RaftGroupId group) throws IOException {
        expectSuccess(server.groupManagement(
                GroupManagementRequest.newRemove(ids.client(), server.getId(), ids.next(), group, false, false)));
        add(RaftGroup.valueOf(group), false);
    }

    private void add(RaftGroup group, boolean format) throws IOException {
        expectSuccess(server.groupManagement(
                GroupManagementRequest.newAdd(ids.client(), server.getId(), ids.next(), group, format)));
    }

    /**
     * Removes this node's replica and deletes its directory.
     *
     * @param beforeClose called before the replica is closed
     */
    CompletableFuture<Void> remove(int segment, Runnable beforeClose) {
        return onThread(() -> {
            RaftGroupId removed = id(segment);
            beforeClose.run();
            if (isRunning(removed)) {
                expectSuccess(server.groupManagement(GroupManagementRequest.newRemove(
                        ids.client(), server.getId(), ids.next(), removed, true, false)));
            }
        });
    }

    CompletableFuture<Void> transfer(int segment, String nodeId, long timeoutMillis) {
        RaftPeerId target = RaftPeerId.valueOf(nodeId);
        return submit(() -> server.transferLeadershipAsync(new TransferLeadershipRequest(
                        ids.client(), server.getId(), id(segment), ids.next(), target, timeoutMillis)))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        releaseStuckTransfer(segment, failure);
                    }
                });
    }

    /**
     * Makes the leader step down after a transfer that failed before it started. Ratis 3.3.0 does not reset the
     * "stepping down" state in that case, so the leader would refuse writes forever.
     */
    private void releaseStuckTransfer(int segment, Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        if (!message.contains("NULL_") && !message.contains("COMPLETED_EXCEPTIONALLY")) {
            return;
        }
        LOG.atWarn()
                .addKeyValue("segment", segment)
                .setCause(failure)
                .log("Leadership transfer failed to start; stepping down");
        var unused = submit(() -> server.transferLeadershipAsync(new TransferLeadershipRequest(
                ids.client(), server.getId(), id(segment), ids.next(), null, TRANSFER_TIMEOUT_MILLIS)));
    }

    CompletableFuture<Void> snapshot(int segment) {
        return submit(() -> server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                ids.client(), server.getId(), id(segment), ids.next(), SNAPSHOT_TIMEOUT_MILLIS, 1)));
    }

    /**
     * Replaces a voting replica. Ratis allows a single step only if more replicas stay than join, so a group of two
     * first adds the new replica and then removes the old one. Each step is a compare-and-set, because an earlier
     * attempt may have committed without a response.
     */
    CompletableFuture<Void> replace(HostedGroup group, String oldNodeId, NodeEntry replacement) {
        List<RaftPeer> current = group.peers();
        boolean hasOld = contains(current, oldNodeId);
        boolean hasNew = contains(current, replacement.nodeId());
        if (!hasOld && hasNew) {
            return CompletableFuture.completedFuture(null);
        }
        if (!hasOld) {
            return refuse("node " + oldNodeId + " is not a voting replica of segment " + group.segment());
        }
        if (current.size() == 1) {
            return refuse("segment " + group.segment()
                    + " has only one voting replica, so no other replica could supply its log");
        }
        if (oldNodeId.equals(server.getId().toString())) {
            return transferAndRefuse(group, oldNodeId, current);
        }
        List<RaftPeer> target = new ArrayList<>(current);
        target.removeIf(peer -> peer.getId().toString().equals(oldNodeId));
        if (hasNew) {
            return setConfiguration(group, current, target);
        }
        target.add(peer(replacement));
        if (current.size() > 2) {
            return setConfiguration(group, current, target);
        }
        List<RaftPeer> both = new ArrayList<>(current);
        both.add(peer(replacement));
        return setConfiguration(group, current, both).thenCompose(added -> setConfiguration(group, both, target));
    }

    /** Adds one voting replica. Ratis refuses a change in which more replicas join than stay. */
    CompletableFuture<Void> add(HostedGroup group, NodeEntry node) {
        List<RaftPeer> current = group.peers();
        if (contains(current, node.nodeId())) {
            return CompletableFuture.completedFuture(null);
        }
        List<RaftPeer> target = new ArrayList<>(current);
        target.add(peer(node));
        return setConfiguration(group, current, target);
    }

    /** Removes one voting replica. Refuses to remove the leader, which would close its own replica in mid-operation. */
    CompletableFuture<Void> removeMember(HostedGroup group, String nodeId) {
        List<RaftPeer> current = group.peers();
        if (!contains(current, nodeId)) {
            return CompletableFuture.completedFuture(null);
        }
        if (nodeId.equals(server.getId().toString())) {
            return refuse("this node leads segment " + group.segment() + " and must transfer leadership first");
        }
        List<RaftPeer> target = new ArrayList<>(current);
        target.removeIf(peer -> peer.getId().toString().equals(nodeId));
        return setConfiguration(group, current, target);
    }

    private CompletableFuture<Void> transferAndRefuse(HostedGroup group, String self, List<RaftPeer> current) {
        String other = current.stream()
                .map(peer -> peer.getId().toString())
                .filter(id -> !id.equals(self))
                .findFirst()
                .orElseThrow();
        return transfer(group.segment(), other, TRANSFER_TIMEOUT_MILLIS)
                .thenCompose(done -> refuse("this node has transferred the leadership of segment " + group.segment()
                        + "; retry on node " + other));
    }

    private CompletableFuture<Void> setConfiguration(HostedGroup group, List<RaftPeer> from, List<RaftPeer> to) {
        SetConfigurationRequest.Arguments arguments = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(from)
                .setServersInNewConf(to)
                .build();
        LOG.atInfo()
                .addKeyValue("segment", group.segment())
                .addKeyValue("from", from)
                .addKeyValue("to", to)
                .log("Changing the Raft configuration");
        return submit(() -> server.setConfigurationAsync(new SetConfigurationRequest(
                        ids.client(), server.getId(), id(group.segment()), ids.next(), arguments)))
                .orTimeout(RECONFIGURATION_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        thread.shutdown();
    }

    /** Runs blocking work on the admin thread. */
    CompletableFuture<Void> onThread(Work work) {
        return submit(() -> {
            work.run();
            return CompletableFuture.completedFuture(null);
        });
    }

    /** Sends a request from the admin thread. The future completes when Ratis responds. */
    private CompletableFuture<Void> submit(Request request) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        try {
            thread.execute(() -> {
                try {
                    var unused = request.send().whenComplete((reply, failure) -> complete(done, reply, failure));
                } catch (IOException | RuntimeException e) {
                    done.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException closed) {
            done.completeExceptionally(closed);
        }
        return done;
    }

    /**
     * Completes the future with the result of a request.
     *
     * @param reply null if the request failed or has no reply
     */
    private static void complete(
            CompletableFuture<Void> done, @Nullable RaftClientReply reply, @Nullable Throwable failure) {
        if (failure != null) {
            done.completeExceptionally(failure);
        } else if (reply != null && !reply.isSuccess()) {
            done.completeExceptionally(reply.getException());
        } else {
            done.complete(null);
        }
    }

    @FunctionalInterface
    interface Work {
        void run() throws IOException;
    }

    @FunctionalInterface
    private interface Request {
        CompletableFuture<@Nullable RaftClientReply> send() throws IOException;
    }

    private static void expectSuccess(RaftClientReply reply) throws IOException {
        if (!reply.isSuccess()) {
            throw reply.getException();
        }
    }

    private static CompletableFuture<Void> refuse(String reason) {
        return CompletableFuture.failedFuture(new IOException(reason));
    }

    private static boolean contains(List<RaftPeer> peers, String nodeId) {
        return peers.stream().anyMatch(peer -> peer.getId().toString().equals(nodeId));
    }

    static RaftPeer peer(NodeEntry node) {
        return RaftPeer.newBuilder()
                .setId(node.nodeId())
                .setAddress(node.raftAddr())
                .build();
    }

    private boolean isRunning(RaftGroupId group) {
        for (RaftGroupId id : server.getGroupIds()) {
            if (id.equals(group)) {
                return true;
            }
        }
        return false;
    }

    private RaftGroupId id(int segment) {
        return groupIds.apply(segment);
    }
}
