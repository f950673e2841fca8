package io.nexus.api.client;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.ReleaseResponse;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.RenewResponse;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client session with read-your-writes consistency on any node. The session stores the consistency token of each
 * subscriber's last write in each pool. It sends that token with lookups of the subscriber, or of an address that the
 * write allocated, renewed or released. It guarantees nothing about other clients' writes.
 *
 * <p>A lookup carries only one token. If the session wrote to several pools, a lookup of the subscriber across pools is
 * therefore a linearizable read at the leaders. If a write was lost in disaster recovery, the next lookup fails once
 * with WRITE_LOST. The session remembers the {@value #TOKENS_MAX} most recently used subscribers, and as many
 * addresses. Lookups of others are local reads.
 *
 * <p>Thread-safe. Failures and threading are those of {@link NexusClient}. Do not overlap writes for one subscriber and
 * pool, because the session keeps the token of the response that arrives last.
 */
public final class NexusSession {
    static final int TOKENS_MAX = 10_000;

    private final NexusClient client;
    /** Maps each subscriber to its consistency tokens by pool id. */
    private final Map<String, Map<String, String>> bySubscriber = lru();

    private final Map<String, String> byAddress = lru();

    NexusSession(NexusClient client) {
        this.client = client;
    }

    /** Calls {@link NexusClient#allocate} and stores the write's consistency token. */
    public CompletableFuture<AllocateResponse> allocate(AllocateRequest request) {
        return kept(
                client.allocate(request),
                response -> keep(
                        request.getSubscriberId(),
                        request.getPoolId(),
                        response.getToken(),
                        List.of(response.getAllocation())));
    }

    /** Calls {@link NexusClient#renew} and stores the write's consistency token. */
    public CompletableFuture<RenewResponse> renew(RenewRequest request) {
        return kept(
                client.renew(request),
                response -> keep(
                        request.getSubscriberId(),
                        request.getPoolId(),
                        response.getToken(),
                        List.of(response.getAllocation())));
    }

    /** Calls {@link NexusClient#release} and stores the write's consistency token. */
    public CompletableFuture<ReleaseResponse> release(ReleaseRequest request) {
        return kept(
                client.release(request),
                response -> keep(
                        request.getSubscriberId(),
                        request.getPoolId(),
                        response.getToken(),
                        response.getReleasedList()));
    }

    private static <R> CompletableFuture<R> kept(CompletableFuture<R> write, Consumer<R> keep) {
        return heard(write, (response, thrown) -> {
            if (thrown == null) {
                keep.accept(response);
            }
        });
    }

    /**
     * Returns a future that completes after {@code observer} has seen the call's result. Cancelling it cancels the
     * call.
     */
    private static <R> CompletableFuture<R> heard(CompletableFuture<R> call, BiConsumer<R, @Nullable Throwable> hear) {
        CompletableFuture<R> heard = call.whenComplete(hear);
        var unused = heard.whenComplete((response, thrown) -> call.cancel(false));
        return heard;
    }

    /** Looks up a subscriber's allocations in all pools, including this session's writes. */
    public CompletableFuture<LookupResponse> lookupBySubscriber(String subscriber) {
        ReadAt at = at(subscriber);
        return toldOnce(client.lookupBySubscriber(subscriber, at), at);
    }

    /** Looks up a subscriber's allocations in one pool or pool group, including this session's writes. */
    public CompletableFuture<LookupResponse> lookupBySubscriber(String subscriber, String pool) {
        ReadAt at = at(subscriber, pool);
        LookupRequest request = LookupRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(pool)
                .setConsistency(at.consistency())
                .build();
        return toldOnce(client.lookupBySubscriber(request), at);
    }

    /** Looks up the holder of an address in the default address space, including this session's writes to it. */
    public CompletableFuture<LookupResponse> lookupByIp(String ip) {
        ReadAt at = atAddress(ip);
        return toldOnce(client.lookupByIp(ip, at), at);
    }

    /** Discards a token whose write was lost or that the node rejects, so that only one lookup fails. */
    private CompletableFuture<LookupResponse> toldOnce(CompletableFuture<LookupResponse> lookup, ReadAt at) {
        return heard(lookup, (response, thrown) -> {
            if (thrown instanceof NexusClientException failure
                    && (failure.reason().equals("WRITE_LOST") || failure.field().equals("token"))) {
                forget(at.token());
            }
        });
    }

    private synchronized void forget(String token) {
        bySubscriber.values().forEach(tokens -> tokens.values().removeIf(token::equals));
        byAddress.values().removeIf(token::equals);
    }

    private synchronized void keep(String subscriber, String pool, String token, List<Allocation> touched) {
        Map<String, String> tokens =
                bySubscriber.computeIfAbsent(SubscriberIds.canonical(subscriber), s -> new HashMap<>());
        if (touched.isEmpty()) {
            tokens.put(pool, token);
        }
        for (Allocation allocation : touched) {
            String by = allocation.getPoolId(); // For a pool group, this is the pool that served the write.
            tokens.put(by.isEmpty() ? pool : by, token);
            byAddress.put(allocation.getIp(), token);
        }
    }

    private synchronized ReadAt at(String subscriber, String pool) {
        Map<String, String> tokens = tokens(subscriber);
        String token = tokens.get(pool);
        boolean mayBeAGroup = token == null && !tokens.isEmpty();
        return mayBeAGroup ? ReadAt.OWNER : ReadAt.atLeast(token == null ? "" : token);
    }

    private synchronized ReadAt at(String subscriber) {
        Map<String, String> tokens = tokens(subscriber);
        return tokens.size() > 1
                ? ReadAt.OWNER
                : tokens.values().stream().findFirst().map(ReadAt::atLeast).orElse(ReadAt.LOCAL);
    }

    private Map<String, String> tokens(String subscriber) {
        return bySubscriber.getOrDefault(SubscriberIds.canonical(subscriber), Map.of());
    }

    private synchronized ReadAt atAddress(String ip) {
        return ReadAt.atLeast(byAddress.getOrDefault(ip, ""));
    }

    private static <V> Map<String, V> lru() {
        return new LinkedHashMap<>(16, 0.75f, true) {
            @Override
            protected boolean removeEldestEntry(Map.Entry<String, V> eldest) {
                return size() > TOKENS_MAX;
            }
        };
    }
}
