package io.nexus.cli.system.nemesis;

import io.nexus.api.client.ClientSecurity;
import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.cli.system.HttpLookups;
import io.nexus.cli.system.lab.LabNode;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * Looks up one permanent subscriber on new gRPC and HTTP connections. A partitioned node can answer only if it completes
 * the handshake and checks the key without the other nodes. Not thread-safe.
 */
final class LookupProbe {
    private static final String SUBSCRIBER = "lookup-probe";
    private static final Duration TIMEOUT = Patience.ofSeconds(10);

    private final ClientSecurity security;
    private final String pool;
    private String ip = "";

    LookupProbe(ClientSecurity security, String pool) {
        this.security = security;
        this.pool = pool;
    }

    void allocate(NexusClient client) {
        ip = client.allocate(AllocateRequest.newBuilder()
                        .setSubscriberId(SUBSCRIBER)
                        .setPoolId(pool)
                        .build())
                .join()
                .getIp();
    }

    /** Returns a violation unless the node answers with the subscriber's address on both ports. */
    Optional<String> check(LabNode node) {
        ClientSettings settings =
                ClientSettings.only(List.of(node.grpcAddress()), TIMEOUT).withSecurity(security);
        try (NexusClient client = new NexusClient(settings)) {
            String grpc = client.lookupBySubscriber(LookupRequest.newBuilder()
                            .setSubscriberId(SUBSCRIBER)
                            .setPoolId(pool)
                            .build())
                    .join()
                    .toString();
            String http = new HttpLookups(security, TIMEOUT)
                    .get(node.process().httpAddress(), SUBSCRIBER)
                    .body();
            String quoted = '"' + ip + '"';
            return grpc.contains(quoted) && http.contains(quoted)
                    ? Optional.empty()
                    : Optional.of(node.name() + " does not answer with " + ip + ". gRPC: " + grpc + " HTTP: " + http);
        } catch (CompletionException | UncheckedIOException e) {
            return Optional.of(node.name() + " serves no lookup during the fault: " + e.getCause());
        }
    }
}
