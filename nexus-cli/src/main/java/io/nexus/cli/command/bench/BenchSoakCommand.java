package io.nexus.cli.command.bench;

import static io.nexus.cli.command.bench.BenchCommand.millis;
import static io.nexus.cli.command.bench.BenchCommand.require;

import io.nexus.cli.command.bench.Benchmarks.SoakOptions;
import io.nexus.cli.command.cluster.DemoCommand;
import io.nexus.cli.command.option.DurationConverter;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code nexus bench soak}, which tests the sizing guide with RADIUS sessions. */
@Command(
        name = "soak",
        description = {
            "Keep many RADIUS sessions up through faults.",
            "Starts local nodes that are sized for 2 GB each, and fills them with sessions. While the sessions send accounting,"
                    + " one BNG restarts and one node is killed. Needs FreeRADIUS."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus bench soak", "  nexus bench soak --nodes 1 --starts-only --duration 5m"})
public final class BenchSoakCommand implements Callable<Integer> {
    @Option(names = "--nodes", paramLabel = "N", description = "Number of nodes, 1 or 3. Default: ${DEFAULT-VALUE}")
    int nodes = 3;

    @Option(names = "--sessions", paramLabel = "N", description = "Number of sessions. Default: ${DEFAULT-VALUE}")
    int sessions = 1_000_000;

    @Option(
            names = "--bngs",
            paramLabel = "N",
            description = "Number of BNGs that share the sessions. Default: ${DEFAULT-VALUE}")
    int bngs = 20;

    @Option(names = "--pools", paramLabel = "N", description = "Number of pools. Default: ${DEFAULT-VALUE}")
    int pools = 48;

    @Option(
            names = "--in-flight",
            paramLabel = "N",
            description = "Number of concurrent requests during the fill. Default: ${DEFAULT-VALUE}")
    int inFlight = 512;

    @Option(
            names = "--duration",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.FractionalSeconds.class,
            description = "Length of the test after the fill. Default: 45m")
    double durationSeconds = 2_700;

    @Option(
            names = "--interval",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.FractionalSeconds.class,
            description = "Time between two Interim-Updates of a session. Default: 15m")
    double intervalSeconds = 900;

    @Option(names = "--segments", paramLabel = "N", description = "Number of segments. Default: a node's default")
    int segments;

    @Option(
            names = "--starts-only",
            description = "Fill faster: send no Access-Requests, so the nodes learn each address from a Start.")
    boolean startsOnly;

    @Option(names = "--base-port", paramLabel = "PORT", description = "First of 40 local ports to use. Default: 9700")
    int basePort = 9700;

    @Spec
    @Nullable
    CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        require(nodes == 1 || nodes == 3, "--nodes must be 1 or 3.");
        require(sessions >= 1_000 && sessions <= 2_000_000, "--sessions must be between 1000 and 2000000.");
        require(bngs >= 1 && bngs <= 254, "--bngs must be between 1 and 254.");
        require(pools >= 1 && pools <= 256, "--pools must be between 1 and 256.");
        require(inFlight >= 1 && inFlight <= 4_096, "--in-flight must be between 1 and 4096.");
        require(durationSeconds >= 1, "--duration must be at least 1 second.");
        require(
                intervalSeconds >= 1 && intervalSeconds <= 1_200,
                "--interval must be between 1 second and 20 minutes.");
        require(segments >= 0 && segments <= 64, "--segments must be between 1 and 64.");
        require(basePort >= 1 && basePort <= 65_496, "--base-port must be between 1 and 65496.");
        Benchmarks benchmarks = Benchmarks.load();
        SoakOptions options = new SoakOptions(
                nodes,
                sessions,
                bngs,
                pools,
                segments,
                inFlight,
                startsOnly,
                millis(durationSeconds),
                millis(intervalSeconds),
                DemoCommand.launcher(),
                basePort);
        return benchmarks
                .soak(options, Objects.requireNonNull(spec).commandLine().getOut())
                .code();
    }
}
