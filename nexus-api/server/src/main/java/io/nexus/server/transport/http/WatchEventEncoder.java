package io.nexus.server.transport.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.cluster.error.Problem;
import io.nexus.server.mapping.ApiV1Json;
import io.nexus.server.mapping.CatalogueJson;
import io.nexus.server.watch.WatchChange;
import io.nexus.server.watch.WatchEvent;
import io.nexus.server.watch.Watched;
import io.nexus.statemachine.model.AddressConflict;
import java.util.List;

/**
 * Encodes watch events as server-sent events (WHATWG HTML, section 9.2). The event types are {@code entry},
 * {@code snapshot-end}, {@code put}, {@code delete}, {@code threshold}, {@code resync} and {@code end}. The event id is
 * the resume token, and heartbeats are comment lines. Stateless.
 */
final class WatchEventEncoder {
    private WatchEventEncoder() {}

    static String encode(WatchEvent event, String token) {
        StringBuilder out = new StringBuilder(256);
        if (event instanceof WatchEvent.Snapshot snapshot) {
            snapshot.entries().forEach(entry -> appendEvent(out, "entry", entry(entry)));
        } else if (event instanceof WatchEvent.SnapshotEnd) {
            appendId(out, token);
            appendEvent(out, "snapshot-end", JsonNodeFactory.instance.objectNode());
        } else if (event instanceof WatchEvent.Changes changes) {
            appendChanges(out, changes.changes(), token);
        } else if (event instanceof WatchEvent.Progress progress) {
            out.append(": staleness_ms=").append(progress.stalenessMillis()).append('\n');
            appendId(out, token); // a client stores an id without data but dispatches no event
            out.append('\n');
        } else if (event instanceof WatchEvent.Resync resync) {
            out.append("id\n"); // clears the id: a client that reconnects mid-snapshot must start over
            ObjectNode json = JsonNodeFactory.instance.objectNode();
            json.put("reason", resync.cause().name()).put("message", resync.message());
            appendEvent(out, "resync", json.put("snapshot_follows", resync.snapshotFollows()));
        }
        return out.toString();
    }

    static String encodeEnd(Problem problem) {
        StringBuilder out = new StringBuilder();
        appendEvent(
                out,
                "end",
                JsonNodeFactory.instance
                        .objectNode()
                        .put("reason", problem.reason().name())
                        .put("message", problem.message()));
        return out.toString();
    }

    /** Only the last change of a batch carries the resume token, because a watch cannot resume within a batch. */
    private static void appendChanges(StringBuilder out, List<WatchChange> changes, String token) {
        for (int i = 0; i < changes.size(); i++) {
            WatchChange change = changes.get(i);
            if (i == changes.size() - 1) {
                appendId(out, token);
            }
            Watched after = change.after();
            Watched before = change.before();
            ObjectNode json = keyed(change.key(), change.instance());
            if (after != null) {
                json.set("value", value(after));
            }
            if (before != null) {
                json.set("previous", value(before));
            }
            appendEvent(
                    out, after instanceof Watched.PoolThreshold ? "threshold" : after != null ? "put" : "delete", json);
        }
    }

    private static ObjectNode entry(Watched value) {
        ObjectNode json = keyed(value.key(), value.instance());
        json.set("value", value(value));
        return json;
    }

    private static ObjectNode keyed(String key, int instance) {
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("key", key);
        return instance == 0 ? json : json.put("instance", instance);
    }

    private static JsonNode value(Watched value) {
        if (value instanceof Watched.Allocated held) {
            ObjectNode json = ApiV1Json.allocation(held.view());
            for (AddressConflict conflict : held.conflicts()) {
                ObjectNode conflictJson = json.withArrayProperty("conflicts").addObject();
                putParty(conflictJson.putObject("holder"), conflict.holder());
                putParty(conflictJson.putObject("reporter"), conflict.reporter());
            }
            return json;
        } else if (value instanceof Watched.PoolConfig configured) {
            return ApiV1Json.pool(configured.pool());
        } else if (value instanceof Watched.PoolThreshold threshold) {
            return JsonNodeFactory.instance
                    .objectNode()
                    .put("crossed", threshold.crossed())
                    .put("allocated", threshold.allocated())
                    .put("size", threshold.size());
        } else if (value instanceof Watched.BoundBlock block) {
            return block.json();
        } else if (value instanceof Watched.PoolGroup grouped) {
            return CatalogueJson.group(grouped.group());
        }
        return ((Watched.Json) value).json();
    }

    private static void putParty(ObjectNode json, AddressConflict.Party party) {
        json.put("subscriber_id", party.subscriber()).put("bng", party.bng()).put("session_id", party.sessionId());
    }

    private static void appendId(StringBuilder out, String token) {
        if (!token.isEmpty()) {
            out.append("id: ").append(token).append('\n');
        }
    }

    private static void appendEvent(StringBuilder out, String name, JsonNode json) {
        out.append("event: ").append(name).append("\ndata: ").append(json).append("\n\n");
    }
}
