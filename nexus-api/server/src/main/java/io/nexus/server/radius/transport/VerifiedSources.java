package io.nexus.server.radius.transport;

import io.nexus.server.config.SharedSecret;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Remembers which sources have recently proved their secret. It only explains drops, and admits nothing. Not thread-safe. */
final class VerifiedSources {
    private static final int SOURCES_MAX = 16_384;
    private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** The least recently used source comes first. */
    private final Map<InetAddress, Proof> proofs = new LinkedHashMap<>(16, 0.75f, true);

    private record Proof(SharedSecret secret, long nanos) {}

    void add(InetAddress source, SharedSecret secret, long nowNanos) {
        proofs.put(source, new Proof(secret, nowNanos));
        if (proofs.size() > SOURCES_MAX) {
            proofs.remove(proofs.keySet().iterator().next());
        }
    }

    boolean contains(InetAddress source, SharedSecret secret, long nowNanos) {
        Proof proof = proofs.get(source);
        return proof != null && proof.secret.equals(secret) && nowNanos - proof.nanos < RECENT_NANOS;
    }
}
