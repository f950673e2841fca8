package io.nexus.cli.local;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusStream;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.ReleaseRequest;
import io.nexus.api.v1.RenewRequest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Runs two embedded nodes for a few seconds and exercises the common paths, including elections and replication, so
 * that the JVM loads their classes into a class data sharing (CDS) archive. The nodes use loopback and a temporary
 * directory.
 */
public final class CdsTrainingRun {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String POOL = "rehearsal";
    private static final int NODES = 2;

    private CdsTrainingRun() {}

    /**
     * Runs the training workload.
     *
     * @throws IOException if a node does not start or respond
     */
    public static void run() throws IOException {
        Path dir = Files.createTempDirectory("nexus-rehearsal");
        try (ProxyTraining proxy = new ProxyTraining(dir, NODES)) {
            List<EmbeddedNode> nodes = EmbeddedNode.cluster(dir, NODES, proxy::environment);
            try {
                for (EmbeddedNode node : nodes) {
                    exerciseGrpc(node.grpc());
                    exerciseHttp("http://" + node.http());
                }
                ProfileTrainingLoad.run(nodes, proxy, ProfileTrainingLoad.usefulDuration());
            } finally {
                nodes.parallelStream()
                        .forEach(EmbeddedNode::close); // In parallel: each waits for a leadership transfer.
            }
        } finally {
            DataDirectories.remove(dir);
        }
    }

    private static void exerciseGrpc(String server) {
        try (NexusClient client = new NexusClient(List.of(server), TIMEOUT);
                NexusStream stream = client.stream()) {
            PoolSpec pool =
                    PoolSpec.newBuilder().setId(POOL).setCidr("100.64.0.0/24").build();
            client.createPool(CreatePoolRequest.newBuilder().setSpec(pool).build())
                    .join(); // Idempotent, so it also succeeds on the second node.
            for (int i = 0; i < 50; i++) {
                AllocateRequest request = AllocateRequest.newBuilder()
                        .setSubscriberId("s" + i)
                        .setPoolId(POOL)
                        .setTtlSeconds(3_600)
                        .build();
                String ip = (i % 2 == 0 ? client.allocate(request) : stream.allocate(request))
                        .join()
                        .getIp();
                LookupRequest bySubscriber =
                        LookupRequest.newBuilder().setSubscriberId("s" + i).build();
                client.lookupBySubscriber(bySubscriber).join();
                stream.lookupBySubscriber(bySubscriber).join();
                client.lookupByIp(LookupByIPRequest.newBuilder().setIp(ip).build())
                        .join();
            }
            client.renew(RenewRequest.newBuilder()
                            .setSubscriberId("s1")
                            .setPoolId(POOL)
                            .setTtlSeconds(7_200)
                            .build())
                    .join();
            client.release(ReleaseRequest.newBuilder()
                            .setSubscriberId("s1")
                            .setPoolId(POOL)
                            .build())
                    .join();
            client.listPools("").join();
            client.status().join();
            client.hashring().join();
        }
    }

    private static void exerciseHttp(String http) throws IOException {
        for (String path : List.of("/health", "/ready", "/metrics", "/cluster/status", "/lookup?subscriber_id=s2")) {
            try (var response = URI.create(http + path).toURL().openStream()) {
                response.readAllBytes();
            }
        }
    }
}
