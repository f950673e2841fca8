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
 * Reads its own writes, on whatever node: keeps the token of the last write of each subscriber in each pool and passes
 * it on with lookups of that subscriber, or of an address that such a write gave, renewed or freed. Promises nothing
 * about the writes of others.
 *
 * <p>A lookup of a subscriber over all pools carries the one token there is; where the session wrote in several pools it
 * asks the owners, because a lookup can carry one token only. A lookup after a write that was lost with its segment fails
 * once with WRITE_LOST. Of the least recently used of more than
 * {@value #TOKENS_MAX} subscribers or addresses nothing is known any more, and their lookups are local ones.
 *
 * <p>Thread-safe. Writes of one subscriber in one pool should follow each other: of two at once, the token of the one
 * that is answered last counts.
 */
public final class NexusSession {
    static final int TOKENS_MAX = 10_000;

    private final NexusClient client;
    /** Tokens by pool, by subscriber. */
    private final Map<String, Map<String, String>> bySubscriber = lru();

    private final Map<String, String> byAddress = lru();

    NexusSession(NexusClient client) {
        this.client = client;
    }

    public CompletableFuture<AllocateResponse> allocate(AllocateRequest request) {
        return kept(
                client.allocate(request),
                response -> keep(
                        request.getSubscriberId(),
                        request.getPoolId(),
                        response.getToken(),
                        List.of(response.getAllocation())));
    }

    public CompletableFuture<RenewResponse> renew(RenewRequest request) {
        return kept(
                client.renew(request),
                response -> keep(
                        request.getSubscriberId(),
                        request.getPoolId(),
                        response.getToken(),
                        List.of(response.getAllocation())));
    }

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

    /** The call for whoever asked: the session hears of its end first, and who cancels this cancels the call. */
    private static <R> CompletableFuture<R> heard(CompletableFuture<R> call, BiConsumer<R, @Nullable Throwable> hear) {
        CompletableFuture<R> heard = call.whenComplete(hear);
        var unused = heard.whenComplete((response, thrown) -> call.cancel(false));
        return heard;
    }

    /** What the subscriber holds, this session's writes included. */
    public CompletableFuture<LookupResponse> lookupBySubscriber(String subscriber) {
        ReadAt at = at(subscriber);
        return toldOnce(client.lookupBySubscriber(subscriber, at), at);
    }

    /** What the subscriber holds in the pool, this session's writes included. */
    public CompletableFuture<LookupResponse> lookupBySubscriber(String subscriber, String pool) {
        ReadAt at = at(subscriber, pool);
        LookupRequest request = LookupRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(pool)
                .setConsistency(at.consistency())
                .build();
        return toldOnce(client.lookupBySubscriber(request), at);
    }

    /** Who holds the address in the default address space, this session's writes to it included. */
    public CompletableFuture<LookupResponse> lookupByIp(String ip) {
        ReadAt at = atAddress(ip);
        return toldOnce(client.lookupByIp(ip, at), at);
    }

    /** That a write is lost is told once: the next lookup does not ask for it any more. */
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
            String by = allocation.getPoolId(); // of a group the pool that answered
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
