package io.nexus.cluster.raft.election;

import io.nexus.cluster.raft.Connectivity;
import io.nexus.cluster.raft.HostedGroup;
import io.nexus.cluster.raft.group.RatisGroups;
import io.nexus.cluster.raft.metrics.ConsensusMetrics;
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
 * preferred leader. It also gives up leadership when this node is drained, is still loading or installing a segment,
 * or shuts down, and when a broken link keeps other nodes from using this leader.
 *
 * <p>One thread at a time calls {@link #round} and {@link #checkSyncs}. Any thread may call {@link #transferAll}.
 */
public final class LeaderBalancer {
    /** A transfer waits for many syncs in a row, so slower ones interrupt the writes for seconds. */
    public static final Duration SYNC_CHECK_INTERVAL = Duration.ofMillis(250);

    private static final Logger LOG = LoggerFactory.getLogger(LeaderBalancer.class);
    /** A follower counts as responsive for two Ratis heartbeat intervals after its last response. */
    private static final Duration RESPONSIVE_FOLLOWER_WINDOW = Duration.ofSeconds(1);

    private static final long MAX_INSTALLING_LEADER_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Limits the transfers in each round, because parallel elections delay each other. */
    private static final int TRANSFERS_PER_ROUND = 3;

    /** A node with many Raft groups exceeds that limit, so that it can give them all up in this many rounds. */
    private static final int MAX_ROUNDS = 4;

    /** Each election adds an entry to the log, so this also ends the early transfers of a Raft group if they keep failing. */
    private static final int NEW_GROUP_ENTRIES = 8;

    private static final long TRANSFER_RETRY_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long MAX_LINK_RETRY_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final RatisGroups groups;
    private final Supplier<@Nullable ClusterPlan> topology;
    private final Predicate<String> alive;
    private final Predicate<String> mayLead;
    private final Supplier<Connectivity> connectivity;
    private final Limits limits;
    private final ConsensusMetrics metrics;
    private final Map<String, Long> aliveSinceNanos = new HashMap<>();
    private final Map<Integer, Long> nextBalanceNanos = new HashMap<>();
    private final Map<Integer, Long> installingSinceNanos = new HashMap<>();
    private final Map<Integer, Long> nextNewNanos = new HashMap<>();
    private final Map<Integer, Long> nextDrainNanos = new HashMap<>();
    private final Map<Integer, LinkTransfer> linkTransfers = new HashMap<>();
    private final Map<Integer, Long> previousLastIndexes = new HashMap<>();
    private long lastTransferNanos;
    private boolean anyTransfer;
    private volatile boolean stopping;

    /**
     * The rate limits of balancing.
     *
     * @param transferInterval the minimum interval between two balancing transfers by this node
     * @param quietPeriod how long to wait after a node has come up, because it and the nodes that feed it are busy
     *     catching up
     * @param retryInterval the minimum interval between two attempts for the same Raft group
     * @param maxLagEntries the number of entries by which a follower may lag without preventing the transfer
     */
    public record Limits(Duration transferInterval, Duration quietPeriod, Duration retryInterval, long maxLagEntries) {
        public static final Limits DEFAULT =
                new Limits(Duration.ofSeconds(10), Duration.ofSeconds(30), Duration.ofMinutes(2), 200);
    }

    /** The latest transfer of a Raft group because of a broken link, and the time for which no other may follow it. */
    private record LinkTransfer(long atNanos, long pauseNanos) {}

    public LeaderBalancer(
            RatisGroups groups,
            Supplier<@Nullable ClusterPlan> topology,
            Predicate<String> alive,
            Predicate<String> mayLead,
            Supplier<Connectivity> connectivity,
            Limits limits,
            ConsensusMetrics metrics) {
        this.groups = groups;
        this.topology = topology;
        this.alive = alive;
        this.mayLead = mayLead;
        this.connectivity = connectivity;
        this.limits = limits;
        this.metrics = metrics;
    }

    /** Gives up leadership where necessary, and balances at most one Raft group. Called about once a second. */
    public void round(long nowNanos) {
        updateLiveness(nowNanos);
        if (!stopping) {
            groups.hosted().forEach(group -> transferIfInstalling(group, nowNanos));
            transferIfIneligible(nowNanos);
            transferIfPoorlyConnected(nowNanos);
            groups.hosted().forEach(group -> transferIfNew(group, nowNanos));
        }
        if (stopping
                || !connectivity.get().isStable()
                || (anyTransfer && nowNanos - lastTransferNanos < limits.transferInterval.toNanos())
                || !isQuietPeriodOver(nowNanos)) {
            return;
        }
        for (HostedGroup group : groups.hosted()) {
            String preferred = preferredLeader(group.segment());
            if (preferred != null && shouldBalance(group, preferred, nowNanos)) {
                anyTransfer = true;
                lastTransferNanos = nowNanos;
                nextBalanceNanos.put(group.segment(), nowNanos + limits.retryInterval.toNanos());
                transferTo(preferred, group, "Transferring leadership to the preferred leader");
                return;
            }
        }
    }

    /**
     * Postpones a group's balancing by the transfer interval if a replica has not synced what the leader had appended at the
     * previous call. Called every {@link #SYNC_CHECK_INTERVAL}.
     */
    public void checkSyncs(long nowNanos) {
        groups.hosted().forEach(group -> postponeIfSlow(group, nowNanos));
    }

    private void postponeIfSlow(HostedGroup group, long nowNanos) {
        Long previous = previousLastIndexes.remove(group.segment());
        long[] matched = group.division().getInfo().getFollowerMatchIndices();
        if (matched == null || !group.isLeaderReady()) {
            return;
        }
        previousLastIndexes.put(group.segment(), group.lastLogIndex());
        long synced =
                Arrays.stream(matched).reduce(group.division().getRaftLog().getFlushIndex(), Math::min);
        if (previous != null && synced < previous) {
            nextBalanceNanos.merge(
                    group.segment(),
                    nowNanos + limits.transferInterval.toNanos(),
                    (planned, postponed) -> postponed - planned > 0 ? postponed : planned);
        }
    }

    /**
     * Gives up leadership while this replica is still fetching the segment's rows. Such a replica can win an election
     * because its log is up to date, but it cannot serve the segment. A leader that only lacks the first entry of a
     * recovered segment stays, because its successor would have to propose the same entry.
     */
    private void transferIfInstalling(HostedGroup group, long nowNanos) {
        if (!group.isLeader() || !group.machine().pulling()) {
            installingSinceNanos.remove(group.segment());
            return;
        }
        long since = installingSinceNanos.computeIfAbsent(group.segment(), segment -> nowNanos);
        if (nowNanos - since > MAX_INSTALLING_LEADER_NANOS && chooseTarget(group) != null) {
            installingSinceNanos.put(group.segment(), nowNanos + TRANSFER_RETRY_NANOS);
            transferAway(group, "Transferring leadership because this replica is still installing the segment");
        }
    }

    /** Any voter can win the first election of an added segment. A transfer disturbs nobody before the segment has pools, so it need not wait. */
    private void transferIfNew(HostedGroup group, long nowNanos) {
        ClusterPlan current = topology.get();
        String preferred = preferredLeader(group.segment());
        if (current != null
                && preferred != null
                && current.isAdded(group.segment())
                && group.isLeaderReady()
                && group.lastLogIndex() < NEW_GROUP_ENTRIES
                && nowNanos - nextNewNanos.getOrDefault(group.segment(), nowNanos) >= 0
                && mayLead.test(preferred)
                && group.followersRespondingWithin(RESPONSIVE_FOLLOWER_WINDOW).contains(preferred)) {
            nextNewNanos.put(group.segment(), nowNanos + TRANSFER_RETRY_NANOS);
            transferTo(preferred, group, "Transferring the leadership of a new segment to its preferred leader");
        }
    }

    /**
     * Gives up leadership, a few Raft groups at a time, if this node is drained or still loading. That includes groups
     * that have just elected it.
     */
    private void transferIfIneligible(long nowNanos) {
        if (mayLead.test(groups.nodeId())) {
            nextDrainNanos.clear();
            return;
        }
        groups.hosted().stream()
                .filter(group -> group.isLeader()
                        && nowNanos - nextDrainNanos.getOrDefault(group.segment(), nowNanos) >= 0
                        && chooseTarget(group) != null)
                .limit(transfersPerRound())
                .forEach(group -> {
                    nextDrainNanos.put(group.segment(), nowNanos + TRANSFER_RETRY_NANOS);
                    transferAway(group, "Transferring leadership because this node is drained or still loading");
                });
    }

    /**
     * Gives up the leaderships that another voter could serve to more nodes. The pause between two transfers of a Raft group doubles
     * for as long as the reason lasts. Otherwise nodes that cannot see each other's links could pass it back and forth for ever.
     */
    private void transferIfPoorlyConnected(long nowNanos) {
        if (!mayLead.test(groups.nodeId()) || groups.diskStalled()) {
            return; // This node gives up all of its leaderships anyway.
        }
        long remaining = transfersPerRound();
        for (HostedGroup group : groups.hosted()) {
            List<String> others = members(group).stream()
                    .filter(member -> !member.equals(groups.nodeId()) && mayLead.test(member))
                    .toList();
            if (connectivity.get().betterLeaders(members(group), others).isEmpty()) {
                linkTransfers.remove(group.segment());
                continue;
            }
            LinkTransfer last = linkTransfers.get(group.segment());
            if (remaining == 0 || !group.isLeader() || (last != null && nowNanos - last.atNanos < last.pauseNanos)) {
                continue;
            }
            Set<String> responding = group.followersRespondingWithin(RESPONSIVE_FOLLOWER_WINDOW);
            String target = pick(
                    group,
                    connectivity
                            .get()
                            .betterLeaders(
                                    members(group),
                                    others.stream().filter(responding::contains).toList()));
            if (target != null) {
                remaining--;
                long pause = last == null ? TRANSFER_RETRY_NANOS : Math.min(2 * last.pauseNanos, MAX_LINK_RETRY_NANOS);
                linkTransfers.put(group.segment(), new LinkTransfer(nowNanos, pause));
                transferTo(target, group, "Transferring leadership because a link to another node is broken");
            }
        }
    }

    private long transfersPerRound() {
        return Math.max(TRANSFERS_PER_ROUND, (groups.hosted().size() + MAX_ROUNDS - 1) / MAX_ROUNDS);
    }

    private void transferAway(HostedGroup group, String logMessage) {
        String target = chooseTarget(group);
        if (target != null) {
            transferTo(target, group, logMessage);
        }
    }

    private void transferTo(String target, HostedGroup group, String logMessage) {
        LOG.atInfo()
                .addKeyValue("segment", group.segment())
                .addKeyValue("to", target)
                .log(logMessage);
        var unused = transfer(group.segment(), target);
    }

    /** Transfers all of this node's leaderships in parallel, before a shutdown. Blocks until done or timed out. */
    public void transferAll(Duration timeout) {
        stopping = true;
        List<CompletableFuture<Void>> transfers = new ArrayList<>();
        for (HostedGroup group : groups.hosted()) {
            String target = group.isLeader() ? chooseTarget(group) : null;
            if (target != null) {
                transfers.add(transfer(group.segment(), target));
            }
        }
        CompletableFuture<Void> all = CompletableFuture.allOf(transfers.toArray(CompletableFuture[]::new));
        try {
            all.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException someFailed) {
            // The remaining replicas elect a leader after this node has stopped.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        LOG.atInfo()
                .addKeyValue("groups", transfers.size())
                .addKeyValue(
                        "done",
                        transfers.stream().filter(LeaderBalancer::succeeded).count())
                .log("Finished the leadership transfers for shutdown");
    }

    private static boolean succeeded(CompletableFuture<Void> transfer) {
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

    private boolean shouldBalance(HostedGroup group, String preferred, long nowNanos) {
        return !preferred.equals(groups.nodeId())
                && mayLead.test(preferred)
                && group.isLeaderReady()
                && nowNanos - nextBalanceNanos.getOrDefault(group.segment(), nowNanos) >= 0
                && members(group).contains(preferred)
                && members(group).stream().allMatch(this::isAlive)
                && !isLagging(group);
    }

    /**
     * Returns the replica to transfer leadership to, or null if no live node may lead. Followers that respond to Ratis
     * come first: after a partition a node answers cluster heartbeats seconds before Ratis reaches it, and the Raft
     * group accepts no writes while a transfer waits for it.
     */
    private @Nullable String chooseTarget(HostedGroup group) {
        List<String> alive = members(group).stream()
                .filter(member -> !member.equals(groups.nodeId()) && this.alive.test(member) && mayLead.test(member))
                .toList();
        Set<String> respondingIds = group.followersRespondingWithin(RESPONSIVE_FOLLOWER_WINDOW);
        List<String> responsive = alive.stream().filter(respondingIds::contains).toList();
        return pick(group, connectivity.get().bestLeaders(members(group), responsive.isEmpty() ? alive : responsive));
    }

    /** Returns the preferred leader if it is a candidate, and otherwise spreads the Raft groups over the candidates. */
    private @Nullable String pick(HostedGroup group, List<String> candidates) {
        String preferred = preferredLeader(group.segment());
        if (preferred != null && candidates.contains(preferred)) {
            return preferred;
        }
        return candidates.isEmpty() ? null : candidates.get(group.segment() % candidates.size());
    }

    private boolean isLagging(HostedGroup group) {
        long[] matched = group.division().getInfo().getFollowerMatchIndices();
        return matched == null
                || Arrays.stream(matched).anyMatch(index -> group.appliedIndex() - index > limits.maxLagEntries);
    }

    private void updateLiveness(long nowNanos) {
        ClusterPlan current = topology.get();
        if (current != null) {
            current.nodes().forEach(node -> {
                if (alive.test(node.nodeId())) {
                    aliveSinceNanos.putIfAbsent(node.nodeId(), nowNanos);
                } else {
                    aliveSinceNanos.remove(node.nodeId());
                }
            });
        }
    }

    /**
     * Returns whether the quiet period has passed since the last node came up. All nodes see that event at about the
     * same time, so each adds a different offset to keep them from transferring at once.
     */
    private boolean isQuietPeriodOver(long nowNanos) {
        Map<String, Long> others = new HashMap<>(aliveSinceNanos);
        others.remove(groups.nodeId());
        long rank = others.keySet().stream()
                .filter(node -> node.compareTo(groups.nodeId()) < 0)
                .count();
        long offsetNanos = limits.transferInterval.toNanos() / (others.size() + 1) * rank;
        return others.values().stream()
                .allMatch(since -> nowNanos - since >= limits.quietPeriod.toNanos() + offsetNanos);
    }

    private boolean isAlive(String nodeId) {
        return nodeId.equals(groups.nodeId()) || aliveSinceNanos.containsKey(nodeId);
    }

    private @Nullable String preferredLeader(int segment) {
        ClusterPlan current = topology.get();
        if (current == null || segment >= current.groupCount()) {
            return null;
        }
        List<String> assigned = current.voters(segment);
        return assigned.isEmpty() ? null : assigned.get(0);
    }

    private static List<String> members(HostedGroup group) {
        return group.peers().stream().map(peer -> peer.getId().toString()).toList();
    }
}
