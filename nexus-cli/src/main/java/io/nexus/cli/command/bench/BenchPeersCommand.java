package io.nexus.cli.command.bench;

import static io.nexus.cli.command.bench.BenchCommand.millis;
import static io.nexus.cli.command.bench.BenchCommand.require;

import io.nexus.cli.command.bench.Benchmarks.ComparedSystem;
import io.nexus.cli.command.bench.Benchmarks.PeersOptions;
import io.nexus.cli.command.cluster.DemoCommand;
import io.nexus.cli.command.option.DurationConverter;
import io.nexus.cli.common.ExitCode;
import java.nio.file.Files;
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

/** Implements {@code nexus bench peers}, which runs the same job against Nexus and other systems. */
@Command(
        name = "peers",
        description = {
            "Compare Nexus with etcd, Redis and PostgreSQL.",
            "Runs the same job against each system in turn on this machine. A system that is not"
                    + " installed is skipped; `scripts/bench/peers --install` installs them."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  nexus bench peers",
            "  nexus bench peers --systems nexus,etcd --rounds 3 --json peers.json",
            "  nexus bench peers --systems login_nexus,login_sqlippool --pools 48"
        })
public final class BenchPeersCommand implements Callable<Integer> {
    @Option(
            names = "--systems",
            split = ",",
            paramLabel = "NAME",
            description = "Systems to measure: ${COMPLETION-CANDIDATES}. Default: those up to postgresql")
    List<ComparedSystem> systems = ComparedSystem.defaults();

    @Option(
            names = "--in-flight",
            paramLabel = "N",
            description = "Number of concurrent calls. Default: ${DEFAULT-VALUE}")
    int inFlight = 64;

    @Option(
            names = "--warmup",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.FractionalSeconds.class,
            description =
                    "Maximum warm-up time per system. A warm-up ends sooner once the JIT compiler is nearly idle."
                            + " The echo server gets at most 60 seconds, and other systems than"
                            + " Nexus at most 20. nexus_cold and login_cold measure its first 60 seconds. Default: ${DEFAULT-VALUE}")
    double warmupSeconds = 60;

    @Option(
            names = "--duration",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.FractionalSeconds.class,
            description = "Maximum length of each round. Default: ${DEFAULT-VALUE}")
    double durationSeconds = 20;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Number of measurements after one warm-up. The median is reported. Default: ${DEFAULT-VALUE}")
    int rounds = 1;

    @Option(names = "--pools", paramLabel = "N", description = "Number of pools in Nexus and rlm_sqlippool. Default: 1")
    int pools = 1;

    @Option(names = "--segments", paramLabel = "N", description = "Number of Nexus segments. Default: a node's default")
    int segments;

    @Option(names = "--light-load", description = "Also measure allocations with one caller, and at 300 per second.")
    boolean lightLoad;

    @Option(
            names = "--addresses",
            paramLabel = "N",
            description =
                    "Number of addresses to allocate from, and of sessions that send accounting. Default: ${DEFAULT-VALUE}")
    int addresses = 1_500_000;

    @Option(names = "--base-port", paramLabel = "PORT", description = "First of 40 local ports to use. Default: 9700")
    int basePort = 9700;

    @Option(names = "--json", paramLabel = "FILE", description = "Also write the results to FILE as JSON.")
    @Nullable
    Path json;

    @Option(
            names = "--launcher",
            paramLabel = "FILE",
            description = "The bin/nexus of another build, which then runs the nodes. Default: this build's")
    @Nullable
    Path launcher;

    @Spec
    @Nullable
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        require(inFlight >= 1 && inFlight <= 1_000, "--in-flight must be between 1 and 1000.");
        require(durationSeconds >= 0.1 && durationSeconds <= 3_600, "--duration must be between 0.1 and 3600 seconds.");
        require(warmupSeconds >= 0 && warmupSeconds <= 3_600, "--warmup must be between 0 and 3600 seconds.");
        require(addresses >= 1_000 && addresses <= 5_000_000, "--addresses must be between 1000 and 5000000.");
        require(rounds >= 1 && rounds <= 99, "--rounds must be between 1 and 99.");
        require(pools >= 1 && pools <= 256, "--pools must be between 1 and 256.");
        require(segments >= 0 && segments <= 64, "--segments must be between 1 and 64.");
        require(
                launcher == null || (Files.isRegularFile(launcher) && Files.isExecutable(launcher)),
                "--launcher must name an executable file.");
        CommandLine command = Objects.requireNonNull(spec).commandLine();
        Benchmarks benchmarks = Benchmarks.load();
        PeersOptions options = new PeersOptions(
                systems,
                inFlight,
                millis(warmupSeconds),
                millis(durationSeconds),
                rounds,
                addresses,
                pools,
                segments,
                lightLoad,
                launcher == null ? DemoCommand.launcher() : launcher.toAbsolutePath(),
                basePort,
                json);
        benchmarks.comparePeers(options, command.getOut(), command.getErr());
        return ExitCode.OK.code();
    }
}
