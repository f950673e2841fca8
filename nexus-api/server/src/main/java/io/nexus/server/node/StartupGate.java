package io.nexus.server.node;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.cluster.membership.BrokenLink;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.PeerReport;
import io.nexus.cluster.membership.PeerReports;
import io.nexus.cluster.membership.ReplicaIntegrity;
import io.nexus.cluster.membership.clock.LeaseClock;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.raft.CommandResult;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.cluster.raft.TimestampSource;
import io.nexus.cluster.replication.FollowState;
import io.nexus.cluster.replication.ReplicaStates;
import io.nexus.server.service.lookup.Lookups;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Lets the endpoints start before the node has joined a cluster. A node that waits for its peers can then explain why,
 * instead of refusing connections.
 *
 * <p>The gate holds one reference to the running components, which {@link #open} sets. Until then, commands, lookups
 * and calls to peers fail with NODE_STARTING. The status views describe a node without replicas instead, because
 * routes such as {@code /cluster/status} and {@code /hashring} must respond before the node has joined.
 * {@code StartingNodeIntegrationTest} records these responses. Thread-safe.
 */
final class StartupGate {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    /** The components of a node that has joined a cluster. */
    record Components(
            ClusterView cluster,
            RaftGroupView groups,
            CommandRouter router,
            Lookups lookups,
            ReplicaStates replicaStates,
            ReplicaIntegrity integrity,
            TimestampSource timestamps,
            Peers peers,
            PeerReports reports) {}

    private final NodeEntry self;
    private final ClusterPlan emptyTopology;
    private volatile @Nullable Components components;

    StartupGate(NodeEntry self, int segments, int virtualNodes) {
        this.self = self;
        List<List<String>> assignments = IntStream.rangeClosed(0, segments)
                .mapToObj(segment -> List.<String>of())
                .toList();
        this.emptyTopology = new ClusterPlan(0, "", List.of(self), segments, 0, 0, virtualNodes, assignments);
    }

    void open(Components running) {
        this.components = running;
    }

    boolean isOpen() {
        return components != null;
    }

    /** Returns null until the node has joined a cluster. */
    @Nullable
    Components components() {
        return components;
    }

    /** Runs a call on the components, or returns a future that has failed with NODE_STARTING. */
    <T> CompletableFuture<T> whenOpen(Function<Components, CompletableFuture<T>> call) {
        Components running = components;
        return running == null ? CompletableFuture.failedFuture(starting()) : call.apply(running);
    }

    private Components requireOpen() {
        Components running = components;
        if (running == null) {
            throw starting();
        }
        return running;
    }

    private static ProblemException starting() {
        return Problem.retry(
                        Reason.NODE_STARTING,
                        RETRY_AFTER,
                        "This node has not joined a cluster yet. Run `nexus status` for details.")
                .exception();
    }

    /** Returns the lease clock. Reading it throws NODE_STARTING until this node has verified its time. */
    InstantSource clock() {
        return () -> Instant.ofEpochMilli(requireOpen()
                .timestamps
                .millis()
                .orElseThrow(() -> Problem.retry(
                                Reason.NODE_STARTING,
                                RETRY_AFTER,
                                "This node has not compared its clock with the other nodes yet. Retry in a second.")
                        .exception()));
    }

    /** Returns the lease clock with a fallback to the given clock, for work that must go on without other nodes. */
    InstantSource clockWithFallback(InstantSource fallback) {
        return withFallback(TimestampSource::millis, fallback);
    }

    /** Returns the clock by which credentials expire. */
    InstantSource credentialClock() {
        return withFallback(TimestampSource::credentialMillis, InstantSource.system());
    }

    /** Throws NODE_STARTING if this node has not joined a cluster yet. */
    LeaseClock leaseClock() {
        if (requireOpen().timestamps instanceof LeaseClock clock) {
            return clock;
        }
        throw starting();
    }

    private InstantSource withFallback(Function<TimestampSource, OptionalLong> reading, InstantSource fallback) {
        return () -> {
            Components running = components;
            OptionalLong compared = running == null ? OptionalLong.empty() : reading.apply(running.timestamps);
            return compared.isPresent() ? Instant.ofEpochMilli(compared.getAsLong()) : fallback.instant();
        };
    }

    ClusterView cluster() {
        return new ClusterView() {
            @Override
            public String selfId() {
                return self.nodeId();
            }

            @Override
            public ClusterPlan plan() {
                Components running = components;
                return running == null ? emptyTopology : running.cluster.plan();
            }

            @Override
            public ClusterChanges changes() {
                Components running = components;
                return running == null ? ClusterChanges.NONE : running.cluster.changes();
            }

            @Override
            public boolean lostMemberWithin(Duration time) {
                Components running = components;
                return running != null && running.cluster.lostMemberWithin(time);
            }

            @Override
            public Liveness liveness(String nodeId) {
                Components running = components;
                return running == null ? new Liveness(State.UP, 0) : running.cluster.liveness(nodeId);
            }

            @Override
            public List<BrokenLink> brokenLinks() {
                Components running = components;
                return running == null ? List.of() : running.cluster.brokenLinks();
            }

            @Override
            public long stalenessMillis(int segment) {
                Components running = components;
                return running == null ? -1 : running.cluster.stalenessMillis(segment);
            }
        };
    }

    RaftGroupView groups() {
        return new RaftGroupView() {
            @Override
            public GroupState group(int segment) {
                Components running = components;
                return running == null
                        ? new GroupState(segment, false, false, 0, null, List.of(), Condition.UNHOSTED)
                        : running.groups.group(segment);
            }

            @Override
            public @Nullable String leader(int segment) {
                Components running = components;
                return running == null ? null : running.groups.leader(segment);
            }

            @Override
            public boolean diskStalled() {
                Components running = components;
                return running != null && running.groups.diskStalled();
            }
        };
    }

    CommandRouter router() {
        return new CommandRouter() {
            @Override
            public CompletableFuture<CommandResult> submit(
                    int segment, long commandId, Command command, long deadline) {
                return whenOpen(running -> running.router.submit(segment, commandId, command, deadline))
                        .thenApply(this::tagged);
            }

            @Override
            public CompletableFuture<CommandResult> submit(
                    int segment, long commandId, Command command, Origin origin) {
                return whenOpen(running -> running.router.submit(segment, commandId, command, origin))
                        .thenApply(this::tagged);
            }

            @Override
            public CompletableFuture<?> raiseLevel(int segment, long deadlineNanos) {
                return whenOpen(running -> running.router.raiseLevel(segment, deadlineNanos));
            }

            private CommandResult tagged(CommandResult result) {
                return new CommandResult(result.outcome(), result.token().issuedBy(clusterTag()));
            }

            @Override
            public int clusterTag() {
                return !isOpen() || featureLevel() < FeatureLevel.LEVEL_6
                        ? 0
                        : cluster().plan().clusterId().hashCode();
            }

            @Override
            public int featureLevel() {
                Components running = components;
                // Every call fails as NODE_STARTING until the gate opens, and no service may blame an upgrade for that.
                return running == null ? FeatureLevel.HIGHEST : running.router.featureLevel();
            }
        };
    }

    /** Returns the peer channels, or throws NODE_STARTING if this node has not joined a cluster yet. */
    Peers peers() {
        return requireOpen().peers;
    }

    /** Returns the latest report of a peer, or null if there is none. */
    @Nullable
    PeerReport peerReport(String nodeId) {
        Components running = components;
        return running == null ? null : running.reports.report(nodeId);
    }

    /** Returns the latest report of each peer that has replied. */
    List<PeerReport> peerReports() {
        Components running = components;
        return running == null ? List.of() : running.reports.reports();
    }

    Lookups lookups() {
        return new GatedLookups(this);
    }

    ReplicaStates replicaStates() {
        return new ReplicaStates() {
            @Override
            public @Nullable FollowState state(int segment) {
                Components running = components;
                return running == null ? null : running.replicaStates.state(segment);
            }

            @Override
            public long lag(int segment) {
                Components running = components;
                return running == null ? 0 : running.replicaStates.lag(segment);
            }
        };
    }

    ReplicaIntegrity integrity() {
        return segment -> {
            Components running = components;
            return running == null || running.integrity.isIntact(segment);
        };
    }
}
