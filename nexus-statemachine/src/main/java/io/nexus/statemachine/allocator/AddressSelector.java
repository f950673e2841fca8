package io.nexus.statemachine.allocator;

import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prospect;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.FormerRow;
import org.jspecify.annotations.Nullable;

/** Which unit an owner gets, or why none. Changes nothing. Lives for one batch. */
final class AddressSelector {
    /** Leases that are over and are looked at when nothing else is left: housekeeping comes to the others. */
    static final int OVER_MAX = 8;

    private final BatchTransaction draft;

    AddressSelector(BatchTransaction draft) {
        this.draft = draft;
    }

    /** What comes of a wish. */
    sealed interface Verdict {}

    record Given(Prospect prospect, long unit) implements Verdict {}

    /** @param isFull the pool has nothing that it may give */
    record Refused(Rejected why, boolean isFull) implements Verdict {}

    /**
     * Who wants something.
     *
     * @param held what the owner has in the pool, or may come back to; null: nothing
     * @param wanted exactly this unit; {@link UnitBitmap#NONE}: any
     * @param seed for policy RANDOM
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

    /** True if the unit, reserved for a subscriber, is in use by one of its DHCPv6 clients: then another one gets what there is. */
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

    /** @param waitMillis until something that is left can be given again; 0: not known */
    private static Refused full(PoolState pool, long waitMillis) {
        return new Refused(
                pool.sessions().isCutOff() ? Refusals.beingReleased(pool) : Refusals.exhausted(pool, waitMillis), true);
    }

    /** What it had, else the next one by policy, else what is held for somebody else and may be given if need be. */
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

    /** Of the first leases that are over, one that nobody has a right to when it is ended now. */
    private long over(PoolState pool, Identity owner) {
        for (UnitChange lease : draft.over(pool, OVER_MAX)) {
            long unit = lease.unit();
            boolean isOnlyOver = pool.sessions().of(lease.row()) == null; // and not released with its gateway before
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

    /** Why somebody may not have exactly this unit, which is inside the pool and not withheld; null: it may. */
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

    /** Its holder was told the end in whole seconds, rounded up: until then nobody else gets it. */
    private boolean isOver(UnitChange held) {
        long clockMillis = draft.clockMillis();
        return held.row().endedBy(clockMillis - clockMillis % ExpiryIndex.BUCKET_MILLIS);
    }

    /** @param left what is left of the last allocation; null: nothing */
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
