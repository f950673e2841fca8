package io.nexus.api.replication.records;

import io.grpc.Channel;
import io.nexus.api.peer.Peers;
import io.nexus.api.peer.v1.RecordFollow;
import io.nexus.api.peer.v1.RecordFrame;
import io.nexus.api.replication.records.RecordFetches.Extent;
import io.nexus.crdt.CorruptBytes;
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
 * Brings the writes of the other nodes here: follows each of them directly, and fetches from whoever has it what cannot
 * come directly, because its writer is out of reach or gone. One transfer at a time. All on the writer thread.
 */
public final class RecordSync implements AutoCloseable, RecordFollower.Events {
    private static final Logger LOG = LoggerFactory.getLogger(RecordSync.class);
    private static final long TICK_MILLIS = 250;
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(3);
    /** Whoever is silent for so long is not waited for. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Whoever writes all the time has always something that is nearly due: each look costs both sides a new connection. */
    private static final long PUT_OFF_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long WARN_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long UNION_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final int COLLECT_MAX = 5_000;

    private final Records records;
    private final Peers peers;
    private final LongSupplier rosterAgeMillis;
    private final RecordMetrics metrics;
    private final long roundNanos;
    private final Map<String, RecordFollower> followers = new TreeMap<>();
    private final Map<String, Long> notBefore = new HashMap<>();
    private final Map<String, Long> unions = new HashMap<>();
    private final RecordFetches fetches;

    private long warnedNanos = System.nanoTime() - WARN_NANOS;
    private long roundAt = System.nanoTime();
    private volatile boolean closed;
    private volatile int followed;

    /** @param rosterAgeMillis how old the roster of the peers is at most; -1: not known */
    public RecordSync(
            Records records,
            Peers peers,
            LongSupplier rosterAgeMillis,
            RecordMetrics metrics,
            RecordSettings settings) {
        this.records = records;
        this.peers = peers;
        this.rosterAgeMillis = rosterAgeMillis;
        this.metrics = metrics;
        this.fetches = new RecordFetches(records, peers, metrics, this::fetched);
        this.roundNanos = settings.syncInterval().toNanos();
        metrics.followed(() -> followed);
    }

    /**
     * Blocks until it has looked who else is there.
     *
     * @param founding the cluster is being founded, so that this copy, empty as it is, lacks nothing unless somebody says so
     */
    public void start(boolean founding) {
        CompletableFuture.runAsync(
                        () -> {
                            if (founding) {
                                records.lives().becomeWhole(records.replica());
                            }
                            tick();
                        },
                        records.thread())
                .join();
        records.thread().every(TICK_MILLIS, this::tick);
        records.otherCopies().serve(this::correct);
    }

    /** Leaves the others alone; the records stay readable and writable. */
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
        long rosterAge = rosterAgeMillis.getAsLong(); // before the roster
        Set<String> roster = peers.others().stream().map(NodeEntry::nodeId).collect(Collectors.toSet());
        for (RecordFollower follower : List.copyOf(followers.values())) {
            if (!roster.contains(follower.peer())) {
                drop(follower, "it is not in the cluster any more", 0);
            } else if (now - follower.heardNanos() > SILENCE_NANOS) {
                drop(follower, "silent", 0);
            } else if (now - follower.heardNanos() > PATIENCE_NANOS) {
                records.freshness().missed(follower.peer());
            } else {
                follower.ask();
            }
        }
        roster.forEach(this::follow);
        records.freshness().roster(roster, rosterAge < 0 ? null : now - TimeUnit.MILLISECONDS.toNanos(rosterAge));
        settle();
        Set<UUID> answering = followers.values().stream()
                .filter(follower -> follower.origin() != null)
                .map(follower -> UUID.fromString(follower.peer()))
                .collect(Collectors.toSet());
        followed = answering.size();
        records.otherCopies().look(records.replica().state().vector(), answering, now);
        fetches.look(now);
        Set<UUID> others = roster.stream().map(UUID::fromString).collect(Collectors.toSet());
        records.lives().expect(others);
        if (now - roundAt >= 0) {
            roundAt = now + roundNanos;
            round(others);
        }
    }

    private void settle() {
        RecordFreshness freshness = records.freshness();
        boolean wasComplete = freshness.complete();
        freshness.settle(records.replica().state().vector(), records.lives().whole());
        if (freshness.complete() && !wasComplete) {
            records.lives().becomeWhole(records.replica());
            LOG.atInfo().addKeyValue("records", records.state().live()).log("the records of the others have arrived");
        }
    }

    /** What is done now and then. */
    private void round(Set<UUID> others) {
        RecordReplica replica = records.replica();
        // What a transfer still brings may be older than a tombstone that would be dropped now.
        if (!fetches.underWay()) {
            metrics.dropped(replica.collect(others, COLLECT_MAX, records.now()));
            records.publish(replica.adopt(others, records.now()));
        }
    }

    /* --------------- following --------------- */

    private void follow(String peer) {
        boolean waits = notBefore.getOrDefault(peer, Long.MIN_VALUE / 2) - System.nanoTime() > 0;
        Channel channel = peers.live(peer);
        if (followers.containsKey(peer) || waits || fetches.concern(peer) || channel == null) {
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

    /** @param pauseNanos 0: it is followed again at once; else nothing can be had from it now */
    private void drop(RecordFollower follower, String why, long pauseNanos) {
        LOG.atDebug()
                .addKeyValue("peer", follower.peer())
                .addKeyValue("cause", why)
                .log("following a node's records ended");
        follower.close(why);
        if (pauseNanos > 0) {
            records.freshness().missed(follower.peer());
        }
        if (followers.remove(follower.peer(), follower)) {
            notBefore.put(follower.peer(), System.nanoTime() + pauseNanos);
        }
    }

    @Override
    public void ended(RecordFollower from, @Nullable Throwable cause) {
        drop(from, String.valueOf(cause), PAUSE_NANOS);
    }

    @Override
    public void frame(RecordFollower from, RecordFrame frame) {
        try {
            if (frame.getTooOld()) {
                fetches.want(from.peer(), Extent.MISSING);
                drop(from, "its recent writes do not reach back to here", 0);
                return;
            }
            if (frame.getWritesCount() > 0) {
                take(from, frame);
            }
            if (!frame.getState().isEmpty()) {
                Statement statement =
                        new Statement(UUID.fromString(from.peer()), RecordSyncMapper.state(frame.getState()));
                from.said(records.replica().diverges(statement) ? null : statement);
                heard(from.peer(), statement);
            }
            Statement said = from.said();
            if (frame.getAnswers() && said != null) {
                records.freshness()
                        .answered(from.peer(), said.state().vector(), frame.getComplete(), from.askedNanos());
                settle();
            }
        } catch (CorruptBytes e) {
            LOG.atWarn()
                    .addKeyValue("peer", from.peer())
                    .addKeyValue("cause", e.getMessage())
                    .log("damaged records arrived");
            drop(from, "damaged", PAUSE_NANOS);
        }
    }

    private void take(RecordFollower from, RecordFrame frame) {
        Origin origin = RevisionCodec.decodeOrigin(frame.getOrigin().toByteArray());
        List<Revision> writes = RecordSyncMapper.writes(frame);
        metrics.received(writes.size());
        switch (records.replica().tail(origin, frame.getPrev(), writes, records.now())) {
            case APPLIED -> {}
            case GAP -> drop(from, "a gap", 0);
            case FUTURE -> putOff(from, records.replica().dueInMillis(writes, records.now()));
        }
    }

    /** No longer than needed: whoever changes the same record here meanwhile, later, would lose against what waits. */
    private void putOff(RecordFollower from, long dueInMillis) {
        metrics.future(from.peer());
        long now = System.nanoTime();
        if (now - warnedNanos > WARN_NANOS) {
            warnedNanos = now;
            LOG.atWarn()
                    .addKeyValue("peer", from.peer())
                    .log("a node's clock is ahead: its records wait until they are due");
        }
        long dueNanos = TimeUnit.MILLISECONDS.toNanos(dueInMillis);
        long pauseNanos = Math.max(PUT_OFF_NANOS, Math.min(dueNanos, PAUSE_NANOS));
        drop(from, "stamped in the future", pauseNanos);
        records.thread().after(pauseNanos, this::tick);
    }

    /* --------------- what others have --------------- */

    private void heard(String peer, Statement statement) {
        RecordReplica replica = records.replica();
        replica.heard(statement);
        records.otherCopies().heard(statement);
        if (replica.wasSetBack(statement)) {
            LOG.atWarn()
                    .addKeyValue("peer", peer)
                    .log("another node has writes of this one that are not here any more");
            records.renew();
        } else {
            records.lives().agrees(statement.node());
        }
        if (replica.diverges(statement) && unionIsDue(peer)) {
            metrics.diverged();
            LOG.atError().addKeyValue("peer", peer).log("two copies of the records differ: taking all from there");
            fetches.want(peer, Extent.EVERYTHING);
            return;
        }
        VersionVector missing = replica.missing(statement);
        if (!missing.seqs().keySet().stream().allMatch(this::comesDirectly)) {
            fetches.want(peer, Extent.MISSING);
        }
    }

    private boolean unionIsDue(String peer) {
        long now = System.nanoTime();
        Long last = unions.get(peer);
        boolean due = last == null || now - last > UNION_NANOS;
        if (due) {
            unions.put(peer, now);
        }
        return due;
    }

    private boolean comesDirectly(Origin origin) {
        return followers.values().stream().anyMatch(follower -> origin.equals(follower.origin()));
    }

    /* --------------- fetching --------------- */

    private void fetched(RecordPull done) {
        if (!done.complete()) {
            notBefore.put(done.peer(), System.nanoTime() + PAUSE_NANOS);
            records.freshness().missed(done.peer());
        }
        follow(done.peer());
    }

    /** Puts this copy right by another that has all; false if that did not work. Any thread. */
    private CompletableFuture<Boolean> correct(String peer) {
        return records.betweenWrites(() -> fetches.correct(peer)).thenCompose(Function.identity());
    }
}
