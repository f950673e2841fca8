package io.nexus.cli.compat;

import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** Describes the stable interface of the build on the class path. */
final class SurfaceProbe {
    private SurfaceProbe() {}

    /** Runs a node in the work directory, because routes, metric labels and file formats are read from a live node. */
    static Map<String, Surface> describe(Path launcher, Path work) throws Exception {
        Path data = work.resolve("data");
        Path backup = work.resolve("backup");
        try (EmbeddedNode node = EmbeddedNode.single(data)) {
            Caller caller = node.caller();
            Workload.writeFirstPart(caller);
            Workload.writeSecondPart(caller);
            caller.send("POST /allocate {\"subscriber_id\":\"ann\",\"pool_id\":\"unknown\"}");
            caller.requireCommand("nexus backup", backup);
            // The gauges of the BNGs appear with the node's next periodic check.
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> caller.require("GET /metrics").contains("\nnexus_bng_leases{"));
            return Map.ofEntries(
                    Map.entry("protobuf", ProtobufSurface.publicApi()),
                    Map.entry("peer-protocol", ProtobufSurface.peerProtocol()),
                    Map.entry("http", HttpSurface.of(caller.require("GET /openapi.json"))),
                    Map.entry("cli", CliSurface.commands()),
                    Map.entry("configuration", CliSurface.configuration(launcher)),
                    Map.entry("metrics", MetricSurface.of(caller.require("GET /metrics"))),
                    Map.entry("errors", EnumSurface.errorReasons()),
                    Map.entry("enums", EnumSurface.storedEnums()),
                    Map.entry("radius", RadiusSurface.describe()),
                    Map.entry("node-json", JsonFileSurface.of(data.resolve("node.json"))),
                    Map.entry("backup-manifest", JsonFileSurface.of(backup.resolve("manifest.json"))));
        }
    }
}
