package io.nexus.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.bench.workload.WorkloadPlan;
import io.nexus.cli.command.bench.BenchCommand;
import io.nexus.cli.command.bench.Workloads;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class BenchCommandTest {
    @Test
    void storm_lastsUntilAllAreBack_unlessToldOtherwise() {
        assertThat(duration(Workloads.STORM)).isGreaterThanOrEqualTo(Duration.ofMinutes(10));
        assertThat(duration(Workloads.ALLOCATE)).isEqualTo(Duration.ofSeconds(10));
        assertThat(duration(Workloads.STORM, "--duration", "2.5")).isEqualTo(Duration.ofMillis(2_500));
    }

    private static Duration duration(Workloads workload, String... options) {
        BenchCommand command = new BenchCommand();
        new CommandLine(command).parseArgs(options);
        return WorkloadPlan.of(workload, command).duration();
    }
}
