package io.nexus.server.transport.http.route;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.api.v1.ExplainRequest;
import io.nexus.api.v1.Tenure;
import io.nexus.api.v1.WhoHadResponse;
import io.nexus.cluster.common.ReportedAddress;
import io.nexus.cluster.common.ReportedTime;
import io.nexus.cluster.common.TimeText;
import io.nexus.cluster.common.TimeText.InvalidTimeException;
import io.nexus.cluster.error.Problem;
import io.nexus.server.mapping.HistoryMapper;
import io.nexus.server.mapping.HistoryTable;
import io.nexus.server.mapping.HistoryTimeWarnings;
import io.nexus.server.mapping.ProtoJson;
import io.nexus.server.service.Requests;
import io.nexus.server.service.allocation.DryRunService;
import io.nexus.server.service.lookup.LookupService;
import io.nexus.server.service.lookup.LookupService.HistoryResponse;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the routes that explain the state of an address or subscriber, and that list the past holders of an address.
 * The history is JSON, or CSV with a header line for {@code format=csv}.
 */
public final class HistoryRoutes {
    private static final Map<String, String> FIELD_NAMES = Map.of("from_ms", "from", "to_ms", "to");
    // A misspelt or misplaced time parameter would be ignored, and the response would name today's holder.
    private static final List<String> HISTORY_PARAMETERS = List.of(
            "at", "from", "to", "zone", "space", "format", "reservations", "token", "max_staleness_ms", "owner");
    private static final List<String> EXPLAIN_PARAMETERS = List.of(
            "subscriber_id",
            "ip",
            "space",
            "pool_id",
            "mac",
            "duid",
            "iaid",
            "prefix",
            "token",
            "max_staleness_ms",
            "owner");

    private final LookupService lookups;
    private final DryRunService dryRuns;
    private final InstantSource clock;

    public HistoryRoutes(LookupService lookups, DryRunService dryRuns, InstantSource clock) {
        this.lookups = lookups;
        this.dryRuns = dryRuns;
        this.clock = clock;
    }

    public void register(Routes baseRoutes) {
        Routes routes = baseRoutes.withFieldNames(FIELD_NAMES);
        routes.get("/api/v1/history/{ip}", this::history);
        routes.get("/api/v1/explain", this::explain);
    }

    private void explain(Exchange exchange) {
        exchange.rejectUnknownParameters(EXPLAIN_PARAMETERS);
        if (exchange.query("pool_id") != null) {
            dryRun(exchange);
            return;
        }
        String subscriber = exchange.queryOrEmpty("subscriber_id");
        String ip = exchange.queryOrEmpty("ip");
        String space = exchange.queryOrEmpty("space");
        if (subscriber.isEmpty() == ip.isEmpty()) {
            throw Problem.field("subscriber_id", "exactly one of subscriber_id and ip is required")
                    .exception();
        }
        exchange.respond(
                !subscriber.isEmpty()
                        ? lookups.explainSubscriberAndConflicts(subscriber, exchange.context())
                        : lookups.explainAddress(ip, space, exchange.context()),
                explained -> exchange.json(200, ProtoJson.of(HistoryMapper.response(explained))));
    }

    private void dryRun(Exchange exchange) {
        ExplainRequest request = RequestParser.dryRun(exchange);
        exchange.respond(
                dryRuns.predict(request, exchange.context())
                        .thenCombine(
                                lookups.explainSubscriber(request.getSubscriberId(), exchange.context()),
                                (dryRun, explained) -> explained.withDryRuns(dryRun)),
                explained -> exchange.json(200, ProtoJson.of(HistoryMapper.response(explained))));
    }

    private void history(Exchange exchange) {
        exchange.rejectUnknownParameters(HISTORY_PARAMETERS);
        ZoneId zone = zone(exchange);
        ReportedTime at = time(exchange, "at");
        ReportedTime from = time(exchange, "from");
        ReportedTime to = time(exchange, "to");
        if (at != null && (from != null || to != null)) {
            throw Problem.field("at", "cannot be combined with from or to").exception();
        }
        String space = exchange.queryOrEmpty("space");
        boolean csv = exchange.format("csv").equals("csv");
        boolean reservations = exchange.flag("reservations");
        long fromMillis = at != null ? at.millis() : from != null ? from.millis() : 0;
        long toMillis = at != null ? fromMillis + 1 : to != null ? to.millis() : Long.MAX_VALUE;
        List<String> parseWarnings = Stream.of(at, from, to)
                .flatMap(time -> time == null ? Stream.<String>empty() : time.warnings().stream())
                .distinct()
                .toList();
        String ip = ReportedAddress.normalize(exchange.path("ip"));
        var freshness = exchange.freshness();
        var context = exchange.context();
        BiFunction<Long, Long, CompletableFuture<HistoryResponse>> read =
                (start, end) -> lookups.history(new Requests.HistoryRequest(ip, space, start, end), freshness, context);
        CompletableFuture<HistoryResponse> answer = read.apply(fromMillis, toMillis);
        CompletableFuture<List<String>> nearbyChanges = answer.thenCompose(found -> at == null
                ? CompletableFuture.completedFuture(List.of())
                : HistoryTimeWarnings.nearbyChanges(
                        HistoryMapper.response(found),
                        fromMillis,
                        read.andThen(around -> around.thenApply(HistoryMapper::response))));
        exchange.respond(nearbyChanges, changes -> {
            HistoryResponse found = answer.join();
            WhoHadResponse history = HistoryMapper.response(found);
            List<String> timeWarnings = new ArrayList<>(parseWarnings);
            timeWarnings.addAll(changes);
            if (history.getTenuresCount() == 0) {
                timeWarnings.add(HistoryTimeWarnings.UNKNOWN_START);
            }
            exchange.asOf(found.asOf());
            if (csv) {
                HistoryTable table = HistoryTable.csv(history, reservations);
                setCaveatHeaders(exchange, history, timeWarnings);
                exchange.text(
                        200, AllocationCsv.CONTENT_TYPE, table.lines().collect(Collectors.joining("\r\n", "", "\r\n")));
            } else {
                exchange.json(200, withInterpretation(json(history), ip, zone, at, timeWarnings));
            }
        });
    }

    /** States the limits of a CSV result for which its columns have no place. */
    private static void setCaveatHeaders(Exchange exchange, WhoHadResponse history, List<String> timeWarnings) {
        exchange.header("X-Nexus-Truncated", Boolean.toString(history.getTruncated()));
        long reported =
                history.getTenuresList().stream().filter(Tenure::getReported).count();
        exchange.header("X-Nexus-Reported-Entries", Long.toString(reported));
        if (history.getKnownFromMs() > 0) {
            exchange.header(
                    "X-Nexus-Known-From",
                    Instant.ofEpochMilli(history.getKnownFromMs()).toString());
        }
        if (!timeWarnings.isEmpty()) {
            exchange.header("X-Nexus-Time-Warnings", String.join(" ", timeWarnings));
        }
    }

    /** A plus sign that the client did not percent-encode arrives as a space. */
    private static String zoneName(Exchange exchange) {
        String text = exchange.queryOrEmpty("zone");
        return text.replaceFirst(" (?=\\d)", "+");
    }

    private static @Nullable ZoneId zone(Exchange exchange) {
        String name = zoneName(exchange);
        try {
            return name.isBlank() ? null : ReportedTime.parseZone(name);
        } catch (InvalidTimeException e) {
            throw Problem.field("zone", "%s", String.valueOf(e.getMessage())).exception();
        }
    }

    private @Nullable ReportedTime time(Exchange exchange, String name) {
        String text = exchange.singleQuery(name);
        try {
            return text == null ? null : parseTime(text, zoneName(exchange), clock.instant());
        } catch (InvalidTimeException e) {
            throw Problem.field(name, "%s", String.valueOf(e.getMessage())).exception();
        }
    }

    /** A plus sign that the client did not percent-encode arrives as a space, so any one space may have been one. */
    private static ReportedTime parseTime(String text, String zone, Instant now) {
        try {
            return ReportedTime.parseIn(text, zone, now);
        } catch (InvalidTimeException refusal) {
            if (refusal.kind() == TimeText.Kind.MALFORMED && text.length() <= TimeText.LENGTH_MAX) {
                for (int space = text.lastIndexOf(' '); space >= 0; space = text.lastIndexOf(' ', space - 1)) {
                    try {
                        return ReportedTime.parseIn(
                                text.substring(0, space) + '+' + text.substring(space + 1), zone, now);
                    } catch (InvalidTimeException e) {
                        refusal.addSuppressed(e);
                    }
                }
            }
            throw refusal;
        }
    }

    /** Adds how the node understood the request, so that a person can check it. */
    private ObjectNode withInterpretation(
            ObjectNode json, String ip, @Nullable ZoneId zone, @Nullable ReportedTime at, List<String> timeWarnings) {
        json.put("ip", ip);
        if (zone != null) {
            json.put("zone", zone.getId());
        }
        if (at != null) {
            json.put("at", at.instant().toString()).put("future", at.instant().isAfter(clock.instant()));
        }
        timeWarnings.forEach(json.putArray("time_warnings")::add);
        return json;
    }

    private static ObjectNode json(WhoHadResponse history) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        ArrayNode entries = json.putArray("tenures");
        addRows(entries, HistoryTable.holders(history));
        for (int i = 0; i < entries.size(); i++) {
            if (history.getTenures(i).getReported()) {
                ((ObjectNode) entries.get(i)).put("reported", true);
            }
        }
        addRows(json.putArray("warnings"), HistoryTable.warnings(history));
        addRows(json.putArray("reservations"), HistoryTable.reservations(history));
        ArrayNode asOf = json.putArray("as_of");
        history.getAsOfList().forEach(row -> asOf.add(ProtoJson.of(row)));
        if (history.getKnownFromMs() > 0) {
            json.put(
                    "known_from", Instant.ofEpochMilli(history.getKnownFromMs()).toString());
        }
        return json.put("count", history.getTenuresCount())
                .put("truncated", history.getTruncated())
                .put("answered_by", history.getAnsweredBy());
    }

    private static void addRows(ArrayNode list, HistoryTable table) {
        for (List<Object> row : table.rows()) {
            ObjectNode entry = list.addObject();
            for (int i = 0; i < row.size(); i++) {
                Object value = row.get(i);
                if (value instanceof Number number) {
                    entry.put(table.columns().get(i), number.longValue());
                } else if (!value.equals("")) {
                    entry.put(table.columns().get(i), value.toString());
                }
            }
        }
    }
}
