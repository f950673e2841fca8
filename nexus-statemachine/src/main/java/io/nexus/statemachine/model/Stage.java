package io.nexus.statemachine.model;

/** Distinguishes offers from confirmed allocations. The order is part of the durable format. */
public enum Stage {
    /** An offer, which expires unless its holder confirms it. */
    OFFERED,
    /** An offer to the address's last holder, which keeps its claim to the address if it does not confirm. */
    OFFERED_AGAIN,
    /** A confirmed allocation. */
    ACTIVE,
    /**
     * Like {@link #OFFERED_AGAIN}, for an address that was kept for its last holder even if other subscribers needed
     * it. If the offer lapses, the address is kept in the same way again.
     */
    OFFERED_KEPT;

    public boolean isOffer() {
        return this != ACTIVE;
    }
}
