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
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final RatisGroups groups;
    private final Supplier<@Nullable ClusterPlan> plan;
    private final FatalHandler fatal;
    private long missingSinceNanos;
    private Set<Integer> missing = Set.of();

    public GroupSupervisor(
            RatisGroups groups, Supplier<@Nullable ClusterPlan> plan, FatalHandler fatal, ConsensusMetrics metrics) {
        this.groups = groups;
        this.plan = plan;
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
    }

    private void checkRunning(HostedGroup group) {
        LifeCycle.State state = group.lifeCycle();
        boolean down = state.isClosingOrClosed() || state == LifeCycle.State.EXCEPTION;
        if (down && group.stoppedBecause() == null && !groups.closing()) {
            groups.stopped(group, "Ratis closed the group: " + state);
            boolean hasSeat = seats().contains(group.segment());
            LOG.atLevel(hasSeat ? Level.ERROR : Level.INFO)
                    .addKeyValue("segment", group.segment())
                    .addKeyValue("state", state)
                    .log(
                            hasSeat
                                    ? "Raft group stopped on this node; the other replicas continue without it"
                                    : "Raft group closed on this node because its replica moved to another node");
        }
    }

    private void checkMissing(long nowNanos) {
        Set<Integer> now = seats();
        groups.hosted().forEach(group -> now.remove(group.segment()));
        if (now.isEmpty() || !now.equals(missing)) {
            missing = now;
            missingSinceNanos = nowNanos;
            groups.missing(Set.of());
        } else if (nowNanos - missingSinceNanos > GRACE_NANOS
                && !groups.missing().equals(now)) {
            groups.missing(Set.copyOf(now));
            LOG.atError().addKeyValue("segments", now).log("Raft groups assigned to this node are not running");
        }
    }

    private Set<Integer> seats() {
        Set<Integer> mine = new TreeSet<>();
        ClusterPlan current = plan.get();
        List<List<String>> seats = current == null ? List.of() : current.seats();
        for (int segment = 0; segment < seats.size(); segment++) {
            if (seats.get(segment).contains(groups.nodeId())) {
                mine.add(segment);
            }
        }
        return mine;
    }

    private int stoppedGroups() {
        return (int) groups.hosted().stream()
                .filter(group -> group.stoppedBecause() != null)
                .count();
    }
}
