package io.nexus.statemachine.model;

/**
 * An IP version and its address length in bits.
 * Stored rejections contain the names of the constants, so they never change; the command log fixtures hold them.
 */
public enum Family {
    IPV4(32),
    IPV6(128);

    private final int bits;

    Family(int bits) {
        this.bits = bits;
    }

    public int bits() {
        return bits;
    }
}
