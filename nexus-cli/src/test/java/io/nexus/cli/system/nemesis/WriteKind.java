package io.nexus.cli.system.nemesis;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.CreateCredentialRequest;
import io.nexus.api.v1.CredentialInfo;
import io.nexus.api.v1.CredentialServiceGrpc;
import io.nexus.api.v1.ListAllocationsRequest;
import io.nexus.api.v1.ListAllocationsResponse;
import io.nexus.api.v1.ListCredentialsRequest;
import io.nexus.api.v1.ListCredentialsResponse;
import io.nexus.api.v1.ListRecordsRequest;
import io.nexus.api.v1.QueryServiceGrpc;
import io.nexus.api.v1.Reservation;
import io.nexus.api.v1.ReserveRequest;
import io.nexus.api.v1.SubscriberConfig;
import io.nexus.api.v1.SubscriberSession;
import io.nexus.cluster.common.ApiKeys;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** One write for each path on which a credential is checked. A write stores its {@link #name}, so its effect can be found. */
enum WriteKind {
    /** Goes to the leader of the pool's segment. */
    ALLOCATION(false),
    /** Goes to the leader of the pool's segment. */
    RESERVATION(true),
    /** Stays on the receiving node. */
    SESSION_RECORD(false),
    /** Stays on the receiving node. */
    SUBSCRIBER_RECORD(true),
    /** Goes to the leader of the meta group. */
    ADMIN_KEY(true);

    /** Whether the write needs the role {@code provisioner} or {@code admin}. */
    final boolean isAdministrative;

    WriteKind(boolean isAdministrative) {
        this.isAdministrative = isAdministrative;
    }

    /** A pool with the addresses 10.{@code secondOctet}.0.0/16. */
    record Target(String pool, int secondOctet) {
        String cidr() {
            return "10." + secondOctet + ".0.0/16";
        }

        /** Counts down from the top, away from the addresses that are allocated first. */
        private String address(int number) {
            int host = 65_000 - number % 60_000;
            return "10." + secondOctet + "." + host / 256 + "." + host % 256;
        }
    }

    static String name(int number) {
        return "write-" + number;
    }

    /** Sends a write. Each write needs its own number. */
    CompletableFuture<?> send(NexusClient client, Target target, int number) {
        String name = name(number);
        return switch (this) {
            case ALLOCATION -> client.allocate(allocation(target, name));
            case RESERVATION ->
                client.reservations()
                        .reserve(ReserveRequest.newBuilder()
                                .setPoolId(target.pool)
                                .setIp(target.address(number))
                                .setSubscriberId(name)
                                .build());
            case SESSION_RECORD ->
                client.records()
                        .putSession(SubscriberSession.newBuilder().setId(name).build(), "");
            case SUBSCRIBER_RECORD ->
                client.records()
                        .putSubscriber(SubscriberConfig.newBuilder().setId(name).build(), "");
            case ADMIN_KEY ->
                client.ask(CredentialServiceGrpc.getCreateCredentialMethod(), adminKey(name, ApiKeys.generate()));
        };
    }

    static AllocateRequest allocation(Target target, String subscriber) {
        return AllocateRequest.newBuilder()
                .setPoolId(target.pool)
                .setSubscriberId(subscriber)
                .build();
    }

    static CreateCredentialRequest adminKey(String name, String key) {
        return CreateCredentialRequest.newBuilder()
                .setName(name)
                .setKind("api_key")
                .setRole("admin")
                .setKeyHash(ApiKeys.hash(key))
                .build();
    }

    /** Returns the names that the writes of all kinds have stored on the client's node. */
    static Set<String> storedNames(NexusClient admin, Target target) {
        Set<String> names = new HashSet<>();
        admin.reservations().list(target.pool).join().getReservationsList().stream()
                .map(Reservation::getName)
                .forEach(names::add);
        pages(
                        token -> admin.ask(
                                QueryServiceGrpc.getListAllocationsMethod(),
                                ListAllocationsRequest.newBuilder()
                                        .setPoolId(target.pool)
                                        .setPageToken(token)
                                        .build()),
                        ListAllocationsResponse::getNextPageToken)
                .flatMap(page -> page.getAllocationsList().stream().map(Allocation::getSubscriberId))
                .forEach(names::add);
        pages(
                        token -> admin.records().listSessions(records(token)),
                        page -> page.getMore()
                                ? page.getSessions(page.getSessionsCount() - 1).getId()
                                : "")
                .flatMap(page -> page.getSessionsList().stream().map(SubscriberSession::getId))
                .forEach(names::add);
        pages(
                        token -> admin.records().listSubscribers(records(token)),
                        page -> page.getMore()
                                ? page.getSubscribers(page.getSubscribersCount() - 1)
                                        .getId()
                                : "")
                .flatMap(page -> page.getSubscribersList().stream().map(SubscriberConfig::getId))
                .forEach(names::add);
        pages(
                        token -> admin.ask(
                                CredentialServiceGrpc.getListCredentialsMethod(),
                                ListCredentialsRequest.newBuilder()
                                        .setPageToken(token)
                                        .build()),
                        ListCredentialsResponse::getNextPageToken)
                .flatMap(page -> page.getCredentialsList().stream().map(CredentialInfo::getName))
                .forEach(names::add);
        return names;
    }

    private static ListRecordsRequest records(String after) {
        return ListRecordsRequest.newBuilder().setAfter(after).build();
    }

    private static <P> Stream<P> pages(Function<String, CompletableFuture<P>> fetch, Function<P, String> nextToken) {
        Stream.Builder<P> pages = Stream.builder();
        String token = "";
        do {
            P page = fetch.apply(token).join();
            pages.add(page);
            token = nextToken.apply(page);
        } while (!token.isEmpty());
        return pages.build();
    }
}
