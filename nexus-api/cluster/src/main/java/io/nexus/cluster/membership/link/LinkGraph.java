package io.nexus.cluster.membership.link;

import io.nexus.cluster.membership.BrokenLink;
import io.nexus.cluster.membership.BrokenLink.Failure;
import io.nexus.cluster.membership.BrokenLink.Port;
import io.nexus.cluster.membership.NodeReach;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The running nodes and the broken links between them, at one moment. A link counts as broken if either port fails in either
 * direction. Immutable.
 *
 * @param running the nodes that this node or one of its responding peers gets heartbeat replies from, and this node itself
 */
record LinkGraph(Set<String> running, List<BrokenLink> broken) {
    static final LinkGraph EMPTY = new LinkGraph(Set.of(), List.of());

    /** Failed calls to a node that nobody reaches are left out, because that node is down and has no links. */
    static LinkGraph of(Collection<NodeReach> reaches) {
        Set<String> running = reaches.stream().map(NodeReach::nodeId).collect(Collectors.toSet());
        List<Failure> failures = new ArrayList<>();
        for (NodeReach reach : reaches) {
            reach.peerPortFailures().forEach(to -> failures.add(new Failure(reach.nodeId(), to, Port.PEER)));
            reach.raftPortFailures().forEach(to -> failures.add(new Failure(reach.nodeId(), to, Port.RAFT)));
        }
        Map<Set<String>, List<Failure>> byEnds = new LinkedHashMap<>();
        failures.stream()
                .filter(failure ->
                        running.contains(failure.to()) && !failure.to().equals(failure.from()))
                .sorted(Comparator.comparing(Failure::from).thenComparing(Failure::to))
                .forEach(failure -> byEnds.computeIfAbsent(
                                Set.of(failure.from(), failure.to()), ends -> new ArrayList<>())
                        .add(failure));
        return new LinkGraph(
                running, byEnds.values().stream().map(BrokenLink::new).toList());
    }

    /**
     * Counts the nodes that could not serve a Raft group under this leader. A node that reaches no majority of the running nodes
     * is not counted, because no node should lose its service for the sake of one that is nearly cut off.
     */
    long unservedNodes(String leader, List<String> voters) {
        return running.stream()
                .filter(node -> !areLinked(leader, node, voters) && reachesMajority(node, running, voters))
                .count();
    }

    /** Returns whether the node is running and could win an election among these voters. */
    boolean canLead(String node, List<String> voters) {
        return running.contains(node) && reachesMajority(node, voters, voters);
    }

    private boolean reachesMajority(String node, Collection<String> nodes, List<String> voters) {
        long reached = nodes.stream()
                .filter(other -> running.contains(other) && areLinked(node, other, voters))
                .count();
        return 2 * reached > nodes.size();
    }

    /** A read replica gets its changes through the peer port, so the Raft port matters only between two voters. */
    private boolean areLinked(String a, String b, List<String> voters) {
        boolean usesRaftPort = voters.contains(a) && voters.contains(b);
        return a.equals(b)
                || broken.stream()
                        .filter(link -> link.ends().contains(a) && link.ends().contains(b))
                        .flatMap(link -> link.failures().stream())
                        .noneMatch(failure -> usesRaftPort || failure.port() == Port.PEER);
    }
}
