package io.nexus.cluster.membership.bootstrap;

import io.nexus.cluster.membership.identity.ImmutableSettings;
import io.nexus.cluster.membership.identity.StoredIdentity;
import io.nexus.cluster.peer.v1.HelloReply;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.NodeEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides the next bootstrap action of a node from its peers' Hello replies, and validates proposed topologies. All
 * methods are pure. {@link BootstrapProtocol} describes the protocol and its safety argument.
 */
final class BootstrapPolicy {
    private static final String BOOTSTRAP_DISABLED = "no peer belongs to a cluster, and cluster.bootstrap is false:"
            + " start a node that has the cluster's data, or set it to true to bootstrap an empty cluster";
    private static final String RESTART_ADVICE =
            " The cluster has not served any request yet: stop all nodes, empty their data directories"
                    + " and start them again.";

    private final BootstrapConfig config;

    BootstrapPolicy(BootstrapConfig config) {
        this.config = config;
    }

    /** Returns the addresses to send Hello to: the configured peers while blank, then the nodes of the topology. */
    List<String> targets(StoredIdentity identity) {
        ClusterPlan plan = identity.plan();
        return plan == null
                ? config.peers().others()
                : plan.nodes().stream()
                        .filter(entry -> !entry.nodeId().equals(identity.nodeId()))
                        .map(NodeEntry::peerAddr)
                        .sorted()
                        .toList();
    }

    /**
     * Decides on the next action after one round of Hello calls.
     *
     * @param results the result of the call to each target, by address
     */
    Decision decide(StoredIdentity identity, Map<String, CallResult<HelloReply>> results) {
        Map<String, CallResult<HelloReply>> sorted = new TreeMap<>(results);
        ClusterPlan plan = identity.plan();
        return plan == null ? decideWhileBlank(identity, sorted) : decideAfterAccepting(identity, plan, sorted);
    }

    private Decision decideWhileBlank(StoredIdentity identity, Map<String, CallResult<HelloReply>> results) {
        List<String> clusterMembers = largestCluster(results);
        if (clusterMembers.size() * 2 > results.size()) {
            return new Decision(Action.REPLACE, List.of(), clusterMembers);
        }
        List<String> reasons = new ArrayList<>();
        Set<String> ids = new HashSet<>(Set.of(identity.nodeId()));
        Map<String, String> addressesByName =
                new HashMap<>(Map.of(config.self().name(), config.peers().self()));
        results.forEach((address, result) -> {
            HelloReply reply = result.reply();
            if (reply == null) {
                reasons.add("no reply from peer " + address + ": " + result.failure());
            } else {
                reasons.addAll(incompatibilities(address, reply, ids));
                if (ids.add(reply.getNode().getNodeId())) {
                    reasons.addAll(duplicateName(address, reply.getNode().getName(), addressesByName));
                }
            }
        });
        if (reasons.isEmpty()) {
            reasons.addAll(config.mayBootstrap() ? segmentCountConflicts(results) : List.of(BOOTSTRAP_DISABLED));
        }
        if (!reasons.isEmpty()) {
            return new Decision(Action.WAIT, reasons, List.of());
        }
        String proposer = config.peers().founder();
        return proposer.equals(config.peers().self())
                ? new Decision(Action.CREATE_TOPOLOGY, List.of(), List.of())
                : new Decision(
                        Action.WAIT, List.of("waiting for " + proposer + " to bootstrap the cluster"), List.of());
    }

    /**
     * Returns the segment count of the new cluster: the one that any founding node configures, or else the default.
     *
     * @param results the replies that led to {@link Action#CREATE_TOPOLOGY}
     */
    int initialSegmentCount(Map<String, CallResult<HelloReply>> results) {
        if (!config.settings().hasAutoSegments()) {
            return config.settings().segmentCount();
        }
        return configuredSegmentCounts(results).values().stream()
                .findFirst()
                .orElse(ImmutableSettings.defaultSegments(config.peers().all().size()));
    }

    /** Reports peers that disagree with each other. Each of them matches this node if it configures no count. */
    private static List<String> segmentCountConflicts(Map<String, CallResult<HelloReply>> results) {
        Map<String, Integer> counts = configuredSegmentCounts(results);
        if (Set.copyOf(counts.values()).size() <= 1) {
            return List.of();
        }
        return List.of(counts.entrySet().stream()
                .map(count -> count.getValue() + " at " + count.getKey())
                .collect(Collectors.joining(", ", "the peers are configured differently: cluster.segments is ", "")));
    }

    /** Returns the segment count of each peer that requires one, by address. */
    private static Map<String, Integer> configuredSegmentCounts(Map<String, CallResult<HelloReply>> results) {
        Map<String, Integer> counts = new TreeMap<>();
        results.forEach((address, result) -> {
            HelloReply reply = result.reply();
            if (reply != null && reply.getSettings().getSegmentCount() != ImmutableSettings.AUTO_SEGMENTS) {
                counts.put(address, reply.getSettings().getSegmentCount());
            }
        });
        return counts;
    }

    private static List<String> largestCluster(Map<String, CallResult<HelloReply>> results) {
        Map<String, List<String>> clusters = new HashMap<>();
        results.forEach((address, result) -> {
            HelloReply reply = result.reply();
            if (reply != null && reply.getInForce()) {
                clusters.computeIfAbsent(reply.getClusterId(), id -> new ArrayList<>())
                        .add(address);
            }
        });
        return clusters.values().stream()
                .reduce((a, b) -> a.size() >= b.size() ? a : b)
                .orElse(List.of());
    }

    /** Returns the reasons why this peer's reply prevents bootstrap; empty if there are none. */
    private List<String> incompatibilities(String address, HelloReply reply, Set<String> ids) {
        String advertised = reply.getNode().getPeerAddr();
        if (reply.getNode().getNodeId().isEmpty() || !advertised.equals(address)) {
            return List.of("the node at " + address + " advertises the address " + advertised
                    + ": use that address in cluster.peers");
        }
        if (ids.contains(reply.getNode().getNodeId())) {
            return List.of("peer " + address + " has the node id of another node: two addresses lead to one node, or a"
                    + " data directory was copied");
        }
        if (!reply.getBlank()) {
            return List.of(describeExistingCluster(address, reply));
        }
        if (reply.getSupportedFeatureLevel() < FeatureLevel.LOWEST_SERVED) {
            return List.of("peer " + address + " supports only feature level " + reply.getSupportedFeatureLevel()
                    + ": upgrade it");
        }
        if (config.autoJoin() && config.peers().others().equals(reply.getPeersList())) {
            return List.of("waiting to join the cluster that peer " + address + " has yet to bootstrap");
        }
        List<String> reasons = new ArrayList<>();
        if (!config.peers().all().equals(reply.getPeersList())) {
            reasons.add("peer " + address + " was started with another peer list, "
                    + config.peers().difference(reply.getPeersList()) + ": give all nodes the same list");
        }
        for (String difference : config.differences(reply.getSettings())) {
            reasons.add("peer " + address + " is configured differently: " + difference);
        }
        return reasons;
    }

    /** Reports a duplicate node name. Names must be unique because status and metrics identify nodes by name. */
    private static List<String> duplicateName(String address, String name, Map<String, String> addressesByName) {
        String other = addressesByName.putIfAbsent(name, address);
        return other == null
                ? List.of()
                : List.of("the nodes at " + other + " and " + address + " are both named " + name
                        + ": give each a unique cluster.peer_id");
    }

    private String describeExistingCluster(String address, HelloReply reply) {
        String cluster = "peer " + address + " belongs to cluster " + reply.getClusterId();
        if (reply.getInForce()) {
            return cluster + " already, but no majority of the peers does: start the other peers, or change"
                    + " cluster.peers if this node should not join that cluster";
        }
        return config.peers().founder().equals(config.peers().self())
                ? cluster + ", which this node was bootstrapping when it lost its disk." + RESTART_ADVICE
                : cluster + ", which is being bootstrapped; waiting for the topology from "
                        + config.peers().founder();
    }

    private Decision decideAfterAccepting(
            StoredIdentity identity, ClusterPlan plan, Map<String, CallResult<HelloReply>> results) {
        List<String> reasons = new ArrayList<>();
        List<String> blank = new ArrayList<>();
        Map<String, NodeEntry> entries =
                plan.nodes().stream().collect(Collectors.toMap(NodeEntry::peerAddr, entry -> entry));
        for (Map.Entry<String, CallResult<HelloReply>> result : results.entrySet()) {
            String address = result.getKey();
            HelloReply reply = result.getValue().reply();
            if (reply == null) {
                reasons.add("no reply from peer " + address + ": "
                        + result.getValue().failure());
                continue;
            }
            boolean sameCluster = reply.getClusterId().equals(plan.clusterId());
            if (sameCluster && reply.getInForce()) {
                return new Decision(Action.START, List.of(), List.of());
            }
            NodeEntry entry = entries.get(address);
            if (entry == null || !entry.nodeId().equals(reply.getNode().getNodeId())) {
                reasons.add("the node at " + address + " is not the one listed in the initial topology of cluster "
                        + plan.clusterId() + ": it lost its disk." + RESTART_ADVICE);
            } else if (reply.getBlank()) {
                blank.add(address);
            } else if (!sameCluster) {
                reasons.add("peer " + address + " belongs to another cluster, " + reply.getClusterId() + "."
                        + RESTART_ADVICE);
            }
        }
        if (reasons.isEmpty() && blank.isEmpty()) {
            return new Decision(Action.START, List.of(), List.of());
        }
        if (!blank.isEmpty()) {
            reasons.add("waiting for the initial topology of cluster " + plan.clusterId() + " to be accepted by "
                    + String.join(", ", blank));
        }
        boolean proposer = InitialTopology.proposer(plan).nodeId().equals(identity.nodeId());
        return new Decision(proposer && !blank.isEmpty() ? Action.PROPOSE : Action.WAIT, reasons, blank);
    }

    /** Returns the reason to refuse a proposed initial topology, or null if this node accepts it. */
    @Nullable
    String reasonToRefuse(
            StoredIdentity identity, ClusterPlan proposed, List<String> proposerPeers, String proposerNamespace) {
        ClusterPlan known = identity.plan();
        if (known != null) {
            return known.clusterId().equals(proposed.clusterId())
                    ? null
                    : "this node has already accepted the topology of cluster " + known.clusterId();
        }
        if (!config.mayBootstrap()) {
            return BOOTSTRAP_DISABLED;
        }
        if (!config.peers().all().equals(proposerPeers)) {
            return "the proposer was started with another peer list than this node, "
                    + config.peers().difference(proposerPeers);
        }
        List<String> addresses =
                proposed.nodes().stream().map(NodeEntry::peerAddr).sorted().toList();
        if (!addresses.equals(config.peers().all())) {
            return "the nodes in the topology differ from the peer list";
        }
        Set<String> ids = proposed.nodes().stream().map(NodeEntry::nodeId).collect(Collectors.toSet());
        if (ids.size() != addresses.size()
                || !proposed.votersBySegment().stream().allMatch(ids::containsAll)) {
            return "the topology is inconsistent";
        }
        if (!proposed.nodes().contains(config.self().entry(identity.nodeId()))) {
            return "the topology lists another node at this node's address: this node lost its disk, or its"
                    + " addresses changed."
                    + RESTART_ADVICE;
        }
        List<String> differences = new ArrayList<>(config.differences(ImmutableSettings.of(proposed)));
        differences.addAll(config.namespaceDifference(proposerNamespace));
        return differences.isEmpty() ? null : String.join("; ", differences);
    }

    /**
     * The result of a call to one peer.
     *
     * @param failure the reason why there is no reply; empty if there is one
     */
    record CallResult<T>(@Nullable T reply, String failure) {}

    /**
     * The next action of this node.
     *
     * @param reasons the reasons why this node is not in a cluster yet
     * @param addresses the peers that the action applies to
     */
    record Decision(Action action, List<String> reasons, List<String> addresses) {}

    enum Action {
        /** Retry after a delay. */
        WAIT,
        /** Create the initial topology and accept it locally. */
        CREATE_TOPOLOGY,
        /** Propose the accepted topology to the given peers. */
        PROPOSE,
        /** The topology is committed, so the node may start its Raft groups. */
        START,
        /**
         * The cluster exists already. Ask one of the given peers to let this node replace its predecessor at this
         * address or, with {@code cluster.auto_join}, to admit it.
         */
        REPLACE
    }
}
