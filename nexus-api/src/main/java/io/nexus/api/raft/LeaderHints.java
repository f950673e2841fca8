package io.nexus.api.raft;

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
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ConcurrentMap<Integer, Hint> hints = new ConcurrentHashMap<>();
    private final LongSupplier nanos;

    /** A reported leader, and the {@link System#nanoTime} at which the report arrived. */
    public record Hint(long term, String nodeId, long saidNanos) {}

    public LeaderHints() {
        this(System::nanoTime);
    }

    LeaderHints(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Records that the node leads the segment in the given term. A hint with an older term is ignored. */
    public void learn(int segment, long term, String nodeId) {
        Hint learnt = new Hint(term, nodeId, nanos.getAsLong());
        hints.merge(segment, learnt, (known, given) -> given.term >= known.term ? given : known);
    }

    /** Records a redirect, which has no term. It replaces the cached leader and keeps the cached term. */
    public void redirect(int segment, String nodeId) {
        Hint learnt = new Hint(0, nodeId, nanos.getAsLong());
        hints.merge(segment, learnt, (known, given) -> new Hint(known.term, given.nodeId, given.saidNanos));
    }

    /** Returns the hint for the segment, or null if there is none or it has expired. */
    public @Nullable Hint hint(int segment) {
        Hint hint = hints.get(segment);
        return hint == null || nanos.getAsLong() - hint.saidNanos > KEPT_NANOS ? null : hint;
    }
}
