package io.nexus.api.transport.http.route;

import io.javalin.http.Context;
import io.nexus.api.error.ProblemException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.ee10.servlet.ServletContextRequest;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/** A request that Javalin serves on a pool thread, which may block. */
record ServletCall(Context context, Routes.Settings settings) implements HttpCall {
    @Override
    public Request request() {
        return ServletContextRequest.getServletContextRequest(context.req());
    }

    @Override
    public Map<String, String> pathParameters() {
        return context.pathParamMap();
    }

    @Override
    public Map<String, List<String>> queryParameters() {
        return context.queryParamMap();
    }

    @Override
    public byte[] body() {
        try {
            return settings.bodies().read(context.req());
        } catch (ProblemException e) {
            // The rest of the body stays unread, so the connection cannot be reused.
            context.header("Connection", "close");
            throw e;
        }
    }

    @Override
    public void header(String name, String value) {
        context.header(name, value);
    }

    @Override
    public void result(int status, @Nullable String contentType, byte[] body) {
        context.status(status).result(body);
        if (contentType != null) {
            context.contentType(contentType);
        }
    }

    /** Renders on the executor, because a servlet's write may wait for a slow client. */
    @Override
    public void renderAfter(CompletableFuture<?> future, Runnable render) {
        context.future(() -> future.handle((value, thrown) -> true).thenRunAsync(render, settings.executor()));
    }

    OutputStream stream(String contentType) {
        return context.status(200).contentType(contentType).outputStream();
    }
}
