package io.nexus.cli.command.data;

import io.nexus.cli.command.option.ConnectionOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.transfer.timer.BngOutcome;
import io.nexus.cli.transfer.timer.SystemdTimer;
import io.nexus.cli.transfer.timer.TimerConfig;
import io.nexus.cli.transfer.timer.TimerConfigFile;
import io.nexus.cli.transfer.timer.TimerRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code nexus bng sync-all}. */
@Command(
        name = "sync-all",
        description = {
            "Send the session table of each RADIUS BNG that a file names.",
            "For all BNGs at once, it does what `nexus bng sync --apply --complete --every PERIOD` does, and prints one line for each."
                    + " The exit code is that of the first BNG that failed, or else 8 if differences remain."
                    + " See docs/operations/table-timer.md."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus bng sync-all --config /etc/nexus/bngs.yaml"})
public final class BngSyncAllCommand implements Callable<Integer> {
    /** The command has no {@code --timeout}, because its time limits follow from the period. */
    static final class Connection extends ConnectionOptions {}

    @Mixin
    Connection connection = new Connection();

    @Option(
            names = "--config",
            required = true,
            paramLabel = "FILE",
            description = "YAML file with the period, and each BNG's name and command.")
    Path file = Path.of("");

    @Option(
            names = "--timer",
            paramLabel = "UNIT",
            description = "After sending the tables, fail if this systemd timer has another period than the file.")
    @Nullable
    String timer;

    @Override
    public Integer call() throws IOException, InterruptedException {
        TimerConfig config = TimerConfigFile.read(file);
        List<BngOutcome> outcomes = new TimerRun(config, connection.servers(), connection.security())
                .run(outcome -> connection.print(outcome.line()));
        // The tables come first, because pools stop reusing addresses without them.
        Optional<String> problem = timer == null ? Optional.empty() : SystemdTimer.problem(timer, config.period());
        if (problem.isPresent()) {
            throw new CommandException(ExitCode.USAGE, problem.get());
        }
        return outcomes.stream()
                .filter(BngOutcome::isFailure)
                .findFirst()
                .or(() -> outcomes.stream()
                        .filter(outcome -> outcome.code() == ExitCode.VIOLATED)
                        .findFirst())
                .map(BngOutcome::code)
                .orElse(ExitCode.OK)
                .code();
    }
}
