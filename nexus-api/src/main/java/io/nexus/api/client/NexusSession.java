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
 * with WRITE_LOST. The session remembers the {@value #MAX_TOKENS} most recently used subscribers, and as many
 * addresses. Lookups of others are local reads.
 *
 * <p>Thread-safe. Failures and threading are those of {@link NexusClient}. Do not overlap writes for one subscriber and
 * pool, because the session keeps the token of the response that arrives last.
 */
public final class NexusSession {
    static final int MAX_TOKENS = 10_000;

    private final NexusClient client;
    /** Maps each subscriber to its consistency tokens by pool id. */
    private final Map<String, Map<String, String>> bySubscriber = newLruMap();

    private final Map<String, String> byAddress = newLruMap();

    NexusSession(NexusClient client) {
        this.client = client;
    }

    /** Calls {@link NexusClient#allocate} and stores the write's consistency token. */
    public CompletableFuture<AllocateResponse> allocate(AllocateRequest request) {
        return onSuccess(
                client.allocate(request),
                response -> storeToken(
                        request.getSubscriberId(),
                        request.getPoolId(),
                        response.getToken(),
                        List.of(response.getAllocation())));
    }

    /** Calls {@link NexusClient#renew} and stores the write's consistency token. */
    public CompletableFuture<RenewResponse> renew(RenewRequest request) {
        return onSuccess(
                client.renew(request),
                response -> storeToken(
                        request.getSubscriberId(),
                        request.getPoolId(),
                        response.getToken(),
                        List.of(response.getAllocation())));
    }

    /** Calls {@link NexusClient#release} and stores the write's consistency token. */
    public CompletableFuture<ReleaseResponse> release(ReleaseRequest request) {
        return onSuccess(
                client.release(request),
                response -> storeToken(
                        request.getSubscriberId(),
                        request.getPoolId(),
                        response.getToken(),
                        response.getReleasedList()));
    }

    private static <R> CompletableFuture<R> onSuccess(CompletableFuture<R> write, Consumer<R> action) {
        return observe(write, (response, thrown) -> {
            if (thrown == null) {
                action.accept(response);
            }
        });
    }

    /**
     * Returns a future that completes after {@code observer} has seen the call's result. Cancelling it cancels the
     * call.
     */
    private static <R> CompletableFuture<R> observe(
            CompletableFuture<R> call, BiConsumer<R, @Nullable Throwable> observer) {
        CompletableFuture<R> observed = call.whenComplete(observer);
        var unused = observed.whenComplete((response, thrown) -> call.cancel(false));
        return observed;
    }

    /** Looks up a subscriber's allocations in all pools, including this session's writes. */
    public CompletableFuture<LookupResponse> lookupBySubscriber(String subscriber) {
        ReadAt at = consistencyFor(subscriber);
        return discardTokenIfInvalid(client.lookupBySubscriber(subscriber, at), at);
    }

    /** Looks up a subscriber's allocations in one pool or pool group, including this session's writes. */
    public CompletableFuture<LookupResponse> lookupBySubscriber(String subscriber, String pool) {
        ReadAt at = consistencyFor(subscriber, pool);
        LookupRequest request = LookupRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(pool)
                .setConsistency(at.consistency())
                .build();
        return discardTokenIfInvalid(client.lookupBySubscriber(request), at);
    }

    /** Looks up the holder of an address in the default address space, including this session's writes to it. */
    public CompletableFuture<LookupResponse> lookupByIp(String ip) {
        ReadAt at = consistencyForAddress(ip);
        return discardTokenIfInvalid(client.lookupByIp(ip, at), at);
    }

    /** Discards a token whose write was lost or that the node rejects, so that only one lookup fails. */
    private CompletableFuture<LookupResponse> discardTokenIfInvalid(
            CompletableFuture<LookupResponse> lookup, ReadAt at) {
        return observe(lookup, (response, thrown) -> {
            if (thrown instanceof NexusClientException failure
                    && (failure.reason().equals("WRITE_LOST") || failure.field().equals("token"))) {
                discardToken(at.token());
            }
        });
    }

    private synchronized void discardToken(String token) {
        bySubscriber.values().forEach(tokens -> tokens.values().removeIf(token::equals));
        byAddress.values().removeIf(token::equals);
    }

    private synchronized void storeToken(String subscriber, String pool, String token, List<Allocation> affected) {
        Map<String, String> tokens =
                bySubscriber.computeIfAbsent(SubscriberIds.canonical(subscriber), s -> new HashMap<>());
        if (affected.isEmpty()) {
            tokens.put(pool, token);
        }
        for (Allocation allocation : affected) {
            String servingPool = allocation.getPoolId(); // For a pool group, this is the pool that served the write.
            tokens.put(servingPool.isEmpty() ? pool : servingPool, token);
            byAddress.put(allocation.getIp(), token);
        }
    }

    private synchronized ReadAt consistencyFor(String subscriber, String pool) {
        Map<String, String> tokens = tokens(subscriber);
        String token = tokens.get(pool);
        boolean mayBeAGroup = token == null && !tokens.isEmpty();
        return mayBeAGroup ? ReadAt.OWNER : ReadAt.atLeast(token == null ? "" : token);
    }

    private synchronized ReadAt consistencyFor(String subscriber) {
        Map<String, String> tokens = tokens(subscriber);
        return tokens.size() > 1
                ? ReadAt.OWNER
                : tokens.values().stream().findFirst().map(ReadAt::atLeast).orElse(ReadAt.LOCAL);
    }

    private Map<String, String> tokens(String subscriber) {
        return bySubscriber.getOrDefault(SubscriberIds.canonical(subscriber), Map.of());
    }

    private synchronized ReadAt consistencyForAddress(String ip) {
        return ReadAt.atLeast(byAddress.getOrDefault(ip, ""));
    }

    private static <V> Map<String, V> newLruMap() {
        return new LinkedHashMap<>(16, 0.75f, true) {
            @Override
            protected boolean removeEldestEntry(Map.Entry<String, V> eldest) {
                return size() > MAX_TOKENS;
            }
        };
    }
}
