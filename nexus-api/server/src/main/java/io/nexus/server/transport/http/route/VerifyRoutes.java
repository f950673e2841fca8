package io.nexus.server.transport.http.route;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.cluster.error.Problem;
import io.nexus.server.admin.verify.Verifications;
import io.nexus.server.admin.verify.Verifications.Progress;
import io.nexus.server.mapping.ProtoJson;
import org.jspecify.annotations.Nullable;

/**
 * Serves the equivalent of {@code nexus verify}. A verification can take minutes, so POST starts it and GET polls its
 * state.
 */
public final class VerifyRoutes {
    private static final String PATH = "/api/v1/verify";

    private final Verifications verifications;

    public VerifyRoutes(Verifications verifications) {
        this.verifications = verifications;
    }

    public void register(Routes routes) {
        routes.post(PATH, this::start);
        routes.get(PATH, exchange -> exchange.json(200, json(verifications.last())));
    }

    private void start(Exchange exchange) {
        verifications.start(exchange.optionalBody().integerList("segments", 0, Integer.MAX_VALUE));
        exchange.header("Location", PATH);
        exchange.json(202, json(verifications.last()));
    }

    private static ObjectNode json(@Nullable Progress last) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        if (last == null) {
            return json.put("state", "none");
        }
        Problem failure = last.failure();
        json.put("state", failure != null ? "failed" : last.report() != null ? "done" : "running");
        json.set("progress", ProtoJson.of(last.progress()));
        if (last.report() != null) {
            json.set("report", ProtoJson.of(last.report()));
        }
        if (failure != null) {
            json.put("error", failure.message()).put("reason", failure.reason().name());
        }
        return json;
    }
}
