package io.nexus.cli.command.allocation;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.SearchLease;
import io.nexus.api.v1.SearchRequest;
import io.nexus.api.v1.SearchResponse;
import io.nexus.cli.common.Responses;
import io.nexus.server.mapping.ProtoMapper;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Warns about released leases that had a session. The response to a release lists no sessions, so a search reads
 * them beforehand. Every role that may release may also search.
 */
record ReleaseWarnings(List<SearchLease> leasesInUse) {
    private static final long SEARCH_SECONDS_MAX = 3;

    /** Reads the subscriber's leases. A failed search must not prevent the release. */
    static ReleaseWarnings read(NexusClient client, String subscriber) {
        try {
            SearchResponse found = Responses.await(client.search(
                            SearchRequest.newBuilder().setQ(subscriber).build())
                    .completeOnTimeout(SearchResponse.getDefaultInstance(), SEARCH_SECONDS_MAX, TimeUnit.SECONDS));
            return new ReleaseWarnings(found.getMatchesList().stream()
                    .flatMap(match -> match.getLeasesList().stream())
                    .filter(lease -> lease.getSessionsCount() > 0)
                    .toList());
        } catch (NexusClientException e) {
            return new ReleaseWarnings(List.of());
        }
    }

    List<String> about(List<Allocation> released) {
        return released.stream()
                .flatMap(
                        allocation -> leasesInUse.stream()
                                .filter(lease -> isSame(lease, allocation))
                                .findFirst()
                                .or(() -> atBng(allocation))
                                .stream())
                .map(ReleaseWarnings::describe)
                .toList();
    }

    /** The response names the lease's BNG, which justifies a warning even if the search has timed out. */
    private static Optional<SearchLease> atBng(Allocation released) {
        return released.getState().equals("ACTIVE") && !released.getGatewayId().isEmpty()
                ? Optional.of(SearchLease.newBuilder()
                        .setAddress(released.getIp())
                        .setGatewayId(released.getGatewayId())
                        .setBngSynchronizes(ProtoMapper.isSynchronized(released))
                        .build())
                : Optional.empty();
    }

    private static boolean isSame(SearchLease lease, Allocation allocation) {
        return lease.getPoolId().equals(allocation.getPoolId())
                && lease.getAddress().split("/", 2)[0].equals(allocation.getIp());
    }

    private static String describe(SearchLease lease) {
        if (lease.getBngSynchronizes()) {
            return lease.getAddress() + " had a session at " + lease.getGatewayId()
                    + ". The BNG is told to end it at its next call, and Nexus keeps the address until the BNG has"
                    + " answered.";
        }
        String sessions = lease.getSessionsList().stream()
                .map(session ->
                        session.getBng().isEmpty() ? "unknown" : (session.getId() + " at " + session.getBng()).strip())
                .distinct()
                .collect(Collectors.joining(", "));
        boolean isOnApi = lease.getSessionsList().stream()
                .allMatch(session -> session.getState().equals("CLAIM"));
        return lease.getAddress() + (isOnApi ? " had a session (" : " had a RADIUS session (")
                + (sessions.isEmpty() ? "at " + lease.getGatewayId() : sessions)
                + "). If it is still up, end it on the BNG now,"
                + " because Nexus may give the address to another subscriber. Use `nexus disconnect` instead of a"
                + " release while a subscriber is online."
                // Without the search, a permanent allocation does not show whether its BNG synchronizes.
                + (sessions.isEmpty() ? " This warning does not apply to a BNG that synchronizes." : "");
    }
}
