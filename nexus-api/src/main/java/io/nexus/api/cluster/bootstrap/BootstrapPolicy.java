package io.nexus.api.cluster.bootstrap;

import io.nexus.api.cluster.identity.ImmutableSettings;
import io.nexus.api.cluster.identity.StoredIdentity;
import io.nexus.api.peer.v1.HelloReply;
import io.nexus.statemachine.model.ClusterPlan;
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
    private static final String START_AGAIN =
            " The cluster has not served any request yet: stop all nodes, empty their data directories"
                    + " and start them again.";

    private final BootstrapConfig terms;

    BootstrapPolicy(BootstrapConfig terms) {
        this.terms = terms;
    }

    /** Returns the addresses to send Hello to: the configured peers while blank, then the nodes of the topology. */
    List<String> targets(StoredIdentity me) {
        ClusterPlan plan = me.plan();
        return plan == null
                ? terms.peers().others()
                : plan.nodes().stream()
                        .filter(entry -> !entry.nodeId().equals(me.nodeId()))
                        .map(NodeEntry::peerAddr)
                        .sorted()
                        .toList();
    }

    /**
     * Decides on the next action after one round of Hello calls.
     *
     * @param answers the result of the call to each target, by address
     */
    Verdict judge(StoredIdentity me, Map<String, Answer<HelloReply>> answers) {
        Map<String, Answer<HelloReply>> sorted = new TreeMap<>(answers);
        ClusterPlan plan = me.plan();
        return plan == null ? judgeBlank(me, sorted) : judgeAccepted(me, plan, sorted);
    }

    private Verdict judgeBlank(StoredIdentity me, Map<String, Answer<HelloReply>> answers) {
        List<String> inForce = largestCluster(answers);
        if (inForce.size() * 2 > answers.size()) {
            return new Verdict(Action.REPLACE, List.of(), inForce);
        }
        List<String> reasons = new ArrayList<>();
        Set<String> ids = new HashSet<>(Set.of(me.nodeId()));
        Map<String, String> named =
                new HashMap<>(Map.of(terms.self().name(), terms.peers().self()));
        answers.forEach((address, answer) -> {
            HelloReply reply = answer.reply();
            if (reply == null) {
                reasons.add("no reply from peer " + address + ": " + answer.failure());
            } else {
                reasons.addAll(misfits(address, reply, ids));
                if (ids.add(reply.getNode().getNodeId())) {
                    reasons.addAll(namesake(address, reply.getNode().getName(), named));
                }
            }
        });
        if (!reasons.isEmpty()) {
            return new Verdict(Action.WAIT, reasons, List.of());
        }
        String founder = terms.peers().bootstrapNode();
        return founder.equals(terms.peers().self())
                ? new Verdict(Action.DRAW, List.of(), List.of())
                : new Verdict(Action.WAIT, List.of("waiting for " + founder + " to bootstrap the cluster"), List.of());
    }

    private static List<String> largestCluster(Map<String, Answer<HelloReply>> answers) {
        Map<String, List<String>> clusters = new HashMap<>();
        answers.forEach((address, answer) -> {
            HelloReply reply = answer.reply();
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
    private List<String> misfits(String address, HelloReply reply, Set<String> ids) {
        String there = reply.getNode().getPeerAddr();
        if (reply.getNode().getNodeId().isEmpty() || !there.equals(address)) {
            return List.of("the node at " + address + " advertises the address " + there
                    + ": use that address in cluster.peers");
        }
        if (ids.contains(reply.getNode().getNodeId())) {
            return List.of("peer " + address + " has the node id of another node: two addresses lead to one node, or a"
                    + " data directory was copied");
        }
        if (!reply.getBlank()) {
            return List.of(belongs(address, reply));
        }
        List<String> reasons = new ArrayList<>();
        if (!terms.peers().all().equals(reply.getPeersList())) {
            reasons.add("peer " + address + " was started with another peer list, "
                    + terms.peers().difference(reply.getPeersList()) + ": give all nodes the same list");
        }
        for (String difference : terms.differences(reply.getSettings())) {
            reasons.add("peer " + address + " is configured differently: " + difference);
        }
        return reasons;
    }

    /** Reports a duplicate node name. Names must be unique because status and metrics identify nodes by name. */
    private static List<String> namesake(String address, String name, Map<String, String> named) {
        String other = named.putIfAbsent(name, address);
        return other == null
                ? List.of()
                : List.of("the nodes at " + other + " and " + address + " are both named " + name
                        + ": give each a unique cluster.peer_id");
    }

    private String belongs(String address, HelloReply reply) {
        String cluster = "peer " + address + " belongs to cluster " + reply.getClusterId();
        if (reply.getInForce()) {
            return cluster + " already, but no majority of the peers does: start the other peers, or change"
                    + " cluster.peers if this node should not join that cluster";
        }
        return terms.peers().bootstrapNode().equals(terms.peers().self())
                ? cluster + ", which this node was bootstrapping when it lost its disk." + START_AGAIN
                : cluster + ", which is being bootstrapped; waiting for the topology from "
                        + terms.peers().bootstrapNode();
    }

    private Verdict judgeAccepted(StoredIdentity me, ClusterPlan plan, Map<String, Answer<HelloReply>> answers) {
        List<String> reasons = new ArrayList<>();
        List<String> blank = new ArrayList<>();
        Map<String, NodeEntry> entries =
                plan.nodes().stream().collect(Collectors.toMap(NodeEntry::peerAddr, entry -> entry));
        for (Map.Entry<String, Answer<HelloReply>> answer : answers.entrySet()) {
            String address = answer.getKey();
            HelloReply reply = answer.getValue().reply();
            if (reply == null) {
                reasons.add("no reply from peer " + address + ": "
                        + answer.getValue().failure());
                continue;
            }
            boolean same = reply.getClusterId().equals(plan.clusterId());
            if (same && reply.getInForce()) {
                return new Verdict(Action.START, List.of(), List.of());
            }
            NodeEntry entry = entries.get(address);
            if (entry == null || !entry.nodeId().equals(reply.getNode().getNodeId())) {
                reasons.add("the node at " + address + " is not the one listed in the initial topology of cluster "
                        + plan.clusterId() + ": it lost its disk." + START_AGAIN);
            } else if (reply.getBlank()) {
                blank.add(address);
            } else if (!same) {
                reasons.add(
                        "peer " + address + " belongs to another cluster, " + reply.getClusterId() + "." + START_AGAIN);
            }
        }
        if (reasons.isEmpty() && blank.isEmpty()) {
            return new Verdict(Action.START, List.of(), List.of());
        }
        if (!blank.isEmpty()) {
            reasons.add("waiting for the initial topology of cluster " + plan.clusterId() + " to be accepted by "
                    + String.join(", ", blank));
        }
        boolean founder = InitialTopology.founder(plan).nodeId().equals(me.nodeId());
        return new Verdict(founder && !blank.isEmpty() ? Action.OFFER : Action.WAIT, reasons, blank);
    }

    /** Returns the reason to refuse a proposed initial topology, or null if this node accepts it. */
    @Nullable
    String refusal(StoredIdentity me, ClusterPlan offered, List<String> offererPeers) {
        ClusterPlan known = me.plan();
        if (known != null) {
            return known.clusterId().equals(offered.clusterId())
                    ? null
                    : "this node has already accepted the topology of cluster " + known.clusterId();
        }
        if (!terms.peers().all().equals(offererPeers)) {
            return "the proposer was started with another peer list than this node, "
                    + terms.peers().difference(offererPeers);
        }
        List<String> addresses =
                offered.nodes().stream().map(NodeEntry::peerAddr).sorted().toList();
        if (!addresses.equals(terms.peers().all())) {
            return "the nodes in the topology differ from the peer list";
        }
        Set<String> ids = offered.nodes().stream().map(NodeEntry::nodeId).collect(Collectors.toSet());
        if (ids.size() != addresses.size() || !offered.seats().stream().allMatch(ids::containsAll)) {
            return "the topology is inconsistent";
        }
        if (!offered.nodes().contains(terms.self().entry(me.nodeId()))) {
            return "the topology lists another node at this node's address: this node lost its disk, or its"
                    + " addresses changed."
                    + START_AGAIN;
        }
        List<String> differences = terms.differences(ImmutableSettings.of(offered));
        return differences.isEmpty() ? null : String.join("; ", differences);
    }

    /**
     * The result of a call to one peer.
     *
     * @param failure the reason why there is no reply; empty if there is one
     */
    record Answer<T>(@Nullable T reply, String failure) {}

    /**
     * The next action of this node.
     *
     * @param reasons the reasons why this node is not in a cluster yet
     * @param addresses the peers that the action applies to
     */
    record Verdict(Action action, List<String> reasons, List<String> addresses) {}

    enum Action {
        /** Retry after a delay. */
        WAIT,
        /** Create the initial topology and accept it locally. */
        DRAW,
        /** Propose the accepted topology to the given peers. */
        OFFER,
        /** The topology is committed, so the node may start its Raft groups. */
        START,
        /**
         * The cluster exists already. Ask one of the given peers to let this node replace its predecessor at this
         * address.
         */
        REPLACE
    }
}
