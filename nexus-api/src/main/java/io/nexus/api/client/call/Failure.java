package io.nexus.api.client.call;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.nexus.api.client.security.HandshakeException;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The classified failure of an attempt or a call. Classification uses status codes and error reasons, never a node's
 * message text, which can change between releases.
 *
 * @param reason a reason from {@code docs/reference/errors.md} or one of the client's own; empty if there is none
 * @param field the name of the invalid request field, or empty
 * @param retryAfter the delay that the node suggested before a retry, or null
 * @param reportedByNode true if the node reported the error, false for a transport failure or a local timeout
 */
public record Failure(
        Status.Code code,
        Kind kind,
        String reason,
        String field,
        String message,
        @Nullable Duration retryAfter,
        boolean reportedByNode,
        Throwable cause) {
    /** The client has reached its limit of calls in flight. */
    public static final String CLIENT_BUSY = "CLIENT_BUSY";

    /** The client is closed. */
    public static final String CLIENT_CLOSED = "CLIENT_CLOSED";

    /** The first attempt may have left the deduplication window, so a retry cannot determine its outcome. */
    public static final String RETRY_EXPIRED = "RETRY_EXPIRED";

    /** The identity exceeded its rate limit. The request had no effect, and the client retries it. */
    public static final String RATE_LIMITED = "RATE_LIMITED";

    private static final Set<String> ACCESS_DENIED_REASONS = Set.of("UNAUTHENTICATED", "PERMISSION_DENIED");

    /** Says whether a failed request had an effect. */
    public enum Kind {
        /** The cluster rejected the request and changed nothing. A retry would be rejected too. */
        REJECTED,
        /** No node served the request, and nothing changed. It is safe to retry. */
        NOT_DONE,
        /** The request may have been applied. */
        UNKNOWN
    }

    /**
     * Classifies the error that ended an attempt.
     *
     * @param sent whether the request may have reached the node
     */
    public static Failure of(Throwable cause, boolean sent) {
        Status status = Status.fromThrowable(cause);
        String reason = "";
        String field = "";
        Duration retryAfter = null;
        com.google.rpc.Status details = StatusProto.fromThrowable(cause);
        try {
            for (Any detail : details == null ? java.util.List.<Any>of() : details.getDetailsList()) {
                if (detail.is(ErrorInfo.class)) {
                    ErrorInfo info = detail.unpack(ErrorInfo.class);
                    reason = info.getReason();
                    field = info.getMetadataOrDefault("field", "");
                } else if (detail.is(RetryInfo.class)) {
                    var delay = detail.unpack(RetryInfo.class).getRetryDelay();
                    retryAfter = Duration.ofSeconds(delay.getSeconds(), delay.getNanos());
                }
            }
        } catch (InvalidProtocolBufferException e) {
            reason = ""; // The details are malformed, so only the status counts.
        }
        boolean reportedByNode = !reason.isEmpty();
        // This text is gRPC's only sign that the peer closed the connection, for example for excessive traffic.
        boolean closedByPeer =
                !reportedByNode && String.valueOf(status.getDescription()).contains("GOAWAY");
        if (reason.isEmpty() && isAccessDenied(status.getCode().name())) {
            reason = status.getCode().name(); // A proxy or the supplier of the API key refused the call.
        }
        Kind kind = reason.equals(RATE_LIMITED)
                ? Kind.NOT_DONE
                : kind(closedByPeer ? Status.Code.UNAVAILABLE : status.getCode(), reportedByNode, sent);
        // gRPC describes a timeout with its internal state, which stays in the cause.
        String message = status.getCode() == Status.Code.DEADLINE_EXCEEDED && !reportedByNode
                ? "The node did not respond in time."
                : message(status);
        return new Failure(status.getCode(), kind, reason, field, message, retryAfter, reportedByNode, cause);
    }

    /** Returns true for the reasons with which a node refuses the credentials without looking at the request. */
    public static boolean isAccessDenied(String reason) {
        return ACCESS_DENIED_REASONS.contains(reason);
    }

    /** Returns true if the node refused the credentials or their rate. That says nothing about the node's health. */
    public boolean concernsCredentials() {
        return isAccessDenied(reason) || reason.equals(RATE_LIMITED);
    }

    static Failure local(Status.Code code, String reason, String message) {
        return new Failure(
                code,
                Kind.NOT_DONE,
                reason,
                "",
                message,
                null,
                false,
                Status.fromCode(code).withDescription(message).asRuntimeException());
    }

    /** Returns a copy with another kind and a suffix on its message. */
    Failure withKind(Kind other, String suffix) {
        return new Failure(code, other, reason, field, message + suffix, retryAfter, reportedByNode, cause);
    }

    private static Kind kind(Status.Code code, boolean reportedByNode, boolean sent) {
        return switch (code) {
            case OK,
                    INVALID_ARGUMENT,
                    NOT_FOUND,
                    ALREADY_EXISTS,
                    PERMISSION_DENIED,
                    UNAUTHENTICATED,
                    RESOURCE_EXHAUSTED,
                    FAILED_PRECONDITION,
                    ABORTED,
                    OUT_OF_RANGE,
                    UNIMPLEMENTED,
                    DATA_LOSS -> Kind.REJECTED;
            // A node that reports UNAVAILABLE has changed nothing, but a broken connection may have delivered the
            // request.
            case UNAVAILABLE -> reportedByNode || !sent ? Kind.NOT_DONE : Kind.UNKNOWN;
            case DEADLINE_EXCEEDED -> reportedByNode || sent ? Kind.UNKNOWN : Kind.NOT_DONE;
            case CANCELLED, UNKNOWN, INTERNAL -> sent ? Kind.UNKNOWN : Kind.NOT_DONE;
        };
    }

    /** Returns the transport's error message if there is one, or else the status description. */
    private static String message(Status status) {
        String description = status.getDescription() == null ? status.getCode().name() : status.getDescription();
        Throwable transportError = status.getCause();
        return transportError == null
                        || transportError.getMessage() == null
                        || transportError instanceof HandshakeException
                        || status.getCode() == Status.Code.UNAUTHENTICATED
                ? description
                : "Cannot reach a node: " + transportError.getMessage();
    }

    /** Returns true if an attempt on another node or at a later time could succeed. */
    boolean isRetryable() {
        return kind != Kind.REJECTED && !reason.equals(RETRY_EXPIRED);
    }
}
