package io.nexus.cluster.error;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.BadRequest;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Converts a {@link Problem} to a gRPC error. The status code comes from {@link StatusTable}. The details hold a
 * {@code google.rpc.ErrorInfo} with the reason, a {@code BadRequest} for an invalid field and a {@code RetryInfo} if
 * the request may be retried.
 */
public final class GrpcErrors {
    private static final String DOMAIN = "nexus";
    /** The key in {@code ErrorInfo.metadata} that names the invalid field. */
    private static final String FIELD = "field";

    private GrpcErrors() {}

    public static StatusRuntimeException of(Problem problem) {
        return StatusProto.toStatusRuntimeException(status(problem));
    }

    /** Returns the error as a message, for a call that is multiplexed on a stream. */
    public static Status status(Problem problem) {
        Status.Builder status = Status.newBuilder()
                .setCode(StatusTable.row(problem.reason()).grpc().value())
                .setMessage(problem.message())
                .addDetails(Any.pack(info(problem)));
        String field = problem.field();
        if (field != null) {
            status.addDetails(Any.pack(BadRequest.newBuilder()
                    .addFieldViolations(BadRequest.FieldViolation.newBuilder()
                            .setField(field)
                            .setDescription(problem.message())
                            .setReason(problem.reason().name()))
                    .build()));
        }
        Duration retryAfter = problem.retryAfter();
        if (retryAfter != null) {
            status.addDetails(Any.pack(RetryInfo.newBuilder()
                    .setRetryDelay(com.google.protobuf.Duration.newBuilder()
                            .setSeconds(retryAfter.getSeconds())
                            .setNanos(retryAfter.getNano()))
                    .build()));
        }
        return status.build();
    }

    /** Returns the reason of a failed call, or null if the call succeeded or its error carries no reason. */
    public static @Nullable String reason(io.grpc.Status status, Metadata trailers) {
        Status details = status.isOk() ? null : StatusProto.fromStatusAndTrailers(status, trailers);
        return details == null ? null : reason(details);
    }

    /** Returns the reason in a status message, or null if it carries none. */
    public static @Nullable String reason(Status status) {
        for (Any detail : status.getDetailsList()) {
            if (detail.is(ErrorInfo.class)) {
                try {
                    return detail.unpack(ErrorInfo.class).getReason();
                } catch (InvalidProtocolBufferException e) {
                    return null;
                }
            }
        }
        return null;
    }

    private static ErrorInfo info(Problem problem) {
        ErrorInfo.Builder info =
                ErrorInfo.newBuilder().setReason(problem.reason().name()).setDomain(DOMAIN);
        String field = problem.field();
        return (field == null ? info : info.putMetadata(FIELD, field)).build();
    }
}
