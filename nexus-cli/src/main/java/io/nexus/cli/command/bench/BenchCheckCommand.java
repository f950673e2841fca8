package io.nexus.cli.command.bench;

import io.nexus.cli.bench.ProgressLine;
import io.nexus.cli.bench.RivalBenchmarks;
import io.nexus.cli.bench.RivalBenchmarks.CheckOptions;
import io.nexus.cli.command.cluster.DemoCommand;
import io.nexus.cli.output.Colors;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "check",
        description = {
            "Measures ratios on three nodes of its own, in at most ten minutes, and compares them with a baseline.",
            "Exit code 1 if one is worse by more than its tolerance."
        })
public final class BenchCheckCommand implements Callable<Integer> {
    @Option(names = "--baseline", paramLabel = "FILE", required = true, description = "as scripts/bench-check names it")
    Path file = Path.of("");

    @Option(names = "--write", description = "make what is measured the baseline; its tolerances stay")
    boolean write;

    @Option(names = "--note", paramLabel = "TEXT", description = "of the baseline that is written: where it is from")
    String note = "";

    @Option(names = "--quick", description = "a twentieth of the time: shows that it works, and nothing else")
    boolean quick;

    @Option(names = "--json", paramLabel = "FILE", description = "write what was measured there, as a baseline")
    @Nullable
    Path json;

    @Option(names = "--base-port", paramLabel = "PORT", description = "thirty ports from here. Default: 9700")
    int basePort = 9700;

    @Spec
    @Nullable
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        CommandLine command = Objects.requireNonNull(spec).commandLine();
        RivalBenchmarks benchmarks = RivalBenchmarks.load();
        CheckOptions options = new CheckOptions(file, write, note, quick, json, DemoCommand.launcher(), basePort);
        ProgressLine progress =
                new ProgressLine(command.getErr(), Colors.detect().on());
        return benchmarks.checkBaseline(options, command.getOut(), progress).code();
    }
}
