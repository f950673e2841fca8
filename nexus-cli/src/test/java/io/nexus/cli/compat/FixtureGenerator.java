package io.nexus.cli.compat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.api.v1.UsageSample;
import io.nexus.cli.system.lab.SharedClock;
import io.nexus.server.service.usage.UsageFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Writes the fixtures of a release. {@code scripts/pin-release} runs it with the release's jars on the class path. */
public final class FixtureGenerator {
    /** A restore or an import goes into a new cluster, whose node has a new id. It also pauses the blocks. */
    private static final Set<String> SET_BY_A_RESTORE =
            Set.of("node_id", "answered_by", "version", "revision", "until", "blocks_paused_until");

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
            "until",
            "blocks_paused_until",
            "revision",
            "csv");

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration AGE = Duration.ofDays(10);
    private static final Duration CLOCK_STEP = Duration.ofSeconds(20);
    private static final int POOLS_MAX = 100;

    /**
     * The node writes the data ten days in the past. The node that records the answers therefore continues from the time
     * of the last write, as does the node of every later test run. The full hour keeps the recent answers in the hour
     * of the last usage sample.
     */
    private final Instant firstPartTime = Instant.now().minus(AGE).truncatedTo(ChronoUnit.HOURS);

    private final Instant secondPartTime = firstPartTime.plus(Duration.ofHours(1));
    private final SyncWorkload bngs = new SyncWorkload();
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
        generator.writeFiles();
        List<String> tokenRequests = generator.writeData();
        generator.writeIncidents();
        generator.recordAnswers(tokenRequests);
        generator.recordRecentAnswers();
        generator.recordSurface();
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
        try (ShiftedNode node = new ShiftedNode(launcher, data, ports, firstPartTime)) {
            Workload.writeFirstPart(caller);
            bngs.writeFirstPart(caller);
            TableTimerWorkload.write(caller);
            security.create(caller);
            awaitUsageSample(data, firstPartTime);
            caller.requireCommand("nexus backup", fixtures.backup("full"));
            node.stop();
        }
        try (ShiftedNode node = new ShiftedNode(launcher, data, ports, secondPartTime)) {
            stepClock(node);
            Workload.writeSecondPart(caller);
            bngs.writeSecondPart(caller);
            PoolGrowthWorkload.write(caller);
            awaitUsageSample(data, secondPartTime);
            await().atMost(TIMEOUT)
                    .until(() ->
                            Files.readString(data.resolve("events"), ISO_8859_1).contains("ADDRESS_CONFLICT"));
            caller.requireCommand("nexus backup --since", fixtures.backup("full"), fixtures.backup("incremental"));
            export(node, ports);
            // The tokens come last, because a backup writes its time to the meta group.
            tokenRequests = TokenRequests.issue(caller, ports, bngs);
        }
        Archive.pack(data, fixtures.dataArchive());
        Archive.pack(security.directory(), fixtures.securityArchive());
        return tokenRequests;
    }

    /** Moves the lease clock forward, so that the next entry of each segment's log has a {@code SkipTime} command. */
    private void stepClock(ShiftedNode node) {
        node.advanceClock(CLOCK_STEP);
        String confirm = "nexus clock confirm " + LocalDate.ofInstant(secondPartTime, ZoneOffset.UTC);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(node.caller().require(confirm)).contains("moved forward"));
    }

    private void writeIncidents() throws IOException, InterruptedException {
        IncidentFiles files = new IncidentFiles(Files.createDirectory(work.resolve("incidents")));
        Path data = work.resolve("before-incidents");
        try (ShiftedNode node = new ShiftedNode(launcher, data, NodePorts.free(), firstPartTime.minus(AGE))) {
            IncidentWorkload.prepare(node.caller());
            node.stop();
            Files.move(data, files.data());
            node.clock().jump(AGE.negated());
            run(
                    node.clock(),
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-cp",
                    System.getProperty("java.class.path"),
                    IncidentWorkload.class.getName(),
                    files.directory().toString());
        }
        Archive.pack(files.directory(), fixtures.incidentArchive());
    }

    /** The command needs the node's clock, because it extends the overdue leases of silent BNGs from its own time. */
    private void export(ShiftedNode node, NodePorts ports) throws IOException, InterruptedException {
        run(
                node.clock(),
                launcher.toString(),
                "export",
                "--server=" + ports.grpc(),
                "--timeout=60",
                "--to=" + fixtures.export());
    }

    private static void run(SharedClock clock, String... words) throws IOException, InterruptedException {
        ProcessBuilder command = new ProcessBuilder(words);
        command.environment().putAll(clock.environment());
        if (command.inheritIO().start().waitFor() != 0) {
            throw new IOException(String.join(" ", words) + " failed");
        }
    }

    /** Waits until {@code usage/} has the hour's sample of the pool whose history the recent answers show. */
    private static void awaitUsageSample(Path data, Instant hour) {
        UsageFiles files = new UsageFiles(data.resolve("usage"));
        await().atMost(TIMEOUT).pollInterval(Duration.ofSeconds(1)).until(() -> {
            List<UsageSample> samples = new ArrayList<>();
            for (int instance = 1; instance <= POOLS_MAX; instance++) {
                samples.addAll(files.read("quiet", instance, hour));
            }
            return samples.stream()
                    .anyMatch(sample -> sample.getTime() == hour.getEpochSecond() && sample.getAllocated() > 0);
        });
    }

    private void writeFiles() throws IOException, ReflectiveOperationException {
        Files.copy(launcher.resolveSibling("../systemd/nexus.service"), fixtures.unit());
        Files.copy(launcher.resolveSibling("../systemd/nexus-backup.service"), fixtures.backupUnit());
        Files.copy(launcher.resolveSibling("../conf/routing/nexus-blocks"), fixtures.routingScript());

        RowFormats.readable().write(fixtures.rowFormats());
        RadiusSettingsFiles radius = new RadiusSettingsFiles(work.resolve("radius"));
        radius.create();
        radius.describe().write(fixtures.radiusSettings());
        Archive.pack(radius.directory(), fixtures.radiusArchive());

        MarkerFiles markers = new MarkerFiles(work.resolve("markers"));
        markers.create();
        Archive.pack(markers.directory(), fixtures.markerArchive());

        RepairFiles repair = new RepairFiles(work.resolve("repair"));
        repair.create();
        Archive.pack(repair.directory(), fixtures.repairArchive());
    }

    private void recordRecentAnswers() throws IOException, InterruptedException {
        Instant time = secondPartTime.plus(Duration.ofMinutes(10));
        Files.writeString(fixtures.recentTime(), time + "\n");
        Archive.unpack(fixtures.dataArchive(), work.resolve("recent"));
        try (ShiftedNode node = new ShiftedNode(launcher, work.resolve("recent"), NodePorts.free(), time)) {
            Answers.record(node.caller(), Workload.RECENT_QUESTIONS, Set.of(), fixtures.answers("recent"));
        }
    }

    private void recordAnswers(List<String> tokenRequests) throws IOException, InterruptedException {
        Files.createDirectories(fixtures.answers("data").getParent());
        Archive.unpack(fixtures.dataArchive(), work.resolve("data"));
        try (EmbeddedNode node = EmbeddedNode.single(work.resolve("data"))) {
            node.awaitUnconfirmedClock();
            Answers.record(node.caller(), questions(tokenRequests), Set.of(), fixtures.answers("data"));
            assertThat(fixtures.answers("data"))
                    .content()
                    .as("a watch that resumes")
                    .doesNotContain("\"resync\"");
        }
        for (String backup : new String[] {"full", "incremental"}) {
            try (EmbeddedNode node = EmbeddedNode.single(work.resolve(backup))) {
                node.restoreAndResume(fixtures.backup(backup), work.resolve("conflicts.csv"));
                Answers.record(node.caller(), questions(List.of()), SET_BY_A_RESTORE, fixtures.answers(backup));
            }
        }
        try (EmbeddedNode node = EmbeddedNode.single(work.resolve("export"))) {
            node.caller().requireCommand("nexus import --apply", fixtures.export());
            Answers.record(node.caller(), questions(List.of()), SET_BY_AN_IMPORT, fixtures.answers("export"));
        }
    }

    /** The BNGs send their new tables last, because a new table makes the token of the open one invalid. */
    private List<String> questions(List<String> tokenRequests) {
        return Stream.of(
                        Workload.questions(), tokenRequests, bngs.questionsWithTables(), PoolGrowthWorkload.NEXT_WRITES)
                .flatMap(List::stream)
                .toList();
    }

    private void recordSurface() throws Exception {
        for (Map.Entry<String, Surface> surface :
                SurfaceProbe.describe(launcher, work.resolve("surface")).entrySet()) {
            surface.getValue().write(fixtures.surface(surface.getKey()));
        }
    }
}
