package io.nexus.server.transport.http.route;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.nexus.cluster.common.DurationText;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.cluster.error.Problems;
import io.nexus.cluster.error.StatusTable;
import io.nexus.crdt.Token;
import io.nexus.server.access.AccessControl.Admission;
import io.nexus.server.mapping.ApiV1Json;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.Requests;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.lookup.LookupService.LookupView;
import io.nexus.server.service.read.IdPage;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.server.transport.LargeRequestLimit;
import io.nexus.server.transport.ResponseMemory;
import io.nexus.server.transport.http.json.JsonFields;
import io.nexus.server.watch.keyspace.KeyPath;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Reason;
import java.io.OutputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.jetty.ee10.servlet.ServletContextRequest;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request and its response. A route reads validated parameters and the body from it, calls one service, and
 * passes the future to {@link #respond}. The <em>admission</em> is the result of access control, which has already run.
 *
 * <ul>
 *   <li>A parameter that narrows a request is rejected if it is misspelt, empty or undecodable. Ignoring it would widen
 *       the request: a release with {@code ?pool=homes} in place of {@code ?pool_id=homes} would cover every pool.
 *   <li>An empty consistency token or a staleness bound of 0 is rejected, because the caller would take a stale read for a
 *       fresh one.
 *   <li>A response that completes later is rendered on the executor, so that it never occupies a Raft or network thread.
 *   <li>An error has a body only if the client can be expected to read it; see {@link #error}.
 * </ul>
 */
public final class Exchange {
    static final String TOKEN_HEADER = "X-Nexus-Token";
    static final String STALENESS_HEADER = "X-Nexus-Staleness-Ms";
    static final String RETRY_AGE_HEADER = "X-Nexus-Retry-Age-Ms";
    public static final String POSITION_HEADER = "X-Nexus-Position";
    /** The request attribute that holds the error reason of a failed request, for metrics. */
    public static final String REASON_ATTRIBUTE = "nexus.reason";

    static final String JSON_LINES = "application/x-ndjson";

    static final String JSON = "application/json";
    /** The Accept header that curl sends by default. */
    private static final String ANY_MEDIA_TYPE = "*/*";

    private static final Map<String, String> MEDIA_TYPES = Map.of("jsonl", JSON_LINES, "csv", "text/csv");
    /** A client that sends a body is assumed to read the body of an error too. */
    private static final Set<HandlerType> METHODS_WITH_BODY =
            Set.of(HandlerType.POST, HandlerType.PUT, HandlerType.PATCH);

    private static final Pattern INTEGER = Pattern.compile("-?[0-9]{1,18}");

    private final Context context;
    private final Admission admission;
    private final long deadlineNanos;
    private final Routes.Settings settings;
    private final Map<String, String> fieldNames;

    /**
     * @param fieldNames maps field names of {@code nexus.v1} to this route's names, where they differ
     */
    Exchange(Context context, Admission admission, Routes.Settings settings, Map<String, String> fieldNames) {
        this.context = context;
        this.admission = admission;
        this.deadlineNanos = System.nanoTime() + settings.timeout().toNanos();
        this.settings = settings;
        this.fieldNames = fieldNames;
    }

    /** Creates the context for a call of a service. */
    CallContext context() {
        return admission.context(deadlineNanos);
    }

    /** Returns the address of the HTTP peer. */
    InetAddress source() {
        return admission.source();
    }

    /** Returns the pools that the caller may see and change. */
    Scope scope() {
        return admission.scope();
    }

    /** Returns the caller's credential, or null if the caller is anonymous. */
    @Nullable
    Credential credential() {
        return admission.credential();
    }

    /** Returns whether the caller may see everything without a credential. */
    boolean needsNoCredential() {
        return settings.access().needsNoCredential(context);
    }

    /** Throws if the caller's credential has expired or was revoked since the request began. */
    void requireValidCredential() {
        Problem lapse = admission.recheck();
        if (lapse != null) {
            context.attribute(REASON_ATTRIBUTE, lapse.reason().name());
            throw lapse.exception();
        }
    }

    /* --------------- request --------------- */

    /**
     * Javalin drops a parameter with a malformed escape, which would widen a filter or a release. It also replaces bytes
     * that are not UTF-8, which would make different names equal.
     */
    void requireDecodableQuery() {
        String query = context.queryString();
        if (query != null) {
            String unused = KeyPath.decoded("query", query);
        }
    }

    /** Returns a decoded path parameter. */
    String path(String name) {
        return context.pathParam(name);
    }

    /** Returns a query parameter, or null if it is missing or empty. */
    @Nullable
    String query(String name) {
        String value = context.queryParam(name);
        return value == null || value.isEmpty() ? null : value;
    }

    /** Returns a query parameter, or an empty string if it is missing. */
    String queryOrEmpty(String name) {
        String value = context.queryParam(name);
        return value == null ? "" : value;
    }

    /**
     * Rejects unknown and empty query parameters. Call this where a parameter narrows a change: a misspelt or empty one
     * would be ignored and widen the change.
     */
    void rejectParametersExcept(String... known) {
        rejectUnknownParameters(List.of(known));
        rejectEmpty(known);
    }

    void rejectUnknownParameters(List<String> known) {
        for (String name : new TreeSet<>(context.queryParamMap().keySet())) {
            if (!known.contains(name)) {
                throw Problem.field(
                                name,
                                "is not a parameter of this route%s",
                                known.isEmpty() ? "" : "; the known parameters are " + String.join(", ", known))
                        .exception();
            }
        }
    }

    /** Returns a query parameter, or null if it is missing. Rejects one that is empty or repeated. */
    @Nullable
    String singleQuery(String name) {
        if (context.queryParams(name).size() > 1) {
            throw Problem.field(name, "must be given only once").exception();
        }
        rejectEmpty(name);
        return query(name);
    }

    /** Rejects a parameter without a value, which would otherwise count as missing against the caller's intent. */
    private void rejectEmpty(String... names) {
        for (String name : names) {
            if (context.queryParam(name) != null && query(name) == null) {
                throw Problem.field(name, "must not be empty; give a value or omit the parameter")
                        .exception();
            }
        }
    }

    /** Returns the context of a write to the catalogue, which the parameter {@code force} can confirm. */
    CallContext forcibleContext() {
        return context().withForce(flag("force"));
    }

    boolean flag(String name) {
        String value = query(name);
        if (value != null && !value.equals("true") && !value.equals("false")) {
            throw Problem.field(name, "must be true or false").exception();
        }
        return "true".equals(value);
    }

    /** Returns an integer parameter, or 0 if it is missing. */
    long integer(String name) {
        String value = query(name);
        if (value != null && !INTEGER.matcher(value).matches()) {
            throw Problem.field(name, "must be a whole number").exception();
        }
        return value == null ? 0 : Long.parseLong(value);
    }

    /** Returns a duration parameter as a count of its unit, or 0 if it is missing. */
    long duration(String name, ChronoUnit unit) {
        String value = query(name);
        return value == null
                ? 0
                : DurationText.parseCount(value, unit)
                        .orElseThrow(() -> Problem.field(name, "must be a duration such as %s", DurationText.EXAMPLES)
                                .exception());
    }

    /**
     * Chooses the response format by the {@code format} parameter, or else by the Accept header. The default is JSON.
     *
     * @param others the formats that the route supports besides json: jsonl, csv or both
     */
    String format(String... others) {
        String requested = query("format");
        if (requested == null) {
            String accept = String.valueOf(context.header("Accept"));
            return Stream.of(others)
                    .filter(other -> !accept.contains(JSON) && accept.contains(MEDIA_TYPES.getOrDefault(other, JSON)))
                    .findFirst()
                    .orElse("json");
        }
        if (!requested.equals("json") && !List.of(others).contains(requested)) {
            throw Problem.field("format", "must be json or %s", String.join(" or ", others))
                    .exception();
        }
        return requested;
    }

    /** Returns all values of a request header. */
    List<String> requestHeaders(String name) {
        return Collections.list(context.req().getHeaders(name));
    }

    /** Returns true for {@code If-None-Match: *}. Rejects any other value, and that header together with If-Match. */
    boolean requiresAbsence() {
        List<String> tags = requestHeaders("If-None-Match");
        if (!tags.isEmpty()
                && (!tags.equals(List.of("*")) || !requestHeaders("If-Match").isEmpty())) {
            throw Problem.field("If-None-Match", "must be * and cannot be combined with If-Match")
                    .exception();
        }
        return !tags.isEmpty();
    }

    /** Returns the version in an entity tag, which may be strong or weak, quoted or not. */
    static String versionOf(String entityTag) {
        return entityTag.replaceFirst("^W/", "").replace("\"", "");
    }

    /**
     * Returns the freshness that a read requires, from the parameters {@code token}, {@code max_staleness_ms} and
     * {@code owner} (a linearizable read). The consistency token may also come in the {@value #TOKEN_HEADER} header.
     */
    Requests.Freshness freshness() {
        rejectEmpty("token", "max_staleness_ms", "owner");
        long maxStalenessMillis = duration("max_staleness_ms", ChronoUnit.MILLIS);
        if (query("max_staleness_ms") != null && maxStalenessMillis == 0) {
            throw Problem.field("max_staleness_ms", "must be at least 1; for a linearizable read, use owner=true")
                    .exception();
        }
        String header = context.header(TOKEN_HEADER);
        if (header != null && header.isEmpty()) {
            throw Problem.field("token", "must not be empty in the " + TOKEN_HEADER + " header")
                    .exception();
        }
        String parameter = query("token");
        if (header != null && parameter != null && !header.equals(parameter)) {
            throw Problem.field("token", "differs from the token in the " + TOKEN_HEADER + " header")
                    .exception();
        }
        String token = parameter == null ? header : parameter;
        return new Requests.Freshness(token == null ? "" : token, maxStalenessMillis, flag("owner"));
    }

    /** The time since the caller sent its first attempt; 0 if the header {@value #RETRY_AGE_HEADER} is missing. */
    long retryAgeMillis() {
        String header = context.header(RETRY_AGE_HEADER);
        if (header != null && !header.matches("[0-9]{1,18}")) {
            throw Problem.field(RETRY_AGE_HEADER, "must be a whole number of milliseconds, 0 or more")
                    .exception();
        }
        return header == null ? 0 : Long.parseLong(header);
    }

    /** For a request without a body: the request id is the parameter {@code request_id}. */
    Idempotency idempotency() {
        rejectEmpty("request_id");
        return Idempotency.of(queryOrEmpty("request_id"), retryAgeMillis());
    }

    /** For a request with a body: the request id is the field {@code request_id}. */
    Idempotency idempotency(JsonFields body) {
        return Idempotency.of(body.text("request_id"), retryAgeMillis());
    }

    /** Returns the lookup that {@link LookupShortcut} already started for this request, or null. */
    @Nullable
    CompletableFuture<LookupView> startedLookup() {
        return context.attribute(LookupShortcut.LOOKUP_ATTRIBUTE);
    }

    JsonFields body() {
        return parsed(bodyBytes());
    }

    /** Like {@link #body}, but a large body needs a permit for a page of a session table. */
    JsonFields pageBody(LargeRequestLimit pages) {
        byte[] bytes;
        try (PageAdmission page = new PageAdmission(
                pages, ServletContextRequest.getServletContextRequest(context.req()), deadlineNanos)) {
            bytes = bodyBytes(page::admit);
        }
        return parsed(bytes);
    }

    /** Like {@link #body}, but treats an empty body as an empty object. */
    JsonFields optionalBody() {
        byte[] bytes = bodyBytes();
        return parsed(bytes.length == 0 ? "{}".getBytes(StandardCharsets.UTF_8) : bytes);
    }

    private JsonFields parsed(byte[] bytes) {
        JsonFields body = JsonFields.parse(bytes);
        context.attribute(HttpAccess.BODY_ATTRIBUTE, body.tree());
        return body;
    }

    byte[] bodyBytes() {
        return bodyBytes(() -> {});
    }

    private byte[] bodyBytes(Runnable onLargeBody) {
        try {
            return settings.bodies().read(context.req(), onLargeBody);
        } catch (ProblemException e) {
            // The rest of the body stays unread, so the connection cannot be reused.
            context.header("Connection", "close");
            throw e;
        }
    }

    /* --------------- response --------------- */

    /** Renders the future's result, or its error. If the future is not yet complete, rendering runs on the executor. */
    <T> void respond(CompletableFuture<T> future, Consumer<? super T> render) {
        if (future.isDone()) {
            finish(future, render);
        } else {
            context.future(() -> future.handleAsync(
                    (value, thrown) -> {
                        finish(future, render);
                        return null;
                    },
                    settings.executor()));
        }
    }

    private <T> void finish(CompletableFuture<T> future, Consumer<? super T> render) {
        T value;
        try {
            value = future.join();
        } catch (CompletionException | CancellationException e) {
            fail(Problems.of(e));
            return;
        }
        render.accept(value);
    }

    void json(int status, ObjectNode body) {
        byte[] bytes = body.toString().getBytes(StandardCharsets.UTF_8);
        if (HttpResponseBudget.admits(context, bytes.length, settings.responses())) {
            context.status(status).contentType(JSON).result(bytes);
        } else {
            fail(ResponseMemory.OVERLOADED);
        }
    }

    IdPage idPage() {
        return IdPage.of(integer("page_size"), queryOrEmpty("page_token"));
    }

    /** Responds with one page of a list. The token is empty on the last page. */
    void page(ObjectNode body, String nextPageToken) {
        json(200, nextPageToken.isEmpty() ? body : body.put("next_page_token", nextPageToken));
    }

    /** Sends the result of a write, with the field {@code warnings} if there are any. */
    void json(int status, ObjectNode body, List<String> warnings) {
        warnings.forEach(warning -> body.withArrayProperty("warnings").add(warning));
        json(status, body);
    }

    void text(int status, String contentType, String body) {
        context.status(status).contentType(contentType).result(body);
    }

    /** Starts a streamed 200 response. Writes block the request's thread until the client has read enough. */
    OutputStream stream(String contentType) {
        context.status(200).contentType(contentType);
        return context.outputStream();
    }

    void empty(int status) {
        context.status(status);
    }

    void header(String name, String value) {
        context.header(name, value);
    }

    /** Sets the ETag header to the version or revision of the resource. */
    void etag(Object version) {
        context.header("ETag", "\"" + version + '"');
    }

    void token(@Nullable Token token) {
        if (token != null) {
            context.header(TOKEN_HEADER, token.encode());
        }
    }

    /**
     * Sets the headers that state the response's maximum staleness and the replica positions that it reflects.
     *
     * @param replicas the replicas from which the response was read
     * @return the same information as an {@code as_of} field for the body
     */
    ObjectNode asOf(List<ReadPosition> replicas) {
        long stalenessMillis = ReadPosition.stalenessMillis(replicas);
        String position = ReadPosition.position(replicas);
        context.header(STALENESS_HEADER, Long.toString(stalenessMillis));
        context.header(POSITION_HEADER, position);
        return ApiV1Json.asOf(stalenessMillis, position);
    }

    void fail(Problem problem) {
        fail(problem, JsonNodeFactory.instance.objectNode());
    }

    /**
     * Fails with the usual status for the reason.
     *
     * @param extraFields additional fields for the error body, if one is sent
     */
    void fail(Problem problem, ObjectNode extraFields) {
        int status = StatusTable.row(problem.reason()).http();
        if (problem.reason() == Reason.UNAUTHENTICATED) { // a leader may refuse a credential that this node admitted
            status = RadiusRoutes.denialStatus(status, context.path(), context.header(RadiusRoutes.SECTION_HEADER));
        }
        fail(status, problem, extraFields);
    }

    /** Fails with a status other than the usual one for the reason. */
    void fail(int status, Problem problem) {
        fail(status, problem, JsonNodeFactory.instance.objectNode());
    }

    private void fail(int status, Problem problem, ObjectNode extraFields) {
        if (problem.retryAfter() != null) {
            long seconds = Math.max(1, problem.retryAfter().plusMillis(999).toSeconds());
            context.header("Retry-After", Long.toString(seconds));
        }
        String message = withFieldName(problem.message(), problem.field());
        error(context, status, problem.reason().name(), message, fieldName(problem), extraFields);
    }

    private @Nullable String fieldName(Problem problem) {
        String field = problem.field();
        return field == null ? null : fieldNames.getOrDefault(field, field);
    }

    /** Translates the field name with which a message begins into this route's name for the field. */
    private String withFieldName(String message, @Nullable String field) {
        String routeName = field == null ? null : fieldNames.get(field);
        return field != null && routeName != null && message.startsWith(field + ":")
                ? routeName + message.substring(field.length())
                : message;
    }

    /**
     * Sends an error. The body is omitted unless the client sent a body or accepts JSON, because some BNG clients,
     * which send no Accept header, lose their connection over the body of a 404.
     */
    public static void error(Context context, int status, String reason, String message, @Nullable String field) {
        error(context, status, reason, message, field, JsonNodeFactory.instance.objectNode());
    }

    private static void error(
            Context context,
            int status,
            String reason,
            String message,
            @Nullable String field,
            ObjectNode extraFields) {
        context.status(status);
        context.attribute(REASON_ATTRIBUTE, reason);
        if (status == 401) {
            context.header("WWW-Authenticate", HttpAccess.CHALLENGE);
        }
        String accept = context.header("Accept");
        boolean hasRequestBody = METHODS_WITH_BODY.contains(context.method());
        boolean sendsBody =
                hasRequestBody || (accept != null && (accept.contains(JSON) || accept.contains(ANY_MEDIA_TYPE)));
        if (!sendsBody) {
            context.result("");
            return;
        }
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.put("error", message).put("reason", reason);
        if (field != null) {
            body.put("field", field);
        }
        body.setAll(extraFields);
        context.contentType(JSON).result(body.toString().getBytes(StandardCharsets.UTF_8));
    }
}
