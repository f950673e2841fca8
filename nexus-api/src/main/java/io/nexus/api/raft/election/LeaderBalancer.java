package io.nexus.api.raft.election;

import io.nexus.api.raft.HostedGroup;
import io.nexus.api.raft.group.RatisGroups;
import io.nexus.api.raft.metrics.ConsensusMetrics;
import io.nexus.statemachine.model.ClusterPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership away from this node. While the cluster is stable, it moves one Raft group at a time to its
 * preferred leader. It also gives up leadership when this node is drained, is still installing a segment, or shuts
 * down.
 *
 * <p>One thread at a time calls {@link #round}. Any thread may call {@link #handOver}.
 */
public final class LeaderBalancer {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderBalancer.class);
    /** A follower counts as responsive for two Ratis heartbeat intervals after its last response. */
    private static final Duration FOLLOWS = Duration.ofSeconds(1);

    private static final long USELESS_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Limits the transfers of a drained node in each round, because parallel elections delay each other. */
    private static final int DRAINED_AT_ONCE = 3;

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final RatisGroups groups;
    private final Supplier<@Nullable ClusterPlan> plan;
    private final Predicate<String> alive;
    private final Predicate<String> mayLead;
    private final Limits limits;
    private final ConsensusMetrics metrics;
    private final Map<String, Long> aliveSince = new HashMap<>();
    private final Map<Integer, Long> notBefore = new HashMap<>();
    private final Map<Integer, Long> uselessSince = new HashMap<>();
    private final Map<Integer, Long> drainedAgain = new HashMap<>();
    private long lastTransferNanos;
    private boolean anyTransfer;
    private volatile boolean stopping;

    /**
     * The rate limits of balancing.
     *
     * @param every the minimum interval between two balancing transfers by this node
     * @param calm how long to wait after a node has come up, because it and the nodes that feed it are busy catching up
     * @param afterFailure the minimum interval between two attempts for the same Raft group
     * @param lagMax the number of entries by which a follower may lag without preventing the transfer
     */
    public record Limits(Duration every, Duration calm, Duration afterFailure, long lagMax) {
        public static final Limits DEFAULT =
                new Limits(Duration.ofSeconds(10), Duration.ofSeconds(30), Duration.ofMinutes(2), 200);
    }

    public LeaderBalancer(
            RatisGroups groups,
            Supplier<@Nullable ClusterPlan> plan,
            Predicate<String> alive,
            Predicate<String> mayLead,
            Limits limits,
            ConsensusMetrics metrics) {
        this.groups = groups;
        this.plan = plan;
        this.alive = alive;
        this.mayLead = mayLead;
        this.limits = limits;
        this.metrics = metrics;
    }

    /** Gives up leadership where necessary, and balances at most one Raft group. Called about once a second. */
    public void round(long nowNanos) {
        observe(nowNanos);
        if (!stopping) {
            groups.hosted().forEach(group -> giveAwayIfUseless(group, nowNanos));
            giveAwayIfDraining(nowNanos);
        }
        if (stopping || (anyTransfer && nowNanos - lastTransferNanos < limits.every.toNanos()) || !isCalm(nowNanos)) {
            return;
        }
        for (HostedGroup group : groups.hosted()) {
            String preferred = preferred(group.segment());
            if (preferred != null && isWorthwhile(group, preferred, nowNanos)) {
                anyTransfer = true;
                lastTransferNanos = nowNanos;
                notBefore.put(group.segment(), nowNanos + limits.afterFailure.toNanos());
                LOG.atInfo()
                        .addKeyValue("segment", group.segment())
                        .addKeyValue("to", preferred)
                        .log("Transferring leadership to the preferred leader");
                var unused = transfer(group.segment(), preferred);
                return;
            }
        }
    }

    /**
     * Gives up leadership while this replica is still fetching the segment's rows. Such a replica can win an election
     * because its log is up to date, but it cannot serve the segment.
     */
    private void giveAwayIfUseless(HostedGroup group, long nowNanos) {
        if (!group.leads() || !group.machine().installing()) {
            uselessSince.remove(group.segment());
            return;
        }
        long since = uselessSince.computeIfAbsent(group.segment(), segment -> nowNanos);
        if (nowNanos - since > USELESS_NANOS && heir(group) != null) {
            uselessSince.put(group.segment(), nowNanos + RETRY_NANOS);
            giveAway(group, "Transferring leadership because this replica is still installing the segment");
        }
    }

    /**
     * Gives up leadership, a few Raft groups at a time, if this node is drained. That includes groups that have just
     * elected it.
     */
    private void giveAwayIfDraining(long nowNanos) {
        if (mayLead.test(groups.nodeId())) {
            drainedAgain.clear();
            return;
        }
        groups.hosted().stream()
                .filter(group -> group.leads()
                        && nowNanos - drainedAgain.getOrDefault(group.segment(), nowNanos) >= 0
                        && heir(group) != null)
                .limit(DRAINED_AT_ONCE)
                .forEach(group -> {
                    drainedAgain.put(group.segment(), nowNanos + RETRY_NANOS);
                    giveAway(group, "Transferring leadership because this node is drained");
                });
    }

    private void giveAway(HostedGroup group, String why) {
        String heir = heir(group);
        if (heir != null) {
            LOG.atInfo()
                    .addKeyValue("segment", group.segment())
                    .addKeyValue("to", heir)
                    .log(why);
            var unused = transfer(group.segment(), heir);
        }
    }

    /** Transfers all of this node's leaderships in parallel, before a shutdown. Blocks until done or timed out. */
    public void handOver(Duration atMost) {
        stopping = true;
        List<CompletableFuture<Void>> transfers = new ArrayList<>();
        for (HostedGroup group : groups.hosted()) {
            String heir = group.leads() ? heir(group) : null;
            if (heir != null) {
                transfers.add(transfer(group.segment(), heir));
            }
        }
        CompletableFuture<Void> all = CompletableFuture.allOf(transfers.toArray(CompletableFuture[]::new));
        try {
            all.get(atMost.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException someFailed) {
            // The remaining replicas elect a leader after this node has stopped.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        LOG.atInfo()
                .addKeyValue("groups", transfers.size())
                .addKeyValue(
                        "done",
                        transfers.stream().filter(LeaderBalancer::isDone).count())
                .log("Finished the leadership transfers for shutdown");
    }

    private static boolean isDone(CompletableFuture<Void> transfer) {
        return transfer.isDone() && !transfer.isCompletedExceptionally();
    }

    private CompletableFuture<Void> transfer(int segment, String nodeId) {
        return groups.transferLeadership(segment, nodeId).whenComplete((done, failure) -> {
            metrics.transferred(failure == null);
            if (failure != null) {
                LOG.atInfo()
                        .addKeyValue("segment", segment)
                        .addKeyValue("to", nodeId)
                        .addKeyValue("why", failure.getMessage())
                        .log("Leadership transfer failed");
            }
        });
    }

    private boolean isWorthwhile(HostedGroup group, String preferred, long nowNanos) {
        return !preferred.equals(groups.nodeId())
                && mayLead.test(preferred)
                && group.ready()
                && nowNanos - notBefore.getOrDefault(group.segment(), nowNanos) >= 0
                && members(group).contains(preferred)
                && members(group).stream().allMatch(this::isAlive)
                && !isLagging(group);
    }

    /**
     * Returns the replica to transfer leadership to, or null if no live node may lead. Followers that respond to Ratis
     * come first: after a partition a node answers cluster heartbeats seconds before Ratis reaches it, and the Raft
     * group accepts no writes while a transfer waits for it.
     */
    private @Nullable String heir(HostedGroup group) {
        List<String> alive = members(group).stream()
                .filter(member -> !member.equals(groups.nodeId()) && this.alive.test(member) && mayLead.test(member))
                .toList();
        Set<String> answering = group.answeredWithin(FOLLOWS);
        List<String> following = alive.stream().filter(answering::contains).toList();
        List<String> living = following.isEmpty() ? alive : following;
        String preferred = preferred(group.segment());
        if (preferred != null && living.contains(preferred)) {
            return preferred;
        }
        return living.isEmpty() ? null : living.get(group.segment() % living.size());
    }

    private boolean isLagging(HostedGroup group) {
        long[] matched = group.division().getInfo().getFollowerMatchIndices();
        return matched == null
                || Arrays.stream(matched).anyMatch(index -> group.appliedIndex() - index > limits.lagMax);
    }

    private void observe(long nowNanos) {
        ClusterPlan current = plan.get();
        if (current != null) {
            current.nodes().forEach(node -> {
                if (alive.test(node.nodeId())) {
                    aliveSince.putIfAbsent(node.nodeId(), nowNanos);
                } else {
                    aliveSince.remove(node.nodeId());
                }
            });
        }
    }

    /**
     * Returns whether the quiet period has passed since the last node came up. All nodes see that event at about the
     * same time, so each adds a different offset to keep them from transferring at once.
     */
    private boolean isCalm(long nowNanos) {
        Map<String, Long> others = new HashMap<>(aliveSince);
        others.remove(groups.nodeId());
        long before = others.keySet().stream()
                .filter(node -> node.compareTo(groups.nodeId()) < 0)
                .count();
        long turnNanos = limits.every.toNanos() / (others.size() + 1) * before;
        return others.values().stream().allMatch(since -> nowNanos - since >= limits.calm.toNanos() + turnNanos);
    }

    private boolean isAlive(String nodeId) {
        return nodeId.equals(groups.nodeId()) || aliveSince.containsKey(nodeId);
    }

    private @Nullable String preferred(int segment) {
        ClusterPlan current = plan.get();
        if (current == null || segment >= current.seats().size()) {
            return null;
        }
        List<String> seats = current.seats().get(segment);
        return seats.isEmpty() ? null : seats.get(0);
    }

    private static List<String> members(HostedGroup group) {
        return group.peers().stream().map(peer -> peer.getId().toString()).toList();
    }
}
