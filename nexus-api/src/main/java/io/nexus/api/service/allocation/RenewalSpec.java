package io.nexus.api.service.allocation;

import io.nexus.api.service.Idempotency;
import io.nexus.api.service.RequestValidator;
import io.nexus.api.v1.ConfirmRequest;
import io.nexus.api.v1.RenewRequest;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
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
        Idempotency idempotency) {
    static RenewalSpec of(ConfirmRequest request, int featureLevel) {
        AllocType type = RequestValidator.type(request.getAllocType());
        return new RenewalSpec(
                RequestValidator.identity(
                        request.getSubscriberId(), request.getDuid(), request.getIaid(), featureLevel),
                RequestValidator.pool("pool_id", request.getPoolId()),
                true,
                request.getIp(),
                type,
                RequestValidator.ttl(request.getTtlSeconds(), type),
                0,
                RequestValidator.attachment(request.getGatewayId(), request.getCircuitId()),
                Idempotency.of(request.getRequestId(), request.getRetryAgeMs()));
    }

    static RenewalSpec of(RenewRequest request, int featureLevel) {
        return new RenewalSpec(
                RequestValidator.identity(
                        request.getSubscriberId(), request.getDuid(), request.getIaid(), featureLevel),
                RequestValidator.pool("pool_id", request.getPoolId()),
                false,
                "",
                null,
                RequestValidator.ttl(request.getTtlSeconds(), null),
                RequestValidator.generation(request.getGeneration()),
                RequestValidator.attachment(request.getGatewayId(), request.getCircuitId()),
                Idempotency.of(request.getRequestId(), request.getRetryAgeMs()));
    }

    /** The kind of request. It is hashed into the command id, so it must never change. */
    String kind() {
        return isConfirm ? "confirm" : "renew";
    }

    /**
     * Builds the command for one pool.
     *
     * @param holder the identity with the stored spelling of the subscriber id
     * @param defaultGeneration applies if the request names no generation; 0 for any
     */
    Command command(PoolEntry pool, Identity holder, int defaultGeneration) {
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
}
