package io.nexus.server.node;

import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.membership.identity.FormerMembership;
import io.nexus.server.access.AccessControl;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the client calls of a node that is no longer a member. The process keeps running, because systemd and
 * Kubernetes would restart it if it exited.
 */
record FormerMemberRefusal(FormerMembership membership) implements AccessControl.Shutoff {
    /** {@code nexus leave} may be polling the status of this node alone, and must see that the node has left. */
    private static final Duration STATUS_GRACE = Duration.ofSeconds(10);

    @Override
    public @Nullable Problem refusal(String operation) {
        String reason = membership.reason();
        if (reason == null
                || (membership.beganWithin(STATUS_GRACE)
                        && operation.equals(ClusterServiceGrpc.getStatusMethod().getFullMethodName()))) {
            return null;
        }
        return Problem.of(Reason.NODE_STOPPING, "Use another node, because %s.", reason);
    }
}
