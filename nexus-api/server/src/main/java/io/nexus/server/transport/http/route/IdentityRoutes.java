package io.nexus.server.transport.http.route;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nexus.server.access.Permission;
import io.nexus.statemachine.model.Credential;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Serves {@code GET /api/v1/whoami}, which tells a caller how this node identifies it and what it may do. */
public final class IdentityRoutes {
    public void register(Routes routes) {
        routes.get("/api/v1/whoami", exchange -> exchange.json(200, identity(exchange.credential())));
    }

    /** An admitted caller without a credential may do everything, because the node does not require authentication. */
    private static ObjectNode identity(@Nullable Credential credential) {
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("authenticated", credential != null);
        if (credential != null) {
            json.put("name", credential.name())
                    .put("kind", credential.kind().name().toLowerCase(Locale.ROOT))
                    .put("role", credential.role().text());
            Credential.Limits limits = credential.limits();
            if (!limits.gateway().isEmpty()) {
                json.put("gateway_id", limits.gateway());
            }
            if (!limits.isUnlimited()) {
                ObjectNode scope = json.putObject("scope");
                limits.pools().forEach(scope.putArray("pools")::add);
                limits.spaces().forEach(scope.putArray("spaces")::add);
                limits.isps().forEach(scope.putArray("isps")::add);
            }
        }
        ArrayNode permissions = json.putArray("permissions");
        for (Permission permission : Permission.values()) {
            if (permission != Permission.PUBLIC && permission.isGrantedTo(credential)) {
                permissions.add(permission.name().toLowerCase(Locale.ROOT));
            }
        }
        return json;
    }
}
