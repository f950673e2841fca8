package io.nexus.server.transport.http.route;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.cluster.error.Problem;
import io.nexus.server.mapping.ProtoJson;
import io.nexus.server.mapping.ProtoMapper;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.server.watch.keyspace.Keyspace;
import java.util.List;

/** Serves {@code GET /api/v1/keys}, which reads one key of the keyspace or lists the keys under a prefix. */
public final class KeyRoutes {
    private final Keyspace keyspace;

    public KeyRoutes(Keyspace keyspace) {
        this.keyspace = keyspace;
    }

    public void register(Routes routes) {
        routes.get("/api/v1/keys", this::keys);
    }

    private void keys(Exchange exchange) {
        String key = exchange.query("key");
        String prefix = exchange.queryOrEmpty("prefix");
        if (key != null && !prefix.isEmpty()) {
            throw Problem.field("prefix", "cannot be combined with key").exception();
        }
        if (key != null) {
            exchange.respond(keyspace.get(key, exchange.scope()), found -> sendKey(exchange, found));
        } else {

            exchange.respond(
                    keyspace.list(prefix, pageSize(exchange), exchange.queryOrEmpty("page_token"), exchange.scope()),
                    listing -> exchange.json(200, listing(listing)));
        }
    }

    private static int pageSize(Exchange exchange) {
        String size = exchange.query("page_size");
        if (size != null && !size.matches("[0-9]{1,9}")) {
            throw Problem.field("page_size", "must be a whole number").exception();
        }
        return size == null ? 0 : Integer.parseInt(size);
    }

    /** A missing key is reported from this node's replica alone, so a 404 also states the replica's staleness. */
    private static void sendKey(Exchange exchange, Keyspace.Found found) {
        JsonNode value = found.json();
        ObjectNode json =
                JsonNodeFactory.instance.objectNode().put("key", found.key()).put("found", value != null);
        if (value != null) {
            json.set("value", value);
        }
        exchange.json(value == null ? 404 : 200, withFreshness(json, found.asOf(), found.answeredBy()));
    }

    private static ObjectNode listing(Keyspace.Listing listing) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        ArrayNode entries = json.putArray("entries");
        for (Keyspace.Entry entry : listing.entries()) {
            ObjectNode row = entries.addObject().put("key", entry.key()).put("directory", entry.directory());
            if (entry.json() != null) {
                row.set("value", entry.json());
            }
        }
        if (!listing.next().isEmpty()) {
            json.put("next_page_token", listing.next());
        }
        return withFreshness(json, listing.asOf(), listing.answeredBy());
    }

    private static ObjectNode withFreshness(ObjectNode json, List<ReadPosition> asOf, String answeredBy) {
        ArrayNode rows = json.putArray("as_of");
        asOf.forEach(row -> rows.add(ProtoJson.of(ProtoMapper.asOf(row))));
        return json.put("answered_by", answeredBy);
    }
}
