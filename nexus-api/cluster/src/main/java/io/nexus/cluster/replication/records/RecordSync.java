package io.nexus.cluster.replication.records;

import io.grpc.Channel;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.peer.v1.RecordFollow;
import io.nexus.cluster.peer.v1.RecordFrame;
import io.nexus.cluster.replication.records.RecordFetches.Scope;
import io.nexus.crdt.CorruptBytesException;
import io.nexus.crdt.records.Origin;
import io.nexus.crdt.records.RecordReplica;
import io.nexus.crdt.records.Revision;
import io.nexus.crdt.records.RevisionCodec;
import io.nexus.crdt.records.Statement;
import io.nexus.crdt.records.VersionVector;
import io.nexus.statemachine.model.NodeEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the record writes of the other nodes to the local replica. It follows every peer for that peer's own writes.
 * Writes whose origin is unreachable or gone are fetched in bulk from any peer that has them, one transfer at a time.
 * All work runs on the writer thread.
 */
public final class RecordSync implements AutoCloseable, RecordFollower.Events {
    private static final Logger LOG = LoggerFactory.getLogger(RecordSync.class);
    private static final long TICK_MILLIS = 250;
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);
    /** A peer that is silent for this long counts as unavailable, so that completeness does not wait for it. */
    private static final long UNAVAILABLE_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The minimum pause after a write with a future timestamp. A busy peer with a fast clock always has a write that is
     * nearly due, and each retry costs both sides a new call.
     */
    private static final long MIN_DEFERRAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long RETRY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long FULL_MERGE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final int MAX_TOMBSTONES_PER_CLEANUP = 5_000;

    private final Records records;
    private final Peers peers;
    private final LongSupplier membershipAgeMillis;
    private final RecordMetrics metrics;
    private final long cleanupIntervalNanos;
    private final Map<String, RecordFollower> followers = new TreeMap<>();
    private final Map<String, Long> retryAtNanos = new HashMap<>();
    private final Map<String, Long> lastFullMergeNanos = new HashMap<>();
    private final RecordFetches fetches;

    private long warnedNanos = System.nanoTime() - WARNING_INTERVAL_NANOS;
    private long nextCleanupNanos = System.nanoTime();
    private volatile boolean closed;
    private volatile int followedCount;

    /**
     * Creates the synchronizer without starting it.
     *
     * @param membershipAgeMillis an upper bound on the age of the membership list, or -1 if it is unknown
     */
    public RecordSync(
            Records records,
            Peers peers,
            LongSupplier membershipAgeMillis,
            RecordMetrics metrics,
            RecordSettings settings) {
        this.records = records;
        this.peers = peers;
        this.membershipAgeMillis = membershipAgeMillis;
        this.metrics = metrics;
        this.fetches = new RecordFetches(records, peers, metrics, this::onTransferEnded);
        this.cleanupIntervalNanos = settings.syncInterval().toNanos();
        metrics.followed(() -> followedCount);
    }

    /**
     * Starts following the peers, and blocks until the membership list has been read once.
     *
     * @param bootstrapping the cluster is being bootstrapped, so the empty local replica is marked as having been complete
     */
    public void start(boolean bootstrapping) {
        CompletableFuture.runAsync(
                        () -> {
                            if (bootstrapping) {
                                records.incarnation().markComplete(records.replica());
                            }
                            tick();
                        },
                        records.thread())
                .join();
        records.thread().every(TICK_MILLIS, this::tick);
        records.redundancy().setCorrector(this::correct);
    }

    /** Stops replicating from peers. The local records stay readable and writable. */
    @Override
    public void close() {
        closed = true;
        records.thread().offer(() -> {
            followers.values().forEach(follower -> follower.close("the node is stopping"));
            followers.clear();
            fetches.close();
        });
    }

    private void tick() {
        if (closed) {
            return;
        }
        long now = System.nanoTime();
        long membershipAge = membershipAgeMillis.getAsLong(); // Read first, so that it bounds the age of the list.
        Set<String> members = peers.others().stream().map(NodeEntry::nodeId).collect(Collectors.toSet());
        for (RecordFollower follower : List.copyOf(followers.values())) {
            if (!members.contains(follower.peer())) {
                drop(follower, "the peer is no longer a cluster member", 0);
            } else if (now - follower.lastReceivedNanos() > IDLE_TIMEOUT_NANOS) {
                drop(follower, "the peer sent nothing within the timeout", 0);
            } else if (now - follower.lastReceivedNanos() > UNAVAILABLE_AFTER_NANOS) {
                records.freshness().markUnavailable(follower.peer());
            } else {
                follower.probe();
            }
        }
        members.forEach(this::follow);
        records.freshness()
                .updateMembers(members, membershipAge < 0 ? null : now - TimeUnit.MILLISECONDS.toNanos(membershipAge));
        updateFreshness();
        Set<UUID> reachable = followers.values().stream()
                .filter(follower -> follower.origin() != null)
                .map(follower -> UUID.fromString(follower.peer()))
                .collect(Collectors.toSet());
        followedCount = reachable.size();
        records.redundancy().update(records.replica().state().vector(), reachable, now);
        fetches.tick(now);
        Set<UUID> others = members.stream().map(UUID::fromString).collect(Collectors.toSet());
        records.incarnation().checkConfirmations(others);
        if (now - nextCleanupNanos >= 0) {
            nextCleanupNanos = now + cleanupIntervalNanos;
            cleanUp(others);
        }
    }

    private void updateFreshness() {
        RecordFreshness freshness = records.freshness();
        boolean wasComplete = freshness.complete();
        freshness.update(
                records.replica().state().vector(), records.incarnation().wasComplete());
        if (freshness.complete() && !wasComplete) {
            records.incarnation().markComplete(records.replica());
            LOG.atInfo().addKeyValue("records", records.state().live()).log("Record replica is complete");
        }
    }

    /**
     * Drops old tombstones, and rewrites as local writes the revisions of aborted transfers that their origin has lost.
     * Runs once per sync interval.
     */
    private void cleanUp(Set<UUID> others) {
        RecordReplica replica = records.replica();
        // A running transfer may still deliver a write older than a tombstone that would be dropped now.
        if (!fetches.isRunning()) {
            metrics.dropped(replica.collect(
                    others, MAX_TOMBSTONES_PER_CLEANUP, records.oldestProvisionalTimestamp(), records.now()));
            records.publish(replica.adopt(others, records.now()));
        }
    }

    /* --------------- following peers --------------- */

    private void follow(String peer) {
        boolean backingOff = retryAtNanos.getOrDefault(peer, Long.MIN_VALUE / 2) - System.nanoTime() > 0;
        Channel channel = peers.live(peer);
        if (followers.containsKey(peer) || backingOff || fetches.isPending(peer) || channel == null) {
            return;
        }
        RecordFollower follower = new RecordFollower(peer, records.thread(), this);
        followers.put(peer, follower);
        follower.open(
                channel,
                RecordFollow.newBuilder()
                        .setFrom(peers.selfId())
                        .setVector(
                                RecordSyncMapper.bytes(records.replica().state().vector()))
                        .build());
    }

    /**
     * Ends the Follow call to a peer.
     *
     * @param pauseNanos the delay before the peer is followed again. If it is positive, the peer counts as unavailable.
     */
    private void drop(RecordFollower follower, String reason, long pauseNanos) {
        LOG.atDebug()
                .addKeyValue("peer", follower.peer())
                .addKeyValue("cause", reason)
                .log("Stopped following a peer's records");
        follower.close(reason);
        if (pauseNanos > 0) {
            records.freshness().markUnavailable(follower.peer());
        }
        if (followers.remove(follower.peer(), follower)) {
            retryAtNanos.put(follower.peer(), System.nanoTime() + pauseNanos);
        }
    }

    @Override
    public void onEnded(RecordFollower from, @Nullable Throwable cause) {
        drop(from, String.valueOf(cause), RETRY_DELAY_NANOS);
    }

    @Override
    public void onFrame(RecordFollower from, RecordFrame frame) {
        try {
            if (frame.getTooOld()) {
                fetches.enqueue(from.peer(), Scope.MISSING);
                drop(from, "the peer's buffer no longer has the next write", 0);
                return;
            }
            if (frame.getWritesCount() > 0) {
                applyWrites(from, frame);
            }
            if (!frame.getState().isEmpty()) {
                Statement statement =
                        new Statement(UUID.fromString(from.peer()), RecordSyncMapper.state(frame.getState()));
                from.reportedState(records.replica().diverges(statement) ? null : statement);
                onPeerState(from.peer(), statement);
            }
            Statement reported = from.reportedState();
            if (frame.getAnswers() && reported != null) {
                records.freshness()
                        .onProbeResponse(
                                from.peer(), reported.state().vector(), frame.getComplete(), from.probeSentNanos());
                updateFreshness();
            }
        } catch (CorruptBytesException e) {
            onCorruptFrame(from, e);
        }
    }

    @Override
    public void onCorruptFrame(RecordFollower from, CorruptBytesException cause) {
        LOG.atWarn()
                .addKeyValue("peer", from.peer())
                .addKeyValue("cause", cause.getMessage())
                .log("Received corrupt records");
        drop(from, "the peer sent corrupt data", RETRY_DELAY_NANOS);
    }

    private void applyWrites(RecordFollower from, RecordFrame frame) {
        Origin origin = RevisionCodec.decodeOrigin(frame.getOrigin().toByteArray());
        List<Revision> writes = RecordSyncMapper.writes(frame);
        if (origin.equals(records.replica().self())
                || !writes.stream().allMatch(write -> write.dot().origin().equals(origin))) {
            throw new CorruptBytesException("The peer sent writes that are not its own.");
        }
        metrics.received(writes.size());
        switch (records.replica().tail(origin, frame.getPrev(), writes, records.now())) {
            case APPLIED -> {}
            case GAP -> drop(from, "the peer's writes have a gap", 0);
            case FUTURE -> defer(from, records.replica().dueInMillis(writes, records.now()));
        }
    }

    /**
     * Pauses a peer whose writes have future timestamps. The pause is as short as possible, because a local write to
     * the same record during the pause would lose against the deferred write although it was made later.
     */
    private void defer(RecordFollower from, long dueInMillis) {
        metrics.futureTimestamp(from.peer());
        long now = System.nanoTime();
        if (now - warnedNanos > WARNING_INTERVAL_NANOS) {
            warnedNanos = now;
            LOG.atWarn()
                    .addKeyValue("peer", from.peer())
                    .log("A peer's clock is ahead; its record writes are deferred until they are due");
        }
        long dueNanos = TimeUnit.MILLISECONDS.toNanos(dueInMillis);
        long pauseNanos = Math.max(MIN_DEFERRAL_NANOS, Math.min(dueNanos, RETRY_DELAY_NANOS));
        drop(from, "a write has a future timestamp", pauseNanos);
        records.thread().after(pauseNanos, this::tick);
    }

    /* --------------- peer state reports --------------- */

    private void onPeerState(String peer, Statement statement) {
        RecordReplica replica = records.replica();
        replica.heard(statement);
        records.redundancy().onPeerState(statement);
        if (replica.wasSetBack(statement)) {
            LOG.atWarn()
                    .addKeyValue("peer", peer)
                    .log("A peer has record writes from this node that are missing locally");
            records.renewIncarnation();
        } else {
            records.incarnation().confirm(statement.node());
        }
        if (replica.diverges(statement) && isFullMergeDue(peer)) {
            metrics.diverged();
            LOG.atError()
                    .addKeyValue("peer", peer)
                    .log("Record replicas differ despite identical writes; fetching all records from the peer");
            fetches.enqueue(peer, Scope.EVERYTHING);
            return;
        }
        VersionVector missing = replica.missing(statement);
        if (!missing.seqs().keySet().stream().allMatch(this::isFollowed)) {
            fetches.enqueue(peer, Scope.MISSING);
        }
    }

    private boolean isFullMergeDue(String peer) {
        long now = System.nanoTime();
        Long last = lastFullMergeNanos.get(peer);
        boolean due = last == null || now - last > FULL_MERGE_INTERVAL_NANOS;
        if (due) {
            lastFullMergeNanos.put(peer, now);
        }
        return due;
    }

    private boolean isFollowed(Origin origin) {
        return followers.values().stream().anyMatch(follower -> origin.equals(follower.origin()));
    }

    /* --------------- bulk transfers --------------- */

    private void onTransferEnded(RecordPull done) {
        if (!done.complete()) {
            retryAtNanos.put(done.peer(), System.nanoTime() + RETRY_DELAY_NANOS);
            records.freshness().markUnavailable(done.peer());
        }
        follow(done.peer());
    }

    /** Repairs the local replica from a peer that has all records. Completes with false on failure. Any thread. */
    @SuppressWarnings("FutureReturnValueIgnored") // thenCompose unwraps the nested future.
    private CompletableFuture<Boolean> correct(String peer) {
        return records.betweenWrites(() -> fetches.correct(peer)).thenCompose(Function.identity());
    }
}
