package io.nexus.statemachine.model;

/**
 * Selects the free unit that a pool allocates when the subscriber has no claim to a particular one. Every policy takes
 * the same time in an empty pool as in a nearly full one. The codes are part of the durable format.
 */
public enum AllocPolicy {
    /** The next free unit after the last one allocated. A released address stays unused until the cursor returns. */
    ROTATE(1),
    /** The lowest free unit, which keeps the pool dense. */
    LOWEST(2),
    /** A unit that was never used, or else the least recently released one, at a resolution of one second. */
    LRU(3),
    /** The first free unit after a position derived from the command id, so earlier allocations do not predict it. */
    RANDOM(4);

    private final int code;

    AllocPolicy(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    public static AllocPolicy ofCode(int code) {
        for (AllocPolicy policy : values()) {
            if (policy.code == code) {
                return policy;
            }
        }
        throw new IllegalArgumentException("Unknown allocation policy code " + code);
    }
}
