package io.nexus.api.service.read;

import io.nexus.api.error.Problem;
import io.nexus.api.error.ProblemException;
import io.nexus.api.service.read.LinearizableReader.Word;
import io.nexus.crdt.Branches.Coverage;
import io.nexus.crdt.Token;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** What is answered to whoever names a write that cannot be waited for. Pure. */
public final class ConsistencyTokenValidator {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private ConsistencyTokenValidator() {}

    /** Fails for a segment that is not in the plan, which may be an older one than the token's. */
    public static void requireSegment(@Nullable Token token, ClusterPlan plan) {
        if (token == null || plan.has(token.stream())) {
            return;
        }
        throw token.stream() < ClusterPlan.streamsMax(plan.segmentCount())
                ? Problem.retry(
                                Reason.STALE_READ,
                                RETRY_AFTER,
                                "this node has not heard of segment %d yet: try again in a second",
                                token.stream())
                        .exception()
                : Problem.field(
                                "token",
                                "names segment %d of %d: it is not of this cluster",
                                token.stream(),
                                plan.groupCount() - 1)
                        .exception();
    }

    /** The owner has everything that was acknowledged before it was asked; what it has not was never acknowledged. */
    static void requireWrite(@Nullable Token token, Word word) {
        if (token == null || token.stream() != word.segment() || word.coverage() == Coverage.SATISFIED) {
            return;
        }
        if (word.coverage() == Coverage.LOST) {
            throw lost(token);
        }
        if (word.incarnation() >= token.incarnation()) {
            throw Problem.field(
                            "token",
                            "names write %d of segment %d, which was never made: its owner is at %d; use the tokens"
                                    + " that this cluster gave",
                            token.seq(),
                            token.stream(),
                            word.seq())
                    .exception();
        }
        throw Problem.retry(
                        Reason.STALE_READ,
                        RETRY_AFTER,
                        "the token is of incarnation %d of segment %d, whose owner knows only %d; try again in a"
                                + " second, or ask without the token",
                        token.incarnation(),
                        token.stream(),
                        word.incarnation())
                .exception();
    }

    static ProblemException lost(Token token) {
        return Problem.of(
                        Reason.WRITE_LOST,
                        "segment %d was rebuilt and may have lost the write that the token names; read without the token,"
                                + " and write again if the write is missing",
                        token.stream())
                .exception();
    }
}
