package io.nexus.api.client;

import io.nexus.api.client.call.CallCounters;
import io.nexus.api.client.node.NodeStats;
import java.util.List;

/**
 * A snapshot of a client's counters. Totals count from the client's creation.
 *
 * @param calls the totals of attempts, retries and hedges
 * @param underWay the number of calls in flight
 * @param ringAnswers the number of times that the client has fetched the hash ring
 * @param nodes one entry for each known node
 */
public record ClientStats(CallCounters.Totals calls, int underWay, long ringAnswers, List<NodeStats> nodes) {
    public ClientStats {
        nodes = List.copyOf(nodes);
    }
}
