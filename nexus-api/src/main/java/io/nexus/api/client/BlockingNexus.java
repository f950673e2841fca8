package io.nexus.api.client;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.ConfirmRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.DeletePoolResponse;
import io.nexus.api.v1.ExplainRequest;
import io.nexus.api.v1.ExplainResponse;
import io.nexus.api.v1.GetPoolRequest;
import io.nexus.api.v1.ListPoolsRequest;
import io.nexus.api.v1.ListPoolsResponse;
import io.nexus.api.v1.ListReservationsResponse;
import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.ReleaseResponse;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.RenewResponse;
import io.nexus.api.v1.ReserveRequest;
import io.nexus.api.v1.ReserveResponse;
import io.nexus.api.v1.StatusResponse;
import io.nexus.api.v1.UpdatePoolRequest;
import io.nexus.api.v1.WhoHadRequest;
import io.nexus.api.v1.WhoHadResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Blocking versions of the {@link NexusClient} calls. Each method waits for at most the client's timeout and returns a
 * failed call as an {@link Outcome} instead of throwing. Thread-safe.
 *
 * <p>Every method throws {@link IllegalStateException} when called from a client callback (a future's continuation, a
 * watch listener or a scheduled task), because it would block the thread that delivers its response. An interrupt does
 * not end the wait, since a write may already have been applied. The thread keeps its interrupt status.
 */
public final class BlockingNexus {
    /** True while a client runs an application callback on this thread. */
    private static final ThreadLocal<Boolean> IN_CALLBACK = ThreadLocal.withInitial(() -> false);

    private final NexusClient client;

    BlockingNexus(NexusClient client) {
        this.client = client;
    }

    /* --------------- Allocations --------------- */

    /** Allocates an address or prefix. See {@link NexusClient#allocate}. */
    public Outcome<AllocateResponse> allocate(AllocateRequest request) {
        return await(c -> c.allocate(request));
    }

    /** Offers an address that expires unless it is confirmed. See {@link NexusClient#offer}. */
    public Outcome<AllocateResponse> offer(AllocateRequest request) {
        return await(c -> c.offer(request));
    }

    /** Turns an offer into an allocation. See {@link NexusClient#confirm}. */
    public Outcome<RenewResponse> confirm(ConfirmRequest request) {
        return await(c -> c.confirm(request));
    }

    /** Extends a lease. See {@link NexusClient#renew}. */
    public Outcome<RenewResponse> renew(RenewRequest request) {
        return await(c -> c.renew(request));
    }

    /** Releases an allocation. See {@link NexusClient#release}. */
    public Outcome<ReleaseResponse> release(ReleaseRequest request) {
        return await(c -> c.release(request));
    }

    /** Releases an address that was found in use elsewhere. See {@link NexusClient#decline}. */
    public Outcome<ReleaseResponse> decline(ReleaseRequest request) {
        return await(c -> c.decline(request));
    }

    /** Looks up a subscriber's allocations, at the consistency that the request specifies. */
    public Outcome<LookupResponse> lookupBySubscriber(LookupRequest request) {
        return await(c -> c.lookupBySubscriber(request));
    }

    /** Looks up a subscriber's allocations in all pools. */
    public Outcome<LookupResponse> lookupBySubscriber(String subscriber, ReadAt at) {
        return await(c -> c.lookupBySubscriber(subscriber, at));
    }

    /** Looks up the holder of an address, or of the prefix that contains it. */
    public Outcome<LookupResponse> lookupByIp(LookupByIPRequest request) {
        return await(c -> c.lookupByIp(request));
    }

    /** Looks up the holder of an address, or of the prefix that contains it, in the default address space. */
    public Outcome<LookupResponse> lookupByIp(String ip, ReadAt at) {
        return await(c -> c.lookupByIp(ip, at));
    }

    /** Returns the past holders of an address or prefix. See {@link NexusClient#whoHad}. */
    public Outcome<WhoHadResponse> whoHad(WhoHadRequest request) {
        return await(c -> c.whoHad(request));
    }

    /** Explains the state of an address or subscriber. See {@link NexusClient#explain}. */
    public Outcome<ExplainResponse> explain(ExplainRequest request) {
        return await(c -> c.explain(request));
    }

    /* --------------- Pools and cluster --------------- */

    /** Creates a pool. See {@link NexusClient#createPool}. */
    public Outcome<Pool> createPool(CreatePoolRequest request) {
        return await(c -> c.createPool(request));
    }

    /** Updates selected fields of a pool. See {@link NexusClient#updatePool}. */
    public Outcome<Pool> updatePool(UpdatePoolRequest request) {
        return await(c -> c.updatePool(request));
    }

    /** Returns a pool from the responding node's replica. */
    public Outcome<Pool> getPool(String id) {
        return await(c -> c.getPool(id));
    }

    /** Returns a pool, at the consistency that the request specifies. */
    public Outcome<Pool> getPool(GetPoolRequest request) {
        return await(c -> c.getPool(request));
    }

    /**
     * Lists the pools of an address space.
     *
     * @param space the address space, or empty for all spaces
     */
    public Outcome<ListPoolsResponse> listPools(String space) {
        return await(c -> c.listPools(space));
    }

    /** Lists pools, at the consistency that the request specifies. */
    public Outcome<ListPoolsResponse> listPools(ListPoolsRequest request) {
        return await(c -> c.listPools(request));
    }

    /** Deletes a pool that has no allocations. See {@link NexusClient#deletePool(String)}. */
    public Outcome<DeletePoolResponse> deletePool(String id) {
        return await(c -> c.deletePool(id));
    }

    /** Reserves an address or prefix. See {@link NexusReservations#reserve}. */
    public Outcome<ReserveResponse> reserve(ReserveRequest request) {
        return await(c -> c.reservations().reserve(request));
    }

    /** Removes a reservation. The current holder keeps the address. */
    public Outcome<ReserveResponse> unreserve(String poolId, String ip) {
        return await(c -> c.reservations().unreserve(poolId, ip));
    }

    /** Lists a pool's reservations from the responding node's replica. */
    public Outcome<ListReservationsResponse> listReservations(String poolId) {
        return await(c -> c.reservations().list(poolId));
    }

    /** Returns the cluster's status as the responding node sees it. */
    public Outcome<StatusResponse> status() {
        return await(NexusClient::status);
    }

    /* --------------- Other calls --------------- */

    /**
     * Makes any call of the client and waits for its outcome, for example
     * {@code await(c -> c.catalogue().getGroup("homes"))}.
     *
     * @throws IllegalStateException if called from a client callback
     */
    public <R> Outcome<R> await(Function<NexusClient, CompletableFuture<R>> call) {
        if (IN_CALLBACK.get()) {
            throw new IllegalStateException(
                    "A blocking call from a client callback (a future's continuation, a watch listener or a"
                            + " scheduled task) would deadlock. Continue on your own executor, for example with"
                            + " thenApplyAsync.");
        }
        return Outcome.of(call.apply(client)).join();
    }

    /**
     * Runs application code on a network thread or the client's timer. All callbacks go through this method. An
     * exception goes to the thread's uncaught exception handler, because gRPC would end a watch for it and the timer
     * would swallow it.
     */
    static void runCallback(Runnable callback) {
        boolean wasInCallback = IN_CALLBACK.get();
        IN_CALLBACK.set(true);
        try {
            callback.run();
        } catch (RuntimeException | Error e) {
            Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
        } finally {
            IN_CALLBACK.set(wasInCallback);
        }
    }
}
