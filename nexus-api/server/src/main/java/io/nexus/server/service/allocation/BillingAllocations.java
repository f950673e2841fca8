package io.nexus.server.service.allocation;

import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.allocation.AllocationService.Granted;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Identity;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes an allocation permanent if a {@code provisioner} creates it without naming a BNG, a lease time or a type. Nobody would
 * renew a lease of the pool's default time, so it would expire while a BNG that only looks up addresses still serves it. A
 * request that finds an existing allocation leaves its type alone. Thread-safe; never blocks.
 */
record BillingAllocations(PoolGroupAccess access) {
    /** Submits the request, with the type PERMANENT if the rule applies. */
    CompletableFuture<Granted> allocate(
            AllocationSpec spec, Function<AllocationSpec, CompletableFuture<Granted>> submit, CallContext context) {
        if (spec.isOffer() || spec.isImport() || !applies(spec.type(), spec.ttlSeconds(), spec.attachment(), context)) {
            return submit.apply(spec);
        }
        return existing(spec.holder(), spec.poolId(), context)
                .thenCompose(held -> submit.apply(
                        held.stream().allMatch(each -> each.stage().isOffer()) ? spec.asPermanent() : spec))
                .thenCompose(granted -> requirePermanentIfCreated(granted, context));
    }

    /** Returns the request with the type PERMANENT if the rule applies, and it confirms an offer that names no BNG either. */
    CompletableFuture<RenewalSpec> forRenewal(RenewalSpec spec, Identity holder, CallContext context) {
        if (!spec.isConfirm() || !applies(spec.type(), spec.ttlSeconds(), spec.attachment(), context)) {
            return CompletableFuture.completedFuture(spec);
        }
        return existing(holder, spec.poolId(), context)
                .thenApply(held -> held.stream()
                                .allMatch(each -> each.stage().isOffer()
                                        && each.attachment().gateway().isEmpty())
                        ? spec.asPermanent()
                        : spec);
    }

    private static boolean applies(
            @Nullable AllocType type, long ttlSeconds, Attachment attachment, CallContext context) {
        return context.hasProvisionerRole()
                && type == null
                && ttlSeconds == 0
                && attachment.gateway().isEmpty();
    }

    /** Reads the local replica. If that lacks a new lease, the lease becomes permanent, which cannot cause a duplicate. */
    private CompletableFuture<List<Allocation>> existing(Identity holder, String poolId, CallContext context) {
        GroupEntry group = context.resolver().localGroup(poolId);
        List<String> poolIds = group == null ? List.of(poolId) : group.pools();
        return access.reader()
                .allocationsOf(holder, context)
                .thenApply(all -> all.stream()
                        .filter(each -> poolIds.contains(each.poolId()))
                        .toList());
    }

    /** The lease that the replica showed may have ended, in which case the request has created another. */
    private CompletableFuture<Granted> requirePermanentIfCreated(Granted granted, CallContext context) {
        Allocation lease = granted.view().allocation();
        if (!granted.created() || lease.type() == AllocType.PERMANENT) {
            return CompletableFuture.completedFuture(granted);
        }
        Command confirm = new Command.Confirm(
                lease.instance(), lease.holder(), lease.prefix(), AllocType.PERMANENT, 0, Attachment.NONE);
        return access.commands()
                .submit(lease.poolId(), context.ids().next(), pool -> confirm, context)
                .thenApply(result -> new Granted(Granted.of(result).view(), true, result.token()));
    }
}
