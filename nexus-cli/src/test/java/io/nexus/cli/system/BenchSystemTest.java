package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.cli.NexusCommand;
import io.nexus.cli.bench.baseline.Baseline;
import io.nexus.cli.bench.baseline.Ratio;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The bench with nodes of its own: real processes, started, killed and cleaned up after. */
@Tag("release")
class BenchSystemTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... args) {
        return NexusCommand.commandLine(args)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(args);
    }

    @Test
    void catchup_killsANodeAndWatchesItReturn(@TempDir Path dir) throws IOException {
        int code = run(
                "bench",
                "catchup",
                "--cluster",
                "3",
                "--base-port",
                Integer.toString(FreePorts.base()),
                "--dir",
                dir.resolve("nodes").toString(),
                "--subscribers",
                "300",
                "--output",
                "json");
        assertThat(code).as(err.toString()).isZero();
        JsonNode report = new ObjectMapper().readTree(out.toString());
        assertThat(report.at("/verified/answers").asLong()).isEqualTo(300);
        assertThat(report.at("/figures"))
                .hasSize(4)
                .allSatisfy(
                        figure -> assertThat(figure.path("value").asDouble()).isPositive());
        assertThat(dir.resolve("nodes")).doesNotExist();
    }

    @Test
    void keepLeases_comparesRenewalsWithTables() throws IOException {
        String command = "bench keep-leases --subscribers 3000 --bngs 3 --warmup 0 --duration 1 --timeout 30";
        assertThat(run(command.split(" "))).isEqualTo(2);
        assertThat(err.toString()).contains("requires --cluster");

        int code = run((command + " --output json --cluster 1 --base-port " + FreePorts.base()).split(" "));
        assertThat(code).as(err.toString()).isZero();
        assertThat(new ObjectMapper().readTree(out.toString()).at("/figures").findValuesAsText("name"))
                .contains("table of 300", "table of 30", "synchronizing / renewing", "log entries per round of calls");
    }

    @Test
    void targets_measuresEveryTarget() throws IOException {
        String command =
                "bench targets --subscribers 100 --count 2000 --pools 2 --calls streamed --warmup 1 --duration 0.3";
        int code =
                run((command + " --timeout 30 --output json --cluster 3 --base-port " + FreePorts.base()).split(" "));

        assertThat(code).as(err.toString()).isZero();
        assertThat(new ObjectMapper().readTree(out.toString()).at("/phases").findValuesAsText("name"))
                .contains("leader", "forwarded", "sync", "found", "not found");
    }

    @Test
    void sync_withFewerVotersThanNodes_measuresAReadReplica() throws IOException {
        String command = "bench sync --voters 1 --rate 50 --warmup 1 --duration 1 --timeout 30";
        assertThat(run(command.split(" "))).isEqualTo(2);
        assertThat(err.toString()).contains("--voters requires --cluster");

        int code = run((command + " --cluster 2 --segments 1 --base-port " + FreePorts.base()).split(" "));
        assertThat(code).as(err.toString()).isZero();
        assertThat(out.toString()).contains("read replica");
    }

    @Test
    void peers_measuresTheEchoAndNexus(@TempDir Path dir) throws IOException {
        Path json = dir.resolve("peers.json");
        int code = run(
                "bench",
                "peers",
                "--systems",
                "echo,nexus",
                "--warmup",
                "1",
                "--duration",
                "1",
                "--rounds",
                "3",
                "--addresses",
                "10000",
                "--pools",
                "2",
                "--base-port",
                Integer.toString(FreePorts.base()),
                "--json",
                json.toString());
        assertThat(code).as(err.toString()).isZero();
        JsonNode systems = new ObjectMapper().readTree(Files.readString(json)).at("/systems");
        assertThat(systems).hasSize(2).allSatisfy(system -> {
            assertThat(system.at("/allocate/succeeded").asLong()).isPositive();
            assertThat(system.at("/lookup/succeeded").asLong()).isPositive();
            assertThat(system.at("/allocate/server_cpu_us").asDouble()).isPositive();
        });
        assertThat(out.toString()).contains("grpc-java echo", "3 copies, fsync");
    }

    @Test
    void check_measuresEveryRatio(@TempDir Path dir) throws IOException {
        Path baseline = dir.resolve("baseline.json");
        int code = run(
                "bench",
                "check",
                "--quick",
                "--write",
                "--baseline",
                baseline.toString(),
                "--base-port",
                Integer.toString(FreePorts.base()));
        assertThat(code).as(err.toString()).isZero();
        assertThat(Baseline.read(baseline).ratios())
                .containsOnlyKeys(Ratio.all())
                .allSatisfy((ratio, measured) ->
                        assertThat(measured.value()).as(ratio.name()).isPositive());
    }
}
