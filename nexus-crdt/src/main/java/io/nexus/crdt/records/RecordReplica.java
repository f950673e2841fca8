package io.nexus.crdt.records;

import io.nexus.crdt.Digest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One node's replica of all records. It merges local and remote writes in any order.
 *
 * <p>Convergence rests on four rules. Timestamp order alone decides conflicts. An origin's writes are applied without
 * gaps. A bulk transfer advances the version vector only when complete, for all origins at once. A tombstone is dropped
 * only when every member has it and this replica has all that they had then (causal stability).
 *
 * <p>Not thread-safe. Times are epoch milliseconds by this node's clock.
 *
 * <p>An interrupted transfer leaves revisions that the version vector does not cover. They are passed on with the rest,
 * because they may have replaced covered ones, and digests are not comparable until the vector catches up. If no vector
 * ever covers such a revision, this node writes it again under its own origin. A key that is absent at a source is
 * deleted only if the source's vector covers the write.
 *
 * <p>A node that may have forgotten timestamps continues after the latest one that it could have accepted. Otherwise a
 * new write could be older than a tombstone that its peers have already dropped.
 *
 * <p>A timestamp far ahead is deferred, or one wrong clock would always win. A login's record waits for its Start, but keeps the login's
 * timestamp, so that a Stop at another node wins.
 */
public final class RecordReplica {
    /** A deliberately wrong order, used only when a test disables {@link Rule#TIMESTAMP_ORDER}. */
    private static final Comparator<Revision> LENGTH_FIRST =
            Comparator.comparingInt(Revision::length).thenComparing(Revision.ORDER);
    /** An unsafe tombstone lifetime, used only when a test disables {@link Rule#STABLE_TOMBSTONES}. */
    private static final long BROKEN_TTL_MILLIS = 50;

    private static final int PAGE_BYTES = 64 << 10;

    private final RecordStore store;
    private final HybridClock clock;
    private final Set<Rule> rules;
    private final Map<UUID, Statement> statements = new TreeMap<>();
    /** Nodes that reported since the last transfer began. Older reports may predate the writes that it brought. */
    private final Set<UUID> reportedSinceTransfer = new HashSet<>();

    private Origin self;
    private PendingBatch pending;
    private VersionVector stableFrontier = VersionVector.EMPTY;
    private boolean mayHaveLostState;
    private String collectedUpTo = "";

    /**
     * The convergence rules. Tests disable them one at a time to verify that the simulation detects each resulting bug.
     */
    enum Rule {
        TIMESTAMP_ORDER,
        GAP_CHECK,
        STABLE_TOMBSTONES
    }

    /** The result of applying another node's writes. */
    public enum Taken {
        APPLIED,
        /** Earlier writes of the origin are missing. */
        GAP,
        /** A timestamp is too far in the future; the writes before it were applied. */
        FUTURE
    }

    /**
     * @param self the origin of local writes, all of which must be in the store
     * @param clock used only by this replica, and initialized from the store's clock
     */
    public RecordReplica(Origin self, RecordStore store, HybridClock clock) {
        this(self, store, clock, EnumSet.allOf(Rule.class));
    }

    RecordReplica(Origin self, RecordStore store, HybridClock clock, Set<Rule> rules) {
        this.self = self;
        this.store = store;
        this.clock = clock;
        this.rules = rules;
        this.pending = new PendingBatch(store, clock);
    }

    public Origin self() {
        return self;
    }

    public RecordState state() {
        return pending.state();
    }

    public Statement statement() {
        return new Statement(self.node(), pending.state());
    }

    /**
     * Switches to a new origin after this node may have lost writes. New timestamps exceed all lost ones.
     *
     * @param untilMillis the time after which nothing can have been lost
     */
    public void renew(Origin newOrigin, long untilMillis) {
        self = newOrigin;
        mayHaveLostState = !pending.vector().isEmpty();
        clock.forgot(untilMillis);
    }

    /** Returns true if nothing was written since {@link #renew}, so a restart from this store must renew again. */
    public boolean forgetful() {
        return clock.forgetful();
    }

    /* --------------- local writes --------------- */

    /** Returns the record's live revision, including uncommitted writes, or null if the record does not exist. */
    public @Nullable Revision current(String key) {
        Revision revision = pending.get(key);
        return revision != null && revision.live() ? revision : null;
    }

    /**
     * Writes or deletes a record. The result must not be published before {@link #commit}.
     *
     * @param value the new value, or null to delete
     */
    public Revision write(String key, byte @Nullable [] value, long nowMillis) {
        return write(pending.get(key), key, value, clock.next(nowMillis));
    }

    /**
     * Writes a record with the timestamp of an earlier request, so that a later write at another node wins even if it has not
     * arrived yet. The write does replace the live revision that this replica has.
     *
     * @param earliest the write gets at least this timestamp
     * @return null, without writing, if the record was deleted after the request
     */
    public @Nullable Revision writeBackdated(String key, byte[] value, long timestamp, long earliest, long nowMillis) {
        Revision before = pending.get(key);
        if (before != null && !before.live() && before.hlc() >= timestamp) {
            return null;
        }
        long wanted = before == null ? timestamp : Math.max(timestamp, before.hlc() + 1);
        return write(before, key, value, clock.backdate(Math.max(wanted, earliest), nowMillis));
    }

    /**
     * Restores a record from a backup with its original timestamp, so that any later write wins on every replica. If a
     * later tombstone may have been dropped, the record gets a new timestamp instead.
     *
     * @param timestamp the timestamp of the original write
     * @return null, without writing, if an equally new or newer revision or tombstone exists
     */
    public @Nullable Revision restore(String key, byte[] value, long timestamp, long nowMillis) {
        Revision before = pending.get(key);
        if (before != null && before.hlc() >= timestamp) {
            return null;
        }
        boolean hasAllTombstones =
                !mayHaveLostState && pending.state().collected().isEmpty();
        if (!hasAllTombstones || !clock.accepts(timestamp, nowMillis)) {
            return write(before, key, value, clock.next(nowMillis));
        }
        clock.observe(timestamp); // the clock that issued this timestamp may have been ahead of the local one
        return write(before, key, value, timestamp);
    }

    private Revision write(@Nullable Revision before, String key, byte @Nullable [] value, long timestamp) {
        int length = before == null ? 0 : before.length();
        boolean togglesExistence = (length & 1) == 1 != (value != null);
        Dot dot = new Dot(self, pending.vector().seq(self) + 1);
        VersionVector seen = before == null
                ? VersionVector.EMPTY
                : before.context().beyond(stableFrontier).with(before.dot());
        Revision written = new Revision(key, togglesExistence ? length + 1 : length, timestamp, dot, seen, value);
        pending.replace(before, written);
        pending.advance(VersionVector.of(dot));
        return written;
    }

    /** Commits pending changes. {@code durable} is required before a local write is acknowledged or sent. */
    public void commit(boolean durable) {
        RecordBatch batch = pending.batch();
        if (batch != null) {
            store.commit(batch, durable);
            pending = new PendingBatch(store, clock);
        }
    }

    /* --------------- remote writes --------------- */

    /**
     * Applies consecutive writes of one origin.
     *
     * @param prev the sequence number before the first of them
     */
    public Taken tail(Origin origin, long prev, List<Revision> revisions, long nowMillis) {
        Taken taken = Taken.APPLIED;
        long at = pending.vector().seq(origin);
        if (prev > at && rules.contains(Rule.GAP_CHECK)) {
            return Taken.GAP;
        }
        for (Revision revision : revisions) {
            if (revision.dot().seq() > at) {
                if (!clock.accepts(revision.hlc(), nowMillis)) {
                    taken = Taken.FUTURE;
                    break;
                }
                merge(revision, VersionVector.EMPTY, nowMillis);
                pending.advance(VersionVector.of(revision.dot()));
            }
        }
        commit(false);
        return taken;
    }

    /** Returns the time until the first future-dated revision becomes acceptable, or 0 if there is none. */
    public long dueInMillis(List<Revision> revisions, long nowMillis) {
        return revisions.stream()
                .mapToLong(revision -> clock.dueInMillis(revision.hlc(), nowMillis))
                .filter(millis -> millis > 0)
                .findFirst()
                .orElse(0);
    }

    /** Chooses the kind of transfer for a receiver with the given version vector. */
    public static CatchUp.Kind kindFor(RecordState source, VersionVector remote, boolean everything) {
        if (everything) {
            return CatchUp.Kind.UNION;
        }
        return remote.covers(source.collected()) ? CatchUp.Kind.NEWS : CatchUp.Kind.ABSENCE;
    }

    /** Starts to receive a bulk transfer. Several transfers may run at once. */
    public CatchUp catchUp(CatchUp.Kind kind, RecordState source) {
        reportedSinceTransfer.clear();
        if (kind != CatchUp.Kind.NEWS) {
            clock.limitBackdating(source.clock()); // the transfer skips the tombstones that the source has dropped
        }
        return new CatchUp(this, kind, source);
    }

    /** Skips a write that the vector covers: it was applied before and may since have been replaced or deleted. */
    void merge(Revision incoming, VersionVector source, long nowMillis) {
        if (!pending.vector().covers(incoming.dot())) {
            mergeAnyway(incoming, source, nowMillis);
        }
    }

    /**
     * Merges a revision, and records a conflict with a concurrent one.
     *
     * @param source the version vector of a bulk transfer's source, or else empty. A local revision that the source has
     *     replaced is no conflict, even if the new revision's context omits it because all members had it.
     */
    void mergeAnyway(Revision incoming, VersionVector source, long nowMillis) {
        clock.observe(incoming.hlc());
        Revision local = pending.get(incoming.key());
        Join join = Join.of(local, incoming, rules.contains(Rule.TIMESTAMP_ORDER) ? Revision.ORDER : LENGTH_FIRST);
        pending.replace(local, join.winner());
        Revision loser = join.loser();
        boolean isReplacedAtSource = local != null
                && source.covers(local.dot())
                && join.winner().dot().equals(incoming.dot());
        if (join.concurrent() && loser != null && !isReplacedAtSource) {
            pending.conflict(
                    new Conflict(nowMillis, join.winner().hlc(), join.winner().dot(), loser));
        }
    }

    /** Adjusts the stored digest and count after a recount showed that they, and not the records, were wrong. */
    public void recounted(Digest digestDelta, long liveDelta) {
        pending.recounted(digestDelta, liveDelta);
        commit(true);
    }

    PendingBatch pendingBatch() {
        return pending;
    }

    RecordStore store() {
        return store;
    }

    HybridClock clock() {
        return clock;
    }

    /* --------------- peer reports --------------- */

    public void heard(Statement statement) {
        statements.put(statement.node(), statement);
        reportedSinceTransfer.add(statement.node());
    }

    /** Returns the origins for which the reporting replica is ahead of this one. */
    public VersionVector missing(Statement statement) {
        return statement.state().vector().beyond(pending.vector());
    }

    /** Returns true if the same writes produced different digests, so one replica is corrupt. */
    public boolean diverges(Statement statement) {
        RecordState local = pending.state();
        RecordState remote = statement.state();
        return remote.vector().equals(local.vector())
                && remote.exact()
                && local.exact()
                && !remote.digest().equals(local.digest());
    }

    /**
     * Returns true if the peer has writes from this node that this node lacks, which means that the local disk was
     * rolled back.
     */
    public boolean wasSetBack(Statement statement) {
        return statement.state().vector().seq(self) > pending.vector().seq(self);
    }

    /* --------------- tombstones --------------- */

    /**
     * Drops causally stable tombstones.
     *
     * @param others all other cluster members; no tombstone is dropped until each of them has reported its state
     * @param max the number of tombstones to examine; the next call continues after them
     * @return the number of tombstones dropped
     */
    public int collect(Set<UUID> others, int max, long nowMillis) {
        return collect(others, max, Long.MAX_VALUE, nowMillis);
    }

    /** Like {@link #collect(Set, int, long)}, but keeps the tombstones that a write backdated to {@code keepFrom} must see. */
    public int collect(Set<UUID> others, int max, long keepFrom, long nowMillis) {
        boolean complete = updateStableFrontier(others);
        List<Revision> tombstones = store.tombstones(collectedUpTo, max);
        collectedUpTo = tombstones.size() < max ? "" : tombstones.get(max - 1).key();
        int dropped = 0;
        for (Revision tombstone : tombstones) {
            boolean stable = complete && stableFrontier.covers(tombstone.dot()) && tombstone.hlc() < keepFrom;
            boolean old = Hlc.millis(tombstone.hlc()) + BROKEN_TTL_MILLIS < nowMillis;
            if (rules.contains(Rule.STABLE_TOMBSTONES) ? stable : old) {
                pending.replace(tombstone, null);
                clock.limitBackdating(tombstone.hlc());
                pending.collected(VersionVector.of(tombstone.dot()));
                dropped++;
            }
        }
        commit(false);
        return dropped;
    }

    /**
     * Rewrites revisions that aborted transfers left behind and that no member's vector covers, because their writer
     * lost them. Must not be called during a transfer.
     *
     * @param others all other members
     * @return the revisions that this node durably rewrote
     */
    public List<Revision> adopt(Set<UUID> others, long nowMillis) {
        if (pending.state().exact() || !reportedSinceTransfer.containsAll(others) || !updateStableFrontier(others)) {
            return List.of();
        }
        List<Revision> adopted = new ArrayList<>();
        try (RecordSnapshot snapshot = store.snapshot()) {
            RecordSnapshot.Cursor cursor = snapshot.all();
            for (List<Revision> page = cursor.next(PAGE_BYTES); !page.isEmpty(); page = cursor.next(PAGE_BYTES)) {
                page.stream()
                        .filter(revision -> !pending.vector().covers(revision.dot()))
                        .forEach(orphan -> adopted.add(write(orphan.key(), orphan.value(), nowMillis)));
            }
        }
        pending.clearAhead();
        commit(true);
        return adopted;
    }

    /** Recomputes the writes that all members have. Returns true if this replica has all that they last reported. */
    private boolean updateStableFrontier(Set<UUID> others) {
        VersionVector common = pending.vector();
        boolean complete = true;
        for (UUID other : others) {
            Statement reported = statements.get(other);
            if (reported == null) {
                stableFrontier = VersionVector.EMPTY;
                return false;
            }
            complete &= pending.vector().covers(reported.state().vector());
            common = common.meet(reported.state().vector());
        }
        stableFrontier = common;
        statements.keySet().retainAll(others);
        return complete;
    }
}
