package io.nexus.server.service.cluster;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.common.Remedy;
import io.nexus.cluster.common.Warning;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.bootstrap.FeatureLevelProbe.Report;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.server.service.Outcomes;
import io.nexus.server.service.access.CallContext;
import io.nexus.statemachine.command.Command.RaiseFeatureLevel;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Reports and raises the cluster's {@link FeatureLevel}. Every node must support the new level, also a node without a
 * Raft replica, because it reads the rows. Thread-safe, never blocks; futures fail with a {@code ProblemException}.
 */
public final class UpgradeService {
    private final ClusterView cluster;
    private final Function<NodeEntry, CompletableFuture<Report>> probe;
    private final CommandRouter router;

    public UpgradeService(
            ClusterView cluster, Function<NodeEntry, CompletableFuture<Report>> probe, CommandRouter router) {
        this.cluster = cluster;
        this.probe = probe;
        this.router = router;
    }

    /** The cluster's level and the answers of its nodes. */
    public record Status(int featureLevel, List<Report> nodes) {
        public boolean finalized() {
            return featureLevel >= FeatureLevel.HIGHEST;
        }

        /** One sentence for each node that prevents finalizing. */
        public List<String> blockers() {
            return nodes.stream()
                    .filter(report -> !finalized() && (!report.reachable() || isTooOld(report)))
                    .map(Status::blocker)
                    .toList();
        }

        private static boolean isTooOld(Report report) {
            return report.reachable() && report.supported() < FeatureLevel.HIGHEST;
        }

        private static String blocker(Report report) {
            String name = report.node().name();
            return report.reachable()
                    ? "Node " + name + " supports only feature level " + report.supported() + ": upgrade it."
                    : "Node " + name + " does not answer (" + report.failure()
                            + "): start it. Only if it is lost for good, run `"
                            + Remedy.nexus("remove")
                                    .option("--dead")
                                    .operand(name)
                                    .text() + "`.";
        }
    }

    /** The warning for {@code nexus status} while an upgrade is not finalized. */
    public static Optional<Warning> warning(ClusterPlan topology) {
        int level = topology.featureLevel();
        if (level >= FeatureLevel.HIGHEST) {
            return Optional.empty();
        }
        String effect = level < FeatureLevel.LOWEST_SERVED ? ", and this node refuses all writes until it is" : "";
        return Optional.of(Warning.Kind.UPGRADE_NOT_FINALIZED
                .of("The upgrade is not finalized" + effect + ": the cluster is at feature level " + level
                        + " and this node supports level " + FeatureLevel.HIGHEST)
                .withRemedy(
                        "Upgrade every node, which `nexus upgrade status` confirms, and then run `nexus upgrade finalize`."
                                + " No node can be rolled back after that.")
                .criticalIf(level < FeatureLevel.LOWEST_SERVED));
    }

    public CompletableFuture<Status> status() {
        ClusterPlan topology = cluster.plan();
        if (topology.clusterId().isEmpty()) {
            throw Problem.retry(
                            Reason.NODE_STARTING,
                            Duration.ofSeconds(1),
                            "This node has not joined a cluster yet. Run `nexus status` for details.")
                    .exception();
        }
        List<CompletableFuture<Report>> reports = topology.nodes().stream()
                .filter(node -> cluster.changes().membershipState(node.nodeId()) != MembershipState.REMOVED)
                .map(probe)
                .toList();
        return CompletableFuture.allOf(reports.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> new Status(
                        topology.featureLevel(),
                        reports.stream().map(CompletableFuture::join).toList()));
    }

    /** Raises the level to {@link FeatureLevel#HIGHEST}; completes with false if the cluster was there already. */
    public CompletableFuture<Boolean> finalizeUpgrade(CallContext context) {
        return status().thenCompose(status -> status.finalized()
                ? CompletableFuture.completedFuture(false)
                : router.submit(
                                META_SEGMENT,
                                context.ids().next(),
                                raiseUnlessBlocked(status, status.blockers()),
                                context)
                        .thenApply(result -> ((Outcome.Accepted) Outcomes.accepted(result)).changed()));
    }

    /**
     * Returns the command that finalizes the upgrade during a forced recovery, for which a node that does not answer counts as lost.
     * If such a node returns with an older version, it stops when it learns the level, and leaves its data unchanged.
     */
    public CompletableFuture<RaiseFeatureLevel> finalizationBySurvivors() {
        return status().thenApply(status -> raiseUnlessBlocked(
                status,
                status.nodes().stream()
                        .filter(Status::isTooOld)
                        .map(Status::blocker)
                        .toList()));
    }

    private static RaiseFeatureLevel raiseUnlessBlocked(Status status, List<String> blockers) {
        if (!blockers.isEmpty()) {
            boolean tooOld = status.nodes().stream().anyMatch(Status::isTooOld);
            throw Problem.of(
                            tooOld ? Reason.UPGRADE_REQUIRED : Reason.MEMBERSHIP_REFUSED,
                            "The cluster stays at feature level %d. %s",
                            status.featureLevel(),
                            String.join(" ", blockers))
                    .exception();
        }
        return new RaiseFeatureLevel(
                FeatureLevel.HIGHEST,
                status.nodes().stream().map(report -> report.node().nodeId()).toList());
    }
}
