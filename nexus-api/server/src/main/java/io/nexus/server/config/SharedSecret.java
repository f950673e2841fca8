package io.nexus.server.config;

import java.security.MessageDigest;
import java.util.Arrays;

/** A RADIUS shared secret. Its text form does not reveal it. Immutable. */
public final class SharedSecret {
    private final byte[] bytes;

    /** @param bytes not empty */
    public SharedSecret(byte[] bytes) {
        this.bytes = bytes.clone();
    }

    public byte[] bytes() {
        return bytes.clone();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SharedSecret that && MessageDigest.isEqual(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return "(secret)";
    }
}
