package io.nexus.cli.compat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Writes the fixtures of a release. {@code scripts/pin-release} runs it with the release's jars on the class path. */
public final class FixtureGenerator {
    /** A restore or an import goes into a new cluster, whose node has a new id. */
    private static final Set<String> SET_BY_A_RESTORE = Set.of("node_id", "answered_by", "version");

    /** An import allocates each address again, so all times are new. */
    private static final Set<String> SET_BY_AN_IMPORT = Set.of(
            "node_id",
            "answered_by",
            "allocated_at",
            "last_renewed",
            "expires_at",
            "timestamp",
            "ttl",
            "from",
            "reserved_from",
            "since_ms",
            "until_ms",
            "csv");

    private final Fixtures fixtures;
    private final Path launcher;
    private final Path work;

    private FixtureGenerator(Fixtures fixtures, Path launcher, Path work) {
        this.fixtures = fixtures;
        this.launcher = launcher;
        this.work = work;
    }

    /** Takes three arguments: the fixture directory, the release's {@code bin/nexus}, and an empty work directory. */
    public static void main(String[] args) throws Exception {
        FixtureGenerator generator =
                new FixtureGenerator(new Fixtures(Path.of(args[0])), Path.of(args[1]), Path.of(args[2]));
        List<String> tokenRequests = generator.writeData();
        generator.recordAnswers(tokenRequests);
        generator.recordSurface();
        Files.copy(generator.launcher.resolveSibling("../systemd/nexus.service"), generator.fixtures.unit());
    }

    /**
     * The orderly stop flushes the first part. The second part is only in the logs when the node is killed.
     *
     * @return requests with tokens that are valid for the data directory
     */
    private List<String> writeData() throws IOException, InterruptedException {
        Files.createDirectories(fixtures.backup("full").getParent());
        Path data = work.resolve("original");
        NodePorts ports = NodePorts.free();
        Caller caller = new Caller(ports);
        SecurityFiles security = new SecurityFiles(work.resolve("security"));
        List<String> tokenRequests;
        Process node = serve(ports, data);
        try {
            caller.require("nexus status --wait 60");
            Workload.writeFirstPart(caller);
            security.create(caller);
            caller.requireCommand("nexus backup", fixtures.backup("full"));
            node.destroy();
            node.waitFor();

            node = serve(ports, data);
            caller.require("nexus status --wait 60");
            Workload.writeSecondPart(caller);
            tokenRequests = TokenRequests.issue(caller, ports);
            caller.requireCommand("nexus backup --since", fixtures.backup("full"), fixtures.backup("incremental"));
            caller.requireCommand("nexus export --to", fixtures.export());
        } finally {
            node.destroyForcibly().waitFor();
        }
        Archive.pack(data, fixtures.dataArchive());
        Archive.pack(security.directory(), fixtures.securityArchive());
        return tokenRequests;
    }

    private Process serve(NodePorts ports, Path data) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(launcher.toString(), "serve").inheritIO();
        builder.environment().putAll(ports.environment(data));
        return builder.start();
    }

    private void recordAnswers(List<String> tokenRequests) throws IOException, InterruptedException {
        Files.createDirectories(fixtures.answers("data").getParent());
        Archive.unpack(fixtures.dataArchive(), work.resolve("data"));
        try (EmbeddedNode node = EmbeddedNode.single(work.resolve("data"))) {
            List<String> requests = Stream.concat(Workload.questions().stream(), tokenRequests.stream())
                    .toList();
            Answers.record(node.caller(), requests, Set.of(), fixtures.answers("data"));
        }
        for (String backup : new String[] {"full", "incremental"}) {
            try (EmbeddedNode node = EmbeddedNode.single(work.resolve(backup))) {
                node.caller()
                        .requireCommand(
                                "nexus restore --conflicts", work.resolve("conflicts.csv"), fixtures.backup(backup));
                Answers.record(node.caller(), Workload.questions(), SET_BY_A_RESTORE, fixtures.answers(backup));
            }
        }
        try (EmbeddedNode node = EmbeddedNode.single(work.resolve("export"))) {
            node.caller().requireCommand("nexus import --apply", fixtures.export());
            Answers.record(node.caller(), Workload.questions(), SET_BY_AN_IMPORT, fixtures.answers("export"));
        }
    }

    private void recordSurface() throws Exception {
        for (Map.Entry<String, Surface> surface :
                SurfaceProbe.describe(launcher, work.resolve("surface")).entrySet()) {
            surface.getValue().write(fixtures.surface(surface.getKey()));
        }
    }
}
