package io.nexus.cluster.raft.routing;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.raft.Author;
import io.nexus.cluster.raft.SubmitFailure;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Builds the client errors for commands that got no outcome. Each says whether anything changed and what to do next.
 */
public final class RoutingProblems {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final UnaryOperator<String> nodeName;
    private final IntFunction<@Nullable String> onlyNode;

    /**
     * @param nodeName maps a node id to its display name
     * @param onlyNode returns the node id of a single-replica segment, and null for other segments
     */
    public RoutingProblems(UnaryOperator<String> nodeName, IntFunction<@Nullable String> onlyNode) {
        this.nodeName = nodeName;
        this.onlyNode = onlyNode;
    }

    Problem noLeader(int segment, @Nullable String lastLeader, long outageMillis) {
        String since = outageMillis < 1_000 ? "" : " for " + outageMillis / 1_000 + " s";
        String only = onlyNode.apply(segment);
        if (only != null) {
            return Problem.retry(
                    Reason.NO_LEADER,
                    RETRY_AFTER,
                    "%s holds single-replica pools, and its only replica (on %s) has been unavailable%s. Nothing was"
                            + " changed. Send the request to that node, or retry when the replica is back.",
                    segmentName(segment),
                    nodeName.apply(only),
                    since);
        }
        return Problem.retry(
                Reason.NO_LEADER,
                RETRY_AFTER,
                "%s has had no leader that this node can reach%s (last known: %s). Nothing was changed."
                        + " Retry, on another node if this one may be partitioned. Run `nexus status` to see the"
                        + " replicas.",
                segmentName(segment),
                since,
                lastLeader == null ? "none" : nodeName.apply(lastLeader));
    }

    Problem outcomeUnknown(int segment, @Nullable String leader) {
        return Problem.of(
                Reason.OUTCOME_UNKNOWN,
                "The leader of %s (%s) did not respond in time, so the change may have been made. Repeat"
                        + " the request, which has no second effect, or look up the current state.",
                decapitalize(segmentName(segment)),
                leader == null ? "unknown" : nodeName.apply(leader));
    }

    Problem overloaded(int segment, @Nullable String leader, long retryAfterMillis) {
        return Problem.retry(
                Reason.OVERLOADED,
                Duration.ofMillis(Math.max(50, retryAfterMillis)),
                "The leader of %s (%s) has more requests queued than it can serve in time. Nothing was"
                        + " changed. Retry later.",
                decapitalize(segmentName(segment)),
                leader == null ? "unknown" : nodeName.apply(leader));
    }

    Problem author(RoutedCommand command, SubmitFailure failure) {
        return Author.problem(failure, "The leader of " + decapitalize(segmentName(command.segment())));
    }

    Problem tooManyPending(int limit) {
        return Problem.retry(
                Reason.OVERLOADED,
                RETRY_AFTER,
                "This node has reached its limit of %d requests in flight. Nothing was changed. Retry"
                        + " later, or on another node.",
                limit);
    }

    /** The segment has a leader, so the operator has to look for load and not for a failed node. */
    Problem deadlinePassed(int segment) {
        return Problem.retry(
                Reason.OVERLOADED,
                RETRY_AFTER,
                "The request's deadline passed before the leader of %s could take it. Nothing was changed. Retry"
                        + " with a longer timeout.",
                decapitalize(segmentName(segment)));
    }

    Problem paused() {
        return Problem.retry(
                Reason.NODE_STARTING,
                RETRY_AFTER,
                "This node was paused for several seconds and is refusing writes that may have arrived"
                        + " during the pause. Nothing was changed. Retry, or use another node.");
    }

    Problem shuttingDown() {
        return Problem.retry(
                Reason.NO_LEADER, RETRY_AFTER, "This node is shutting down. Nothing was changed. Use another node.");
    }

    Problem upgradeRequired(int requiredLevel, int clusterLevel) {
        return Problem.of(
                Reason.UPGRADE_REQUIRED,
                "This request needs feature level %d, but the cluster is at level %d. Upgrade every node, then run `nexus upgrade finalize`.",
                requiredLevel,
                clusterLevel);
    }

    Problem upgradeNotFinalized(int clusterLevel) {
        return Problem.retry(
                Reason.UPGRADE_NOT_FINALIZED,
                RETRY_AFTER,
                "The cluster is at feature level %d, and this version accepts writes only from level %d on. Nothing was"
                        + " changed. Upgrade every node, then run `nexus upgrade finalize`.",
                clusterLevel,
                FeatureLevel.LOWEST_SERVED);
    }

    Problem tooLarge(int bytes, int limit) {
        return Problem.of(
                Reason.MESSAGE_TOO_LARGE,
                "The request has %d bytes, but the limit is %d. Nothing was changed.",
                bytes,
                limit);
    }

    private static String segmentName(int segment) {
        return segment == 0 ? "The meta group" : "Segment " + segment;
    }

    private static String decapitalize(String sentenceStart) {
        return Character.toLowerCase(sentenceStart.charAt(0)) + sentenceStart.substring(1);
    }
}
