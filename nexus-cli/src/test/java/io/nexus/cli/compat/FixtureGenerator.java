package io.nexus.cli.compat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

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
        generator.writeData();
        generator.recordAnswers();
        generator.recordSurface();
    }

    /** The orderly stop flushes the first part. The second part is only in the Raft logs when the node is killed. */
    private void writeData() throws IOException, InterruptedException {
        Files.createDirectories(fixtures.backup("full").getParent());
        Path data = work.resolve("original");
        NodePorts ports = NodePorts.free();
        Caller caller = new Caller(ports);
        Process node = serve(ports, data);
        try {
            caller.require("nexus status --wait 60");
            Workload.writeFirstPart(caller);
            caller.requireCommand("nexus backup", fixtures.backup("full"));
            node.destroy();
            node.waitFor();

            node = serve(ports, data);
            caller.require("nexus status --wait 60");
            Workload.writeSecondPart(caller);
            caller.requireCommand("nexus backup --since", fixtures.backup("full"), fixtures.backup("incremental"));
            caller.requireCommand("nexus export --to", fixtures.export());
        } finally {
            node.destroyForcibly().waitFor();
        }
        Archive.pack(data, fixtures.dataArchive());
    }

    private Process serve(NodePorts ports, Path data) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(launcher.toString(), "serve").inheritIO();
        builder.environment().putAll(ports.environment(data));
        return builder.start();
    }

    private void recordAnswers() throws IOException, InterruptedException {
        Files.createDirectories(fixtures.answers("data").getParent());
        Archive.unpack(fixtures.dataArchive(), work.resolve("data"));
        try (EmbeddedNode node = new EmbeddedNode(work.resolve("data"))) {
            Answers.record(node.caller(), Set.of(), fixtures.answers("data"));
        }
        for (String backup : new String[] {"full", "incremental"}) {
            try (EmbeddedNode node = new EmbeddedNode(work.resolve(backup))) {
                node.caller()
                        .requireCommand(
                                "nexus restore --conflicts", work.resolve("conflicts.csv"), fixtures.backup(backup));
                Answers.record(node.caller(), SET_BY_A_RESTORE, fixtures.answers(backup));
            }
        }
        try (EmbeddedNode node = new EmbeddedNode(work.resolve("export"))) {
            node.caller().requireCommand("nexus import --apply", fixtures.export());
            Answers.record(node.caller(), SET_BY_AN_IMPORT, fixtures.answers("export"));
        }
    }

    private void recordSurface() throws Exception {
        for (Map.Entry<String, Surface> surface :
                SurfaceProbe.describe(launcher, work.resolve("surface")).entrySet()) {
            surface.getValue().write(fixtures.surface(surface.getKey()));
        }
    }
}
