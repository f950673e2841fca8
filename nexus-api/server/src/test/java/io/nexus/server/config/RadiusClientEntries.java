package io.nexus.server.config;

import io.nexus.statemachine.model.Prefix;
import java.util.List;

/** Creates a {@link RadiusClient} with defaults for the values that most tests do not vary. */
public final class RadiusClientEntries {
    private RadiusClientEntries() {}

    public static RadiusClient of(
            String name,
            List<Prefix> networks,
            SharedSecret secret,
            RadiusClient.Mode mode,
            List<RadiusClient.Upstream> upstreams,
            List<String> pools,
            String space,
            String subscriberId,
            String credential,
            boolean unsignedClients,
            boolean unsignedUpstreams,
            int disconnectPort) {
        return new RadiusClient(
                name,
                networks,
                secret,
                mode,
                upstreams,
                pools,
                space,
                subscriberId,
                credential,
                unsignedClients,
                unsignedUpstreams,
                disconnectPort,
                InterimInterval.AUTO,
                false,
                ReplyRules.DEFAULT,
                RadiusClient.SecretOverrides.NONE,
                RadiusClient.Forwarding.DEFAULT);
    }
}
