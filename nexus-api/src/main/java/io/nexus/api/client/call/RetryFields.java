package io.nexus.api.client.call;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reads and sets {@code request_id} and {@code retry_age_ms}, which every deduplicated request message has. */
public final class RetryFields {
    private static final String REQUEST_ID = "request_id";
    private static final String RETRY_AGE = "retry_age_ms";

    private RetryFields() {}

    /** Returns the request id, which is empty if the caller set none, or null if the message has no such field. */
    public static @Nullable String requestId(Object request) {
        FieldDescriptor field = field(request, REQUEST_ID);
        return field == null ? null : (String) ((Message) request).getField(field);
    }

    /** Returns a copy with the given request id. A message without that field is returned unchanged. */
    public static <Q> Q withRequestId(Q request, String requestId) {
        FieldDescriptor field = field(request, REQUEST_ID);
        return field == null ? request : with(request, field, requestId);
    }

    /**
     * Marks the request as a retry, and adds the elapsed time to the age that its caller stated. A message without that
     * field, or with an invalid age, is returned unchanged.
     *
     * @param elapsedNanos the time since the first attempt was sent
     */
    public static <Q> Q withRetryAge(Q request, long elapsedNanos) {
        FieldDescriptor field = field(request, RETRY_AGE);
        if (field == null) {
            return request;
        }
        long stated = (Long) ((Message) request).getField(field);
        long age =
                stated + TimeUnit.NANOSECONDS.toMillis(elapsedNanos) + 1; // Rounds up, because 0 means a first attempt.
        return stated < 0 || age < 0 ? request : with(request, field, age);
    }

    /** Returns true if the caller stated an age, which means that an attempt before this call may have been applied. */
    static boolean isRetry(Object request) {
        FieldDescriptor field = field(request, RETRY_AGE);
        return field != null && (Long) ((Message) request).getField(field) > 0;
    }

    private static @Nullable FieldDescriptor field(Object request, String name) {
        return request instanceof Message message
                ? message.getDescriptorForType().findFieldByName(name)
                : null;
    }

    @SuppressWarnings("unchecked") // a message's builder builds the same type
    private static <Q> Q with(Q request, FieldDescriptor field, Object value) {
        return (Q) ((Message) request).toBuilder().setField(field, value).build();
    }
}
