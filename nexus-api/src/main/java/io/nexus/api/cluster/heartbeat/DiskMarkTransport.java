package io.nexus.api.cluster.heartbeat;

import io.nexus.api.cluster.HeartbeatTransport;
import io.nexus.api.cluster.identity.DataDirectoryException;
import io.nexus.api.cluster.identity.DiskMarks;
import io.nexus.api.peer.v1.HeartbeatReply;
import io.nexus.api.peer.v1.HeartbeatRequest;
import io.nexus.statemachine.model.ClusterPlan;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Asks in each heartbeat whether the receiver's disk knows what it told, and remembers what it answers. Who has an old
 * disk is told to stop a moment later, when the others had the time to answer too, see {@link RolledBackPeers}.
 *
 * @param later runs a task after that moment
 * @param refused hears that this node must stop instead
 */
public record DiskMarkTransport(
        HeartbeatTransport wire,
        DiskMarks marks,
        RolledBackPeers old,
        Supplier<ClusterPlan> plan,
        Executor later,
        Consumer<DataDirectoryException> refused)
        implements HeartbeatTransport {
    @Override
    public CompletableFuture<HeartbeatReply> send(String nodeId, HeartbeatRequest request) {
        HeartbeatRequest question =
                request.toBuilder().setTold(marks.toldBy(nodeId)).setAsks(true).build();
        return wire.send(nodeId, question).thenApply(reply -> {
            old.answered(nodeId, reply.getForgot());
            if (reply.getForgot()) {
                later.execute(() -> accuse(nodeId, question));
                throw new IllegalStateException("it runs on an old copy of its disk");
            }
            if (reply.getMark().getNodeId().equals(nodeId)) {
                marks.heard(reply.getMark());
            }
            return reply;
        });
    }

    /** The answer does not matter: if it got lost, the next heartbeat finds the same. */
    private void accuse(String nodeId, HeartbeatRequest question) {
        old.outnumber(plan.get()).ifPresentOrElse(refused, () -> {
            var unused = wire.send(nodeId, question.toBuilder().setAsks(false).build());
        });
    }
}
