package io.nexus.cluster.raft.group;

import io.nexus.cluster.raft.FatalHandler;
import io.nexus.cluster.raft.HostedGroup;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
import io.nexus.statemachine.model.ClusterPlan;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Checks that the Ratis server and the Raft groups assigned to this node are running. Ratis closes a group after an
 * error, or the whole server after a long pause, without any notification. The supervisor restarts such a group,
 * unless a broken invariant stopped it or its replica has moved away. Called once a second, by one thread at a time.
 */
public final class GroupSupervisor {
    private static final Logger LOG = LoggerFactory.getLogger(GroupSupervisor.class);
    /** How long an assigned group may be missing. A bootstrapping or joining node creates its groups one by one. */
    private static final long MISSING_GRACE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Limits the rate of restarts, and gives the node time to learn that a replica has moved away. */
    private static final long RESTART_DELAY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long CLOSE_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** The replicas that wait for a restart, and the time at which each was found closed. */
    private final Map<HostedGroup, Long> closedAtNanos = new HashMap<>();

    private final RatisGroups groups;
    private final Supplier<@Nullable ClusterPlan> topology;
    private final FatalHandler fatal;
    private long missingSinceNanos;
    private Set<Integer> missing = Set.of();

    public GroupSupervisor(
            RatisGroups groups,
            Supplier<@Nullable ClusterPlan> topology,
            FatalHandler fatal,
            ConsensusMetrics metrics) {
        this.groups = groups;
        this.topology = topology;
        this.fatal = fatal;
        metrics.gauge(ConsensusMetrics.GROUPS_STOPPED, this::stoppedGroups);
        metrics.gauge(ConsensusMetrics.GROUPS_MISSING, () -> groups.missing().size());
    }

    public void round(long nowNanos) {
        if (groups.closing()) {
            return;
        }
        if (!groups.running()) {
            fatal.fatal(
                    "The Ratis server shut itself down after a long process pause or an internal failure.",
                    new IllegalStateException("The Ratis server is not running"));
            return;
        }
        groups.hosted().forEach(group -> checkRunning(group, nowNanos));
        closedAtNanos.keySet().retainAll(groups.hosted());
        Map.copyOf(closedAtNanos).forEach((group, since) -> restartIfDue(group, nowNanos - since));
        checkMissing(nowNanos);
        groups.tornAppends().round();
    }

    private void checkRunning(HostedGroup group, long nowNanos) {
        LifeCycle.State state = group.lifeCycle();
        boolean down = state.isClosingOrClosed() || state == LifeCycle.State.EXCEPTION;
        if (down && group.stopReason() == null && !groups.closing()) {
            groups.markStopped(group, "Ratis closed the group: " + state);
            closedAtNanos.put(group, nowNanos);
            boolean assigned = assignedSegments().contains(group.segment());
            LOG.atLevel(assigned ? Level.ERROR : Level.INFO)
                    .addKeyValue("segment", group.segment())
                    .addKeyValue("state", state)
                    .addKeyValue("cause", causeOfClose(group))
                    .log(
                            assigned
                                    ? "Raft group stopped on this node and will start again"
                                    : "Raft group closed on this node because its replica moved to another node");
        }
    }

    /** Ratis passes on no cause, but it has only three, and the replica's last role tells them apart. */
    private String causeOfClose(HostedGroup group) {
        if (group.division().getInfo().isCandidate()) {
            return "the replica stood for election, but its own or the leader's configuration does not list it";
        }
        return group.isLeader() && !group.members().contains(groups.nodeId())
                ? "the leader committed a configuration without itself"
                : "applying an entry or a snapshot failed; see the preceding error of StateMachineUpdater";
    }

    private void restartIfDue(HostedGroup group, long closedNanos) {
        int segment = group.segment();
        if (closedNanos < RESTART_DELAY_NANOS
                || groups.hasBrokenInvariant(segment)
                || !assignedSegments().contains(segment)) {
            return;
        }
        if (group.lifeCycle() == LifeCycle.State.CLOSED) {
            closedAtNanos.remove(group);
            var unused = groups.restart(group).whenComplete((done, failure) -> {
                if (failure != null && !groups.closing()) {
                    fatal.fatal("The replica of segment " + segment + " could not start again.", failure);
                }
            });
        } else if (closedNanos > CLOSE_TIMEOUT_NANOS && !groups.diskStalled()) {
            fatal.fatal(
                    "Ratis hangs while it closes the replica of segment " + segment + ". Start the node again.",
                    new IllegalStateException("The replica is " + group.lifeCycle()));
        }
    }

    private void checkMissing(long nowNanos) {
        Set<Integer> missingNow = assignedSegments();
        groups.hosted().forEach(group -> missingNow.remove(group.segment()));
        if (missingNow.isEmpty() || !missingNow.equals(missing)) {
            missing = missingNow;
            missingSinceNanos = nowNanos;
            groups.missing(Set.of());
        } else if (nowNanos - missingSinceNanos > MISSING_GRACE_NANOS
                && !groups.missing().equals(missingNow)) {
            groups.missing(Set.copyOf(missingNow));
            LOG.atError().addKeyValue("segments", missingNow).log("Raft groups assigned to this node are not running");
        }
    }

    private Set<Integer> assignedSegments() {
        Set<Integer> segments = new TreeSet<>();
        ClusterPlan current = topology.get();
        List<List<String>> assignments = current == null ? List.of() : current.votersBySegment();
        for (int segment = 0; segment < assignments.size(); segment++) {
            if (assignments.get(segment).contains(groups.nodeId())) {
                segments.add(segment);
            }
        }
        return segments;
    }

    private int stoppedGroups() {
        return (int) groups.hosted().stream()
                .filter(group -> group.stopReason() != null)
                .count();
    }
}
