package io.nexus.api.client.security;

import io.grpc.CallCredentials;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends an API key with each call, as {@code authorization: Bearer KEY}. */
public final class BearerCredentials extends CallCredentials {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final int KEY_LENGTH_MAX = 1_024;

    private final Supplier<String> key;

    public BearerCredentials(Supplier<String> key) {
        this.key = key;
    }

    /**
     * Returns the key without surrounding whitespace. gRPC would drop a header with other characters and log its value.
     *
     * @throws IllegalArgumentException if the key cannot be sent in a header
     */
    public static String validate(@Nullable String key) {
        String stripped = key == null ? "" : key.strip();
        boolean valid = !stripped.isEmpty() && stripped.length() <= KEY_LENGTH_MAX;
        for (int i = 0; valid && i < stripped.length(); i++) {
            valid = stripped.charAt(i) > ' ' && stripped.charAt(i) <= '~';
        }
        if (!valid) {
            throw new IllegalArgumentException(
                    "An API key must have 1 to " + KEY_LENGTH_MAX + " printable ASCII characters and no spaces.");
        }
        return stripped;
    }

    @Override
    public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier applier) {
        Metadata headers = new Metadata();
        try {
            headers.put(AUTHORIZATION, "Bearer " + validate(key.get()));
        } catch (RuntimeException e) {
            applier.fail(Status.UNAUTHENTICATED
                    .withDescription("The application's supplier did not return a usable API key.")
                    .withCause(e));
            return;
        }
        applier.apply(headers);
    }
}
