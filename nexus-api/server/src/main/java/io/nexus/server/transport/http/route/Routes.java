package io.nexus.server.transport.http.route;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.cluster.error.Problems;
import io.nexus.cluster.error.StatusTable;
import io.nexus.server.access.AccessControl.Admission;
import io.nexus.server.access.AccessRules;
import io.nexus.server.transport.ResponseMemory;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Registers routes with Javalin. A handler runs only if {@link HttpAccess} admits the request. It gets an {@link Exchange}, and a {@code ProblemException} that it throws
 * becomes the error response.
 */
public final class Routes {
    /** The request attribute that holds the matched route, for metrics. */
    public static final String ROUTE_ATTRIBUTE = "nexus.route";

    /** The request attribute that holds the decoded path parameters, for the audit log. */
    static final String PATH_PARAMETERS_ATTRIBUTE = "nexus.path";

    private final RoutesConfig routes;
    private final Settings settings;
    private final Map<String, String> fieldNames;

    /**
     * The settings that all requests share.
     *
     * @param executor renders asynchronous responses, because the threads that complete the futures must not wait for a
     *     slow client
     */
    public record Settings(
            Duration timeout, Executor executor, BodyReader bodies, HttpAccess access, ResponseMemory responses) {}

    public Routes(RoutesConfig routes, Settings settings) {
        this(routes, settings, Map.of());
    }

    private Routes(RoutesConfig routes, Settings settings, Map<String, String> fieldNames) {
        this.routes = routes;
        this.settings = settings;
        this.fieldNames = fieldNames;
    }

    /** Returns a registrar whose error responses use the given names for fields of {@code nexus.v1}. */
    Routes withFieldNames(Map<String, String> names) {
        return new Routes(routes, settings, names);
    }

    /** Registers the handler for GET and for HEAD, which returns the same status and headers. */
    void get(String path, Consumer<Exchange> handler) {
        add(HandlerType.GET, path, handler);
        add(HandlerType.HEAD, path, handler);
    }

    void post(String path, Consumer<Exchange> handler) {
        add(HandlerType.POST, path, handler);
    }

    void put(String path, Consumer<Exchange> handler) {
        add(HandlerType.PUT, path, handler);
    }

    void patch(String path, Consumer<Exchange> handler) {
        add(HandlerType.PATCH, path, handler);
    }

    void delete(String path, Consumer<Exchange> handler) {
        add(HandlerType.DELETE, path, handler);
    }

    private void add(HandlerType method, String path, Consumer<Exchange> handler) {
        String operation = (method.equals(HandlerType.HEAD) ? HandlerType.GET : method).name() + " " + path;
        AccessRules.of(operation); // fails the start if the route has no rule
        routes.addHttpHandler(method, path, context -> run(context, path, operation, handler));
    }

    private void run(Context context, String path, String operation, Consumer<Exchange> handler) {
        context.attribute(ROUTE_ATTRIBUTE, path);
        Admission admission = settings.access().admit(context, operation);
        Exchange exchange = new Exchange(context, admission, settings, fieldNames);
        try {
            if (admission.mayBeAudited()) {
                context.attribute(PATH_PARAMETERS_ATTRIBUTE, context.pathParamMap());
            }
            Problem refusal = admission.refusal();
            if (refusal != null) {
                int status = StatusTable.row(refusal.reason()).http();
                exchange.fail(
                        RadiusRoutes.denialStatus(status, path, context.header(RadiusRoutes.SECTION_HEADER)), refusal);
                return;
            }
            exchange.requireDecodableQuery();
            handler.accept(exchange);
        } catch (ProblemException e) {
            exchange.fail(Problems.of(e));
        }
    }
}
