package io.nexus.cluster.raft.group;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;

/**
 * Generates the ids of this process's requests to Ratis: one client id for each start, and unique call ids. Ratis would
 * answer a repeated call id from its retry cache. Thread-safe.
 */
final class RatisRequestIds {
    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();

    ClientId client() {
        return client;
    }

    long next() {
        return calls.incrementAndGet();
    }
}
