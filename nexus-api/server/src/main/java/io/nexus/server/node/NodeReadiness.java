package io.nexus.server.node;

import io.nexus.cluster.common.Warning;
import io.nexus.cluster.common.Warning.Kind;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.identity.FormerMembership;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.cluster.raft.group.DiskStallDetector;
import io.nexus.server.config.SecurityConfig;
import io.nexus.server.node.NodeCondition.Phase;
import io.nexus.server.service.Readiness;
import io.nexus.server.service.access.CredentialReplica.State;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Decides whether the node is ready. A ready node has joined a cluster, is not shutting down, and has no stopped Raft
 * group and no stalled disk. Each segment must have caught up with its leader once since the start, and the records
 * with another node. The {@link EnginePreloader} must have finished, and the {@link StartupBacklog} must be over.
 *
 * <p>Catching up once is enough, so a node that is partitioned later stays ready and keeps serving lookups.
 * Single-replica segments are ignored, because their node may be down for a long time and other nodes must not wait for
 * it.
 *
 * <p>A ready node is also <em>writable</em> while it is in contact with the leader of at least one replicated segment.
 * Requiring all of them would take every node out of service when a single segment loses its quorum. No node is writable below
 * {@link FeatureLevel#LOWEST_SERVED}.
 *
 * <p>A writable node is also <em>connected</em> unless it has lost the leader of a segment and has a broken link to one of that
 * segment's voters. Without such a link, the segment is unavailable through the other nodes too.
 */
final class NodeReadiness implements Readiness {
    private final Duration contactLimit;
    private final NodeBase base;
    private final StartupGate gate;
    private final CredentialCatchUp credentials;
    private final ClusterView cluster;
    private final RaftGroupView groups;
    private final Supplier<List<String>> runningProblems;
    private final Supplier<List<Warning>> warnings;
    private final FormerMembership formerMembership;
    private final StartupBacklog backlog;
    private final BooleanSupplier forwardsRadius;
    private final BitSet caughtUpOnce = new BitSet();
    private boolean hasCaughtUp;
    private volatile boolean stopping;

    /**
     * Creates the check.
     *
     * @param runningProblems supplies the problems of a node that has joined
     */
    NodeReadiness(
            NodeBase base,
            CredentialCatchUp credentials,
            Supplier<List<String>> runningProblems,
            Supplier<List<Warning>> warnings,
            StartupBacklog backlog,
            BooleanSupplier forwardsRadius) {
        this.forwardsRadius = forwardsRadius;
        this.backlog = backlog;
        this.base = base;
        this.contactLimit = base.setup().leaderContactLimit();
        this.gate = base.gate();
        this.credentials = credentials;
        this.formerMembership = base.bootstrap().formerMembership();
        this.cluster = gate.cluster();
        this.groups = gate.groups();
        this.runningProblems = runningProblems;
        this.warnings = warnings;
    }

    void markStopping() {
        stopping = true;
    }

    @Override
    public boolean servesLookups() {
        State state = credentials.state();
        SecurityConfig.Authentication mode = base.setup().config().security().authentication();
        boolean admitsReaders = state == State.CAUGHT_UP
                || state == State.OUTDATED
                || mode.admitsEverybody()
                || (mode == SecurityConfig.Authentication.LOOPBACK
                        && credentials.credentials().isEmpty());
        return credentials.hasCatalogue() && admitsReaders && formerMembership.reason() == null;
    }

    @Override
    public boolean forwardsRadius() {
        return forwardsRadius.getAsBoolean();
    }

    @Override
    public boolean ready() {
        return reasons().isEmpty();
    }

    @Override
    public List<Warning> warnings() {
        List<Warning> all = new ArrayList<>(warnings.get());
        List<Integer> lost = replicatedGroups()
                .filter(segment -> cluster.stalenessMillis(segment) > contactLimit.toMillis())
                .boxed()
                .toList();
        if (!lost.isEmpty() && ready()) {
            all.add(Kind.LEADER_CONTACT_LOST.about(
                    cluster.selfId(),
                    "this node has lost contact with the leaders of segments " + lost
                            + " (0 is the meta group), so its writes to them fail and its lookups grow stale"));
        }
        return all;
    }

    @Override
    public List<String> writeObstacles() {
        List<String> obstacles = withLostContact(reasons());
        return obstacles.isEmpty() && cluster.plan().featureLevel() < FeatureLevel.LOWEST_SERVED
                ? List.of("the upgrade is not finalized: run `nexus upgrade finalize`")
                : obstacles;
    }

    @Override
    public List<String> connectionObstacles() {
        List<String> obstacles = writeObstacles();
        List<Integer> cutOff = replicatedGroups()
                .filter(segment -> !isInContact(segment)
                        && cluster.plan().voters(segment).stream().anyMatch(cluster::hasBrokenLinkTo))
                .boxed()
                .toList();
        return cutOff.isEmpty() || !obstacles.isEmpty()
                ? obstacles
                : List.of("a broken link keeps this node from the leaders of segments " + cutOff
                        + " (0 is the meta group)");
    }

    private boolean isInContact(int segment) {
        long millis = cluster.stalenessMillis(segment);
        return millis >= 0 && millis <= contactLimit.toMillis();
    }

    /** Like {@link #writable}, but also true during the start's backlog, which the RADIUS endpoint must serve as usual. */
    boolean canCommit() {
        return withLostContact(reasonsBesidesBacklog()).isEmpty();
    }

    private List<String> withLostContact(List<String> reasons) {
        boolean inContact = replicatedGroups()
                .filter(segment -> segment != ClusterPlan.META_SEGMENT)
                .anyMatch(this::isInContact);
        return inContact || !reasons.isEmpty()
                ? reasons
                : List.of("this node has had no contact with a leader for " + contactLimit.toSeconds() + " s");
    }

    private IntStream replicatedGroups() {
        ClusterPlan topology = cluster.plan();
        return topology.groups().filter(segment -> !topology.isSingleReplica(segment));
    }

    @Override
    public List<String> reasons() {
        List<String> reasons = reasonsBesidesBacklog();
        return reasons.isEmpty() && backlog.delaysReadiness()
                ? List.of("this node is answering the RADIUS requests that arrived during its start")
                : reasons;
    }

    private List<String> reasonsBesidesBacklog() {
        if (stopping) {
            return List.of("this node is stopping");
        }
        String removal = formerMembership.reason();
        if (removal != null) {
            return List.of(removal);
        }
        if (!gate.isOpen()) {
            List<String> waiting = base.bootstrap().reasons();
            return waiting.isEmpty() ? List.of("this node is starting its Raft groups") : waiting;
        }
        List<String> reasons = new ArrayList<>(runningProblems.get());
        if (groups.diskStalled()) {
            reasons.add(
                    "the disk is stalled: a sync has taken more than " + DiskStallDetector.LIMIT.toSeconds() + " s");
        }
        List<Integer> missing = segmentsNotCaughtUp();
        if (!missing.isEmpty()) {
            reasons.add("segments " + missing + " have not caught up with their leaders yet (0 is the meta group)");
        }
        if (!base.records().freshness().complete()) {
            reasons.add("records (subscribers, sessions, devices) of other nodes have not arrived yet");
        }
        for (int segment = 0; segment < cluster.plan().groupCount(); segment++) {
            if (groups.group(segment).condition() == RaftGroupView.Condition.STOPPED) {
                reasons.add("segment " + segment + " has stopped on this node; see the node's log for the cause");
            }
        }
        return reasons;
    }

    /**
     * Returns the readiness together with the phase that explains it.
     *
     * @param hasTopology whether the bootstrap or join protocol has finished
     */
    NodeCondition condition(boolean hasTopology) {
        List<String> reasons = reasons();
        if (reasons.isEmpty()) {
            return new NodeCondition(Phase.READY, reasons);
        }
        boolean canProgress = gate.isOpen() ? reachesQuorums() : hasTopology;
        return new NodeCondition(canProgress ? Phase.CATCHING_UP : Phase.WAITING_FOR_PEERS, reasons);
    }

    private boolean reachesQuorums() {
        return replicatedGroups()
                .mapToObj(segment -> cluster.plan().voters(segment))
                .allMatch(voters -> voters.stream().filter(this::isUp).count() > voters.size() / 2);
    }

    private boolean isUp(String nodeId) {
        return cluster.liveness(nodeId).state() == ClusterView.State.UP;
    }

    private boolean isCaughtUp(int segment) {
        return segment == ClusterPlan.META_SEGMENT
                ? credentials.state() == State.CAUGHT_UP
                : cluster.stalenessMillis(segment) >= 0;
    }

    /** A segment that the ring gains later does not count, because all nodes would stop being ready at the same moment. */
    private synchronized List<Integer> segmentsNotCaughtUp() {
        ClusterPlan topology = cluster.plan();
        topology.groups()
                .filter(segment -> !caughtUpOnce.get(segment) && isCaughtUp(segment))
                .forEach(caughtUpOnce::set);
        List<Integer> missing = topology.groups()
                .filter(segment -> !hasCaughtUp && !caughtUpOnce.get(segment) && !topology.isSingleReplica(segment))
                .boxed()
                .toList();
        hasCaughtUp = missing.isEmpty();
        return missing;
    }
}
