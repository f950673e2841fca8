package io.nexus.server.admin.backup;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.StatusTable;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.server.admin.backup.PoolRestorer.Conflict;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.Outcomes;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.CatalogueCalls;
import io.nexus.server.service.allocation.PoolGroupAccess;
import io.nexus.server.service.allocation.PoolGroupAccess.ResolvedGroup;
import io.nexus.server.service.lookup.PoolGroupReader;
import io.nexus.server.service.pool.PoolCommands;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.CredentialCommand.RestoreCredential;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.RestoreCommand.RestoreGroup;
import io.nexus.statemachine.command.RestoreCommand.RestoreIsp;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.IspEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Restores pool groups, ISP configurations, credentials and pool group bindings from a backup, after the pools. An
 * existing pool group, ISP or credential is kept, and is reported as a conflict if it differs from the backup.
 * Thread-safe and non-blocking.
 */
public final class CatalogueRestorer {

    private final CatalogueCalls catalogue;
    private final PoolGroupAccess groups;

    /**
     * @param reader required by {@link PoolGroupAccess}; a restore does not use it to read bindings
     */
    public CatalogueRestorer(CommandRouter router, PoolGroupReader reader) {
        this.catalogue = new CatalogueCalls(router);
        this.groups = new PoolGroupAccess(new PoolCommands(router), router, reader);
    }

    /** Restores the pool groups, then the ISPs, and returns those that were skipped. */
    public CompletableFuture<List<Conflict>> restoreGroupsAndIsps(
            List<GroupEntry> backupGroups, List<IspEntry> backupIsps, Idempotency idempotency, CallContext context) {
        List<Conflict> conflicts = new ArrayList<>();
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (GroupEntry group : backupGroups) {
            all = all.thenCompose(before ->
                    restoreEntry("group " + group.id(), new RestoreGroup(group), idempotency, conflicts, context));
        }
        for (IspEntry isp : backupIsps) {
            all = all.thenCompose(before ->
                    restoreEntry("isp " + isp.spec().id(), new RestoreIsp(isp), idempotency, conflicts, context));
        }
        return all.thenApply(done -> conflicts);
    }

    /** Restores credentials in order, and returns those that were skipped. */
    public CompletableFuture<List<Conflict>> restoreCredentials(
            List<Credential> credentials, Idempotency idempotency, CallContext context) {
        List<Conflict> conflicts = new ArrayList<>();
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        for (int i = 0; i < credentials.size(); i++) {
            Credential credential = credentials.get(i);
            // Revoked credentials can share a name, so the command id comes from the position.
            CatalogueCalls.Call call =
                    catalogue.call("restore credential", Integer.toString(i), idempotency, context, credential.name());
            all = all.thenCompose(before -> restoreEntry(
                    "credential " + credential.name(), call, new RestoreCredential(credential), conflicts));
        }
        return all.thenApply(done -> conflicts);
    }

    private CompletableFuture<Void> restoreEntry(
            String subject, Command command, Idempotency idempotency, List<Conflict> conflicts, CallContext context) {
        return restoreEntry(subject, catalogue.call("restore", subject, idempotency, context), command, conflicts);
    }

    private static CompletableFuture<Void> restoreEntry(
            String subject, CatalogueCalls.Call call, Command command, List<Conflict> conflicts) {
        return call.submit(command).thenAccept(result -> {
            if (Outcome.Replayed.unwrap(result.outcome()) instanceof Outcome.Rejected rejected) {
                if (StatusTable.row(rejected.reason()).retryable() || rejected.reason() == Reason.RETRY_EXPIRED) {
                    throw Outcomes.problem(rejected);
                }
                conflicts.add(new Conflict(subject, "", rejected.detail()));
            }
        });
    }

    /**
     * Restores the bindings of subscribers whose allocation is outside the pool group's home segment. An existing
     * binding is kept.
     *
     * @param bindings the bound allocations, as the home segment stored them
     */
    public CompletableFuture<List<Conflict>> restoreBindings(
            String groupId, List<Allocation> bindings, CallContext context) {
        return context.resolver()
                .fetchGroup(groupId, context.deadlineNanos())
                .thenCompose(group -> groups.resolve(
                        group.orElseThrow(() -> Problem.field("claims_of", "Pool group %s does not exist.", groupId)
                                .exception()),
                        context))
                .thenCompose(found -> bindAll(found, bindings, context));
    }

    private CompletableFuture<List<Conflict>> bindAll(
            ResolvedGroup group, List<Allocation> bindings, CallContext context) {
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (Allocation bound : bindings) {
            Allocation translated = translate(group, bound);
            if (translated != null) {
                all.add(groups.claim(group, translated.holder(), null, translated, context)
                        .thenAccept(ignored -> {}));
            }
        }
        return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).thenApply(done -> List.of());
    }

    /**
     * Translates a bound allocation to the restored pool's instance and unit. Returns null if the pool is in the home
     * segment and so needs no binding, has left the pool group, or no longer contains the address.
     */
    private static @Nullable Allocation translate(ResolvedGroup group, Allocation bound) {
        PoolEntry pool = group.pools().stream()
                .filter(each -> each.spec().id().equals(bound.poolId()))
                .findFirst()
                .orElse(null);
        OptionalLong unit = pool == null || group.isHome(pool)
                ? OptionalLong.empty()
                : AddressPlan.of(pool.spec()).unit(bound.prefix());
        return pool == null || unit.isEmpty()
                ? null
                : new Allocation(
                        pool.spec().id(),
                        pool.spec().space(),
                        pool.instance(),
                        unit.getAsLong(),
                        bound.prefix(),
                        bound.holder(),
                        bound.mac(),
                        bound.type(),
                        bound.allocatedAtMillis(),
                        bound.renewedAtMillis(),
                        bound.expiresAtMillis(),
                        bound.generation(),
                        1,
                        0,
                        bound.commandId(),
                        bound.stage(),
                        bound.attachment());
    }
}
