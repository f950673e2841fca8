package io.nexus.api.client.gateway;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusStream;
import io.nexus.api.client.Outcome;
import io.nexus.api.client.call.Failure;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ConfirmRequest;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.ReleaseResponse;
import io.nexus.api.v1.SyncGatewayResponse;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Keeps all leases of a BNG by synchronizing its session table with the cluster. The leases need no renewals, and sessions
 * continue during an outage. {@link Gateway#synchronizing} creates the gateway.
 *
 * <p>Each successful {@link #allocate} or {@link #confirm} starts one session, whose {@link SessionLease} the BNG later
 * releases. If a subscriber redials before its old session has ended, the address stays until both leases are released.
 *
 * <p>The gateway sets {@code gateway_id}, {@code synchronizes} and a new {@code request_id} in each request. After any outcome
 * but success, the BNG has no address and may ask again. To give a request up, cancel the returned future or call its
 * {@code orTimeout}; the gateway then releases a late grant. Below feature level 4, requests fail with UPGRADE_REQUIRED.
 *
 * <p>Thread-safe and non-blocking. Futures and the listener run on the client's threads, so they must not block.
 */
public final class SyncingGateway implements AutoCloseable {
    private static final String NO_SUCH_ALLOCATION = "NO_SUCH_ALLOCATION";

    private final NexusStream stream;
    private final String gatewayId;
    private final SessionTable table = new SessionTable();
    private final SyncLoop loop;

    /** Receives the cluster's orders. */
    @FunctionalInterface
    public interface Listener {
        /**
         * Tells the BNG to end a session and then release its lease. The gateway repeats the call until the release. For a
         * saved lease, the first call can come before {@link Gateway#synchronizing} has returned.
         *
         * @param reason MOVED, OPERATOR or CONFLICT; releases may add reasons
         */
        void endSession(SessionLease lease, String reason);
    }

    SyncingGateway(NexusClient client, String gatewayId, Collection<SessionLease> saved, Listener listener) {
        if (gatewayId.isEmpty()) {
            throw new IllegalArgumentException("A gateway that synchronizes needs a gateway id.");
        }
        this.stream = client.stream();
        this.gatewayId = gatewayId;
        saved.stream()
                .sorted(Comparator.comparingLong(lease -> lease.allocation().getLastRenewed()))
                .forEachOrdered(table::add);
        this.loop = new SyncLoop(client, gatewayId, table, Objects.requireNonNull(listener));
        var unused = loop.runRound();
    }

    /** Starts a session with a new address or prefix, or with the one that its holder already has. */
    public CompletableFuture<Outcome<SessionLease>> allocate(AllocateRequest request) {
        return startSession(
                request.getSubscriberId(),
                () -> stream.allocate(asOwn(request))
                        .thenApply(response -> new SessionLease(response.getAllocation(), response.getToken())));
    }

    /** Gets an address for a DHCP offer. An offer starts no session, and expires unless the BNG confirms it. */
    public CompletableFuture<Outcome<Allocation>> offer(AllocateRequest request) {
        return whilePending(
                        request.getSubscriberId(),
                        () -> stream.offer(asOwn(request))
                                .thenApply(response -> table.noteOffer(
                                        new SessionLease(response.getAllocation(), response.getToken()))),
                        Outcome.Success::new)
                .copy();
    }

    /** Starts a session with an offered address. The BNG answers the DHCP renewals of that session without a call. */
    public CompletableFuture<Outcome<SessionLease>> confirm(ConfirmRequest request) {
        ConfirmRequest own = request.toBuilder()
                .setGatewayId(gatewayId)
                .setSynchronizes(true)
                .clearRequestId()
                .clearRetryAgeMs()
                .build();
        return startSession(
                request.getSubscriberId(),
                () -> stream.confirm(own)
                        .thenApply(response -> new SessionLease(response.getAllocation(), response.getToken())));
    }

    /**
     * Releases the lease of a session that has ended. The BNG can ignore the outcome, because a later table makes up for a
     * lost release. The reason is NO_SUCH_ALLOCATION if the lease has moved to another BNG, or is not among {@link #leases}.
     */
    public CompletableFuture<Outcome<ReleaseResponse>> release(SessionLease lease) {
        return endSession(lease, stream::release);
    }

    /** Like {@link #release}, for a DHCPDECLINE. If the call releases the address, the pool quarantines it. */
    public CompletableFuture<Outcome<ReleaseResponse>> decline(SessionLease lease) {
        return endSession(lease, stream::decline);
    }

    /** Returns a snapshot of the leases that the BNG has not released, in no particular order. */
    public List<SessionLease> leases() {
        return table.leases();
    }

    /**
     * Synchronizes without waiting for the timer, for example to check the cluster at startup. The future has the outcome of
     * the last call, on which the gateway has already acted.
     */
    public CompletableFuture<Outcome<SyncGatewayResponse>> syncNow() {
        return loop.runRound();
    }

    /** Returns a description for people if the latest attempt to synchronize has failed. */
    public Optional<String> problem() {
        return loop.problem();
    }

    /** Stops calling, and releases nothing. Pending and later requests start no session. The client stays open. */
    @Override
    public void close() {
        loop.close();
        stream.close();
    }

    /** A reused request id could return the answer to a given-up request, whose lease a table has ended since. */
    private AllocateRequest asOwn(AllocateRequest request) {
        return request.toBuilder()
                .setGatewayId(gatewayId)
                .setSynchronizes(true)
                .clearRequestId()
                .clearRetryAgeMs()
                .build();
    }

    private CompletableFuture<Outcome<SessionLease>> startSession(
            String subscriber, Supplier<CompletableFuture<SessionLease>> call) {
        CompletableFuture<Outcome<SessionLease>> result = new CompletableFuture<>();
        var unused = whilePending(subscriber, call, this::admit).whenComplete((outcome, thrown) -> {
            if (thrown != null) {
                result.completeExceptionally(thrown);
            } else if (!result.complete(outcome) && outcome instanceof Outcome.Success) {
                var unusedRelease = release(outcome.value());
            }
        });
        return result;
    }

    private Outcome<SessionLease> admit(SessionLease lease) {
        if (loop.isClosed()) {
            return new Outcome.Unknown<>(Failure.CLIENT_CLOSED, SyncLoop.CLOSED_MESSAGE, "");
        }
        // An older cluster ignores `synchronizes`, and grants a lease that would expire during the session.
        return lease.allocation().getExpiresAt() != 0 && !loop.hasOptedIn()
                ? SyncLoop.upgradeRequired()
                : new Outcome.Success<>(table.add(lease));
    }

    /** Lists the subscriber as pending from before the call until {@code onGrant} has returned. */
    private <R> CompletableFuture<Outcome<R>> whilePending(
            String subscriber, Supplier<CompletableFuture<R>> call, Function<R, Outcome<R>> onGrant) {
        if (loop.isClosed()) {
            return closed();
        } else if (loop.needsUpgrade()) {
            return CompletableFuture.completedFuture(SyncLoop.upgradeRequired());
        }
        SessionTable.Pending pending = table.begin(subscriber);
        return Outcome.of(call.get())
                .thenApply(outcome -> outcome instanceof Outcome.Success ? onGrant.apply(outcome.value()) : outcome)
                .whenComplete((outcome, thrown) -> {
                    table.finish(pending);
                    if (outcome instanceof Outcome.Unknown) {
                        loop.noteLeak();
                    }
                });
    }

    private CompletableFuture<Outcome<ReleaseResponse>> endSession(
            SessionLease lease, Function<ReleaseRequest, CompletableFuture<ReleaseResponse>> call) {
        SessionLease latest = table.remove(lease);
        if (latest == null) {
            return CompletableFuture.completedFuture(new Outcome.Rejected<>(
                    NO_SUCH_ALLOCATION, "", "This gateway does not keep the lease on " + lease + "."));
        }
        // A pending request may have an earlier grant than the quoted one, so the token would not protect its session.
        return table.afterPending(lease.allocation().getSubscriberId())
                .thenCompose(ignored -> releaseUnlessInUse(latest, call))
                .copy();
    }

    private CompletableFuture<Outcome<ReleaseResponse>> releaseUnlessInUse(
            SessionLease lease, Function<ReleaseRequest, CompletableFuture<ReleaseResponse>> call) {
        Allocation allocation = lease.allocation();
        if (loop.isClosed()) {
            return closed();
        } else if (table.isInUse(allocation)) {
            return CompletableFuture.completedFuture(new Outcome.Success<>(ReleaseResponse.getDefaultInstance()));
        }
        ReleaseRequest request = ReleaseRequest.newBuilder()
                .setSubscriberId(allocation.getSubscriberId())
                .setPoolId(allocation.getPoolId())
                .setIp(allocation.getIp())
                .setDuid(allocation.getDuid())
                .setIaid(allocation.getIaid())
                .setGeneration(allocation.getGeneration())
                .setToken(lease.token())
                .setGatewayId(gatewayId)
                .build();
        return Outcome.of(call.apply(request)).whenComplete((outcome, thrown) -> {
            boolean isGone = outcome instanceof Outcome.Success
                    || (outcome instanceof Outcome.Rejected<?> rejected
                            && rejected.reason().equals(NO_SUCH_ALLOCATION));
            if (!isGone) {
                loop.noteLeak();
            }
        });
    }

    private static <R> CompletableFuture<Outcome<R>> closed() {
        return CompletableFuture.completedFuture(
                new Outcome.NotDone<>(Failure.CLIENT_CLOSED, SyncLoop.CLOSED_MESSAGE, Optional.empty()));
    }
}
