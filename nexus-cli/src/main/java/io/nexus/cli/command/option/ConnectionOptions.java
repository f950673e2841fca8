package io.nexus.cli.command.option;

import io.nexus.api.client.ClientSecurity;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.StandardOutput;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.output.Colors;
import io.nexus.cli.output.Table;
import io.nexus.cli.profile.Connection;
import io.nexus.cli.profile.ConnectionResolver;
import io.nexus.cli.profile.SecurityOptions;
import io.nexus.cli.profile.ServerAddress;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The addresses, the credentials and the output streams of every command that calls a cluster. */
public abstract class ConnectionOptions {
    private static final List<String> CONNECTION_OPTIONS = List.of(
            "--server", "--profile", "--api-key-file", "--tls", "--tls-ca", "--tls-crl", "--tls-cert", "--tls-key");

    @Option(
            names = {"-s", "--server"},
            split = ",",
            converter = NodeAddressConverter.class,
            paramLabel = "HOST:PORT",
            defaultValue = "${env:NEXUS_SERVER}",
            description = "gRPC addresses of one or more nodes, tried in order. Default: $NEXUS_SERVER, the"
                    + " profile's servers, or 127.0.0.1:9000.")
    List<ServerAddress> serverOption = List.of();

    @ArgGroup(validate = false, heading = "%nTLS and credentials:%n")
    SecurityOptions securityOptions = new SecurityOptions();

    private @Nullable Connection connection;

    @Spec(Spec.Target.MIXEE)
    @Nullable
    CommandSpec spec;

    public List<String> servers() {
        return connection().servers();
    }

    /** Returns the arguments with which another command reaches the same cluster. */
    public List<String> connectionArguments() {
        List<String> arguments = new ArrayList<>();
        for (String name : CONNECTION_OPTIONS) {
            OptionSpec option =
                    Objects.requireNonNull(spec).commandLine().getParseResult().matchedOption(name);
            if (option != null) {
                arguments.add(name);
                if (option.arity().max() > 0) {
                    arguments.add(String.join(",", option.originalStringValues()));
                }
            }
        }
        return arguments;
    }

    public ClientSecurity security() {
        return connection().security();
    }

    /** Describes the security settings that the command has used, or returns empty if it has not connected. */
    public Optional<String> describeSecurity() {
        return Optional.ofNullable(connection).map(Connection::description);
    }

    /** Reads the profile on first use, so that a command that starts its own cluster never does. */
    private Connection connection() {
        if (connection == null) {
            connection = new ConnectionResolver(securityOptions, System.getenv(), this::warn)
                    .resolve(serverOption.stream().map(ServerAddress::toString).toList());
        }
        return connection;
    }

    public void warn(String warning) {
        err().println("warning: " + warning);
        err().flush();
    }

    /** Warns about each of the options that is on the command line, although it has no effect for the given reason. */
    public void warnIgnored(String reason, String... options) {
        IgnoredOptions.warn(Objects.requireNonNull(spec).commandLine(), reason, options);
    }

    /** Warns about the address and credential options of a command that does not use them. */
    public void warnNotConnecting(String reason) {
        warnIgnored(reason, CONNECTION_OPTIONS.toArray(String[]::new));
    }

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

    /** Returns standard error, on which control characters appear as escapes. */
    public PrintWriter err() {
        return TerminalText.escaping(rawErr());
    }

    /** Returns standard error for output that moves the cursor. */
    public PrintWriter rawErr() {
        return Objects.requireNonNull(spec).commandLine().getErr();
    }

    public void show(Table table) {
        table.print(out(), Colors.detect());
    }

    /** Prints text for people, or JSON, in which the escapes of {@link TerminalText} keep their meaning. */
    public void print(String line) {
        printExact(TerminalText.escapeLines(line));
    }

    /** Flushes standard output, and ends the command if a write has failed, as on a closed pipe or a full disk. */
    public void flush() {
        StandardOutput.requireWritable(out());
    }

    /** Prints a line that escapes would falsify, such as CSV. */
    public void printExact(String line) {
        out().println(line);
        out().flush();
    }
}
