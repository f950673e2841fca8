package io.nexus.cli.command.allocation;

import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.ListRefusalsRequest;
import io.nexus.api.v1.Refusal;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.server.service.events.RefusedRequest;
import java.time.Instant;

/** Prints a subscriber's latest refusals, because a subscriber who got no address may have no row that shows the cause. */
final class RecentRefusals {
    private static final long SECONDS = 900;
    private static final int PRINTED_MAX = 3;

    private RecentRefusals() {}

    static void print(ServerOptions server, String subscriber) {
        ListRefusalsRequest request = ListRefusalsRequest.newBuilder()
                .setSubscriber(subscriber)
                .setSinceSeconds(SECONDS)
                .setLimit(PRINTED_MAX)
                .build();
        try {
            server.call(client -> client.listRefusals(request))
                    .getRefusalsList()
                    .forEach(refusal -> server.print(text(refusal)));
        } catch (NexusClientException e) {
            server.print("Recent refusals are unavailable; `nexus refusals` tells why.");
        }
    }

    private static String text(Refusal refusal) {
        boolean hasPassed = refusal.getReason().equals(RefusedRequest.NO_POOL);
        return "A request of " + refusal.getSubscriberId() + (hasPassed ? " got no address at " : " was refused at ")
                + Instant.ofEpochSecond(refusal.getLastAtMs() / 1_000) + " with " + refusal.getReason() + ". "
                + (refusal.getMessage().isEmpty() ? refusal.getAdvice() : refusal.getMessage());
    }
}
