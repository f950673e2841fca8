package io.nexus.server.transport.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.cluster.error.StatusTable;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.server.access.AccessControl.Admission;
import io.nexus.server.transport.http.route.HttpAccess;
import io.nexus.server.watch.Watches;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.Fields;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code GET /api/v1/watch} as server-sent events and passes all other requests to the next handler. It is a
 * Jetty handler instead of a route because Jetty's writes are asynchronous, so no thread waits for a slow client.
 */
final class WatchStream extends Handler.Wrapper {
    static final String PATH = "/api/v1/watch";
    private static final String LAST_EVENT_ID = "Last-Event-ID";
    /** Maps field names of the gRPC request to their names in the HTTP request, for error responses. */
    private static final Map<String, String> FIELD_NAMES =
            Map.of("pools", "pool", "subscribers", "subscriber", "prefixes", "prefix", "resume_token", LAST_EVENT_ID);

    private final Watches watches;
    private final HttpAccess access;
    private final Meters meters;

    WatchStream(Watches watches, HttpAccess access, Meters meters) {
        this.access = access;
        this.watches = watches;
        this.meters = meters;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        if (!PATH.equals(Request.getPathInContext(request))) {
            return super.handle(request, response, callback);
        }
        if (!request.getMethod().equals("GET")) {
            response.getHeaders().put(HttpHeader.ALLOW, "GET");
            fail(response, callback, 405, "METHOD_NOT_ALLOWED", "This route supports only GET.", null);
            return true;
        }
        Admission admission = access.admit(request, "GET " + PATH);
        try {
            Problem refusal = admission.refusal();
            if (refusal != null) {
                throw refusal.exception();
            }
            Watches.Request watchRequest = parseRequest(request);
            WatchConnection connection = new WatchConnection(response, callback, admission);
            // The idle timeout closes a stream whose write is stalled, but not one that merely has no events.
            request.addIdleTimeoutListener(timeout -> connection.isWriting());
            connection.open(watches.open(watchRequest, admission.scope(), connection, "http"));
            countRequest(200);
        } catch (ProblemException e) {
            Problem problem = e.problem();
            admission.finish(problem.reason().name(), Map::of);
            if (problem.retryAfter() != null) {
                response.getHeaders().put(HttpHeader.RETRY_AFTER, 1);
            }
            int status = StatusTable.row(problem.reason()).http();
            fail(response, callback, status, problem.reason().name(), problem.message(), problem.field());
        }
        return true;
    }

    private static Watches.Request parseRequest(Request request) {
        Fields query = Request.extractQueryParameters(request);
        String lastEventId = request.getHeaders().get(LAST_EVENT_ID);
        String since = lastEventId != null && !lastEventId.isEmpty() ? lastEventId : firstOrEmpty(query, "since");
        String snapshot = firstOrEmpty(query, "snapshot");
        if (!List.of("", "true", "false").contains(snapshot)) {
            throw Problem.field("snapshot", "must be true or false").exception();
        }
        List<String> gateways = query.getValuesOrEmpty("gateway_id");
        if (gateways.size() > 1 || gateways.contains("")) {
            throw Problem.field("gateway_id", "must have one value, which is not empty")
                    .exception();
        }
        return new Watches.Request(
                query.getValuesOrEmpty("pool"),
                query.getValuesOrEmpty("subscriber"),
                query.getValuesOrEmpty("prefix"),
                since,
                !snapshot.equals("false"),
                gateways.isEmpty() ? "" : gateways.get(0));
    }

    private static String firstOrEmpty(Fields query, String name) {
        String value = query.getValue(name);
        return value == null ? "" : value;
    }

    private void fail(
            Response response, Callback callback, int status, String reason, String message, @Nullable String field) {
        countRequest(status);
        String httpField = field == null ? null : FIELD_NAMES.getOrDefault(field, field);
        String httpMessage =
                field == null || httpField == null ? message : message.replaceFirst("^" + field + ":", httpField + ":");
        ObjectNode body =
                JsonNodeFactory.instance.objectNode().put("error", httpMessage).put("reason", reason);
        if (httpField != null) {
            body.put("field", httpField);
        }
        response.setStatus(status);
        if (status == 401) {
            response.getHeaders().put(HttpHeader.WWW_AUTHENTICATE, HttpAccess.CHALLENGE);
        }
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/json");
        response.write(true, ByteBuffer.wrap(body.toString().getBytes(StandardCharsets.UTF_8)), callback);
    }

    private void countRequest(int status) {
        meters.counter(MetricNames.HTTP_REQUESTS, "route", PATH, "status", Integer.toString(status))
                .inc();
    }
}
