package io.nexus.server.transport.http.route;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.server.transport.http.json.OpenApiDocument;
import org.jspecify.annotations.Nullable;

/** Serves {@code GET /openapi.json}. The first request loads the document, so YAML parsing does not delay startup. */
public final class OpenApiRoutes {
    private final String version;
    /** Guarded by this. The tree is never modified after loading. */
    private @Nullable ObjectNode document;

    public OpenApiRoutes(String version) {
        this.version = version;
    }

    public void register(Routes routes) {
        routes.get("/openapi.json", exchange -> exchange.json(200, document()));
    }

    private synchronized ObjectNode document() {
        if (document == null) {
            document = OpenApiDocument.load(version);
        }
        return document;
    }
}
