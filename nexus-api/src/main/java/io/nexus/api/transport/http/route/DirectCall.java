package io.nexus.api.transport.http.route;

import io.javalin.http.servlet.JavalinServletContextKt;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/** A request that {@link DirectRoutes} serves. Its steps run one after another on any thread, and none blocks. */
final class DirectCall implements HttpCall {
    private final Request request;
    private final Response response;
    private final Map<String, String> pathParameters;
    private final Map<String, List<String>> queryParameters;
    private final byte @Nullable [] requestBody;
    private byte[] responseBody = {};
    private CompletableFuture<?> rendered = CompletableFuture.completedFuture(null);

    /** @param requestBody null if the client did not send all of it in time */
    DirectCall(Request request, Response response, Map<String, String> pathParameters, byte @Nullable [] requestBody) {
        this.request = request;
        this.response = response;
        this.pathParameters = pathParameters;
        this.requestBody = requestBody;
        String query = Objects.requireNonNullElse(request.getHttpURI().getQuery(), "");
        this.queryParameters = JavalinServletContextKt.splitKeyValueStringAndGroupByKey(query, "UTF-8");
    }

    @Override
    public Request request() {
        return request;
    }

    @Override
    public Map<String, String> pathParameters() {
        return pathParameters;
    }

    @Override
    public Map<String, List<String>> queryParameters() {
        return queryParameters;
    }

    @Override
    public byte[] body() {
        if (requestBody == null) {
            throw BodyReader.unreadable();
        }
        return requestBody;
    }

    @Override
    public void header(String name, String value) {
        response.getHeaders().put(name, value);
    }

    @Override
    public void result(int status, @Nullable String contentType, byte[] body) {
        response.setStatus(status);
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, Objects.requireNonNullElse(contentType, "text/plain"));
        responseBody = body;
    }

    @Override
    public void renderAfter(CompletableFuture<?> future, Runnable render) {
        rendered = future.handle((value, thrown) -> true).thenRun(render);
    }

    /** Runs the route, reports the result to the metrics and the audit log, and sends the response. */
    void serve(Consumer<HttpCall> route, RouteMeters meters, Callback callback) {
        long startNanos = System.nanoTime();
        try {
            route.accept(this);
        } catch (RuntimeException e) {
            rendered = CompletableFuture.failedFuture(e);
        }
        var unused = rendered.whenComplete((done, thrown) -> {
            try {
                if (thrown != null) {
                    Exchange.internalError(this, thrown);
                }
                meters.record(request, response.getStatus(), startNanos);
                HttpAccess.finish(this);
                response.write(true, ByteBuffer.wrap(responseBody), callback);
            } catch (RuntimeException e) {
                callback.failed(e);
            }
        });
    }
}
