package io.nexus.server.transport.http.route;

import io.nexus.server.transport.LargeRequestLimit;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * Applies the limit on concurrent pages to one {@code POST /sync}. {@link BodyReader} limits only the reading of large
 * bodies, but a parsed page takes megabytes of heap until it is answered. Confined to the thread that reads the body.
 */
final class PageAdmission implements AutoCloseable {
    private final LargeRequestLimit limit;
    private final Request request;
    private final long deadlineNanos;
    private Scheduler.@Nullable Task timeout;

    PageAdmission(LargeRequestLimit limit, Request request, long deadlineNanos) {
        this.limit = limit;
        this.request = request;
        this.deadlineNanos = deadlineNanos;
    }

    /**
     * Takes a permit until the request completes, or fails with OVERLOADED. So that a slow client cannot keep the
     * permit, its connection is closed if the body is still being read at the request's deadline.
     */
    void admit() {
        LargeRequestLimit.Permit permit = limit.tryAcquire();
        if (permit == null) {
            throw limit.overloaded().exception();
        }
        Request.addCompletionListener(request, failure -> permit.release());
        EndPoint connection = request.getConnectionMetaData().getConnection().getEndPoint();
        timeout = request.getComponents()
                .getScheduler()
                .schedule(connection::close, deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    /** Notes that the reading of the body has ended. */
    @Override
    public void close() {
        if (timeout != null) {
            timeout.cancel();
        }
    }
}
