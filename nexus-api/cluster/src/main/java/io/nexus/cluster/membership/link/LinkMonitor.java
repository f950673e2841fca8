package io.nexus.cluster.membership.link;

import io.nexus.cluster.membership.BrokenLink;
import io.nexus.cluster.membership.NodeReach;
import io.nexus.cluster.raft.Connectivity;
import io.nexus.statemachine.model.NodeEntry;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the links between the running nodes over time, and chooses the leaders that avoid the broken ones.
 *
 * <p>Raft keeps a leader that reaches a majority, but a node that cannot reach that leader can neither write nor stay fresh. A
 * leader therefore hands over to the voter that leaves the fewest nodes unserved. Among voters that all leave some unserved, it
 * chooses the lowest node id, so that the leaderships gather on one node whose neighbours then serve every pool.
 *
 * <p>A leader judges itself only by links that have stayed broken for {@link #CONFIRMATION}, and a candidate also by the newer
 * failures. Every transfer is thus an improvement, and a link that flaps moves each leadership at most once.
 *
 * <p>One thread calls {@link #update}. Any thread may read.
 */
public final class LinkMonitor implements Connectivity {
    /** The nodes notice a peer's death or return at slightly different times, which looks like a broken link until all have. */
    static final Duration CONFIRMATION = Duration.ofSeconds(3);

    static final Duration STABLE_AFTER = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger(LinkMonitor.class);

    private final String selfId;
    private final Supplier<List<NodeEntry>> nodes;
    private final Persistence<List<String>> brokenEnds = new Persistence<>();
    private final Persistence<String> silentPeers = new Persistence<>();
    private long unstableUntilNanos;
    private volatile Findings findings = new Findings(LinkGraph.EMPTY, LinkGraph.EMPTY, Set.of(), true);

    /**
     * The result of the latest update.
     *
     * @param silent the peers that have not answered this node's heartbeats for the confirmation time, whether they run or not
     */
    private record Findings(LinkGraph latest, LinkGraph confirmed, Set<String> silent, boolean isStable) {}

    /** @param nodes supplies the members, for the names in log messages */
    public LinkMonitor(String selfId, Supplier<List<NodeEntry>> nodes) {
        this.selfId = selfId;
        this.nodes = nodes;
    }

    /** Takes the current reach of every running node, including this one. */
    public void update(Collection<NodeReach> reaches, long nowNanos) {
        LinkGraph latest = LinkGraph.of(reaches);
        Set<List<String>> lasting =
                brokenEnds.update(latest.broken().stream().map(BrokenLink::ends).toList(), nowNanos);
        List<BrokenLink> confirmed = latest.broken().stream()
                .filter(link -> lasting.contains(link.ends()))
                .toList();
        Set<String> silent = silentPeers.update(
                reaches.stream()
                        .filter(reach -> reach.nodeId().equals(selfId))
                        .flatMap(reach -> reach.peerPortFailures().stream())
                        .toList(),
                nowNanos);
        if (!confirmed.isEmpty()) {
            unstableUntilNanos = nowNanos + STABLE_AFTER.toNanos();
        }
        boolean isStable = confirmed.isEmpty() && (findings.isStable || nowNanos - unstableUntilNanos >= 0);
        logChanges(brokenLinks(), confirmed);
        findings = new Findings(latest, new LinkGraph(latest.running(), confirmed), silent, isStable);
    }

    private void logChanges(List<BrokenLink> before, List<BrokenLink> after) {
        onlyIn(after, before)
                .forEach(link -> LOG.atWarn()
                        .addKeyValue("between", link.describeEnds(nodes.get()))
                        .addKeyValue("because", link.describeFailures(nodes.get()))
                        .log("A link between two running nodes is broken"));
        onlyIn(before, after)
                .forEach(
                        link -> LOG.atInfo()
                                .addKeyValue("between", link.describeEnds(nodes.get()))
                                .log(
                                        "A link no longer counts as broken: it works again, or one of its nodes cannot be reached at all"));
    }

    private static Stream<BrokenLink> onlyIn(List<BrokenLink> links, List<BrokenLink> except) {
        return links.stream()
                .filter(link -> except.stream().noneMatch(other -> other.ends().equals(link.ends())));
    }

    /** Returns the links that have stayed broken for a few seconds, including those between two other nodes. */
    public List<BrokenLink> brokenLinks() {
        return findings.confirmed.broken();
    }

    @Override
    public boolean isStable() {
        return findings.isStable;
    }

    @Override
    public List<String> betterLeaders(List<String> voters, List<String> candidates) {
        Findings now = findings;
        long own = now.confirmed.unservedNodes(selfId, voters);
        // Without heartbeat replies from a majority, a leader cannot confirm its leadership, so no lookup is fresh.
        boolean isUnconfirmable =
                2 * voters.stream().filter(now.silent::contains).count() >= voters.size();
        if (own == 0 && !isUnconfirmable) {
            return List.of();
        }
        List<String> best = best(now.latest, voters, candidates);
        if (isUnconfirmable) {
            return best.isEmpty() ? candidates : best;
        }
        if (best.isEmpty()) {
            return List.of();
        }
        long unserved = now.latest.unservedNodes(best.get(0), voters);
        return unserved < own || (unserved == own && best.get(0).compareTo(selfId) < 0) ? best : List.of();
    }

    @Override
    public List<String> bestLeaders(List<String> voters, List<String> candidates) {
        LinkGraph links = findings.confirmed;
        if (links.broken().isEmpty()) {
            return candidates;
        }
        List<String> best = best(links, voters, candidates);
        return best.isEmpty() ? candidates : best;
    }

    /** Returns every candidate that would serve all nodes, or else the one that leaves the fewest unserved. */
    private static List<String> best(LinkGraph links, List<String> voters, List<String> candidates) {
        Map.Entry<Long, List<String>> best = candidates.stream()
                .filter(node -> links.canLead(node, voters))
                .sorted()
                .collect(Collectors.groupingBy(
                        node -> links.unservedNodes(node, voters), TreeMap::new, Collectors.toList()))
                .firstEntry();
        if (best == null) {
            return List.of();
        }
        return best.getKey() == 0 ? best.getValue() : best.getValue().subList(0, 1);
    }

    /** Tells which elements of a changing set have been in it without a break for the confirmation time. */
    private static final class Persistence<T> {
        private final Map<T, Long> sinceNanos = new HashMap<>();

        Set<T> update(Collection<T> present, long nowNanos) {
            sinceNanos.keySet().retainAll(present);
            return present.stream()
                    .filter(element ->
                            nowNanos - sinceNanos.computeIfAbsent(element, first -> nowNanos) >= CONFIRMATION.toNanos())
                    .collect(Collectors.toSet());
        }
    }
}
