package io.nexus.server.service.access;

import io.nexus.cluster.raft.Author;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.check.PoolConfiguration;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.PoolResolver;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Role;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What a service knows about the call that it serves: the deadline, and the pools that the caller may see and change.
 *
 * <p>Every request shares the same services, and a service reaches pools only through this object. For example, if a
 * credential is limited to pool {@code homes}, then {@code directory().byId("offices")} returns null, and
 * {@code resolvePool("pool_id", "offices")} fails with PERMISSION_DENIED.
 *
 * <p>A context belongs to one call, because a limited caller's resolver remembers the pool groups that it has permitted.
 * {@link CallContextFactory} creates contexts. Thread-safe; never blocks.
 */
public final class CallContext implements CommandRouter.Origin {
    private final Caller caller;
    private final Author author;
    private final @Nullable Role role;
    private final RevocationFence fence;
    private final long receivedNanos;
    private final long deadlineNanos;
    private final OptionalLong dueNanos;
    private final boolean isForced;

    /** A scope, and the components that it restricts. All unlimited calls share one instance. */
    record Caller(
            Scope scope,
            PoolDirectory directory,
            PoolResolver resolver,
            CommandIds ids,
            TenantPools tenants,
            TenantIds tenantIds,
            PoolConfiguration configuration) {}

    CallContext(Caller caller, Author author, @Nullable Role role, RevocationFence fence, long deadlineNanos) {
        this(caller, author, role, fence, System.nanoTime(), deadlineNanos, OptionalLong.empty(), false);
    }

    private CallContext(
            Caller caller,
            Author author,
            @Nullable Role role,
            RevocationFence fence,
            long receivedNanos,
            long deadlineNanos,
            OptionalLong dueNanos,
            boolean isForced) {
        this.isForced = isForced;
        this.dueNanos = dueNanos;
        this.caller = caller;
        this.author = author;
        this.role = role;
        this.fence = fence;
        this.receivedNanos = receivedNanos;
        this.deadlineNanos = deadlineNanos;
    }

    /** Returns the {@link System#nanoTime} value at which the call times out. */
    @Override
    public long deadlineNanos() {
        return deadlineNanos;
    }

    @Override
    public long receivedNanos() {
        return receivedNanos;
    }

    @Override
    public Author author() {
        return author;
    }

    /** Returns whether the caller has a credential, and its role is {@code bng}. */
    public boolean hasBngRole() {
        return role == Role.BNG;
    }

    /** Returns whether the caller has a credential, and its role is {@code provisioner}. */
    public boolean hasProvisionerRole() {
        return role == Role.PROVISIONER;
    }

    /** Returns whether the caller needs no credential, or has a role that may allocate in the pools of its scope. */
    public boolean mayAllocate() {
        return role == null || role == Role.BNG || role == Role.PROVISIONER || role == Role.ADMIN;
    }

    /** Completes if the caller's credential may still write. A write that bypasses Raft must wait for this. */
    public CompletableFuture<Void> confirmCredential() {
        return fence.confirm(author, deadlineNanos);
    }

    /** Returns the same caller's context for a step with its own deadline, such as a rollback. */
    public CallContext withDeadline(long stepDeadlineNanos) {
        return new CallContext(
                caller, author, role, fence, receivedNanos, stepDeadlineNanos, OptionalLong.empty(), false);
    }

    /** Returns a context whose commands may wait for fuller batches, for this time in total. {@link #withDeadline} ends that. */
    public CallContext deferredBy(long nanos) {
        return nanos <= 0
                ? this
                : new CallContext(
                        caller,
                        author,
                        role,
                        fence,
                        receivedNanos,
                        deadlineNanos,
                        OptionalLong.of(System.nanoTime() + nanos),
                        isForced);
    }

    /** Returns whether the call was deferred, even if that time has passed. */
    public boolean isDeferred() {
        return dueNanos.isPresent();
    }

    @Override
    public long deferralNanos() {
        return dueNanos.isEmpty() ? 0 : Math.max(0, dueNanos.getAsLong() - System.nanoTime());
    }

    /** Returns a context that records whether the caller insists on a write to the catalogue that stops logins. */
    public CallContext withForce(boolean force) {
        return new CallContext(caller, author, role, fence, receivedNanos, deadlineNanos, dueNanos, force);
    }

    public boolean isForced() {
        return isForced;
    }

    /** Returns the whole configuration, whatever the caller's scope, because a change can harm another tenant. */
    public PoolConfiguration configuration() {
        return caller.configuration;
    }

    public Scope scope() {
        return caller.scope;
    }

    /** Returns a directory in which the pools outside the scope do not exist. */
    public PoolDirectory directory() {
        return caller.directory;
    }

    /** Returns a resolver that refuses the ids outside the scope. */
    public PoolResolver resolver() {
        return caller.resolver;
    }

    /** Returns command ids that only callers with the same limits share. */
    public CommandIds ids() {
        return caller.ids;
    }

    /** Returns which pools belong to one tenant, whatever the caller's scope. */
    public TenantPools tenants() {
        return caller.tenants;
    }

    /** Returns which ids a tenant may have chosen, whatever the caller's scope. */
    public TenantIds tenantIds() {
        return caller.tenantIds;
    }

    /** Calls {@link PoolResolver#resolvePool} with this deadline. */
    public CompletableFuture<PoolEntry> resolvePool(String field, String poolId) {
        return caller.resolver.resolvePool(field, poolId, deadlineNanos);
    }

    /** Calls {@link PoolResolver#resolveGroup} with this deadline. */
    public CompletableFuture<Optional<GroupEntry>> resolveGroup(String id) {
        return caller.resolver.resolveGroup(id, deadlineNanos);
    }
}
