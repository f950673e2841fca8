package io.nexus.cluster.membership.bootstrap;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.membership.ReplicaAssignments;
import io.nexus.cluster.peer.v1.FoundingSettings;
import io.nexus.cluster.peer.v1.HelloReply;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.NodeEntry;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admits a blank node that has no join token, if {@code cluster.auto_join} is set. With TLS, {@link BootstrapCallPolicy}
 * has already checked that the caller's certificate identifies a member, so the admission gives it no new power.
 *
 * <p>The meta group admits nodes only by token. This class therefore records a short-lived token and uses it at once,
 * which works at every feature level. Thread-safe and non-blocking.
 */
public final class AutoJoinAdmission {
    private static final Logger log = LoggerFactory.getLogger(AutoJoinAdmission.class);
    /** Short, so that the retries of a node that the meta group refuses cannot use up the cluster's tokens. */
    private static final long TOKEN_TTL_MILLIS = 5_000;

    private static final int TOKEN_HASH_BYTES = 32;

    private final BootstrapConfig config;
    private final CommandRouter router;
    private final LongSupplier clockMillis;
    private final SecureRandom random = new SecureRandom();

    public AutoJoinAdmission(BootstrapConfig config, CommandRouter router, LongSupplier clockMillis) {
        this.config = config;
        this.router = router;
        this.clockMillis = clockMillis;
    }

    /** Describes each setting that keeps the node which sent this reply out of the cluster. */
    List<String> differences(HelloReply reply, int clusterSegments) {
        // Each node caps its replication factor at the length of its own peer list, and a new node's list is longer.
        FoundingSettings theirs = reply.getSettings();
        int replication = Math.min(theirs.getMembers(), config.peers().all().size());
        return config.withSegmentCount(clusterSegments)
                .differences(theirs.toBuilder().setMembers(replication).build());
    }

    CompletableFuture<CommandResult> admit(NodeEntry node, long deadlineNanos) {
        log.atInfo().addKeyValue("node", node.name()).log("Admitting a new node because cluster.auto_join is set");
        byte[] bytes = new byte[TOKEN_HASH_BYTES];
        random.nextBytes(bytes);
        String hash = HexFormat.of().formatHex(bytes);
        Command issue = new Command.IssueToken(hash, clockMillis.getAsLong() + TOKEN_TTL_MILLIS);
        return router.submit(META_SEGMENT, ReplicaAssignments.commandId("issue " + hash), issue, deadlineNanos)
                .thenCompose(issued -> issued.outcome() instanceof Outcome.Rejected
                        ? CompletableFuture.completedFuture(issued)
                        : router.submit(
                                META_SEGMENT,
                                ReplicaAssignments.commandId("admit " + hash),
                                new Command.AdmitNode(node, hash),
                                deadlineNanos));
    }
}
