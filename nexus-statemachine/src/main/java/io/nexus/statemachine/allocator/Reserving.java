package io.nexus.statemachine.allocator;

import io.nexus.statemachine.command.Command.Reserve;
import io.nexus.statemachine.command.Command.Unreserve;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.ReservationRow;
import org.jspecify.annotations.Nullable;

/**
 * Applies Reserve and Unreserve. Both are idempotent, so their ids are not recorded. An instance lives for one batch.
 */
final class Reserving {
    private static final byte[] NO_MAC = {};
    private static final long MILLIS_PER_SECOND = 1_000;

    private final BatchTransaction draft;

    Reserving(BatchTransaction draft) {
        this.draft = draft;
    }

    Outcome reserve(Reserve command, @Nullable PoolState pool) {
        Rejected refusal = refusal(command.instance(), command.prefix(), pool);
        if (refusal != null || pool == null) {
            return refusal == null ? Refusals.unknownPool(command.instance()) : refusal;
        }
        return pool.plan().isWithheld(pool.plan().unit(command.prefix()).orElseThrow())
                ? Refusals.withheld(pool, command.prefix())
                : reserveAnyway(command, pool, draft.clockMillis());
    }

    /**
     * Reserves a unit even if the pool withholds it. Such a reservation takes effect when the unit is no longer
     * withheld.
     *
     * @param sinceMillis now, or the original time of a restored reservation
     */
    Outcome reserveAnyway(Reserve command, PoolState pool, long sinceMillis) {
        long unit = pool.plan().unit(command.prefix()).orElseThrow();
        Claimant claimant = command.claimant();
        Claimant already = pool.reservations().at(unit);
        if (claimant.equals(already)) {
            return Accepted.of(false, pool.entry());
        }
        if (already != null) {
            return Rejected.because(
                    Reason.ADDRESS_RESERVED, "%s is already reserved for %s.", command.prefix(), already);
        }
        long other = pool.reservations().of(claimant);
        if (other != UnitBitmap.NONE) {
            return Rejected.because(
                    Reason.ADDRESS_RESERVED,
                    "%s is already reserved for %s, and a client can have only one reservation in a pool.",
                    pool.plan().prefix(other),
                    claimant);
        }
        if (pool.reservations().size() >= Reservations.RESERVATIONS_MAX) {
            return Refusals.invalid(
                    "ip",
                    "cannot be reserved, because the pool has reached the limit of " + Reservations.RESERVATIONS_MAX
                            + " reservations");
        }
        UnitChange held = draft.at(pool, unit);
        if (held.isAllocated() && !claimant.is(held.row().owner(), held.row().mac())) {
            return Refusals.taken(pool, unit);
        }
        clear(held, claimant);
        pool.reserve(unit, claimant);
        draft.pools().put(pool, unit, new ReservationRow(claimant, sinceMillis));
        return Accepted.of(true, pool.entry());
    }

    /**
     * Removes the right to return to a unit that is being reserved. Its quarantine continues, unless the unit is
     * reserved for its last holder.
     */
    private void clear(UnitChange held, Claimant claimant) {
        FormerRow left = held.former();
        if (left != null && left.kind() != FormerRow.Kind.DECLINED) {
            boolean isHis = left.kind().isForItsOwner() && claimant.is(left.owner(), NO_MAC);
            FormerRow resting = isHis ? null : Remains.abandoned(left, draft);
            draft.become(held, left, resting == null ? null : Remains.unusable(resting, draft));
        }
    }

    Outcome unreserve(Unreserve command, @Nullable PoolState pool) {
        Rejected refusal = refusal(command.instance(), command.prefix(), pool);
        if (refusal != null || pool == null) {
            return refusal == null ? Refusals.unknownPool(command.instance()) : refusal;
        }
        long unit = pool.plan().unit(command.prefix()).orElseThrow();
        Claimant claimant = pool.reservations().at(unit);
        if (claimant == null) {
            return Accepted.of(false, pool.entry());
        }
        draft.unreserve(pool, unit);
        rest(draft.at(pool, unit), claimant);
        return Accepted.of(true, pool.entry());
    }

    /**
     * Quarantines a unit whose reservation ends, counting from its last use; a reserved unit had no quarantine. If the
     * pool keeps history for less than the quarantine, the method assumes that the unit was in use until the history
     * begins.
     */
    private void rest(UnitChange held, Claimant claimant) {
        PoolState pool = held.pool();
        long now = draft.clockMillis();
        long restMillis = pool.terms().quarantineSeconds() * MILLIS_PER_SECOND;
        long knownMillis = pool.terms().historySeconds() * MILLIS_PER_SECOND;
        HistoryNotes.Past last = draft.history().lastAfter(pool, held.unit(), now - Math.min(restMillis, knownMillis));
        long ended = last == null ? now - knownMillis : last.endedMillis();
        if (held.now() == null && ended + restMillis > now) {
            Identity owner = last == null
                    ? named(claimant)
                    : HistoryRow.decode(last.value()).owner();
            int causalLength = pool.nextCausalLength() - 1;
            draft.remain(
                    held,
                    new FormerRow(
                            FormerRow.Kind.RESTING,
                            owner,
                            causalLength,
                            draft.incarnation(),
                            draft.seq(),
                            ended,
                            0,
                            restMillis));
        }
    }

    /** Truncates the claimant's name, because a DUID in hex may be longer than a row's subscriber id. */
    private static Identity named(Claimant claimant) {
        String name = claimant.shownName();
        return Identity.of(name.substring(0, Math.min(name.length(), AllocationRow.SUBSCRIBER_BYTES_MAX)));
    }

    private static @Nullable Rejected refusal(int instance, Prefix prefix, @Nullable PoolState pool) {
        if (pool == null) {
            return Refusals.unknownPool(instance);
        }
        if (pool.isSealed()) {
            return Refusals.sealed(pool);
        }
        return pool.plan().unit(prefix).isEmpty() ? Refusals.notOfPool(pool, prefix) : null;
    }
}
