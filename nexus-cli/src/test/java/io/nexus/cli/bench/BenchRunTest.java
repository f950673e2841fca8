package io.nexus.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.ClientSecurity;
import io.nexus.api.client.NexusClient;
import io.nexus.cli.bench.load.LoadModel;
import io.nexus.cli.bench.load.LoadResult;
import io.nexus.cli.bench.report.BenchReport;
import io.nexus.cli.bench.workload.ProgressListener;
import io.nexus.cli.bench.workload.WorkloadPlan;
import io.nexus.cli.command.bench.CallMode;
import io.nexus.cli.command.bench.Workloads;
import io.nexus.cli.local.EmbeddedNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Small runs of the workloads against a real node in this JVM. */
@Tag("release")
class BenchRunTest {
    private static final int SUBSCRIBERS = 40;

    @TempDir
    static Path dir;

    private static EmbeddedNode node;
    private static String server;

    private static final ProgressListener NOBODY = new ProgressListener() {
        @Override
        public void step(String what) {}

        @Override
        public void tick(String what, LoadResult.Tick tick, long done, long failed) {}
    };

    @BeforeAll
    static void start() throws IOException {
        node = new EmbeddedNode(dir);
        server = node.grpc();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static WorkloadPlan plan(LoadModel pace, long count, int pools) {
        return plan(CallMode.unary, pace, count, pools);
    }

    private static WorkloadPlan plan(CallMode carriage, LoadModel pace, long count, int pools) {
        return plan("any", carriage, pace, count, pools);
    }

    private static WorkloadPlan plan(String target, CallMode carriage, LoadModel pace, long count, int pools) {
        return new WorkloadPlan(
                target,
                carriage,
                pace,
                Duration.ofSeconds(60),
                Duration.ZERO,
                count,
                pools,
                SUBSCRIBERS,
                Duration.ofSeconds(20),
                "",
                0,
                0);
    }

    private static BenchReport run(Workloads workload, WorkloadPlan plan) throws InterruptedException {
        return new BenchRun(workload, plan, List.of(server), ClientSecurity.plaintext(), 1, false, true)
                .run(NOBODY, null);
    }

    @ParameterizedTest
    @EnumSource(names = {"ALLOCATE", "RENEW", "CHURN", "LOOKUP", "MIXED", "STORM", "WHOHAD"})
    void workload_isAnsweredVerifiedAndCleanedUpAfter(Workloads workload) throws InterruptedException {
        BenchReport report = run(workload, plan(new LoadModel.Closed(8), 60, 2));
        assertThat(report.phases()).isNotEmpty().allSatisfy(phase -> {
            assertThat(phase.result().succeeded()).isPositive();
            assertThat(phase.result().failures()).as(phase.name()).isEmpty();
        });
        assertThat(report.verification().responses()).isPositive();
        assertThat(report.verification().firstViolations()).isEmpty();
        assertThat(report.notes())
                .noneMatch(note -> note.contains("subscribers reconnected")); // others are of the machine
        assertThat(pools()).isEmpty();
        assertThat(report.phases().get(0).cpuSeconds()).containsKeys("n1", "client");
    }

    @ParameterizedTest
    @EnumSource(names = {"ALLOCATE", "CHURN", "LOOKUP"})
    void streamedCalls_areAnsweredAndVerifiedAlike(Workloads workload) throws InterruptedException {
        BenchReport report = run(workload, plan(CallMode.streamed, new LoadModel.Closed(32), 500, 2));
        assertThat(report.phases()).isNotEmpty().allSatisfy(phase -> {
            assertThat(phase.result().succeeded()).isPositive();
            assertThat(phase.result().failures()).as(phase.name()).isEmpty();
        });
        assertThat(report.verification().firstViolations()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void callsOfTheClientLibrary_areAnsweredAndVerifiedAlike(CallMode carriage) throws InterruptedException {
        for (Workloads workload : List.of(Workloads.CHURN, Workloads.LOOKUP, Workloads.WHOHAD)) {
            BenchReport report = run(workload, plan("client", carriage, new LoadModel.Closed(32), 500, 2));
            assertThat(report.phases()).isNotEmpty().allSatisfy(phase -> {
                assertThat(phase.result().succeeded()).isPositive();
                assertThat(phase.result().failures()).as(phase.name()).isEmpty();
            });
            assertThat(report.verification().firstViolations()).isEmpty();
        }
    }

    @Test
    void scale_measuresBothSizes() throws InterruptedException {
        BenchReport report = run(Workloads.SCALE, plan(new LoadModel.Closed(8), 60, 2));
        assertThat(report.phases())
                .hasSize(6)
                .allSatisfy(phase -> assertThat(phase.result().succeeded()).isEqualTo(60));
        assertThat(report.figures())
                .extracting(BenchReport.Figure::name)
                .contains("resident memory, all", "store on disk, a tenth", "allocation rate kept");
        assertThat(report.verification().firstViolations()).isEmpty();
        assertThat(pools()).isEmpty();
    }

    @Test
    void sync_seesEveryFollowedWrite() throws InterruptedException {
        BenchReport report = run(Workloads.SYNC, plan(new LoadModel.Open(50, 64), 50, 1));
        assertThat(report.visibility()).singleElement().satisfies(row -> {
            assertThat(row.role()).isEqualTo("owner");
            assertThat(row.samples()).isEqualTo(25);
            assertThat(row.missing()).isZero();
        });
    }

    @Test
    void nearlyFull_measuresEachLevelAndTheRefusals() throws InterruptedException {
        BenchReport report = run(Workloads.NEARLY_FULL, plan(new LoadModel.Closed(8), 60, 1));
        assertThat(report.phases())
                .extracting(BenchReport.Phase::name)
                .containsExactly("10.0 % full", "50.0 % full", "90.0 % full", "99.0 % full", "99.9 % full", "full");
        assertThat(report.phases().get(5).result().succeeded()).isEqualTo(60);
        assertThat(report.verification().firstViolations()).isEmpty();
    }

    private static List<String> pools() {
        try (NexusClient client = new NexusClient(List.of(server), Duration.ofSeconds(10))) {
            return client.listPools("").join().getPoolsList().stream()
                    .map(pool -> pool.getSpec().getId())
                    .toList();
        }
    }
}
