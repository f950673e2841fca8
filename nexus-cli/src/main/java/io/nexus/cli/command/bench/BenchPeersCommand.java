package io.nexus.cli.command.bench;

import static io.nexus.cli.command.bench.BenchCommand.millis;
import static io.nexus.cli.command.bench.BenchCommand.require;

import io.nexus.cli.bench.ProgressLine;
import io.nexus.cli.bench.RivalBenchmarks;
import io.nexus.cli.bench.RivalBenchmarks.ComparedSystem;
import io.nexus.cli.bench.RivalBenchmarks.PeersOptions;
import io.nexus.cli.command.cluster.DemoCommand;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.Colors;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "peers",
        description = {
            "The same job for Nexus and for other systems on this machine, one after the other.",
            "What is not installed is left out; scripts/bench-peers --install installs it."
        })
public final class BenchPeersCommand implements Callable<Integer> {
    @Option(
            names = "--systems",
            split = ",",
            paramLabel = "NAME",
            description = "of ${COMPLETION-CANDIDATES}. Default: all of them")
    List<ComparedSystem> systems = List.of(ComparedSystem.values());

    @Option(names = "--in-flight", paramLabel = "N", description = "calls at a time. Default: ${DEFAULT-VALUE}")
    int inFlight = 64;

    @Option(
            names = "--warmup",
            paramLabel = "SECONDS",
            description = "of each system; others than Nexus get 20 at most, the echo 60. Default: ${DEFAULT-VALUE}")
    double warmupSeconds = 60;

    @Option(names = "--duration", paramLabel = "SECONDS", description = "of each round. Default: ${DEFAULT-VALUE}")
    double durationSeconds = 20;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "measure so many times after one warm-up; the median counts. Default: ${DEFAULT-VALUE}")
    int rounds = 1;

    @Option(names = "--pools", paramLabel = "N", description = "of Nexus, spread over the segments. Default: 1")
    int pools = 1;

    @Option(names = "--segments", paramLabel = "N", description = "of Nexus. Default: as a node has them")
    int segments;

    @Option(names = "--addresses", paramLabel = "N", description = "to measure with. Default: ${DEFAULT-VALUE}")
    int addresses = 1_500_000;

    @Option(names = "--base-port", paramLabel = "PORT", description = "forty ports from here. Default: 9700")
    int basePort = 9700;

    @Option(names = "--json", paramLabel = "FILE", description = "write the figures there, too")
    @Nullable
    Path json;

    @Spec
    @Nullable
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        require(inFlight >= 1 && inFlight <= 1_000, "--in-flight must be 1 to 1000");
        require(durationSeconds >= 0.1 && durationSeconds <= 3_600, "--duration must be 0.1 to 3600 seconds");
        require(warmupSeconds >= 0 && warmupSeconds <= 3_600, "--warmup must be 0 to 3600 seconds");
        require(addresses >= 1_000 && addresses <= 5_000_000, "--addresses must be 1000 to 5000000");
        require(rounds >= 1 && rounds <= 99, "--rounds must be 1 to 99");
        require(pools >= 1 && pools <= 256, "--pools must be 1 to 256");
        require(segments >= 0 && segments <= 64, "--segments must be 1 to 64");
        CommandLine command = Objects.requireNonNull(spec).commandLine();
        RivalBenchmarks benchmarks = RivalBenchmarks.load();
        PeersOptions options = new PeersOptions(
                systems,
                inFlight,
                millis(warmupSeconds),
                millis(durationSeconds),
                rounds,
                addresses,
                pools,
                segments,
                DemoCommand.launcher(),
                basePort,
                json);
        benchmarks.comparePeers(
                options,
                command.getOut(),
                new ProgressLine(command.getErr(), Colors.detect().on()));
        return ExitCode.OK.code();
    }
}
