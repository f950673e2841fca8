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

/** Reserve and unreserve: idempotent by their content. Lives for one batch. */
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
     * Also what the pool withholds by now: the reservation counts again when it does not any more.
     *
     * @param sinceMillis now, or earlier if it was decided elsewhere
     */
    Outcome reserveAnyway(Reserve command, PoolState pool, long sinceMillis) {
        long unit = pool.plan().unit(command.prefix()).orElseThrow();
        Claimant claimant = command.claimant();
        Claimant already = pool.reservations().at(unit);
        if (claimant.equals(already)) {
            return Accepted.of(false, pool.entry());
        }
        if (already != null) {
            return Rejected.because(Reason.ADDRESS_RESERVED, "%s is reserved for %s", command.prefix(), already);
        }
        long other = pool.reservations().of(claimant);
        if (other != UnitBitmap.NONE) {
            return Rejected.because(
                    Reason.ADDRESS_RESERVED,
                    "%s is reserved for %s already",
                    pool.plan().prefix(other),
                    claimant);
        }
        if (pool.reservations().size() >= Reservations.RESERVATIONS_MAX) {
            return Refusals.invalid(
                    "ip",
                    "a pool has at most " + Reservations.RESERVATIONS_MAX + " reservations, and this one has them");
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
     * Nobody comes back to a unit that is reserved from now on; but it rests as long as it would have, unless it is reserved for
     * its last owner.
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
     * What is reserved does not rest for its claimant; for everybody else it does, from its last use. Where the history is kept
     * for less than the quarantine, it may have been in use until the history begins.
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

    /** A DUID in hex may be longer than a row can name a subscriber. */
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
