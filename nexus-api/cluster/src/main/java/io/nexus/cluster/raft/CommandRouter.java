package io.nexus.cluster.raft;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.concurrent.CompletableFuture;

/**
 * Submits a command to the Raft group of a segment, on whichever node leads it, and returns the outcome once the
 * command is committed and applied. Services use Raft only through this interface.
 *
 * <p>Thread-safe and non-blocking. The future completes on an event loop or on the thread that applies the log, so its
 * continuations must not block.
 *
 * <p>A command that the state machine rejects completes the future normally, with the rejection as its outcome. The
 * future fails with {@link io.nexus.cluster.error.ProblemException} (NO_LEADER, OVERLOADED, OUTCOME_UNKNOWN and others) if
 * there is no outcome by the deadline. Until then, a command whose outcome is unknown is proposed again with the same
 * command id.
 */
public interface CommandRouter {
    /**
     * Submits a command.
     *
     * @param segment the target segment; 0 for the meta group
     * @param commandId the id by which the state machine deduplicates retries; see
     *     {@link io.nexus.statemachine.command.Envelope}
     * @param deadlineNanos a {@link System#nanoTime} value
     */
    CompletableFuture<CommandResult> submit(int segment, long commandId, Command command, long deadlineNanos);

    /**
     * Submits a command for a client's call. It also fails with UNAUTHENTICATED if the leader knows that the call's
     * credential has ended. A router that stands in front of another one must delegate this method.
     */
    default CompletableFuture<CommandResult> submit(int segment, long commandId, Command command, Origin origin) {
        return submit(segment, commandId, command, origin.deadlineNanos());
    }

    /** The call for which a command is submitted. */
    interface Origin {
        long deadlineNanos();

        Author author();

        /** Returns the {@link System#nanoTime} value at which this node read the call, which may precede its command. */
        default long receivedNanos() {
            return System.nanoTime();
        }

        /** Returns how much longer a command may wait to share a log entry with others; 0 if it is urgent. */
        default long deferralNanos() {
            return 0;
        }
    }

    /**
     * The cluster's {@link FeatureLevel} as this node knows it. {@link #submit} fails with UPGRADE_REQUIRED for a
     * command that needs a higher one. Below {@link FeatureLevel#LOWEST_SERVED}, it fails with UPGRADE_NOT_FINALIZED for every write
     * of a client.
     */
    default int featureLevel() {
        return FeatureLevel.HIGHEST;
    }

    /**
     * Gives a segment that has just got a pool the rules of the cluster's level. Its leader would do that only at its next scan, and
     * until then a release would leave an address unprotected. The future never fails, because that scan still follows.
     */
    default CompletableFuture<?> raiseLevel(int segment, long deadlineNanos) {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Returns the number by which the cluster recognizes the tokens and Class attributes that it has issued. It is 0 below feature
     * level 6, because the nodes of earlier releases cannot read them with that number.
     */
    default int clusterTag() {
        return 0;
    }

    /**
     * Returns how long a request should wait for the segment's leader. The result is {@link Long#MAX_VALUE} unless this
     * node has been without that leader for longer than a failover takes, as on the minority side of a partition.
     */
    default long outageTimeoutNanos(int segment) {
        return Long.MAX_VALUE;
    }
}
