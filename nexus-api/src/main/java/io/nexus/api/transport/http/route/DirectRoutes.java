package io.nexus.api.transport.http.route;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.Promise;
import org.jspecify.annotations.Nullable;

/**
 * Serves the RADIUS and allocation routes without the servlet layer and its two changes of thread. A request starts on Jetty's
 * selector thread, and the thread that completes it writes the response. An unusual request, such as one with a large or
 * chunked body or an escape in its path, passes on to Javalin, which runs the same route.
 */
public final class DirectRoutes extends Handler.Wrapper {
    private static final Pattern SUBSCRIBER_PATH =
            Pattern.compile("/api/v1/allocations/([\\w:@-][\\w.:@-]*)(/[a-z]+|)");
    private static final String MATCH_ATTRIBUTE = "nexus.match";

    /** By method and path pattern. Only the server's start changes it. */
    private final Map<String, Consumer<HttpCall>> routes = new HashMap<>();

    private final RouteMeters meters;
    private final Handler guarded;

    private record Match(Consumer<HttpCall> route, Map<String, String> pathParameters) {}

    /** @param guards wraps the routes in the handlers that limit slow clients and drain requests at shutdown */
    public DirectRoutes(RouteMeters meters, Function<Handler, Handler> guards) {
        this.meters = meters;
        this.guarded = guards.apply(new BodyHandler());
        addBean(guarded);
    }

    @Override
    public void setServer(Server server) {
        super.setServer(server);
        guarded.setServer(server);
    }

    void add(String operation, Consumer<HttpCall> route) {
        routes.put(operation, route);
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        Match match = match(request);
        if (match == null || !hasPlainBody(request)) {
            return super.handle(request, response, callback);
        }
        request.setAttribute(MATCH_ATTRIBUTE, match);
        return guarded.handle(request, response, callback);
    }

    private @Nullable Match match(Request request) {
        String path = Objects.requireNonNullElse(request.getHttpURI().getPath(), "");
        Matcher subscriber = SUBSCRIBER_PATH.matcher(path);
        boolean hasSubscriber = subscriber.matches();
        Consumer<HttpCall> route = routes.get(
                request.getMethod() + " " + (hasSubscriber ? LookupShortcut.ROUTE + subscriber.group(2) : path));
        return route == null || path.contains("{")
                ? null
                : new Match(route, hasSubscriber ? Map.of("subscriber", subscriber.group(1)) : Map.of());
    }

    /** The charset matters because Javalin decodes the query with it. */
    private static boolean hasPlainBody(Request request) {
        HttpFields headers = request.getHeaders();
        String type = Objects.requireNonNullElse(headers.get(HttpHeader.CONTENT_TYPE), "")
                .toLowerCase(Locale.ROOT);
        return request.getLength() <= BodyReader.SMALL_BYTES_MAX
                && !headers.contains(HttpHeader.TRANSFER_ENCODING)
                && !headers.contains(HttpHeader.EXPECT)
                && (!type.contains("charset") || type.endsWith("charset=utf-8"));
    }

    /** Waits for the body without a thread, and then runs the matched route. */
    private final class BodyHandler extends Handler.Abstract.NonBlocking {
        @Override
        public boolean handle(Request request, Response response, Callback callback) {
            Match match = (Match) request.getAttribute(MATCH_ATTRIBUTE);
            request.addIdleTimeoutListener(timeout -> false); // the route's own deadline ends its wait for the cluster
            Content.Source.asByteBuffer(
                    request,
                    Promise.from(
                            body -> new DirectCall(request, response, match.pathParameters, BufferUtil.toArray(body))
                                    .serve(match.route, meters, callback),
                            unreadable -> {
                                response.getHeaders().put(HttpHeader.CONNECTION, "close");
                                new DirectCall(request, response, match.pathParameters, null)
                                        .serve(match.route, meters, callback);
                            }));
            return true;
        }
    }
}
