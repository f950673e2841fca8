package io.nexus.server.transport.http.route;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.cluster.error.Problem;
import io.nexus.server.mapping.ProtoJson;
import io.nexus.server.mapping.RecordJson;
import io.nexus.server.mapping.RecordMapper;
import io.nexus.server.service.record.RecordField;
import io.nexus.server.service.record.RecordKind;
import io.nexus.server.service.record.RecordService;
import io.nexus.server.service.record.RecordService.View;
import io.nexus.server.transport.http.json.JsonFields;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Serves the routes for subscriber, session and device records. The receiving node answers on its own, without a
 * quorum. Responses carry the version in the body and in the ETag header, and If-Match makes a write conditional on
 * that version.
 */
public final class RecordRoutes {
    private final RecordService records;

    public RecordRoutes(RecordService records) {
        this.records = records;
    }

    public void register(Routes routes) {
        registerRecord(routes, "/api/v1/subscribers/{id}", RecordKind.SUBSCRIBER);
        registerRecord(routes, "/api/v1/subscribers/{id}/session", RecordKind.SESSION);
        registerRecord(routes, "/api/v1/devices/{id}", RecordKind.DEVICE);
        routes.get("/api/v1/subscribers", exchange -> list(exchange, RecordKind.SUBSCRIBER, "subscribers"));
        routes.get("/api/v1/sessions", exchange -> list(exchange, RecordKind.SESSION, "sessions"));
        routes.get("/api/v1/devices", exchange -> list(exchange, RecordKind.DEVICE, "devices"));
        routes.get("/api/v1/conflicts", this::conflicts);
    }

    private void registerRecord(Routes routes, String path, RecordKind kind) {
        routes.get(path, exchange -> get(exchange, kind));
        routes.put(path, exchange -> put(exchange, kind));
        routes.delete(path, exchange -> delete(exchange, kind));
    }

    private void get(Exchange exchange, RecordKind kind) {
        exchange.respond(
                records.read(
                        kind,
                        exchange.path("id"),
                        Exchange.versionOf(exchange.queryOrEmpty("at_least")),
                        exchange.context()),
                read -> {
                    ObjectNode asOf = exchange.asOf(List.of(read.asOf()));
                    View view = read.view();
                    if (view == null) {
                        exchange.fail(read.notFound(), asOf);
                        return;
                    }
                    exchange.etag(view.version().text());
                    exchange.json(200, RecordJson.of(view).setAll(asOf));
                });
    }

    private void put(Exchange exchange, RecordKind kind) {
        JsonFields body = exchange.body();
        Map<String, Object> fields = fields(kind, body);
        if (kind != RecordKind.SESSION) { // BNGs write sessions, and may add fields of their own
            body.rejectUnknownFields(RecordJson.READ_ONLY_FIELDS);
        }
        exchange.respond(
                records.put(kind, exchange.path("id"), fields, expectedVersion(exchange), exchange.context()), done -> {
                    exchange.etag(done.view().version().text());
                    exchange.json(done.created() ? 201 : 200, RecordJson.of(done.view()));
                });
    }

    private void delete(Exchange exchange, RecordKind kind) {
        exchange.respond(
                records.delete(kind, exchange.path("id"), expectedVersion(exchange), exchange.context()), version -> {
                    exchange.etag(version.text());
                    exchange.empty(204);
                });
    }

    private void list(Exchange exchange, RecordKind kind, String name) {
        exchange.respond(
                records.list(
                        kind,
                        exchange.queryOrEmpty("prefix"),
                        exchange.queryOrEmpty("after"),
                        exchange.integer("limit"),
                        exchange.context()),
                page -> {
                    ObjectNode json = JsonNodeFactory.instance.objectNode();
                    ArrayNode list = json.putArray(name);
                    page.views().forEach(view -> list.add(RecordJson.of(view)));
                    json.put("count", page.views().size()).put("more", page.more());
                    exchange.json(200, json.setAll(exchange.asOf(List.of(page.asOf()))));
                });
    }

    private void conflicts(Exchange exchange) {
        exchange.respond(records.conflicts(exchange.integer("limit")), conflicts -> {
            ObjectNode json = JsonNodeFactory.instance.objectNode();
            ArrayNode list = json.putArray("conflicts");
            conflicts.forEach(conflict -> list.add(ProtoJson.of(RecordMapper.conflict(conflict))));
            exchange.json(200, json.put("count", conflicts.size()));
        });
    }

    private static Map<String, Object> fields(RecordKind kind, JsonFields body) {
        Map<String, Object> fields = new HashMap<>();
        for (RecordField field : kind.fields()) {
            fields.put(field.name(), value(field, body));
        }
        return fields;
    }

    private static Object value(RecordField field, JsonFields body) {
        return switch (field.type()) {
            case TEXT, SUBSCRIBER, MAC -> body.text(field.name());
            case COUNT -> body.integer(field.name());
            case TIME -> RecordJson.seconds(field.name(), body.text(field.name()));
            case MAP -> body.textMap(field.name());
        };
    }

    /** Returns the version that a write expects, or an empty string for an unconditional write. */
    private static String expectedVersion(Exchange exchange) {
        if (exchange.requiresAbsence()) {
            return RecordService.NONE;
        }
        List<String> tags = exchange.requestHeaders("If-Match");
        if (tags.isEmpty()) {
            return "";
        }
        String tag = tags.get(0).strip();
        if (tags.size() > 1 || tag.contains(",")) {
            throw Problem.field("If-Match", "must be a single version").exception();
        }
        return Exchange.versionOf(tag);
    }
}
