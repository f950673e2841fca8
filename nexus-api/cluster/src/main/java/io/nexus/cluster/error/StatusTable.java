package io.nexus.cluster.error;

import io.grpc.Status;
import io.nexus.statemachine.model.Reason;

/**
 * Maps each error reason to its gRPC code, HTTP status and advice. A test checks {@code docs/reference/errors.md}
 * against this table.
 */
public final class StatusTable {
    private StatusTable() {}

    /**
     * The mapping of one reason.
     *
     * @param http the HTTP status code
     * @param retryable true if the unchanged request may succeed later or on another node
     * @param advice one clause that tells the client what to do
     */
    public record Row(Reason reason, Status.Code grpc, int http, boolean retryable, String advice) {}

    public static Row row(Reason reason) {
        return switch (reason) {
            case INVALID_FIELD ->
                nonRetryable(reason, Status.Code.INVALID_ARGUMENT, 400, "correct the field named in the error");
            case MESSAGE_TOO_LARGE ->
                nonRetryable(reason, Status.Code.RESOURCE_EXHAUSTED, 413, "send a smaller request");
            case NO_SUCH_POOL ->
                nonRetryable(reason, Status.Code.NOT_FOUND, 404, "check the pool id, or create the pool");
            case NO_SUCH_ALLOCATION ->
                nonRetryable(reason, Status.Code.NOT_FOUND, 404, "treat the allocation as released, or allocate again");
            case POOL_EXHAUSTED ->
                nonRetryable(
                        reason,
                        Status.Code.RESOURCE_EXHAUSTED,
                        409,
                        "use another pool, or enlarge this one; other nodes give the same result");
            case ADDRESS_TAKEN -> nonRetryable(reason, Status.Code.ALREADY_EXISTS, 409, "request another address");
            case NOT_ALLOCATABLE ->
                nonRetryable(
                        reason,
                        Status.Code.FAILED_PRECONDITION,
                        409,
                        "request an address that is not a network, broadcast, default gateway or excluded address");
            case POOL_EXISTS ->
                nonRetryable(
                        reason, Status.Code.ALREADY_EXISTS, 409, "compare with the existing pool, or use another id");
            case POOL_OVERLAPS ->
                nonRetryable(reason, Status.Code.ALREADY_EXISTS, 409, "use another CIDR or address space");
            case POOL_IN_USE ->
                nonRetryable(
                        reason,
                        Status.Code.FAILED_PRECONDITION,
                        409,
                        "drain the pool, end its sessions, and release its unused allocations");
            case POOL_SEALED ->
                nonRetryable(
                        reason, Status.Code.FAILED_PRECONDITION, 409, "use another pool; this one is being deleted");
            case REQUEST_ID_REUSED ->
                nonRetryable(reason, Status.Code.ALREADY_EXISTS, 409, "use a new request_id for a new request");
            case GENERATION_CHANGED ->
                nonRetryable(
                        reason,
                        Status.Code.FAILED_PRECONDITION,
                        409,
                        "do nothing; that allocation has ended and the subscriber has a newer one");
            case NO_SUCH_RECORD ->
                nonRetryable(
                        reason,
                        Status.Code.NOT_FOUND,
                        404,
                        "create the record, or read from a node that has replicated it");
            case VERSION_MISMATCH ->
                nonRetryable(reason, Status.Code.ABORTED, 412, "read the record again before updating it");
            case SUBSCRIBER_LIMIT ->
                nonRetryable(
                        reason,
                        Status.Code.FAILED_PRECONDITION,
                        409,
                        "release one of the subscriber's allocations in this pool");
            case ADDRESS_HELD ->
                nonRetryable(
                        reason,
                        Status.Code.FAILED_PRECONDITION,
                        409,
                        "request another address; this one is on hold for its previous holder");
            case ADDRESS_QUARANTINED ->
                nonRetryable(
                        reason,
                        Status.Code.FAILED_PRECONDITION,
                        409,
                        "request another address; this one was released recently");
            case ADDRESS_DECLINED ->
                nonRetryable(
                        reason,
                        Status.Code.FAILED_PRECONDITION,
                        409,
                        "request another address; this one was reported in use elsewhere");
            case ADDRESS_RESERVED ->
                nonRetryable(
                        reason,
                        Status.Code.FAILED_PRECONDITION,
                        409,
                        "request another address; this one is reserved for another subscriber");
            case POOL_DRAINING ->
                nonRetryable(reason, Status.Code.FAILED_PRECONDITION, 409, "use another pool; this one is draining");
            case POOL_CHANGED ->
                nonRetryable(
                        reason,
                        Status.Code.ABORTED,
                        409,
                        "read the pool again, and repeat the change if it still applies");
            case MEMBERSHIP_REFUSED ->
                nonRetryable(
                        reason,
                        Status.Code.FAILED_PRECONDITION,
                        409,
                        "follow the message: use a new join token, another name or another node");
            case UPGRADE_REQUIRED ->
                nonRetryable(
                        reason,
                        Status.Code.FAILED_PRECONDITION,
                        409,
                        "upgrade every node, then run `nexus upgrade finalize`");
            case REALM_TAKEN ->
                nonRetryable(
                        reason,
                        Status.Code.ALREADY_EXISTS,
                        409,
                        "use another realm, or remove it from the ISP that has it");
            case CREDENTIAL_EXISTS ->
                nonRetryable(
                        reason, Status.Code.ALREADY_EXISTS, 409, "use another name, or revoke the existing credential");
            case UNSAFE_CHANGE ->
                nonRetryable(
                        reason,
                        Status.Code.FAILED_PRECONDITION,
                        409,
                        "follow the message, or set `force` if logins are meant to stop");
            case CREDENTIAL_REFUSED ->
                nonRetryable(
                        reason,
                        Status.Code.FAILED_PRECONDITION,
                        409,
                        "follow the message: it names a limit, a revocation or the last admin credential");
            case UNAUTHENTICATED ->
                nonRetryable(reason, Status.Code.UNAUTHENTICATED, 401, "send a valid API key or client certificate");
            case PERMISSION_DENIED ->
                nonRetryable(
                        reason,
                        Status.Code.PERMISSION_DENIED,
                        403,
                        "use a credential whose role and scope cover the request");
            case RATE_LIMITED ->
                new Row(
                        reason,
                        Status.Code.RESOURCE_EXHAUSTED,
                        429,
                        true,
                        "retry after the given delay; the identity exceeded its rate limit");
            case NO_LEADER ->
                unavailable(
                        reason, 503, "retry after the given delay; the segment is electing a leader or has no quorum");
            case OVERLOADED -> unavailable(reason, 503, "retry after the given delay, with backoff");
            case NODE_STARTING -> unavailable(reason, 503, "retry after the given delay, or use another node");
            case OWNER_UNREACHABLE ->
                unavailable(reason, 503, "retry, or use another node; this one cannot reach the segment leader");
            case STALE_READ -> unavailable(reason, 503, "retry, use another node, or accept older data");
            case OUTCOME_UNKNOWN ->
                new Row(
                        reason,
                        Status.Code.DEADLINE_EXCEEDED,
                        504,
                        true,
                        "retry with the same request_id, or look up the result");
            // Clients that do not know this reason must not conclude from the status that nothing was changed.
            case RETRY_EXPIRED ->
                nonRetryable(
                        reason,
                        Status.Code.UNKNOWN,
                        410,
                        "read the current state, then send a new request if one is needed");
            case WRITE_LOST ->
                nonRetryable(
                        reason,
                        Status.Code.DATA_LOSS,
                        500,
                        "read again without the consistency token; its write may have been lost with the segment's"
                                + " quorum");
            case NODE_STOPPING ->
                unavailable(reason, 503, "use another node; resume a watch there with its last resume token");
            case SEGMENT_RECOVERING ->
                unavailable(
                        reason,
                        503,
                        "retry after the given delay; a recovery or restore is in progress, or the pool is learning after one");
            case UPGRADE_NOT_FINALIZED ->
                unavailable(reason, 503, "upgrade every node and run `nexus upgrade finalize`, then retry");
            case UNIMPLEMENTED ->
                nonRetryable(reason, Status.Code.UNIMPLEMENTED, 501, "use the alternative named in the message");
            case INVARIANT_BROKEN ->
                nonRetryable(
                        reason,
                        Status.Code.INTERNAL,
                        500,
                        "report a bug with the node's log; other segments keep running");
        };
    }

    /** Returns whether the cluster has judged the request, so that neither a retransmission nor another node would help. */
    public static boolean isFinal(Reason reason) {
        Row row = row(reason);
        return !row.retryable()
                && row.http() < 500
                && reason != Reason.UNAUTHENTICATED
                && reason != Reason.RETRY_EXPIRED;
    }

    private static Row nonRetryable(Reason reason, Status.Code grpc, int http, String advice) {
        return new Row(reason, grpc, http, false, advice);
    }

    private static Row unavailable(Reason reason, int http, String advice) {
        return new Row(reason, Status.Code.UNAVAILABLE, http, true, advice);
    }
}
