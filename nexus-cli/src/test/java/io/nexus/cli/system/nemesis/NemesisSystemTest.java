package io.nexus.cli.system.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.system.lab.Trees;
import io.nexus.cli.system.nemesis.Nemesis.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Real nodes under load and every fault there is. {@code -Dseed=N} draws the same faults again, and
 * {@code -Dnexus.nemesis.minutes=60} goes on for an hour: see docs/development/testing.md#fault-injection.
 *
 * <p>The gate passes {@code -DexcludedGroups=release}, which runs six fixed faults on three nodes: a torn power cut of all nodes, a
 * leader's stalled disk, a kill, a pause, a full disk, and a join and leave.
 *
 * <p>The release run sets {@code minutes=0}, so elapsed time selects none of its faults. The soak adds one pair for each two layers. A
 * fault's layer is what it disturbs: membership, a process, the network, a disk or a clock. That gives nine pairs, because a disk fault
 * controls its node's process and so excludes a process fault. {@code FaultCoverageTest} checks these plans. The soak also injects random
 * faults and pairs, under more load and with 12 segments instead of three.
 */
@SuppressWarnings("try")
class NemesisSystemTest {
    /** False: the run skips the round in which each fault comes alone, and starts with the pairs. */
    private static final boolean EVERY_FAULT = Boolean.parseBoolean(System.getProperty("nexus.nemesis.all", "true"));

    /** True: the run adds a round that has one pair of faults for each two layers. */
    private static final boolean PAIRS = Boolean.getBoolean("nexus.nemesis.pairs");

    private static final List<String> GATE_FAULTS = List.of(
            "torn power cut of all",
            "stalled disk of a leader",
            "kill -9",
            "pause",
            "partition: bridge",
            "disk full",
            "a node joins, one leaves");

    /** The nemesis spreads a fixed number of calls over this time. At 100 calls a second, a node has CPU time to start. */
    private static final long GATE_PACE_SECONDS = 4_000;

    private interface Schedule {
        void run(Nemesis nemesis, Report report) throws Exception;
    }

    @Test
    void promises_holdUnderTheFaultsOfTheGate() throws Exception {
        Settings given = Settings.ofProperties();
        check(
                new Settings(3, 3, GATE_PACE_SECONDS, given.seed(), given.launcher(), given.secure()),
                (nemesis, report) -> {
                    for (Fault fault : nemesis.possible(
                            GATE_FAULTS.stream().map(NemesisSystemTest::named).toList())) {
                        nemesis.step(List.of(fault));
                    }
                });
    }

    @Test
    @Tag("release")
    void promises_holdUnderEveryFault() throws Exception {
        check(Settings.ofProperties(), NemesisSystemTest::run);
    }

    /** A fault after which the product does not do what it must ends the run; what was recorded is checked all the same. */
    private static void check(Settings settings, Schedule schedule) throws Exception {
        Report report = new Report();
        Path dir = Files.createTempDirectory("nexus-nemesis");
        try (Nemesis nemesis = new Nemesis(dir, settings, report)) {
            try {
                schedule.run(nemesis, report);
                nemesis.finish();
            } catch (AssertionError | RuntimeException e) {
                report.violation(e.toString());
                nemesis.checkHistory();
            }
        } finally {
            report.write(Path.of("target", "nemesis-report.md"));
        }
        assertThat(report.violations())
                .as("seed %d; logs are in %s", settings.seed(), dir)
                .isEmpty();
        assertThat(report.steps()).isPositive();
        Trees.delete(dir);
    }

    private static void run(Nemesis nemesis, Report report) throws Exception {
        long until = System.nanoTime() + Duration.ofMinutes(Settings.MINUTES).toNanos();
        Fault companion = companion();
        if (companion != null && nemesis.possible(List.of(companion)).isEmpty()) {
            throw new IllegalArgumentException("not possible here: " + companion.name());
        }
        Plan plan = new Plan(nemesis.possible(chosen()), companion, nemesis.random());
        plan.leftOut().forEach(fault -> report.leftOut(fault, "cannot come with the companion"));
        if (!EVERY_FAULT) {
            plan.skipFirstRound();
        }
        if (PAIRS) {
            plan.addPairsOfLayers();
        }
        while (plan.unfinished() || System.nanoTime() - until < 0) {
            nemesis.step(plan.next());
        }
    }

    private static Fault named(String name) {
        return all().stream()
                .filter(fault -> fault.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no fault is named " + name));
    }

    /** {@code -Dnexus.nemesis.only="pause|stalled"} keeps the faults in whose name the regular expression finds a match. */
    private static List<Fault> chosen() {
        Pattern only = Pattern.compile(System.getProperty("nexus.nemesis.only", ""));
        return all().stream().filter(fault -> only.matcher(fault.name()).find()).toList();
    }

    /** {@code -Dnexus.nemesis.with="a node joins"}: the first fault whose name contains it comes with every other one. */
    private static @Nullable Fault companion() {
        String with = System.getProperty("nexus.nemesis.with", "");
        return with.isEmpty()
                ? null
                : all().stream()
                        .filter(fault -> fault.name().contains(with))
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException("no fault is named " + with));
    }

    static List<Fault> all() {
        List<Fault> all = new ArrayList<>();
        all.addAll(ProcessFaults.all());
        all.addAll(NetworkFaults.all());
        all.addAll(DiskFaults.all());
        all.addAll(TornWriteFaults.all());
        all.addAll(ZeroedSectorFaults.all());
        all.addAll(StalledDiskFaults.all());
        all.addAll(SlowDiskFaults.all());
        all.addAll(MinorityFaults.all());
        all.addAll(ClockFaults.all());
        all.addAll(MembershipFaults.all());
        return all;
    }
}
