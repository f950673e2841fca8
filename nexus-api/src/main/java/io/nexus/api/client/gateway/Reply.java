package io.nexus.api.client.gateway;

import io.nexus.api.client.Outcome;
import io.nexus.api.v1.Allocation;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A {@link Gateway}'s reply to an allocate or release: {@link Done}, {@link FromCache}, {@link Queued} or
 * {@link Refused}.
 */
public sealed interface Reply {

    /**
     * The cluster applied the request.
     *
     * @param allocations the allocation that was made, or those that were released
     */
    record Done(List<Allocation> allocations) implements Reply {}

    /**
     * The cluster is unreachable or slow, and the cache has a valid allocation for the holder.
     *
     * @param cached the allocation, with its staleness and remaining lease time
     */
    record FromCache(Cached cached) implements Reply {}

    /**
     * The request is queued, because the cluster is unreachable or the holder has earlier requests pending. The gateway
     * replays each holder's requests in order. A queued allocate has no address until {@code outcome} completes.
     *
     * @param requestId the id that every attempt uses
     * @param outcome completes with Success or Rejected, or with Unknown if the retry has expired (RETRY_EXPIRED). If
     *     the gateway closes first, it completes with NotDone, or with Unknown if the request may have been applied.
     *     Duplicate requests share this future, so set a timeout only on a copy.
     */
    record Queued(String requestId, CompletableFuture<Outcome<List<Allocation>>> outcome) implements Reply {}

    /**
     * The request was not queued: the cluster rejected it, the queue is full, or the gateway is closed.
     *
     * @param reason a reason from {@code docs/reference/errors.md}, {@value #QUEUE_FULL} or CLIENT_CLOSED
     * @param message a description for people
     */
    record Refused(String reason, String message) implements Reply {}

    /** The reason of a {@link Refused} reply when a request had to be queued and the queue was full. */
    String QUEUE_FULL = "QUEUE_FULL";
}
