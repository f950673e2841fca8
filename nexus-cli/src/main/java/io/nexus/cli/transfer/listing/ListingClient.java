package io.nexus.cli.transfer.listing;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.BngServiceGrpc;
import io.nexus.api.v1.BngStatus;
import io.nexus.api.v1.ListBngsRequest;
import io.nexus.api.v1.ListPoolsRequest;
import io.nexus.api.v1.ListingRequest;
import io.nexus.api.v1.ListingResponse;
import io.nexus.api.v1.Pool;
import io.nexus.cli.common.Responses;
import io.nexus.cli.transfer.validation.KnownPool;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Calls the cluster for all BNGs of one run, which share the list of pools. Thread-safe; every method blocks. */
public final class ListingClient {
    /** Logins share the segments' queues with the listings, so only this many BNGs call at the same time. */
    private static final int CALLERS_MAX = 8;

    private final NexusClient client;
    private final Map<String, PoolList> poolsBySpace = new ConcurrentHashMap<>();
    private final Semaphore turns = new Semaphore(CALLERS_MAX, true);

    /** @param learning the ids of the pools that learn after lost writes */
    record PoolList(List<KnownPool> pools, Set<String> learning, long askedNanos) {
        int ageSeconds() {
            return (int) Duration.ofNanos(System.nanoTime() - askedNanos).toSeconds();
        }
    }

    public ListingClient(NexusClient client) {
        this.client = client;
    }

    /** Returns the pools of an address space, or of all if it is empty, as they were when the run first asked for them. */
    PoolList pools(String space) {
        return poolsBySpace.computeIfAbsent(space, this::currentPools);
    }

    /** Returns the ids of the pools that are learning now. */
    public Set<String> learningPools(String space) {
        return currentPools(space).learning();
    }

    private PoolList currentPools(String space) {
        long askedNanos = System.nanoTime();
        List<Pool> pools = Responses.await(client.listPools(ListPoolsRequest.newBuilder()
                        .setSpace(space)
                        .setConsistency(ReadAt.OWNER.consistency())
                        .build()))
                .getPoolsList();
        return new PoolList(
                pools.stream().map(pool -> KnownPool.of(pool.getSpec())).toList(),
                pools.stream()
                        .filter(pool -> pool.getLearning().getPhase().equals("LEARNING"))
                        .map(pool -> pool.getSpec().getId())
                        .collect(Collectors.toSet()),
                askedNanos);
    }

    /** Waits for the caller's turn, and then makes its calls. */
    <T> T inTurn(Supplier<T> calls) throws InterruptedException {
        turns.acquire();
        try {
            return calls.get();
        } finally {
            turns.release();
        }
    }

    List<BngStatus> bngsCalled(String nameOrAddress) {
        return Responses.await(client.listBngs(ListBngsRequest.newBuilder()
                        .setNameOrAddress(nameOrAddress)
                        .build()))
                .getBngsList();
    }

    ListingResponse compare(ListingRequest.Builder request) {
        return Responses.await(client.ask(BngServiceGrpc.getCompareListingMethod(), request.build()));
    }

    ListingResponse apply(ListingRequest.Builder request) {
        return Responses.await(client.ask(BngServiceGrpc.getApplyListingMethod(), request.build()));
    }
}
