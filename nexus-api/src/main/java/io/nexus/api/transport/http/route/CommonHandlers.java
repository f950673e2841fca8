package io.nexus.api.transport.http.route;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import io.javalin.http.MethodNotAllowedResponse;

/** Registers what Javalin does around every route: metrics, the audit log and error responses. */
public final class CommonHandlers {
    private static final String START_NANOS_ATTRIBUTE = "nexus.start";

    private final Routes.Settings settings;

    public CommonHandlers(Routes.Settings settings) {
        this.settings = settings;
    }

    public void register(RoutesConfig routes, RouteMeters meters) {
        routes.before(context -> context.attribute(START_NANOS_ATTRIBUTE, System.nanoTime()));
        routes.after(context -> {
            HttpCall call = new ServletCall(context, settings);
            Long startNanos = context.attribute(START_NANOS_ATTRIBUTE);
            meters.record(call.request(), context.statusCode(), startNanos == null ? System.nanoTime() : startNanos);
            HttpAccess.finish(call);
        });
        routes.exception(HttpResponseException.class, this::routingError);
        routes.exception(
                Exception.class, (error, context) -> Exchange.internalError(new ServletCall(context, settings), error));
    }

    /** Reports an error that Javalin raised: an unknown route, a wrong method or an unreadable request. */
    private void routingError(HttpResponseException error, Context context) {
        int status = error.getStatus();
        if (error instanceof MethodNotAllowedResponse) {
            // The exception's only detail is the list of allowed methods. Its key depends on the request.
            context.header("Allow", String.join(", ", error.getDetails().values()));
        }
        String reason = status == 404 ? "NO_SUCH_ROUTE" : status == 405 ? "METHOD_NOT_ALLOWED" : "BAD_REQUEST";
        String message = switch (status) {
            case 404 -> "There is no route " + context.path() + ". See /openapi.json for the routes.";
            case 405 -> "This route does not support " + context.method() + ". The Allow header lists its methods.";
            default -> "The request is malformed.";
        };
        Exchange.error(new ServletCall(context, settings), status, reason, message);
    }
}
