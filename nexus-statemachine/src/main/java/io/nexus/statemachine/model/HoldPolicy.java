package io.nexus.statemachine.model;

/**
 * Decides whether another subscriber may get an address that is on hold for its last holder. The codes are part of the
 * durable format.
 */
public enum HoldPolicy {
    /** Another subscriber may get the address after its quarantine, if the pool has no other free address. */
    SOFT(1),
    /** Only the last holder can get the address until both the hold and the quarantine have ended. */
    STRICT(2);

    private final int code;

    HoldPolicy(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    public static HoldPolicy ofCode(int code) {
        for (HoldPolicy policy : values()) {
            if (policy.code == code) {
                return policy;
            }
        }
        throw new IllegalArgumentException("Unknown hold policy code " + code);
    }
}
