package io.nexus.api.raft.group;

import io.nexus.api.consensus.FatalHandler;
import io.nexus.api.raft.HostedGroup;
import io.nexus.api.raft.metrics.ConsensusMetrics;
import io.nexus.statemachine.model.ClusterPlan;
import java.util.List;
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
 * error, or the whole server after a long pause, without any notification. Called once a second, by one thread at a
 * time.
 */
public final class GroupSupervisor {
    private static final Logger LOG = LoggerFactory.getLogger(GroupSupervisor.class);
    /** How long an assigned group may be missing. A bootstrapping or joining node creates its groups one by one. */
    private static final long MISSING_GRACE_NANOS = TimeUnit.SECONDS.toNanos(30);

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
        groups.hosted().forEach(this::checkRunning);
        checkMissing(nowNanos);
        groups.tornAppends().round();
    }

    private void checkRunning(HostedGroup group) {
        LifeCycle.State state = group.lifeCycle();
        boolean down = state.isClosingOrClosed() || state == LifeCycle.State.EXCEPTION;
        if (down && group.stopReason() == null && !groups.closing()) {
            groups.markStopped(group, "Ratis closed the group: " + state);
            boolean assigned = assignedSegments().contains(group.segment());
            LOG.atLevel(assigned ? Level.ERROR : Level.INFO)
                    .addKeyValue("segment", group.segment())
                    .addKeyValue("state", state)
                    .log(
                            assigned
                                    ? "Raft group stopped on this node; the other replicas continue without it"
                                    : "Raft group closed on this node because its replica moved to another node");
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
