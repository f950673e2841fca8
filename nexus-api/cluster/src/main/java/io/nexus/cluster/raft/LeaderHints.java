package io.nexus.cluster.raft;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches what other nodes report about the leader of each segment. Hints come from heartbeats, which include the term,
 * and from responses to forwarded commands, which do not. A hint expires unless it is repeated, so a dead leader is
 * eventually forgotten. A wrong hint only costs a retry. Thread-safe and non-blocking.
 */
public final class LeaderHints {
    /** Ten heartbeat intervals. */
    private static final long HINT_TTL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ConcurrentMap<Integer, Hint> hints = new ConcurrentHashMap<>();
    private final LongSupplier nanoClock;

    /** A reported leader, and the {@link System#nanoTime} at which the report arrived. */
    public record Hint(long term, String nodeId, long receivedNanos) {}

    public LeaderHints() {
        this(System::nanoTime);
    }

    LeaderHints(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Records that the node leads the segment in the given term. A hint with an older term is ignored. */
    public void learn(int segment, long term, String nodeId) {
        Hint reported = new Hint(term, nodeId, nanoClock.getAsLong());
        hints.merge(segment, reported, (known, update) -> update.term >= known.term ? update : known);
    }

    /** Records a redirect, which has no term. It replaces the cached leader and keeps the cached term. */
    public void redirect(int segment, String nodeId) {
        Hint reported = new Hint(0, nodeId, nanoClock.getAsLong());
        hints.merge(segment, reported, (known, update) -> new Hint(known.term, update.nodeId, update.receivedNanos));
    }

    /** Returns the hint for the segment, or null if there is none or it has expired. */
    public @Nullable Hint hint(int segment) {
        Hint hint = hints.get(segment);
        return hint == null || nanoClock.getAsLong() - hint.receivedNanos > HINT_TTL_NANOS ? null : hint;
    }
}
