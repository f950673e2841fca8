package io.nexus.server.service.allocation;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.pool.SplitFence;
import io.nexus.statemachine.command.BindingCommand.GroupView;
import io.nexus.statemachine.command.BindingCommand.KeepBinding;
import io.nexus.statemachine.command.BindingCommand.TakeBinding;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ImportAllocation;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A validated allocate or offer request, and the factory for its commands. The address and the prefix length depend on
 * the pool, so they are checked against it when a command is built.
 *
 * @param poolId the id of a pool or a pool group
 * @param ip the requested address; empty for any
 * @param type null selects a lease if a lease time applies, and a permanent allocation otherwise
 * @param ttlSeconds the lease time, or the lifetime of an offer; 0 for the pool's default
 * @param prefixLength a hint that orders the pools of a pool group; 0 for none
 * @param login the RADIUS login that each command is checked against and recorded for; null for an API call
 * @param isImport the command is an {@link ImportAllocation}
 * @param importsSession a running session uses the imported address
 * @param caller null unless the request comes from a BNG on the API
 */
@SuppressWarnings("ArrayRecordComponent")
record AllocationSpec(
        Identity holder,
        String poolId,
        byte[] mac,
        String ip,
        @Nullable AllocType type,
        long ttlSeconds,
        boolean isOffer,
        Attachment attachment,
        int prefixLength,
        Idempotency idempotency,
        @Nullable LoginAttempt login,
        boolean isImport,
        boolean importsSession,
        ClaimCommand.@Nullable Caller caller) {
    /** Lifetime of a provisional offer, within which the home segment must record the claim and the pool confirm it. */
    private static final long PROVISIONAL_OFFER_SECONDS = 30;

    /** Throws a {@code ProblemException} for the first invalid field. Clients can observe the order of the checks. */
    static AllocationSpec of(AllocateRequest request, boolean isOffer, Scope scope) {
        AllocType type = RequestValidator.type(request.getAllocType());
        long ttl = request.getTtlSeconds();
        return new AllocationSpec(
                RequestValidator.identity(request.getSubscriberId(), request.getDuid(), request.getIaid()),
                RequestValidator.pool("pool_id", request.getPoolId()),
                RequestValidator.mac(request.getMac()),
                request.getIp(),
                type,
                isOffer ? RequestValidator.offerTtl(ttl, type) : RequestValidator.ttl(ttl, type),
                isOffer,
                RequestValidator.attachment(request.getGatewayId(), request.getCircuitId()),
                RequestValidator.prefixLength(request.getPrefixLength()),
                Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                null,
                (request.getImported() || request.getRunningSession())
                        && !request.getIp().isEmpty(),
                request.getRunningSession(),
                request.getGatewayId().isEmpty() ? null : callerOf(scope, request.getSynchronizes()));
    }

    /** Describes the sender of a request for an address, or of a renewal. */
    static ClaimCommand.Caller callerOf(Scope scope, boolean synchronizes) {
        ClaimCommand.Caller caller = new ClaimCommand.Caller(scope.tenant(), synchronizes, FeatureLevel.LEVEL_5);
        return scope.isBound() ? caller.withBoundKey() : caller;
    }

    /** Returns the same request for the stored spelling of the subscriber id. */
    AllocationSpec withHolder(Identity stored) {
        return with(stored, type);
    }

    AllocationSpec asPermanent() {
        return with(holder, AllocType.PERMANENT);
    }

    private AllocationSpec with(Identity stored, @Nullable AllocType newType) {
        return new AllocationSpec(
                stored,
                poolId,
                mac,
                ip,
                newType,
                ttlSeconds,
                isOffer,
                attachment,
                prefixLength,
                idempotency,
                login,
                isImport,
                importsSession,
                caller);
    }

    /** The kind of request. It is hashed into the command id, so it must never change. */
    String kind() {
        return isOffer ? "offer" : "allocate";
    }

    boolean makesClaim() {
        return caller != null;
    }

    boolean acceptsAnyAddress() {
        return ip.isEmpty();
    }

    /** Builds the command for a request that names a pool and not a pool group. */
    Command command(PoolEntry pool, CallContext context) {
        if (isOffer) {
            return wrapped(new Command.Offer(pool.instance(), holder, mac, requested(pool), ttlSeconds, attachment));
        }
        if (isImport) {
            SplitFence.requireOpen(pool, idempotency, context); // The segment cannot tell one import from another.
        }
        Command.Allocate allocate =
                new Command.Allocate(pool.instance(), holder, mac, requested(pool), type, ttlSeconds, attachment);
        return isImport ? new ImportAllocation(allocate, importsSession) : wrapped(allocate);
    }

    /** Builds the command that returns the holder's binding, or else allocates in a pool of the home segment. */
    Command allocateInHome(GroupView group, PoolEntry target) {
        return homeCommand(group, target.instance(), target);
    }

    /**
     * Builds the command that returns the holder's binding and allocates no new address.
     *
     * @param pool the pool that the requested address is checked against
     */
    Command findBinding(GroupView group, PoolEntry pool) {
        return homeCommand(group, 0, pool);
    }

    /** Builds a short-lived offer in a pool outside the home segment. The caller then claims it in the home segment. */
    Command provisionalOffer(PoolEntry pool) {
        return wrapped(new Command.Offer(
                pool.instance(), holder, mac, requested(pool), PROVISIONAL_OFFER_SECONDS, attachment));
    }

    /** Builds the command that confirms and extends a claimed allocation; see {@link KeepBinding}. */
    Command confirmClaim(PoolEntry pool, int generation, boolean mayReturn, long returnId) {
        return wrapped(new KeepBinding(
                pool.instance(), generation, mayReturn, returnId, isOffer, holder, mac, type, ttlSeconds, attachment));
    }

    private Command homeCommand(GroupView group, int target, PoolEntry pool) {
        return wrapped(
                new TakeBinding(group, target, isOffer, holder, mac, requested(pool), type, ttlSeconds, attachment));
    }

    private @Nullable Prefix requested(PoolEntry pool) {
        RequestValidator.prefixLength(prefixLength, pool.spec());
        return RequestValidator.requested(ip, pool.spec());
    }

    private Command wrapped(Command command) {
        return caller != null
                ? new ClaimCommand.Call(command, caller)
                : login == null ? command : new SessionCommand.Login(command, login);
    }

    /** Returns the claimants whose reservations apply to this request. */
    List<Claimant> claimants() {
        return Claimant.of(holder, mac);
    }
}
