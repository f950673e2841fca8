package io.nexus.server.service.cluster;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.common.Remedy;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.identity.ImmutableSettings;
import io.nexus.cluster.membership.ring.ReplicationFactor;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.Outcomes;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.CatalogueCalls;
import io.nexus.statemachine.command.Command.AdmitNode;
import io.nexus.statemachine.command.Command.IssueToken;
import io.nexus.statemachine.command.Command.MarkNode;
import io.nexus.statemachine.command.Command.MembershipCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles membership requests: join tokens, joins, drains, leaves and removals. The meta group records each change, and
 * replica placement then acts on it. Thread-safe; never blocks. Futures fail with a {@code ProblemException}.
 */
public final class MembershipService {
    private static final Duration TOKEN_TTL_DEFAULT = Duration.ofHours(1);
    private static final Duration TOKEN_TTL_MAX = Duration.ofDays(30);

    private final ClusterView cluster;
    private final CommandRouter router;
    private final CatalogueCalls catalogue;
    private final ReplicationFactor replication;
    private final InstantSource clock;
    private volatile BooleanSupplier isClockUnconfirmed = () -> false;
    private final NodeEntry self;

    /**
     * Creates the service.
     *
     * @param self this node with its configured addresses
     */
    public MembershipService(
            ClusterView cluster,
            CommandRouter router,
            ReplicationFactor replication,
            InstantSource clock,
            NodeEntry self) {
        this.self = self;
        this.cluster = cluster;
        this.router = router;
        this.catalogue = new CatalogueCalls(router);
        this.replication = replication;
        this.clock = clock;
    }

    /**
     * A new join token.
     *
     * @param token the secret, which is shown only in this response
     */
    public record IssuedToken(String token, long expiresMillis) {}

    /**
     * The result of a join.
     *
     * @param peers the peer addresses from which the new node can fetch the topology
     */
    public record Joined(String clusterId, List<String> peers) {}

    /** A node with its new membership state. */
    public record StateChange(NodeEntry node, MembershipState state) {}

    /**
     * Creates a join token.
     *
     * @param ttlSeconds 0 for one hour
     */
    public CompletableFuture<IssuedToken> createToken(long ttlSeconds, Idempotency idempotency, CallContext context) {
        Duration ttl = ttlSeconds == 0 ? TOKEN_TTL_DEFAULT : Duration.ofSeconds(ttlSeconds);
        if (ttl.isNegative() || ttl.compareTo(TOKEN_TTL_MAX) > 0) {
            throw Problem.field("ttl_seconds", "%d is not between 1 and %d.", ttlSeconds, TOKEN_TTL_MAX.toSeconds())
                    .exception();
        }
        String token = JoinTokens.generate();
        long expires = clock.millis() + ttl.toMillis();
        String hash = JoinTokens.hash(token);
        return catalogue
                .call("create token", "", idempotency, context, hash)
                .submit(new IssueToken(hash, expires))
                .thenApply(result -> {
                    // A retry has generated another token, and the cluster cannot show the first one again.
                    if (result.outcome() instanceof Outcome.Rejected rejected
                            && rejected.reason() == Reason.REQUEST_ID_REUSED) {
                        throw Problem.of(
                                        Reason.REQUEST_ID_REUSED,
                                        "An earlier attempt of this request created a token, which cannot be shown again and expires unused. Send a new request.")
                                .exception();
                    }
                    Outcomes.accepted(result);
                    return new IssuedToken(token, expires);
                });
    }

    /**
     * Admits a new node if its token is valid and its configuration matches the cluster.
     *
     * @param settings the immutable settings in the new node's configuration
     * @param nodeReplication the replication factor in that configuration; 0 for the cluster's default
     * @param supportedLevel the highest feature level of the new node's build
     */
    public CompletableFuture<Joined> join(
            NodeEntry node,
            String token,
            ImmutableSettings settings,
            int nodeReplication,
            int supportedLevel,
            CallContext context) {
        ClusterPlan topology = cluster.plan();
        if (supportedLevel < topology.featureLevel()) {
            throw Problem.of(
                            Reason.MEMBERSHIP_REFUSED,
                            "Node %s supports only feature level %d, but the cluster is at level %d. Upgrade the node first.",
                            node.name(),
                            supportedLevel,
                            topology.featureLevel())
                    .exception();
        }
        for (ImmutableSettings.Difference difference :
                ImmutableSettings.of(topology).differences(settings)) {
            throw Problem.field(
                            "settings",
                            "%s is %s in this cluster but %s on the new node. Configure the same value on the new node.",
                            difference.key(),
                            difference.ours(),
                            difference.other())
                    .exception();
        }
        if (replication.resolve(nodeReplication) != replication.get()) {
            throw Problem.field(
                            "replication",
                            "hashring.replication is %d in this cluster but %d on the new node. Configure the same"
                                    + " value on the new node.",
                            replication.get(),
                            replication.resolve(nodeReplication))
                    .exception();
        }
        if (isClockUnconfirmed.getAsBoolean()) {
            throw Problem.of(
                            Reason.MEMBERSHIP_REFUSED,
                            "The cluster cannot tell whether the token has expired. Correct its clocks, or run `nexus clock confirm DATE` with today's date.")
                    .exception();
        }
        rejectDuringAddressChange(topology);
        rejectUnreachable(topology, node);
        rejectDuringRemoval(topology, node);
        return submit(new AdmitNode(node, JoinTokens.hash(token)), context)
                .thenApply(done -> new Joined(
                        topology.clusterId(),
                        topology.nodes().stream().map(NodeEntry::peerAddr).toList()));
    }

    /** Join tokens expire by the log's time, so nobody may join while the wall time is implausibly far ahead of it. */
    public void refuseJoinsWhile(BooleanSupplier unconfirmed) {
        isClockUnconfirmed = unconfirmed;
    }

    /** The new node would dial this one at the recorded address and wait there forever. */
    private void rejectDuringAddressChange(ClusterPlan topology) {
        NodeEntry recorded = topology.node(self.nodeId()).orElse(self);
        if (recorded.hasSameInternalAddresses(self)) {
            return;
        }
        throw Problem.retry(
                        Reason.NODE_STARTING,
                        Duration.ofSeconds(1),
                        "The cluster has not recorded the new address of node %s yet. Try again.",
                        recorded.name())
                .exception();
    }

    /** A removed node keeps its name and addresses until its replicas have moved. A successor that uses them retries meanwhile. */
    private void rejectDuringRemoval(ClusterPlan topology, NodeEntry node) {
        for (NodeEntry other : topology.nodes()) {
            if (cluster.changes().membershipState(other.nodeId()) == MembershipState.REMOVED
                    && !other.nodeId().equals(node.nodeId())
                    && (other.name().equals(node.name())
                            || other.peerAddr().equals(node.peerAddr())
                            || other.raftAddr().equals(node.raftAddr()))) {
                throw Problem.retry(
                                Reason.NODE_STARTING,
                                Duration.ofSeconds(1),
                                "The cluster is still removing node %s, which has this name or address. Try again once"
                                        + " `nexus status` no longer lists it.",
                                other.name())
                        .exception();
            }
        }
    }

    /** A node without peers in its configuration advertises 127.0.0.1 by default. */
    private static void rejectUnreachable(ClusterPlan topology, NodeEntry node) {
        for (NodeEntry other : topology.nodes()) {
            if (node.onLoopback() && !other.onLoopback()) {
                throw Problem.field(
                                "raft_addr",
                                "The other nodes cannot reach %s. Set cluster.advertise_host on the new node.",
                                node.raftAddr())
                        .exception();
            }
            if (!node.onLoopback() && other.onLoopback()) {
                throw Problem.of(
                                Reason.MEMBERSHIP_REFUSED,
                                "Node %s advertises %s, which a node on another machine cannot reach. Restart that node"
                                        + " with cluster.advertise_host set, then join again.",
                                other.name(),
                                other.raftAddr())
                        .exception();
            }
        }
    }

    /** Unless forced, refuses a node without which others could not serve, because a drain is followed by a restart. */
    public CompletableFuture<StateChange> drain(
            String node, boolean undo, boolean force, Idempotency idempotency, CallContext context) {
        NodeEntry entry = find(node);
        if (!undo && !force) {
            refuseIfNeeded(entry, new NodeAbsenceCheck(cluster, entry.nodeId()).obstacleToStop());
        }
        CatalogueCalls.Call call = catalogue.call("drain", node, idempotency, context, entry.nodeId(), undo);
        return undo
                ? changeState(call, entry, MembershipState.DRAINING, MembershipState.ACTIVE)
                : changeState(call, entry, MembershipState.ACTIVE, MembershipState.DRAINING);
    }

    /** Unless forced, refuses a node without which others could not serve. */
    public CompletableFuture<StateChange> leave(
            String node, boolean undo, boolean force, Idempotency idempotency, CallContext context) {
        NodeEntry entry = find(node);
        if (!undo && !force) {
            refuseIfNeeded(entry, new NodeAbsenceCheck(cluster, entry.nodeId()).obstacleToLeave());
        }
        CatalogueCalls.Call call = catalogue.call("leave", node, idempotency, context, entry.nodeId(), undo);
        return undo
                ? changeState(call, entry, MembershipState.LEAVING, MembershipState.ACTIVE)
                : changeState(call, entry, null, MembershipState.LEAVING);
    }

    private static void refuseIfNeeded(NodeEntry entry, Optional<String> obstacle) {
        if (obstacle.isPresent()) {
            throw new Problem(
                            Reason.MEMBERSHIP_REFUSED,
                            "The other nodes could not all serve without node " + entry.name() + ", because "
                                    + obstacle.get()
                                    + ". Repair that first. Set force (--force) only if you accept that logins fail.",
                            "force",
                            null)
                    .exception();
        }
    }

    /** Removes a dead node. Fails while this node, or another node that it hears, reaches that node. */
    public CompletableFuture<StateChange> remove(String node, Idempotency idempotency, CallContext context) {
        NodeEntry entry = find(node);
        if (NodeAbsenceCheck.isRunning(cluster, entry.nodeId())) {
            throw Problem.of(
                            Reason.MEMBERSHIP_REFUSED,
                            "Node %s is still running. Use `%s`, or stop the node first.",
                            entry.name(),
                            Remedy.nexus("leave").operand(entry.name()).text())
                    .exception();
        }
        return changeState(
                catalogue.call("remove", node, idempotency, context, entry.nodeId()),
                entry,
                null,
                MembershipState.REMOVED);
    }

    /** A null expected state means any. The rebalancer may just have changed the state that this node's replica shows. */
    private static CompletableFuture<StateChange> changeState(
            CatalogueCalls.Call call, NodeEntry entry, @Nullable MembershipState expected, MembershipState wanted) {
        return call.submit(new MarkNode(entry.nodeId(), expected, wanted))
                .thenApply(Outcomes::accepted)
                .thenApply(done -> new StateChange(entry, wanted));
    }

    private NodeEntry find(String node) {
        return find(cluster, node);
    }

    /**
     * Finds a node in the topology.
     *
     * @param node a name, id or address; empty for this node
     */
    public static NodeEntry find(ClusterView cluster, String node) {
        List<NodeEntry> nodes = cluster.plan().nodes();
        String wanted = node.isEmpty() ? cluster.selfId() : node;
        return nodes.stream()
                .filter(entry -> entry.nodeId().equals(wanted)
                        || entry.name().equals(wanted)
                        || entry.peerAddr().equals(wanted)
                        || entry.grpcAddr().equals(wanted))
                .findFirst()
                .orElseThrow(() -> Problem.field(
                                "node",
                                "\"%s\" is not a node of this cluster. The nodes are: %s.",
                                wanted,
                                String.join(
                                        ", ",
                                        nodes.stream().map(NodeEntry::name).toList()))
                        .exception());
    }

    private CompletableFuture<Outcome.Accepted> submit(MembershipCommand command, CallContext context) {
        return router.submit(META_SEGMENT, context.ids().next(), command, context)
                .thenApply(result -> {
                    if (result.outcome() instanceof Outcome.Rejected rejected) {
                        throw Outcomes.problem(rejected);
                    }
                    return (Outcome.Accepted) result.outcome();
                });
    }
}
