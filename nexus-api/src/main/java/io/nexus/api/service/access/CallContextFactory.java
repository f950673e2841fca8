package io.nexus.api.service.access;

import io.nexus.api.service.CommandIds;
import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.api.service.directory.PoolResolver;

/**
 * Creates the {@link CallContext} of each call. A class that holds the factory can act with any scope, so only access
 * control and the node's internal tasks may use it. Thread-safe; never blocks.
 */
public final class CallContextFactory {
    private final CallContext.Caller unlimited;

    /** Takes the node's unrestricted components. */
    public CallContextFactory(PoolDirectory directory, PoolResolver resolver, CommandIds ids) {
        this.unlimited = new CallContext.Caller(Scope.ALL, directory, resolver, ids);
    }

    /**
     * Creates the context of one call.
     *
     * @param scope {@link Scope#ALL} for an internal task
     * @param deadlineNanos a {@link System#nanoTime} value
     */
    public CallContext create(Scope scope, long deadlineNanos) {
        CallContext.Caller caller = scope.isUnlimited()
                ? unlimited
                : new CallContext.Caller(
                        scope,
                        scope.restrict(unlimited.directory()),
                        scope.restrict(unlimited.resolver()),
                        scope.restrict(unlimited.ids()));
        return new CallContext(caller, deadlineNanos);
    }
}
