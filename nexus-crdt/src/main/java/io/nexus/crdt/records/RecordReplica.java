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
 * One node's copy of all records: takes this node's writes and those of others, in whatever order they come.
 *
 * <p>The rules, each of which a test switches off to see that it is needed: the order of stamps decides and nothing
 * else; an origin's writes are taken without gaps; a bulk transfer counts when it is complete, for all origins at
 * once; a tombstone is dropped when every member has it and this replica has all that they had then (causal stability).
 *
 * <p>One thread. Times are milliseconds since the epoch, of this node's clock.
 */
public final class RecordReplica {
    private static final Comparator<Revision> LENGTH_FIRST =
            Comparator.comparingInt(Revision::length).thenComparing(Revision.ORDER);
    private static final long BROKEN_TTL_MILLIS = 50;
    private static final int PAGE_BYTES = 64 << 10;

    private final RecordStore store;
    private final HybridClock clock;
    private final Set<Rule> rules;
    private final Map<UUID, Statement> statements = new TreeMap<>();
    /** Who did since the last transfer began: others may have written what it brought after their last word. */
    private final Set<UUID> reportedSinceTransfer = new HashSet<>();

    private Origin self;
    private PendingBatch pending;
    private VersionVector stableFrontier = VersionVector.EMPTY;
    private boolean mayHaveLostState;
    private String collectedUpTo = "";

    /** The rules that tests switch off one by one, to see that the simulation notices. */
    enum Rule {
        STAMP_ORDER,
        GAP_CHECK,
        STABLE_TOMBSTONES
    }

    /** What became of writes that another node sent. */
    public enum Taken {
        APPLIED,
        /** There is something missing before them. */
        GAP,
        /** One is stamped too far in the future; those before it are taken. */
        FUTURE
    }

    /**
     * @param self under which this node writes; all its writes so far are in the store
     * @param clock not used by others; knows the store's clock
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
     * This node may have lost writes: it goes on under another name, later than all that it may have forgotten.
     *
     * @param untilMillis nothing since then can be lost
     */
    public void renew(Origin fresh, long untilMillis) {
        self = fresh;
        mayHaveLostState = !pending.vector().isEmpty();
        clock.forgot(untilMillis);
    }

    /** It has written nothing since then: whoever goes on from what is stored must renew it too. */
    public boolean forgetful() {
        return clock.forgetful();
    }

    /* --------------- own writes --------------- */

    /** The record as the next write will find it; null if it does not exist. */
    public @Nullable Revision current(String key) {
        Revision revision = pending.get(key);
        return revision != null && revision.live() ? revision : null;
    }

    /**
     * Writes a record, or deletes it. Nobody may hear of it before {@link #commit}.
     *
     * @param value null: delete
     */
    public Revision write(String key, byte @Nullable [] value, long nowMillis) {
        return write(pending.get(key), key, value, clock.next(nowMillis));
    }

    /**
     * Writes a record as a backup has it, under its old stamp: whatever was written since wins, here and elsewhere. Where
     * a later tombstone may have been here and is not any more, it is a new write.
     *
     * @param stamp of the write that made it
     * @return null if there is something as new or newer, be it a deletion: then nothing is written
     */
    public @Nullable Revision restore(String key, byte[] value, long stamp, long nowMillis) {
        Revision before = pending.get(key);
        if (before != null && before.hlc() >= stamp) {
            return null;
        }
        boolean hasAllTombstones =
                !mayHaveLostState && pending.state().collected().isEmpty();
        if (!hasAllTombstones || !clock.accepts(stamp, nowMillis)) {
            return write(before, key, value, clock.next(nowMillis));
        }
        clock.observe(stamp); // another clock made it, and that may have been ahead of this one
        return write(before, key, value, stamp);
    }

    private Revision write(@Nullable Revision before, String key, byte @Nullable [] value, long stamp) {
        int length = before == null ? 0 : before.length();
        boolean togglesExistence = (length & 1) == 1 != (value != null);
        Dot dot = new Dot(self, pending.vector().seq(self) + 1);
        VersionVector seen = before == null
                ? VersionVector.EMPTY
                : before.context().beyond(stableFrontier).with(before.dot());
        Revision written = new Revision(key, togglesExistence ? length + 1 : length, stamp, dot, seen, value);
        pending.replace(before, written);
        pending.advance(VersionVector.of(dot));
        return written;
    }

    /** @param durable needed before an own write is answered or sent */
    public void commit(boolean durable) {
        RecordBatch batch = pending.batch();
        if (batch != null) {
            store.commit(batch, durable);
            pending = new PendingBatch(store, clock);
        }
    }

    /* --------------- writes of others --------------- */

    /**
     * Writes of one origin as it made them, without gaps.
     *
     * @param prev sequence number before the first of them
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
                merge(revision, nowMillis);
                pending.advance(VersionVector.of(revision.dot()));
            }
        }
        commit(false);
        return taken;
    }

    /** So long until the first of these that is stamped too far in the future can be taken; 0: none is. */
    public long dueInMillis(List<Revision> revisions, long nowMillis) {
        return revisions.stream()
                .mapToLong(revision -> clock.dueInMillis(revision.hlc(), nowMillis))
                .filter(millis -> millis > 0)
                .findFirst()
                .orElse(0);
    }

    /** How this node should give its revisions to another that has these writes. */
    public static CatchUp.Kind kindFor(RecordState source, VersionVector theirs, boolean everything) {
        if (everything) {
            return CatchUp.Kind.UNION;
        }
        return theirs.covers(source.collected()) ? CatchUp.Kind.NEWS : CatchUp.Kind.ABSENCE;
    }

    /** Begins to take another replica's revisions. More than one may be under way. */
    public CatchUp catchUp(CatchUp.Kind kind, RecordState source) {
        reportedSinceTransfer.clear();
        return new CatchUp(this, kind, source);
    }

    /** A write that is in the vector was taken before, and what is not here any more was replaced or deleted. */
    void merge(Revision incoming, long nowMillis) {
        if (!pending.vector().covers(incoming.dot())) {
            mergeAnyway(incoming, nowMillis);
        }
    }

    void mergeAnyway(Revision incoming, long nowMillis) {
        clock.observe(incoming.hlc());
        Revision local = pending.get(incoming.key());
        Join join = Join.of(local, incoming, rules.contains(Rule.STAMP_ORDER) ? Revision.ORDER : LENGTH_FIRST);
        pending.replace(local, join.winner());
        Revision loser = join.loser();
        if (join.concurrent() && loser != null) {
            pending.conflict(
                    new Conflict(nowMillis, join.winner().hlc(), join.winner().dot(), loser));
        }
    }

    /** The rows are right, and came to so much more than the digest and the number that were kept: these follow. */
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

    /* --------------- what others say --------------- */

    public void heard(Statement statement) {
        statements.put(statement.node(), statement);
        reportedSinceTransfer.add(statement.node());
    }

    /** What another replica has and this one has not. */
    public VersionVector missing(Statement statement) {
        return statement.state().vector().beyond(pending.vector());
    }

    /** The same writes made different content: one of the two is wrong. */
    public boolean diverges(Statement statement) {
        RecordState mine = pending.state();
        RecordState theirs = statement.state();
        return theirs.vector().equals(mine.vector())
                && theirs.exact()
                && mine.exact()
                && !theirs.digest().equals(mine.digest());
    }

    /** Others have writes of this node that it does not know: its disk was set back. */
    public boolean wasSetBack(Statement statement) {
        return statement.state().vector().seq(self) > pending.vector().seq(self);
    }

    /* --------------- tombstones --------------- */

    /**
     * Drops tombstones that nobody needs any more.
     *
     * @param others all members but this node; one that is silent keeps every tombstone alive
     * @param max looks at so many, and goes on there at the next call
     * @return how many were dropped
     */
    public int collect(Set<UUID> others, int max, long nowMillis) {
        boolean complete = updateStableFrontier(others);
        List<Revision> tombstones = store.tombstones(collectedUpTo, max);
        collectedUpTo = tombstones.size() < max ? "" : tombstones.get(max - 1).key();
        int dropped = 0;
        for (Revision tombstone : tombstones) {
            boolean stable = complete && stableFrontier.covers(tombstone.dot());
            boolean old = Hlc.millis(tombstone.hlc()) + BROKEN_TTL_MILLIS < nowMillis;
            if (rules.contains(Rule.STABLE_TOMBSTONES) ? stable : old) {
                pending.replace(tombstone, null);
                pending.collected(VersionVector.of(tombstone.dot()));
                dropped++;
            }
        }
        commit(false);
        return dropped;
    }

    /**
     * Takes over what transfers left here that ended early, once it shows that it is in nobody's vector: whoever wrote it
     * and sent it lost it. Not while a transfer is under way.
     *
     * @param others all members but this node
     * @return what this node wrote again, durably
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

    /** True if this replica has all that the others had when they last spoke. */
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
