package io.nexus.server.service.history;

import io.nexus.api.v1.AddressStatus;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.Suspicion;
import org.jspecify.annotations.Nullable;

/**
 * The state of one address or prefix of a pool, according to this node's store.
 *
 * @param holder the current or last holder; null if none is recorded
 * @param claimant the party for which the unit is reserved; null if it is not reserved
 * @param sinceMillis the start of the state; 0 if it is unknown
 * @param untilMillis the time at which the state expires; 0 if it does not
 * @param explanation a one-line explanation for operators
 * @param suspect null unless the state is SUSPECT
 * @param status the state that operators see, whereas {@code state} describes the stored row
 */
public record UnitView(
        String poolId,
        String space,
        Prefix prefix,
        State state,
        @Nullable Identity holder,
        @Nullable Claimant claimant,
        long sinceMillis,
        long untilMillis,
        String explanation,
        @Nullable Suspect suspect,
        AddressStatus status) {
    /**
     * Why a RADIUS session may still use an address whose lease has ended.
     *
     * @param reservedUntilMillis until then, even a full pool gives the address to no other line; 0 if it would now,
     *     and -1 if the pool awaits the answer of a BNG that synchronizes
     */
    public record Suspect(Suspicion.Cause cause, String bng, long reservedUntilMillis) {}

    /** The states of a unit. The names are part of the API. */
    public enum State {
        FREE,
        OFFERED,
        ACTIVE,
        HELD,
        SUSPECT,
        QUARANTINED,
        DECLINED,
        RESERVED,
        EXCLUDED
    }
}
