package io.nexus.api.service.access;

/**
 * A service that restricts itself to a caller's scope. Transports hold services only through this interface, so they
 * cannot call one without stating a scope.
 */
public interface Scoped<T> {
    /** Returns the service for one request of a caller. For an unlimited scope, that is the service itself. */
    T within(Scope scope);
}
