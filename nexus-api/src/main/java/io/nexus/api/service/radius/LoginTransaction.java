package io.nexus.api.service.radius;

import io.nexus.api.service.allocation.AllocationService.Granted;
import io.nexus.api.service.radius.RadiusReply.GrantedLease;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Allocates the leases of one login, which may be in different Raft groups, and rolls them back if the login fails. */
interface LoginTransaction {
    CompletableFuture<Granted> allocate(LeaseSource source, long deadlineNanos);

    /** Undoes {@link #allocate}. {@code granted} is null if its outcome is unknown or a rejection. */
    CompletableFuture<?> rollBack(LeaseSource source, @Nullable Granted granted, long deadlineNanos);

    /** Records the accepted login. Returns the value of its Class attribute, or an empty string. */
    CompletableFuture<String> commit(List<GrantedLease> granted, long deadlineNanos);

    /** Called after the leases of a rejected login have been rolled back. */
    default CompletableFuture<?> abort(long deadlineNanos) {
        return CompletableFuture.completedFuture(null);
    }
}
