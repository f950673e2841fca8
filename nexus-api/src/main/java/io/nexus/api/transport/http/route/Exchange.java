package io.nexus.api.transport.http.route;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.nexus.api.error.Problem;
import io.nexus.api.error.ProblemException;
import io.nexus.api.error.Problems;
import io.nexus.api.error.StatusTable;
import io.nexus.api.service.Idempotency;
import io.nexus.api.service.Requests;
import io.nexus.api.service.lookup.LookupService.Found;
import io.nexus.api.service.read.ReadPosition;
import io.nexus.api.transport.http.json.ApiV1Json;
import io.nexus.api.transport.http.json.JsonFields;
import io.nexus.api.watch.keyspace.KeyPath;
import io.nexus.crdt.Token;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One request and its answer. */
public final class Exchange {
    static final String TOKEN = "X-Nexus-Token";
    static final String STALENESS = "X-Nexus-Staleness-Ms";
    static final String RETRY_AGE = "X-Nexus-Retry-Age-Ms";
    public static final String POSITION = "X-Nexus-Position";
    /** Attribute of a request that was not served. */
    public static final String REASON = "nexus.reason";

    static final String JSON_LINES = "application/x-ndjson";

    static final String JSON = "application/json";
    /** What curl says that it takes. */
    private static final String ANYTHING = "*/*";

    private static final Map<String, String> MEDIA_TYPES = Map.of("jsonl", JSON_LINES, "csv", "text/csv");
    /** Whoever sends a body reads one. */
    private static final Set<HandlerType> SENDING = Set.of(HandlerType.POST, HandlerType.PUT, HandlerType.PATCH);

    private final Context context;
    private final long deadlineNanos;
    private final Routes.Terms terms;
    private final Map<String, String> spelling;

    /**
     * @param spelling what fields of {@code nexus.v1} are called in this dialect, where it differs
     */
    Exchange(Context context, Routes.Terms terms, Map<String, String> spelling) {
        this.context = context;
        this.deadlineNanos = System.nanoTime() + terms.timeout().toNanos();
        this.terms = terms;
        this.spelling = spelling;
    }

    long deadlineNanos() {
        return deadlineNanos;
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

    /** A part of the path, decoded. */
    String path(String name) {
        return context.pathParam(name);
    }

    /** Null if it is missing or empty. */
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
     * To be called where a parameter narrows what is changed: misspelt or empty, it would be lost, and more be changed than
     * meant.
     */
    void refuseParametersBut(String... known) {
        for (String name : new TreeSet<>(context.queryParamMap().keySet())) {
            if (!List.of(known).contains(name)) {
                throw Problem.field(
                                name,
                                "is no parameter here%s",
                                known.length == 0 ? "" : ". Known are " + String.join(", ", known))
                        .exception();
            }
        }
        refuseEmpty(known);
    }

    /** Whoever gives a parameter means something by it: without a value it would count as missing. */
    private void refuseEmpty(String... names) {
        for (String name : names) {
            if (context.queryParam(name) != null && query(name) == null) {
                throw Problem.field(name, "is empty: give a value, or leave it out")
                        .exception();
            }
        }
    }

    boolean flag(String name) {
        String value = query(name);
        if (value != null && !value.equals("true") && !value.equals("false")) {
            throw Problem.field(name, "must be true or false").exception();
        }
        return "true".equals(value);
    }

    /** 0 if it is missing. */
    long whole(String name) {
        String value = query(name);
        if (value != null && !value.matches("-?[0-9]{1,18}")) {
            throw Problem.field(name, "must be a whole number").exception();
        }
        return value == null ? 0 : Long.parseLong(value);
    }

    /**
     * How the answer is to look: as the parameter {@code format} says, else as the header Accept does, else JSON.
     *
     * @param others besides json: of jsonl and csv
     */
    String format(String... others) {
        String given = query("format");
        if (given == null) {
            String accept = String.valueOf(context.header("Accept"));
            return Stream.of(others)
                    .filter(other -> !accept.contains(JSON) && accept.contains(MEDIA_TYPES.getOrDefault(other, JSON)))
                    .findFirst()
                    .orElse("json");
        }
        if (!given.equals("json") && !List.of(others).contains(given)) {
            throw Problem.field("format", "must be json or %s", String.join(" or ", others))
                    .exception();
        }
        return given;
    }

    /** All headers of a name. */
    List<String> requestHeaders(String name) {
        return Collections.list(context.req().getHeaders(name));
    }

    /** Returns true for {@code If-None-Match: *}. Rejects any other value, and that header together with If-Match. */
    boolean requiresAbsence() {
        List<String> tags = requestHeaders("If-None-Match");
        if (!tags.isEmpty()
                && (!tags.equals(List.of("*")) || !requestHeaders("If-Match").isEmpty())) {
            throw Problem.field("If-None-Match", "only * is possible, without If-Match")
                    .exception();
        }
        return !tags.isEmpty();
    }

    /** Returns the version in an entity tag, which may be strong or weak, quoted or not. */
    static String versionOf(String entityTag) {
        return entityTag.replaceFirst("^W/", "").replace("\"", "");
    }

    /** From the parameters token, max_staleness_ms and owner; the header {@value #TOKEN} is a token too. */
    Requests.Freshness freshness() {
        refuseEmpty("token", "max_staleness_ms", "owner");
        if (query("max_staleness_ms") != null && whole("max_staleness_ms") == 0) {
            throw Problem.field("max_staleness_ms", "must be 1 or more: every answer takes a moment. Try owner=true")
                    .exception();
        }
        String header = context.header(TOKEN);
        if (header != null && header.isEmpty()) {
            throw Problem.field("token", "is empty in the header " + TOKEN).exception();
        }
        String parameter = query("token");
        if (header != null && parameter != null && !header.equals(parameter)) {
            throw Problem.field("token", "differs from the header " + TOKEN).exception();
        }
        String token = parameter == null ? header : parameter;
        return new Requests.Freshness(token == null ? "" : token, whole("max_staleness_ms"), flag("owner"));
    }

    /** The time since the caller sent its first attempt; 0 if the header {@value #RETRY_AGE} is missing. */
    long retryAgeMillis() {
        String header = context.header(RETRY_AGE);
        if (header != null && !header.matches("[0-9]{1,18}")) {
            throw Problem.field(RETRY_AGE, "must be a whole number of milliseconds, 0 or more")
                    .exception();
        }
        return header == null ? 0 : Long.parseLong(header);
    }

    /** For a request without a body: the request id is the parameter {@code request_id}. */
    Idempotency idempotency() {
        refuseEmpty("request_id");
        return Idempotency.of(queryOrEmpty("request_id"), retryAgeMillis());
    }

    /** For a request with a body: the request id is the field {@code request_id}. */
    Idempotency idempotency(JsonFields body) {
        return Idempotency.of(body.text("request_id"), retryAgeMillis());
    }

    /** What {@link LookupShortcut} began to look up; null: nothing. */
    @Nullable
    CompletableFuture<Found> begun() {
        return context.attribute(LookupShortcut.BEGUN);
    }

    JsonFields body() {
        return JsonFields.parse(bodyBytes());
    }

    /** No body means an object without fields. */
    JsonFields optionalBody() {
        byte[] bytes = bodyBytes();
        return JsonFields.parse(bytes.length == 0 ? "{}".getBytes(StandardCharsets.UTF_8) : bytes);
    }

    byte[] bodyBytes() {
        try {
            return terms.bodies().read(context.req());
        } catch (ProblemException e) {
            // What is left of the body is not read, so the connection cannot go on.
            context.header("Connection", "close");
            throw e;
        }
    }

    /* --------------- answer --------------- */

    /** Renders what the future brings: at once if it is there, else on the executor. */
    <T> void answer(CompletableFuture<T> future, Consumer<? super T> render) {
        if (future.isDone()) {
            finish(future, render);
        } else {
            context.future(() -> future.handleAsync(
                    (value, thrown) -> {
                        finish(future, render);
                        return null;
                    },
                    terms.executor()));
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
        context.status(status).contentType(JSON).result(body.toString().getBytes(StandardCharsets.UTF_8));
    }

    void text(int status, String contentType, String body) {
        context.status(status).contentType(contentType).result(body);
    }

    /** Where a long answer is written as its reader takes it, on the request's own thread. */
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
            context.header(TOKEN, token.encode());
        }
    }

    /**
     * Says in the headers how old the answer is at most, and as of which positions.
     *
     * @param read what the answer was read from
     * @return the same for the body
     */
    ObjectNode asOf(List<ReadPosition> read) {
        long staleness = ReadPosition.stalenessMillis(read);
        String position = ReadPosition.position(read);
        context.header(STALENESS, Long.toString(staleness));
        context.header(POSITION, position);
        return ApiV1Json.asOf(staleness, position);
    }

    void fail(Problem problem) {
        fail(problem, JsonNodeFactory.instance.objectNode());
    }

    /** @param more what the error's body says besides, where there is one */
    void fail(Problem problem, ObjectNode more) {
        fail(StatusTable.row(problem.reason()).http(), problem, more);
    }

    /** Fails with a status other than the usual one for the reason. */
    void fail(int status, Problem problem) {
        fail(status, problem, JsonNodeFactory.instance.objectNode());
    }

    private void fail(int status, Problem problem, ObjectNode more) {
        if (problem.retryAfter() != null) {
            long seconds = Math.max(1, problem.retryAfter().plusMillis(999).toSeconds());
            context.header("Retry-After", Long.toString(seconds));
        }
        String message = spelled(problem.message(), problem.field());
        error(context, status, problem.reason().name(), message, name(problem), more);
    }

    private @Nullable String name(Problem problem) {
        String field = problem.field();
        return field == null ? null : spelling.getOrDefault(field, field);
    }

    /** Messages begin with the field's name. */
    private String spelled(String message, @Nullable String field) {
        String own = field == null ? null : spelling.get(field);
        return field != null && own != null && message.startsWith(field + ":")
                ? own + message.substring(field.length())
                : message;
    }

    /**
     * An error with a body only where the client says that it takes one: the body of a 404 costs some gateways, which say
     * nothing, their connection.
     */
    public static void error(Context context, int status, String reason, String message, @Nullable String field) {
        error(context, status, reason, message, field, JsonNodeFactory.instance.objectNode());
    }

    private static void error(
            Context context, int status, String reason, String message, @Nullable String field, ObjectNode more) {
        context.status(status);
        context.attribute(REASON, reason);
        String accept = context.header("Accept");
        boolean sends = SENDING.contains(context.method());
        boolean wanted = sends || (accept != null && (accept.contains(JSON) || accept.contains(ANYTHING)));
        if (!wanted) {
            context.result("");
            return;
        }
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.put("error", message).put("reason", reason);
        if (field != null) {
            body.put("field", field);
        }
        body.setAll(more);
        context.contentType(JSON).result(body.toString().getBytes(StandardCharsets.UTF_8));
    }
}
