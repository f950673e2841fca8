package io.nexus.api.client;

import io.grpc.MethodDescriptor;
import io.nexus.api.client.call.CallLimits;
import io.nexus.api.client.call.CallSpec;
import io.nexus.api.client.call.CallSpec.RetryMode;
import io.nexus.api.client.call.Caller;
import io.nexus.api.client.call.RetryFields;
import io.nexus.api.client.node.HostAndPort;
import io.nexus.api.client.node.HostResolver;
import io.nexus.api.client.node.NodeSet;
import io.nexus.api.client.route.RingCache;
import io.nexus.api.client.watch.WatchFeed;
import io.nexus.api.client.watch.WatchListener;
import io.nexus.api.v1.AddressMap;
import io.nexus.api.v1.AlertServiceGrpc;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.AllocationServiceGrpc;
import io.nexus.api.v1.BngServiceGrpc;
import io.nexus.api.v1.BngStatus;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.ConfirmRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.DeletePoolRequest;
import io.nexus.api.v1.DeletePoolResponse;
import io.nexus.api.v1.DismissCollisionsRequest;
import io.nexus.api.v1.DismissCollisionsResponse;
import io.nexus.api.v1.EventServiceGrpc;
import io.nexus.api.v1.ExplainRequest;
import io.nexus.api.v1.ExplainResponse;
import io.nexus.api.v1.GetAddressMapRequest;
import io.nexus.api.v1.GetKeyRequest;
import io.nexus.api.v1.GetKeyResponse;
import io.nexus.api.v1.GetPoolRequest;
import io.nexus.api.v1.GetRadiusReportRequest;
import io.nexus.api.v1.GetUsageRequest;
import io.nexus.api.v1.HashringRequest;
import io.nexus.api.v1.HashringResponse;
import io.nexus.api.v1.HistoryServiceGrpc;
import io.nexus.api.v1.KeyspaceServiceGrpc;
import io.nexus.api.v1.ListAlertsRequest;
import io.nexus.api.v1.ListAlertsResponse;
import io.nexus.api.v1.ListBngsRequest;
import io.nexus.api.v1.ListBngsResponse;
import io.nexus.api.v1.ListEventsRequest;
import io.nexus.api.v1.ListEventsResponse;
import io.nexus.api.v1.ListKeysRequest;
import io.nexus.api.v1.ListKeysResponse;
import io.nexus.api.v1.ListPoolsRequest;
import io.nexus.api.v1.ListPoolsResponse;
import io.nexus.api.v1.ListRefusalsRequest;
import io.nexus.api.v1.ListRefusalsResponse;
import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolServiceGrpc;
import io.nexus.api.v1.RadiusReport;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.ReleaseResponse;
import io.nexus.api.v1.RenewRequest;
import io.nexus.api.v1.RenewResponse;
import io.nexus.api.v1.SearchRequest;
import io.nexus.api.v1.SearchResponse;
import io.nexus.api.v1.SearchServiceGrpc;
import io.nexus.api.v1.StatusRequest;
import io.nexus.api.v1.StatusResponse;
import io.nexus.api.v1.SyncGatewayRequest;
import io.nexus.api.v1.SyncGatewayResponse;
import io.nexus.api.v1.SyncServiceGrpc;
import io.nexus.api.v1.UpdatePoolRequest;
import io.nexus.api.v1.Usage;
import io.nexus.api.v1.UsageServiceGrpc;
import io.nexus.api.v1.WatchRequest;
import io.nexus.api.v1.WhoHadRequest;
import io.nexus.api.v1.WhoHadResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Asynchronous client for a Nexus cluster. Create one per process, share it between threads, and close it at shutdown.
 *
 * <p><b>Retries.</b> Each call has one deadline that covers all attempts and backoff. If a node is unreachable or
 * cannot serve an attempt, the client tries another node. It never retries a rejected request. A write carries a
 * request id, which the client generates if the request has none, so a retry has no second effect and returns the
 * original response. A retry also states its age, so that the cluster rejects it beyond the deduplication window.
 *
 * <p><b>Failures.</b> Futures fail only with {@link NexusClientException}, which {@link Outcome#of} converts to a
 * value. A call fails immediately with CLIENT_BUSY if {@link ClientSettings#underWayMax} calls are in flight, and with
 * CLIENT_CLOSED after {@link #close}. Cancelling a future ends its call, but a write may already have been applied.
 *
 * <p><b>Threading.</b> The client is thread-safe and never blocks. Futures complete on a network thread or the client's
 * timer, so continuations must not block. Use {@link #blocking()} to wait for a result.
 */
public final class NexusClient implements AutoCloseable {
    private static final Duration MAX_RING_AGE = Duration.ofSeconds(10);

    private final Duration timeout;
    private final NodeSet nodes;
    private final HostResolver resolver;
    private final Caller caller;
    private final RequestIdGenerator requestIds = new RequestIdGenerator();
    private final RingCache ring;

    /**
     * Creates a client that uses only the listed nodes, with {@link ClientSettings#only}.
     *
     * @throws IllegalArgumentException if there is no address, an address is not {@code host:port}, or the timeout is
     *     not positive
     */
    public NexusClient(List<String> servers, Duration timeout) {
        this(ClientSettings.only(servers, timeout));
    }

    /**
     * Creates a client without blocking. Connections open on first use.
     *
     * @throws IllegalArgumentException if an address is not {@code host:port}
     */
    public NexusClient(ClientSettings settings) {
        List<HostAndPort> addresses =
                settings.servers().stream().map(HostAndPort::parse).toList();
        this.timeout = settings.timeout();
        this.nodes = new NodeSet(settings.nodesMax(), settings.security()::newChannelBuilder);
        this.resolver = new HostResolver(addresses, nodes);
        this.caller = new Caller(
                nodes,
                resolver,
                new CallLimits(settings.attemptTimeout(), settings.underWayMax(), settings.hedgeShare()));
        this.ring = new RingCache(caller, nodes, settings.ringAware(), settings.learnsNodes(), MAX_RING_AGE);
    }

    /* --------------- Allocations --------------- */

    /**
     * Allocates an address or prefix from a pool or pool group. If the holder (subscriber, DUID and IAID) already has
     * an allocation there, the call returns it and extends its lease.
     */
    public CompletableFuture<AllocateResponse> allocate(AllocateRequest request) {
        String id = requestIds.generateIfEmpty(request.getRequestId());
        return write(
                AllocationServiceGrpc.getAllocateMethod(),
                request.toBuilder().setRequestId(id).build(),
                request.getPoolId(),
                id);
    }

    /**
     * Like {@link #allocate}, but the result expires unless it is {@linkplain #confirm confirmed}, as a DHCP offer
     * does. An existing allocation is returned unchanged.
     */
    public CompletableFuture<AllocateResponse> offer(AllocateRequest request) {
        String id = requestIds.generateIfEmpty(request.getRequestId());
        return write(
                AllocationServiceGrpc.getOfferMethod(),
                request.toBuilder().setRequestId(id).build(),
                request.getPoolId(),
                id);
    }

    /** Turns an offer into an allocation. On an existing allocation it acts like {@link #renew}. */
    public CompletableFuture<RenewResponse> confirm(ConfirmRequest request) {
        String id = requestIds.generateIfEmpty(request.getRequestId());
        return write(
                AllocationServiceGrpc.getConfirmMethod(),
                request.toBuilder().setRequestId(id).build(),
                request.getPoolId(),
                id);
    }

    /**
     * Releases an address that was found in use elsewhere, as DHCPDECLINE does. The pool quarantines the address for
     * its {@code decline_seconds}.
     */
    public CompletableFuture<ReleaseResponse> decline(ReleaseRequest request) {
        String id = requestIds.generateIfEmpty(request.getRequestId());
        return write(
                AllocationServiceGrpc.getDeclineMethod(),
                request.toBuilder().setRequestId(id).build(),
                request.getPoolId(),
                id);
    }

    /**
     * Releases the subscriber's allocation. Set {@code generation} so that a delayed request cannot release a later
     * allocation.
     */
    public CompletableFuture<ReleaseResponse> release(ReleaseRequest request) {
        String id = requestIds.generateIfEmpty(request.getRequestId());
        return write(
                AllocationServiceGrpc.getReleaseMethod(),
                request.toBuilder().setRequestId(id).build(),
                request.getPoolId(),
                id);
    }

    /** Extends a lease, and never shortens it. A permanent allocation is returned unchanged. */
    public CompletableFuture<RenewResponse> renew(RenewRequest request) {
        String id = requestIds.generateIfEmpty(request.getRequestId());
        return write(
                AllocationServiceGrpc.getRenewMethod(),
                request.toBuilder().setRequestId(id).build(),
                request.getPoolId(),
                id);
    }

    /**
     * Keeps all leases of a BNG, and optionally compares them with one page of its session table. The call is idempotent, so
     * the client retries it on any node.
     */
    public CompletableFuture<SyncGatewayResponse> syncGateway(SyncGatewayRequest request) {
        return ask(SyncServiceGrpc.getSyncGatewayMethod(), request);
    }

    /** Looks up a subscriber's allocations, at the consistency that the request specifies. */
    public CompletableFuture<LookupResponse> lookupBySubscriber(LookupRequest request) {
        return read(AllocationServiceGrpc.getLookupBySubscriberMethod(), request);
    }

    /**
     * Looks up a subscriber's allocations in all pools.
     *
     * @param at the required consistency
     */
    public CompletableFuture<LookupResponse> lookupBySubscriber(String subscriber, ReadAt at) {
        return lookupBySubscriber(LookupRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setConsistency(at.consistency())
                .build());
    }

    /**
     * Looks up the holder of an address, or of the prefix that contains it, at the consistency that the request
     * specifies.
     */
    public CompletableFuture<LookupResponse> lookupByIp(LookupByIPRequest request) {
        return read(AllocationServiceGrpc.getLookupByIPMethod(), request);
    }

    /**
     * Looks up the holder of an address, or of the prefix that contains it, in the default address space.
     *
     * @param at the required consistency
     */
    public CompletableFuture<LookupResponse> lookupByIp(String ip, ReadAt at) {
        return lookupByIp(LookupByIPRequest.newBuilder()
                .setIp(ip)
                .setConsistency(at.consistency())
                .build());
    }

    /**
     * Returns the holders of an address or prefix at a time or during an interval, from the responding node's history.
     */
    public CompletableFuture<WhoHadResponse> whoHad(WhoHadRequest request) {
        return read(HistoryServiceGrpc.getWhoHadMethod(), request);
    }

    /** Explains the state of an address, or lists a subscriber's allocations and the addresses that it can reclaim. */
    public CompletableFuture<ExplainResponse> explain(ExplainRequest request) {
        return read(HistoryServiceGrpc.getExplainMethod(), request);
    }

    /* --------------- Pools and cluster --------------- */

    /**
     * Creates a pool. Returns the existing pool if the id and spec match, and fails with ALREADY_EXISTS if only the id
     * does.
     */
    public CompletableFuture<Pool> createPool(CreatePoolRequest request) {
        return ask(PoolServiceGrpc.getCreatePoolMethod(), request);
    }

    /** Updates selected fields of a pool, which may be in use. */
    public CompletableFuture<Pool> updatePool(UpdatePoolRequest request) {
        return ask(PoolServiceGrpc.getUpdatePoolMethod(), request);
    }

    /** Returns a pool from the responding node's replica. */
    public CompletableFuture<Pool> getPool(String id) {
        return getPool(GetPoolRequest.newBuilder().setId(id).build());
    }

    /** Returns a pool, at the consistency that the request specifies. */
    public CompletableFuture<Pool> getPool(GetPoolRequest request) {
        return read(PoolServiceGrpc.getGetPoolMethod(), request);
    }

    /**
     * Lists the pools of an address space, from the responding node's replica.
     *
     * @param space the address space, or empty for all spaces
     */
    public CompletableFuture<ListPoolsResponse> listPools(String space) {
        return listPools(ListPoolsRequest.newBuilder().setSpace(space).build());
    }

    /** Lists pools, at the consistency that the request specifies. Unless the request names a page, it reads all pages. */
    public CompletableFuture<ListPoolsResponse> listPools(ListPoolsRequest request) {
        return new PagedRead<>(this, PoolServiceGrpc.getListPoolsMethod()).all(request, PagedRead.CATALOGUE_PAGE_SIZE);
    }

    /** Deletes a pool that has no allocations. The client does not retry after an unknown outcome. */
    public CompletableFuture<DeletePoolResponse> deletePool(String id) {
        return deletePool(DeletePoolRequest.newBuilder().setId(id).build());
    }

    /**
     * Deletes a pool that has no allocations. The client does not retry after an unknown outcome; resend the request
     * with the same request id.
     */
    public CompletableFuture<DeletePoolResponse> deletePool(DeletePoolRequest request) {
        return writeAtMostOnce(PoolServiceGrpc.getDeletePoolMethod(), request);
    }

    /** Returns the calls that reserve addresses and prefixes. */
    public NexusReservations reservations() {
        return new NexusReservations(this);
    }

    /** Returns the calls that list, bind and release the blocks of pools. */
    public NexusBlocks blocks() {
        return new NexusBlocks(this);
    }

    /** Returns the calls that manage pool groups and ISP configurations. */
    public NexusCatalogue catalogue() {
        return new NexusCatalogue(this);
    }

    /** Returns the calls that read and write subscriber, session and device records. */
    public NexusRecords records() {
        return new NexusRecords(this);
    }

    /** Returns the calls that act on all allocations of a subscriber or a BNG. */
    public NexusBulk bulk() {
        return new NexusBulk(this);
    }

    /**
     * Makes any unary call of the API and retries it even after an unknown outcome. The call must therefore be
     * idempotent or deduplicated by request id, which record writes are not. The client generates a request id if the
     * message has that field and it is empty.
     */
    public <Q, R> CompletableFuture<R> ask(MethodDescriptor<Q, R> method, Q request) {
        return callWithRequestId(method, request, RetryMode.IDEMPOTENT);
    }

    /** Returns the utilization history and the forecasts of a pool or pool group, from the responding node. */
    public CompletableFuture<Usage> getUsage(GetUsageRequest request) {
        return read(UsageServiceGrpc.getGetUsageMethod(), request);
    }

    /** Counts the allocated, held, reserved and free addresses in each part of a pool or pool group. */
    public CompletableFuture<AddressMap> getAddressMap(GetAddressMapRequest request) {
        return read(UsageServiceGrpc.getGetAddressMapMethod(), request);
    }

    /** Finds subscribers, addresses, BNGs, pools, pool groups and ISPs by one text, in the responding node's replicas. */
    public CompletableFuture<SearchResponse> search(SearchRequest request) {
        return read(SearchServiceGrpc.getSearchMethod(), request);
    }

    /**
     * Lists the BNGs that have sessions, with the state of their accounting, from the responding node's replicas. Unless the request
     * names a BNG or a page, it reads all pages, and puts silent BNGs first and then those without interim updates.
     */
    public CompletableFuture<ListBngsResponse> listBngs(ListBngsRequest request) {
        if (!request.getNameOrAddress().isEmpty()
                || request.getPageSize() != 0
                || !request.getPageToken().isEmpty()) {
            return read(BngServiceGrpc.getListBngsMethod(), request);
        }
        Comparator<BngStatus> byState = Comparator.comparing(
                bng -> List.of("SILENT", "NO_INTERIM_UPDATES", "REPORTING").indexOf(bng.getState()));
        return new PagedRead<>(this, BngServiceGrpc.getListBngsMethod())
                .all(request, 1_000)
                .thenApply(all -> all.toBuilder()
                        .clearBngs()
                        .addAllBngs(all.getBngsList().stream().sorted(byState).toList())
                        .build());
    }

    /** Lists what needs an operator's action now, such as address conflicts and full pool groups. */
    public CompletableFuture<ListAlertsResponse> listAlerts() {
        return read(AlertServiceGrpc.getListAlertsMethod(), ListAlertsRequest.getDefaultInstance());
    }

    /** Ends up to 1,000 of a pool's ADDRESS_COLLISION alerts, and changes no allocation. */
    public CompletableFuture<DismissCollisionsResponse> dismissCollisions(DismissCollisionsRequest request) {
        return ask(AlertServiceGrpc.getDismissCollisionsMethod(), request);
    }

    /** Reports what all nodes have seen of RADIUS traffic, and whether it is safe to cut over from shadow mode. */
    public CompletableFuture<RadiusReport> radiusReport(GetRadiusReportRequest request) {
        return read(BngServiceGrpc.getGetRadiusReportMethod(), request);
    }

    /** Lists the recent events that all reachable nodes have seen, newest first. */
    public CompletableFuture<ListEventsResponse> listEvents(ListEventsRequest request) {
        return read(EventServiceGrpc.getListEventsMethod(), request);
    }

    /** Lists the logins and allocations that all reachable nodes have recently refused, newest first. */
    public CompletableFuture<ListRefusalsResponse> listRefusals(ListRefusalsRequest request) {
        return read(EventServiceGrpc.getListRefusalsMethod(), request);
    }

    /** Returns the cluster's status as the responding node sees it. */
    public CompletableFuture<StatusResponse> status() {
        return read(ClusterServiceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    }

    /** Returns the hash ring: each segment with its pools, leader and voting replicas. */
    public CompletableFuture<HashringResponse> hashring() {
        return read(ClusterServiceGrpc.getGetHashringMethod(), HashringRequest.getDefaultInstance());
    }

    /** Returns the value of one key in the read-only {@code /nexus} keyspace. */
    public CompletableFuture<GetKeyResponse> getKey(GetKeyRequest request) {
        return read(KeyspaceServiceGrpc.getGetMethod(), request);
    }

    /** Lists the direct children of a path in the {@code /nexus} keyspace, one page at a time. */
    public CompletableFuture<ListKeysResponse> listKeys(ListKeysRequest request) {
        return read(KeyspaceServiceGrpc.getListMethod(), request);
    }

    /* --------------- Views, watches and lifecycle --------------- */

    /** Returns a view of this client whose methods wait for their result. */
    public BlockingNexus blocking() {
        return new BlockingNexus(this);
    }

    /**
     * Returns a new batching stream for applications that make thousands of calls per second. The caller must close it.
     */
    public NexusStream stream() {
        return new NexusStream(this, nodes, caller, ring, timeout);
    }

    /** Returns a new client session, which reads its own writes on any node. */
    public NexusSession session() {
        return new NexusSession(this);
    }

    /**
     * Starts a watch that delivers a snapshot and then every change, and fails over between nodes. Does not block.
     *
     * @param filter the keys to watch, as defined in {@code watch.proto}; its resume token and snapshot flag are
     *     ignored
     * @param listener receives the events and must not block
     * @return the watch, which runs until it or the client is closed
     */
    public WatchFeed watch(WatchRequest filter, WatchListener listener) {
        return watch(() -> filter, listener);
    }

    /**
     * Like {@link #watch(WatchRequest, WatchListener)}, with a filter that can change. The client calls the supplier
     * after each response, so it must not block. If the filter differs, the watch restarts with a new snapshot within
     * five seconds.
     */
    public WatchFeed watch(Supplier<WatchRequest> filter, WatchListener listener) {
        ring.refreshIfStale();
        WatchFeed feed = new WatchFeed(nodes, caller, filter, new GuardedWatchListener(listener, ring::refreshIfStale));
        feed.start();
        return feed;
    }

    /**
     * Returns {@code given}, or a new random request id if it is empty. Set the id on a request that you may need to
     * resend.
     */
    public String requestId(String given) {
        return requestIds.generateIfEmpty(given);
    }

    /**
     * Runs a task on the client's timer after a delay. The task must not block, and does not run if the client is
     * closed first.
     */
    public void later(Runnable task, Duration delay) {
        caller.schedule(() -> BlockingNexus.runCallback(task), delay.toNanos());
    }

    /** Returns a snapshot of the client's counters and of each node's health. */
    public ClientStats stats() {
        return new ClientStats(caller.counters().totals(), caller.inFlight(), ring.refreshCount(), nodes.stats());
    }

    /**
     * Closes the connections without waiting. Calls in flight fail with CLIENT_CLOSED, and writes that were already
     * sent have an unknown outcome. Idempotent.
     */
    @Override
    public void close() {
        caller.close();
        resolver.close();
        nodes.close();
    }

    /* --------------- Call dispatch --------------- */

    <Q, R> CompletableFuture<R> read(MethodDescriptor<Q, R> method, Q request) {
        return call(new CallSpec<>(method, request, RetryMode.READ, null), "");
    }

    /** Makes a write that is retried only if the previous attempt certainly had no effect. */
    <Q, R> CompletableFuture<R> writeAtMostOnce(MethodDescriptor<Q, R> method, Q request) {
        return callWithRequestId(method, request, RetryMode.AT_MOST_ONCE);
    }

    /** Sets the request id once for all attempts, if the message has that field. */
    private <Q, R> CompletableFuture<R> callWithRequestId(
            MethodDescriptor<Q, R> method, Q request, RetryMode retryMode) {
        String given = RetryFields.requestId(request);
        String id = given == null ? "" : requestIds.generateIfEmpty(given);
        return call(new CallSpec<>(method, RetryFields.withRequestId(request, id), retryMode, null), id);
    }

    private <Q, R> CompletableFuture<R> write(MethodDescriptor<Q, R> method, Q request, String poolId, String id) {
        return call(new CallSpec<>(method, request, RetryMode.IDEMPOTENT, ring.routeFor(poolId)), id);
    }

    private <Q, R> CompletableFuture<R> call(CallSpec<Q, R> spec, String requestId) {
        ring.refreshIfStale();
        FutureCallback<R> callback = new FutureCallback<>(new CompletableFuture<>(), nodes, requestId);
        callback.cancelWhenDone(caller.call(spec, timeout.toNanos(), callback));
        return callback.future();
    }
}
