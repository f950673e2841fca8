package io.nexus.server.service.allocation;

import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ConfirmRequest;
import io.nexus.api.v1.RenewRequest;
import io.nexus.cluster.error.Problem;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.access.Scope;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolRules;
import io.nexus.statemachine.model.Prefix;
import org.jspecify.annotations.Nullable;

/**
 * A validated confirm or renew request. The factories throw a {@code ProblemException} for the first invalid field.
 *
 * @param identity the identity as the caller spelled it
 * @param poolId the id of a pool or a pool group
 * @param ip the address that a confirm expects; empty for whichever was offered
 * @param type the type that a confirm assigns; null for the default
 * @param ttlSeconds 0 for the pool's default
 * @param generation the allocation generation that a renewal expects; 0 for any
 * @param inUse the allocation to create again if the pool has lost it; null for none
 */
record RenewalSpec(
        Identity identity,
        String poolId,
        boolean isConfirm,
        String ip,
        @Nullable AllocType type,
        long ttlSeconds,
        int generation,
        Attachment attachment,
        Idempotency idempotency,
        @Nullable Allocation inUse,

        ClaimCommand.Caller caller) {
    static RenewalSpec of(ConfirmRequest request, Scope scope) {
        AllocType type = RequestValidator.type(request.getAllocType());
        return new RenewalSpec(
                RequestValidator.identity(request.getSubscriberId(), request.getDuid(), request.getIaid()),
                RequestValidator.pool("pool_id", request.getPoolId()),
                true,
                request.getIp(),
                type,
                RequestValidator.ttl(request.getTtlSeconds(), type),
                0,
                RequestValidator.attachment(request.getGatewayId(), request.getCircuitId()),
                Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                null,
                AllocationSpec.callerOf(scope, request.getSynchronizes()));
    }

    static RenewalSpec of(RenewRequest request, Scope scope) {
        return new RenewalSpec(
                RequestValidator.identity(request.getSubscriberId(), request.getDuid(), request.getIaid()),
                RequestValidator.pool("pool_id", request.getPoolId()),
                false,
                "",
                null,
                RequestValidator.ttl(request.getTtlSeconds(), null),
                RequestValidator.generation(request.getGeneration()),
                RequestValidator.attachment(request.getGatewayId(), request.getCircuitId()),
                Idempotency.of(request.getRequestId(), request.getRetryAgeMs()),
                request.hasInUse() ? request.getInUse() : null,
                AllocationSpec.callerOf(scope, false));
    }

    RenewalSpec asPermanent() {
        return new RenewalSpec(
                identity,
                poolId,
                isConfirm,
                ip,
                AllocType.PERMANENT,
                ttlSeconds,
                generation,
                attachment,
                idempotency,
                inUse,
                caller);
    }

    /** The kind of request. It is hashed into the command id, so it must never change. */
    String kind() {
        return isConfirm ? "confirm" : inUse == null ? "renew" : "reclaim";
    }

    /**
     * Builds the command for one pool.
     *
     * @param holder the identity with the stored spelling of the subscriber id
     * @param defaultGeneration applies if the request names no generation; 0 for any
     */
    Command command(PoolEntry pool, Identity holder, int defaultGeneration) {
        Command step = step(pool, holder, defaultGeneration);
        boolean hasBindingGeneration = generation == 0 && defaultGeneration != 0;
        return inUse != null || hasBindingGeneration || !attachment.gateway().isEmpty()
                ? new ClaimCommand.Call(step, hasBindingGeneration, null, caller)
                : step;
    }

    private Command step(PoolEntry pool, Identity holder, int defaultGeneration) {
        if (inUse != null) {
            return reclaim(pool, holder, inUse);
        }
        return isConfirm
                ? new Command.Confirm(
                        pool.instance(),
                        holder,
                        RequestValidator.requested(ip, pool.spec()),
                        type,
                        ttlSeconds,
                        attachment)
                : new Command.Renew(
                        pool.instance(),
                        holder,
                        ttlSeconds,
                        generation == 0 ? defaultGeneration : generation,
                        attachment);
    }

    private Command reclaim(PoolEntry pool, Identity holder, Allocation used) {
        Prefix address = RequestValidator.requested(used.getIp(), pool.spec());
        if (address == null || used.getLastRenewed() < 0) {
            throw Problem.field("in_use", "The allocation needs an ip, and a last_renewed of 0 or more.")
                    .exception();
        }
        AllocType usedType = RequestValidator.type(used.getAllocType());
        long seconds = ttlSeconds;
        if (usedType == AllocType.PERMANENT) {
            seconds = 0;
        } else if (seconds == 0 && pool.spec().defaultTtlSeconds() == 0 && used.getLastRenewed() > 0) {
            seconds = Math.max(0, Math.min(used.getExpiresAt() - used.getLastRenewed(), PoolRules.TTL_SECONDS_MAX));
        }
        Command.Allocate allocate = new Command.Allocate(
                pool.instance(),
                holder,
                RequestValidator.mac(used.getMac()),
                address,
                usedType,
                seconds,
                RequestValidator.attachment(used.getGatewayId(), used.getCircuitId())
                        .after(attachment));
        return new Reclaim(allocate, generation, used.getLastRenewed());
    }
}
