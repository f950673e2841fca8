package io.nexus.server.service.read;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.crdt.Branches.Coverage;
import io.nexus.crdt.Token;
import io.nexus.server.service.read.LinearizableReader.LeaderResult;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Rejects a consistency token whose write this node cannot wait for. Stateless. */
public final class ConsistencyTokenValidator {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private ConsistencyTokenValidator() {}

    /**
     * Throws if the token's segment is not in the topology. The error is retryable if the segment could exist, because
     * the local topology may be older than the token.
     */
    public static void requireSegment(@Nullable Token token, ClusterPlan topology) {
        if (token == null || topology.has(token.stream())) {
            return;
        }
        throw token.stream() < ClusterPlan.streamsMax(topology.segmentCount())
                ? Problem.retry(
                                Reason.STALE_READ,
                                RETRY_AFTER,
                                "This node does not know segment %d yet. Retry in a second.",
                                token.stream())
                        .exception()
                : Problem.field(
                                "token",
                                "The token names segment %d of %d, so it does not belong to this cluster.",
                                token.stream(),
                                topology.groupCount() - 1)
                        .exception();
    }

    /**
     * Throws unless the leader has the token's write. The leader has every write that was acknowledged before it was
     * asked, so a write that it lacks was either lost in a recovery or never acknowledged.
     */
    static void requireWrite(@Nullable Token token, LeaderResult result) {
        if (token == null || token.stream() != result.segment() || result.coverage() == Coverage.SATISFIED) {
            return;
        }
        if (result.coverage() == Coverage.LOST) {
            throw writeLost(token);
        }
        if (result.incarnation() >= token.incarnation()) {
            throw new UnreachedTokenException(
                    Problem.field(
                            "token",
                            "The token names write %d of segment %d, but the leader has only reached write %d. Use a"
                                    + " token that this cluster issued.",
                            token.seq(),
                            token.stream(),
                            result.seq()),
                    token);
        }
        throw Problem.retry(
                        Reason.STALE_READ,
                        RETRY_AFTER,
                        "The token belongs to incarnation %d of segment %d, but the leader only knows incarnation"
                                + " %d. Retry in a second, or read without the token.",
                        token.incarnation(),
                        token.stream(),
                        result.incarnation())
                .exception();
    }

    static ProblemException writeLost(Token token) {
        return Problem.of(
                        Reason.WRITE_LOST,
                        "Segment %d was rebuilt and may have lost the write that the token names. Read without the"
                                + " token, and repeat the write if it is missing.",
                        token.stream())
                .exception();
    }
}
