package io.nexus.statemachine.allocator;

import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prospect;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.FormerRow;
import org.jspecify.annotations.Nullable;

/**
 * Selects the unit that a subscriber gets from a pool, or the reason why it gets none. It changes no state and lives
 * for one batch.
 */
final class AddressSelector {
    /** The number of expired leases that are examined when the pool has no other unit. Expire commands end the rest. */
    static final int OVER_MAX = 8;

    private final BatchTransaction draft;

    AddressSelector(BatchTransaction draft) {
        this.draft = draft;
    }

    /** The result of a selection. */
    sealed interface Verdict {}

    record Given(Prospect prospect, long unit) implements Verdict {}

    /**
     * No unit was selected.
     *
     * @param isFull the reason is that the pool has no unit that it may allocate
     */
    record Refused(Rejected why, boolean isFull) implements Verdict {}

    /**
     * The input of a selection.
     *
     * @param held the subscriber's allocation in the pool, or the unit that it may return to; null if neither exists
     * @param wanted the requested unit, or {@link UnitBitmap#NONE} for any
     * @param seed the seed for policy RANDOM
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Asker(Identity owner, byte[] mac, @Nullable UnitChange held, long wanted, long seed) {}

    Verdict decide(PoolState pool, Asker asker) {
        UnitChange held = asker.held;
        boolean holds = held != null && held.isAllocated();
        boolean isOwn = holds && held != null && held.unit() == asker.wanted;
        if (asker.wanted != UnitBitmap.NONE && !isOwn && pool.plan().isWithheld(asker.wanted)) {
            return refused(Refusals.withheld(pool, pool.plan().prefix(asker.wanted)));
        }
        if (holds && held != null) {
            return isOwn || asker.wanted == UnitBitmap.NONE
                    ? new Given(Prospect.HELD_ALREADY, held.unit())
                    : refused(Refusals.holdsAnother(held));
        }
        if (pool.terms().draining()) {
            return refused(Refusals.draining(pool));
        }
        int limit = pool.terms().subscriberLimit();
        if (limit > 0 && draft.count(pool, asker.owner.subscriber()) >= limit) {
            return refused(Refusals.limit(pool, asker.owner));
        }
        Verdict verdict = choose(pool, asker);
        return verdict instanceof Refused || pool.hasCausalLengthLeft() ? verdict : full(pool, 0);
    }

    private Verdict choose(PoolState pool, Asker asker) {
        long reserved = pool.reservedFor(asker.owner, asker.mac);
        long first = hasOtherClient(pool, reserved, asker.owner) ? UnitBitmap.NONE : reserved;
        long unit = asker.wanted == UnitBitmap.NONE ? first : asker.wanted;
        if (unit == UnitBitmap.NONE) {
            return any(pool, asker);
        }
        Rejected refusal = refusal(pool, unit, asker.owner, asker.mac);
        if (refusal != null) {
            boolean onlyRests = asker.wanted == UnitBitmap.NONE && refusal.reason() != Reason.ADDRESS_TAKEN;
            return onlyRests ? any(pool, asker) : refused(refusal);
        }
        boolean isReturn = asker.held != null && asker.held.unit() == unit;
        Prospect known = isReturn ? Prospect.RETURNED : Prospect.REQUESTED;
        return new Given(unit == reserved ? Prospect.RESERVED : known, unit);
    }

    /**
     * Returns true if the unit is reserved for the subscriber and another of its DHCPv6 clients uses it. The requesting
     * client then gets an ordinary unit.
     */
    private boolean hasOtherClient(PoolState pool, long reserved, Identity owner) {
        UnitChange held = reserved == UnitBitmap.NONE ? null : draft.at(pool, reserved);
        return held != null
                && held.isAllocated()
                && !isOver(held)
                && held.row().owner().subscriber().equals(owner.subscriber());
    }

    private static Refused refused(Rejected why) {
        return new Refused(why, false);
    }

    /**
     * Rejects a request to a full pool.
     *
     * @param waitMillis the time until a held or quarantined unit becomes available; 0 if unknown
     */
    private static Refused full(PoolState pool, long waitMillis) {
        return new Refused(
                pool.sessions().isCutOff() ? Refusals.beingReleased(pool) : Refusals.exhausted(pool, waitMillis), true);
    }

    /**
     * Selects a unit for a request that names none. The order of preference is the subscriber's previous unit, the next
     * free unit by policy, a unit whose hold may be overridden or has ended, and an expired lease.
     */
    private Verdict any(PoolState pool, Asker asker) {
        UnitChange known = asker.held;
        if (known != null && !pool.plan().isWithheld(known.unit())) {
            return new Given(Prospect.RETURNED, known.unit());
        }
        long next = pool.nextFree(asker.seed);
        if (next != UnitBitmap.NONE) {
            return new Given(Prospect.NEXT_FREE, next);
        }
        FormerRow yielding = left(pool, pool.leftovers().firstYielding());
        if (yielding != null && yielding.restedAtMillis() <= draft.clockMillis()) {
            return new Given(Prospect.YIELDED, pool.leftovers().firstYielding());
        }
        FormerRow kept = left(pool, pool.leftovers().firstKept());
        if (kept != null && kept.freeAtMillis() <= draft.clockMillis()) {
            return new Given(Prospect.YIELDED, pool.leftovers().firstKept());
        }
        long over = over(pool, asker.owner);
        if (over != UnitBitmap.NONE) {
            return new Given(Prospect.YIELDED, over);
        }
        long first = Math.min(
                yielding == null ? Long.MAX_VALUE : yielding.restedAtMillis(),
                kept == null ? Long.MAX_VALUE : kept.freeAtMillis());
        return full(pool, first == Long.MAX_VALUE ? 0 : first - draft.clockMillis());
    }

    /** Returns one of the earliest expired leases whose unit would be available to the subscriber if it ended now. */
    private long over(PoolState pool, Identity owner) {
        for (UnitChange lease : draft.over(pool, OVER_MAX)) {
            long unit = lease.unit();
            boolean isOnlyOver = pool.sessions().of(lease.row()) == null; // false if a BNG release ended it
            boolean isForAll =
                    !pool.plan().isWithheld(unit) && pool.reservations().at(unit) == null;
            FormerRow left = Remains.released(lease, draft.clockMillis(), draft);
            if (isOnlyOver && isForAll && refusal(pool, unit, left, owner) == null) {
                return unit;
            }
        }
        return UnitBitmap.NONE;
    }

    private @Nullable FormerRow left(PoolState pool, long unit) {
        return unit == UnitBitmap.NONE ? null : draft.at(pool, unit).former();
    }

    /** Returns why the subscriber may not have this unit, or null. The unit is in the pool and is not withheld. */
    private @Nullable Rejected refusal(PoolState pool, long unit, Identity owner, byte[] mac) {
        Claimant claimant = pool.reservations().at(unit);
        if (claimant != null && !claimant.is(owner, mac)) {
            return Refusals.reserved(pool, unit);
        }
        UnitChange held = draft.at(pool, unit);
        if (!held.isAllocated()) {
            return refusal(pool, unit, held.former(), owner);
        }
        return isOver(held)
                ? refusal(pool, unit, Remains.released(held, draft.clockMillis(), draft), owner)
                : Refusals.taken(pool, unit);
    }

    /**
     * Returns true if the lease has expired. Its holder was given the deadline rounded up to a whole second, so no
     * other subscriber may get the address before that second.
     */
    private boolean isOver(UnitChange held) {
        long clockMillis = draft.clockMillis();
        return held.row().endedBy(clockMillis - clockMillis % ExpiryIndex.BUCKET_MILLIS);
    }

    /**
     * Checks the hold and quarantine of a unit.
     *
     * @param left the row that the last allocation left behind, or null
     */
    private @Nullable Rejected refusal(PoolState pool, long unit, @Nullable FormerRow left, Identity owner) {
        long now = draft.clockMillis();
        if (left == null || left.freeAtMillis() <= now) {
            return null;
        }
        return switch (left.kind()) {
            case DECLINED -> Refusals.declined(pool, unit);
            case RESTING -> Refusals.quarantined(pool, unit);
            case YIELDING ->
                left.owner().equals(owner) || left.restedAtMillis() <= now ? null : Refusals.quarantined(pool, unit);
            case KEPT -> {
                if (left.owner().equals(owner)) {
                    yield null;
                }
                yield left.heldUntilMillis() <= now ? Refusals.quarantined(pool, unit) : Refusals.held(pool, unit);
            }
        };
    }
}
