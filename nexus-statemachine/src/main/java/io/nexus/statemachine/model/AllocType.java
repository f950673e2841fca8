package io.nexus.statemachine.model;

/** The lifetime of an allocation. The codes are part of the durable format. */
public enum AllocType {
    /** A lease that expires at its deadline unless it is renewed. */
    SESSION(1),
    /** A lease whose address is kept for its holder after release. */
    STICKY(2),
    /** An allocation that never expires. */
    PERMANENT(3);

    private final int code;

    AllocType(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    public static AllocType ofCode(int code) {
        for (AllocType type : values()) {
            if (type.code == code) {
                return type;
            }
        }
        throw new IllegalArgumentException("Unknown allocation type code " + code);
    }
}
