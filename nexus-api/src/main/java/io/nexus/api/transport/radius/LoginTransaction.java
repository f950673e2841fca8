package io.nexus.api.transport.radius;

import io.nexus.api.service.allocation.AllocationService.Granted;
import io.nexus.api.transport.radius.RadiusReply.Given;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Allocates the leases of one login, which may be in different Raft groups, and rolls them back if the login fails. */
interface LoginTransaction {
    CompletableFuture<Granted> take(LeaseSource source, long deadlineNanos);

    /** Undoes {@link #take}. {@code granted} is null if its outcome is unknown or a rejection. */
    CompletableFuture<?> giveBack(LeaseSource source, @Nullable Granted granted, long deadlineNanos);

    /** Records the accepted login. Returns the value of its Class attribute, or an empty string. */
    CompletableFuture<String> commit(List<Given> given, long deadlineNanos);

    /** Called after the leases of a rejected login have been rolled back. */
    default CompletableFuture<?> abort(long deadlineNanos) {
        return CompletableFuture.completedFuture(null);
    }
}
