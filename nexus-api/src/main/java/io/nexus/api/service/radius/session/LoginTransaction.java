package io.nexus.api.service.radius.session;

import io.nexus.api.error.Problem;
import io.nexus.api.service.access.CallContext;
import io.nexus.api.service.allocation.AllocationService.Granted;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Allocates the leases of one login, which may be in different Raft groups, and rolls them back if the login fails. */
public interface LoginTransaction {
    CompletableFuture<Granted> allocate(LeaseSource source, CallContext context);

    /** Undoes {@link #allocate}. {@code granted} is null if its outcome is unknown or a rejection. */
    CompletableFuture<?> rollBack(LeaseSource source, @Nullable Granted granted, CallContext context);

    /** Records the accepted login. Returns the value of its Class attribute, or an empty string. */
    CompletableFuture<String> commit(List<GrantedLease> granted, CallContext context);

    /** True if a failure of {@link #allocate} that is worth a retry may still leave a partial login. */
    default boolean permitsPartialLogin(Problem failure) {
        return true;
    }

    /** Called after the leases of a rejected login have been rolled back. */
    default CompletableFuture<?> abort(CallContext context) {
        return CompletableFuture.completedFuture(null);
    }

    /** Returns what shows that the login belongs to a running session. */
    default SessionEvidence sessionEvidence() {
        return SessionEvidence.POSSIBLE;
    }

    /** Returns whether a pool of the login or of its user's leases is learning, so that an outdated lease may refuse it. */
    default boolean involvesLearningPool() {
        return false;
    }

    /** True if the user name has several leases whose logins no Start has followed. */
    default boolean hasUnstartedLogins() {
        return false;
    }

    /** True if the login only repeats those, so that it needs no address. */
    default boolean isHealthCheck() {
        return false;
    }
}
