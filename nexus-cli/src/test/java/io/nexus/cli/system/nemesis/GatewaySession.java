package io.nexus.cli.system.nemesis;

import java.util.Map;

/**
 * One session in the table of a {@link SyncingBng}. The times are values of {@link System#nanoTime}, which no fault changes.
 *
 * @param requestedNanos when the BNG began the login
 * @param startedNanos when the subscriber began to use the address, which is after the cluster had granted it
 * @param endedNanos when the subscriber stopped using the address, which is before the release; {@link #RUNNING} until then
 * @param orders for each reason with which the cluster told the BNG to end the session, the time of the first such order
 */
record GatewaySession(
        String bng,
        String subscriber,
        String address,
        long requestedNanos,
        long startedNanos,
        long endedNanos,
        Map<String, Long> orders) {
    static final long RUNNING = Long.MAX_VALUE;

    GatewaySession endedAt(long nanos) {
        return new GatewaySession(bng, subscriber, address, requestedNanos, startedNanos, nanos, orders);
    }

    GatewaySession withOrders(Map<String, Long> received) {
        return new GatewaySession(
                bng, subscriber, address, requestedNanos, startedNanos, endedNanos, Map.copyOf(received));
    }
}
