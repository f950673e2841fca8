package io.nexus.cli.common;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Waits for the responses of the asynchronous client. */
public final class Responses {
    private Responses() {}

    /** Blocks until the call completes. A failed call throws the client's own exception, without its wrapper. */
    public static <T> T await(CompletableFuture<T> call) {
        try {
            return call.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }
}
