package io.nexus.server.service.directory;

import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.ListingMark;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.Suspicion;
import org.jspecify.annotations.Nullable;

/**
 * The one state that an operator sees for a unit, which is an address or prefix of a pool.
 *
 * @param suspicion why the unit's last lease ended; null unless the cause is {@link Cause#SUSPECT}
 * @param bng the BNG whose session may still use the unit; empty if the unit's row names none
 * @param untilSeconds the Unix time at which the wait ends, rounded up; 0 if the state has no known end
 */
public record UnitStatus(Cause cause, Suspicion.@Nullable Cause suspicion, String bng, long untilSeconds) {
    /** The last second of the year 9999, which stands for every later end. */
    static final long UNTIL_SECONDS_MAX = 253_402_300_799L;

    /** The names are part of the API. A pool's size counts the units in all states but the last. */
    public enum State {
        LEASED,
        RESERVED,
        /** No new subscriber can get the unit now, although it has no lease and no reservation. */
        WITHHELD,
        /** Includes the soft holds and the suspect units that a pool gives out when it has no other. */
        FREE,
        EXCLUDED
    }

    /** Why a unit is in its state. The names of the causes of RESERVED and WITHHELD are part of the API. */
    public enum Cause {
        LEASE(State.LEASED),
        RESERVATION(State.RESERVED),
        ON_REQUEST(State.RESERVED),
        /** Another allocator hands out the unit. */
        SHARED_RANGE(State.RESERVED),
        /** The pool has gained the unit while a BNG listed sessions in its range. */
        NEW_RANGE(State.WITHHELD),
        /** The unit waits until two tables of each opted-in BNG lack it. */
        SESSION_TABLES(State.WITHHELD),
        /** A BNG that synchronizes has not yet shown that its session has ended. */
        CLAIM(State.WITHHELD),
        SUSPECT(State.WITHHELD),
        STRICT_HOLD(State.WITHHELD),
        QUARANTINE(State.WITHHELD),
        DECLINE(State.WITHHELD),
        /** A quarantine that keeps the unit from everybody, for another reason than a decline. */
        CONFLICT(State.WITHHELD),
        NONE(State.FREE),
        EXCLUSION(State.EXCLUDED);

        private final State state;

        Cause(State state) {
            this.state = state;
        }

        public State state() {
            return state;
        }
    }

    static UnitStatus of(Cause cause) {
        return new UnitStatus(cause, null, "", 0);
    }

    /** Returns the longest wait that the row of an ended lease imposes on a new subscriber. The wait may be over already. */
    public static UnitStatus of(FormerRow former) {
        Suspicion suspicion = former.suspicion();
        if (suspicion == null) {
            return ofHold(former);
        }
        for (Claim claim : former.claims().all()) {
            if (claim.isSynchronized()) {
                return new UnitStatus(Cause.CLAIM, null, claim.gateway(), 0);
            }
        }
        UnitStatus hold = ofHold(former.withoutSuspicion());
        long until = seconds(former.reusableAtMillis());
        if (until <= seconds(former.endedAtMillis()) || until <= hold.untilSeconds) {
            return hold;
        }
        Bng bng = suspicion.lease().usage().marks().stream()
                .filter(mark -> mark.untilMillis() >= former.reusableAtMillis())
                .map(ListingMark::bng)
                .findFirst()
                .orElse(suspicion.bng());
        return new UnitStatus(
                Cause.SUSPECT, suspicion.cause(), bng.isAnonymous() ? bng.source() : bng.describe(), until);
    }

    /** A full pool overrides a soft hold, so only the quarantine of such a row counts, and it begins when the lease ends. */
    private static UnitStatus ofHold(FormerRow former) {
        Cause cause = switch (former.kind()) {
            case KEPT -> former.heldMillis() > 0 ? Cause.STRICT_HOLD : Cause.QUARANTINE;
            case YIELDING, RESTING -> Cause.QUARANTINE;
            case DECLINED -> former.isDecline() ? Cause.DECLINE : Cause.CONFLICT;
        };
        boolean isSoft = former.kind() == FormerRow.Kind.YIELDING || former.kind() == FormerRow.Kind.RESTING;
        long untilMillis = isSoft ? former.restedAtMillis() : former.freeAtMillis();
        return untilMillis <= former.endedAtMillis()
                ? of(Cause.NONE)
                : new UnitStatus(cause, null, "", seconds(untilMillis));
    }

    private static long seconds(long millis) {
        return Math.min(UNTIL_SECONDS_MAX, -Math.floorDiv(-millis, 1_000));
    }

    public State state() {
        return cause.state();
    }

    /** Returns the status at this time, which is free if the wait is over. */
    public UnitStatus at(long nowMillis) {
        return untilSeconds != 0 && untilSeconds <= nowMillis / 1_000 ? of(Cause.NONE) : this;
    }

    public UnitStatus until(long seconds) {
        return new UnitStatus(cause, suspicion, bng, seconds);
    }
}
