package io.nexus.cli.command.option;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.Colors;
import io.nexus.cli.output.Table;
import java.io.PrintWriter;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code --server} option and the output streams of every command that calls a cluster. */
public abstract class ConnectionOptions {
    @Option(
            names = {"-s", "--server"},
            split = ",",
            converter = NodeAddressConverter.class,
            paramLabel = "HOST:PORT",
            defaultValue = "${env:NEXUS_SERVER:-127.0.0.1:9000}",
            description = "gRPC addresses of one or more nodes, tried in order. Default: $NEXUS_SERVER or"
                    + " 127.0.0.1:9000.")
    public List<String> servers = List.of();

    @Spec(Spec.Target.MIXEE)
    @Nullable
    CommandSpec spec;

    /** Validates the value of {@code --timeout} and converts it to milliseconds. */
    static long millis(double timeoutSeconds) {
        long millis = (long) (timeoutSeconds * 1000);
        if (millis < 1) {
            throw new CommandException(ExitCode.USAGE, "--timeout must be more than 0 seconds.");
        }
        return millis;
    }

    public PrintWriter out() {
        return Objects.requireNonNull(spec).commandLine().getOut();
    }

    public PrintWriter err() {
        return Objects.requireNonNull(spec).commandLine().getErr();
    }

    public void show(Table table) {
        table.print(out(), Colors.detect());
    }

    public void print(String line) {
        out().println(line);
        out().flush();
    }
}
