package io.nexus.api.transport.http.route;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/** What an {@link Exchange} needs of the layer that serves its request: Javalin's servlet, or {@link DirectRoutes}. */
interface HttpCall {
    /** Returns the request, for its method, headers and attributes. */
    Request request();

    Map<String, String> pathParameters();

    Map<String, List<String>> queryParameters();

    /** Returns the body, or throws a {@code ProblemException}. */
    byte[] body();

    void header(String name, String value);

    /** Sets the response, which is sent when the route has finished. The content type is null if there is no body. */
    void result(int status, @Nullable String contentType, byte[] body);

    /** Keeps the request open until the future has completed and {@code render} has run. */
    void renderAfter(CompletableFuture<?> future, Runnable render);
}
