package io.nexus.server.service.access;

import io.nexus.cluster.raft.Author;
import io.nexus.server.service.CommandIds;
import io.nexus.server.service.check.LocalConfiguration;
import io.nexus.server.service.check.LoginRoute;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.directory.PoolResolver;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Role;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates the {@link CallContext} of each call. A class that holds the factory can act with any scope, so only access
 * control and the node's internal tasks may use it. Thread-safe; never blocks.
 */
public final class CallContextFactory {
    private final CallContext.Caller unlimited;
    private final RevocationFence fence;

    /** Creates the factory of a node that has no RADIUS clients file. */
    public CallContextFactory(
            PoolDirectory directory,
            PoolResolver resolver,
            CommandIds ids,
            Supplier<List<Credential>> credentials,
            RevocationFence fence) {
        this(directory, resolver, ids, credentials, fence, Stream::empty);
    }

    /** Takes the node's unrestricted components. */
    public CallContextFactory(
            PoolDirectory directory,
            PoolResolver resolver,
            CommandIds ids,
            Supplier<List<Credential>> credentials,
            RevocationFence fence,
            Supplier<Stream<LoginRoute>> radiusClients) {
        this.fence = fence;
        this.unlimited = new CallContext.Caller(
                Scope.ALL,
                directory,
                resolver,
                ids,
                new TenantPools(directory, resolver.ispPools(), credentials),
                new TenantIds(directory, resolver.ispPools().catalogue(), credentials),
                new LocalConfiguration(directory, resolver.ispPools().catalogue(), radiusClients));
    }

    /**
     * Creates the context of a call without a credential.
     *
     * @param scope {@link Scope#ALL} for an internal task
     * @param deadlineNanos a {@link System#nanoTime} value
     */
    public CallContext create(Scope scope, long deadlineNanos) {
        return create(scope, Author.NONE, deadlineNanos);
    }

    /** Returns whether this node's catalogue is stale, and a peer reports that the credential has ended. */
    public boolean hasEndedElsewhere(Credential credential) {
        return fence.hasEndedElsewhere(credential);
    }

    /** Creates the context of one call. */
    public CallContext create(Scope scope, Author author, long deadlineNanos) {
        return create(scope, author, /* role= */ null, deadlineNanos);
    }

    /** Creates the context of one call, and records the role of its credential, if it has one. */
    public CallContext create(Scope scope, Author author, @Nullable Role role, long deadlineNanos) {
        CallContext.Caller caller = scope.equals(Scope.ALL)
                ? unlimited
                : new CallContext.Caller(
                        scope,
                        scope.restrict(unlimited.directory()),
                        scope.restrict(unlimited.resolver()),
                        scope.restrict(unlimited.ids()),
                        unlimited.tenants(),
                        unlimited.tenantIds(),
                        unlimited.configuration());
        return new CallContext(caller, author, role, fence, deadlineNanos);
    }
}
