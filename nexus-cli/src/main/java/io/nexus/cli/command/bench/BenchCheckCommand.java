package io.nexus.cli.command.bench;

import io.nexus.cli.command.bench.Benchmarks.CheckOptions;
import io.nexus.cli.command.cluster.DemoCommand;
import io.nexus.cli.command.option.IgnoredOptions;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Implements {@code nexus bench check}, which compares performance ratios with a baseline file. */
@Command(
        name = "check",
        description = {
            "Check performance ratios against a baseline.",
            "Runs temporary three-node clusters for about five minutes. The exit code is 1 if a ratio"
                    + " is worse than the baseline by more than its tolerance."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  nexus bench check --baseline docs/bench-baseline.json",
            "  nexus bench check --baseline my-baseline.json --write"
        })
public final class BenchCheckCommand implements Callable<Integer> {
    @Option(names = "--baseline", paramLabel = "FILE", required = true, description = "Baseline file to compare with.")
    Path file = Path.of("");

    @Option(names = "--write", description = "Save the results as the new baseline, keeping its tolerances.")
    boolean write;

    @Option(
            names = "--note",
            paramLabel = "TEXT",
            description = "Description to store with the results, such as the hardware.")
    String note = "";

    @Option(
            names = "--quick",
            description = "Run for a twentieth of the time, as a smoke test. The results are not meaningful.")
    boolean quick;

    @Option(
            names = "--json",
            paramLabel = "FILE",
            description = "Also write the results to FILE, in the baseline format.")
    @Nullable
    Path json;

    @Option(names = "--base-port", paramLabel = "PORT", description = "First of 30 local ports to use. Default: 9700")
    int basePort = 9700;

    @Spec
    @Nullable
    CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        CommandLine command = Objects.requireNonNull(spec).commandLine();
        if (!write && json == null) {
            IgnoredOptions.warn(command, "neither --write nor --json stores the results", "--note");
        }
        Benchmarks benchmarks = Benchmarks.load();
        CheckOptions options = new CheckOptions(file, write, note, quick, json, DemoCommand.launcher(), basePort);
        return benchmarks
                .checkBaseline(options, command.getOut(), command.getErr())
                .code();
    }
}
