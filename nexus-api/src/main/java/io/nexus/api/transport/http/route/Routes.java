package io.nexus.api.transport.http.route;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.nexus.api.error.ProblemException;
import io.nexus.api.error.Problems;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Registers routes with Javalin. Each handler gets an {@link Exchange}, and a {@code ProblemException} that it throws
 * becomes the error response.
 */
public final class Routes {
    /** The request attribute that holds the matched route, for metrics. */
    public static final String ROUTE = "nexus.route";

    private final RoutesConfig routes;
    private final Terms terms;
    private final Map<String, String> spelling;

    /**
     * The settings that all requests share.
     *
     * @param executor renders asynchronous responses, because the threads that complete the futures must not wait for a
     *     slow client
     */
    public record Terms(Duration timeout, Executor executor, BodyReader bodies) {}

    public Routes(RoutesConfig routes, Terms terms) {
        this(routes, terms, Map.of());
    }

    private Routes(RoutesConfig routes, Terms terms, Map<String, String> spelling) {
        this.routes = routes;
        this.terms = terms;
        this.spelling = spelling;
    }

    /** Returns a registrar whose error responses use the given names for fields of {@code nexus.v1}. */
    Routes spelling(Map<String, String> names) {
        return new Routes(routes, terms, names);
    }

    /** Registers the handler for GET and for HEAD, which returns the same status and headers. */
    void get(String path, Consumer<Exchange> action) {
        add(HandlerType.GET, path, action);
        add(HandlerType.HEAD, path, action);
    }

    void post(String path, Consumer<Exchange> action) {
        add(HandlerType.POST, path, action);
    }

    void put(String path, Consumer<Exchange> action) {
        add(HandlerType.PUT, path, action);
    }

    void patch(String path, Consumer<Exchange> action) {
        add(HandlerType.PATCH, path, action);
    }

    void delete(String path, Consumer<Exchange> action) {
        add(HandlerType.DELETE, path, action);
    }

    private void add(HandlerType method, String path, Consumer<Exchange> action) {
        routes.addHttpHandler(method, path, context -> run(context, path, action));
    }

    private void run(Context context, String path, Consumer<Exchange> action) {
        context.attribute(ROUTE, path);
        Exchange exchange = new Exchange(context, terms, spelling);
        try {
            exchange.requireDecodableQuery();
            action.accept(exchange);
        } catch (ProblemException e) {
            exchange.fail(Problems.of(e));
        }
    }
}
