package io.nexus.server.node;

import io.nexus.crdt.Position;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Computes the position at which a segment starts. All nodes of a cluster agree on it, and clusters differ. */
final class Genesis {
    private Genesis() {}

    /** Returns the start of the segment's first incarnation. */
    static Position position(String clusterId, int segment) {
        return Position.start(segment, 1, nonce(clusterId, segment));
    }

    /** Returns the first 64 bits of the SHA-256 hash of {@code clusterId/segment}. */
    private static long nonce(String clusterId, int segment) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256")
                    .digest((clusterId + "/" + segment).getBytes(StandardCharsets.UTF_8));
            return ByteBuffer.wrap(hash).getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("This JDK does not provide SHA-256", e);
        }
    }
}
