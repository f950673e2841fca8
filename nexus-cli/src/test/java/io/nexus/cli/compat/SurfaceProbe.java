package io.nexus.cli.compat;

import java.nio.file.Path;
import java.util.Map;

/** Describes the stable interface of the build on the class path. */
final class SurfaceProbe {
    private SurfaceProbe() {}

    /** Runs a node in the work directory, because routes, metric labels and file formats are read from a live node. */
    static Map<String, Surface> describe(Path launcher, Path work) throws Exception {
        Path data = work.resolve("data");
        Path backup = work.resolve("backup");
        try (EmbeddedNode node = new EmbeddedNode(data)) {
            Caller caller = node.caller();
            Workload.writeFirstPart(caller);
            Workload.writeSecondPart(caller);
            caller.send("POST /allocate {\"subscriber_id\":\"ann\",\"pool_id\":\"unknown\"}");
            caller.requireCommand("nexus backup", backup);
            return Map.of(
                    "protobuf", ProtobufSurface.publicApi(),
                    "peer-protocol", ProtobufSurface.peerProtocol(),
                    "http", HttpSurface.of(caller.require("GET /openapi.json")),
                    "cli", CliSurface.commands(),
                    "configuration", CliSurface.configuration(launcher),
                    "metrics", MetricSurface.of(caller.require("GET /metrics")),
                    "errors", EnumSurface.errorReasons(),
                    "enums", EnumSurface.storedEnums(),
                    "node-json", JsonFileSurface.of(data.resolve("node.json")),
                    "backup-manifest", JsonFileSurface.of(backup.resolve("manifest.json")));
        }
    }
}
