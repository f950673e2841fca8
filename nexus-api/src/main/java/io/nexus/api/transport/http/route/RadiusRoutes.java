package io.nexus.api.transport.http.route;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.api.error.Problem;
import io.nexus.api.transport.http.HttpServer;
import io.nexus.api.transport.radius.LoginOptions;
import io.nexus.api.transport.radius.RadiusAccess;
import io.nexus.api.transport.radius.RadiusAccounting;
import io.nexus.api.transport.radius.RadiusSessions;
import io.nexus.api.transport.radius.packet.RadiusPacket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The dialect of FreeRADIUS' module rlm_rest: attributes as objects with a list of values, in both directions. Whom a packet
 * is about, and where addresses come from, may be said in the query, where a server's configuration can expand anything.
 */
public final class RadiusRoutes {
    private final RadiusAccess access;
    private final RadiusAccounting accounting;

    public RadiusRoutes(HttpServer.Services services) {
        RadiusSessions sessions = new RadiusSessions(services.records(), services.clock());
        this.access = new RadiusAccess(services.allocations(), services.pools(), services.catalogue(), sessions);
        this.accounting = new RadiusAccounting(
                services.allocations(),
                services.lookups(),
                services.pools(),
                services.gateways(),
                sessions,
                services.clock());
    }

    public void register(Routes routes) {
        routes.post("/api/v1/radius/access", this::accept);
        routes.post("/api/v1/radius/accounting", this::report);
    }

    private void accept(Exchange exchange) {
        LoginOptions options = new LoginOptions(
                ids(exchange.query("pool_id")),
                text(exchange.query("space")),
                Boolean.TRUE.equals(choice(exchange, "unmanaged", "accept", "reject")),
                !Boolean.FALSE.equals(choice(exchange, "class", "true", "false")),
                choice(exchange, "second_line", "reject", "allow"),
                choice(exchange, "partial_login", "admit", "reject"));
        exchange.answer(access.accept(packet(exchange, 0), options, exchange.deadlineNanos()), attributes -> {
            if (attributes.isEmpty() && options.acceptsUnmanaged()) {
                exchange.empty(204);
            } else {
                exchange.json(200, reply(attributes));
            }
        });
    }

    /** True for the first value, false for the second, null if the parameter is absent or empty. */
    private static @Nullable Boolean choice(Exchange exchange, String name, String yes, String no) {
        String value = text(exchange.query(name));
        if (value.isEmpty()) {
            return null;
        }
        if (!value.equals(yes) && !value.equals(no)) {
            throw Problem.field(name, "must be %s or %s", yes, no).exception();
        }
        return value.equals(yes);
    }

    private void report(Exchange exchange) {
        RadiusPacket packet = packet(exchange, exchange.whole("received_at"));
        exchange.answer(
                accounting.report(packet, text(exchange.query("space")), exchange.deadlineNanos()),
                done -> exchange.empty(204));
    }

    private static RadiusPacket packet(Exchange exchange, long receivedSeconds) {
        Map<String, List<String>> attributes = new HashMap<>(exchange.attributes());
        String source = text(exchange.query("source"));
        if (!source.isEmpty()) {
            attributes.put("Packet-Src-IP-Address", List.of(source));
        }
        long eventSeconds = exchange.whole("event_at");
        if (eventSeconds != 0) {
            attributes.put("Event-Timestamp", List.of(Long.toString(eventSeconds)));
        }
        return new RadiusPacket(
                attributes, text(exchange.query("subscriber_id")), text(exchange.query("gateway_id")), receivedSeconds);
    }

    private static String text(@Nullable String value) {
        return value == null ? "" : value;
    }

    private static List<String> ids(@Nullable String list) {
        return Stream.of(text(list).split(",", -1)).filter(id -> !id.isEmpty()).toList();
    }

    private static ObjectNode reply(Map<String, List<String>> attributes) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        attributes.forEach((name, values) -> {
            ObjectNode attribute = json.putObject("reply:" + name);
            boolean replaces = values.size() == 1 && !name.equals("Class"); // the server may have a Class of its own
            // Else the server would carry out what stands in a value between braces.
            attribute.put("do_xlat", false).put("op", replaces ? ":=" : "+=");
            ArrayNode list = attribute.putArray("value");
            values.forEach(list::add);
        });
        return json;
    }
}
