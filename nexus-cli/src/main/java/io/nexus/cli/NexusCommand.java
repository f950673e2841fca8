package io.nexus.cli;

import io.grpc.Status;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.client.call.Failure;
import io.nexus.api.client.security.HandshakeException;
import io.nexus.cli.command.cluster.JoinCommand;
import io.nexus.cli.command.cluster.ServeCommand;
import io.nexus.cli.command.option.ConnectionOptions;
import io.nexus.cli.command.option.IgnoredOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.FileErrors;
import io.nexus.cli.common.StandardOutput;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.common.Version;
import io.nexus.cli.logging.LogFormat;
import io.nexus.cli.output.Colors;
import io.nexus.cluster.common.ApiKeys;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * The entry point of the {@code nexus} command. It runs a subcommand and turns failures into messages and exit codes.
 */
@Command(
        name = "nexus",
        description = "Run and manage Nexus, a clustered IP address allocator.",
        versionProvider = Version.class,
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  nexus serve", "  nexus help pool create"})
public final class NexusCommand {
    private static final char REPLACEMENT_CHARACTER = 0xfffd;

    public static void main(String[] args) {
        PrintWriter err = new PrintWriter(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
        StandardOutput out = new StandardOutput(new FileOutputStream(FileDescriptor.out));
        try {
            int exitCode = commandLine(args).setOut(out.writer()).setErr(err).execute(args);
            System.exit(out.finish(exitCode, err));
        } catch (OutOfMemoryError e) {
            err.println("error: The command ran out of memory. Give it a larger heap, for example with"
                    + " NEXUS_CLI_JAVA_OPTS=-Xmx4g.");
            System.exit(ExitCode.FAILED.code());
        }
    }

    /** Builds as much of the command tree as these arguments need, or all of it without arguments. */
    public static CommandLine commandLine(String... words) {
        CommandLine commandLine = new CommandLine(new NexusCommand()) {
            @Override
            public ParseResult parseArgs(String... arguments) {
                return super.parseArgs(withLiteralCommand(arguments));
            }
        };
        Subcommands.addTo(commandLine, words.length == 0 ? "" : words[0]);
        commandLine.setExecutionExceptionHandler((failure, command, parsed) -> report(failure, command));
        commandLine.setParameterExceptionHandler((failure, arguments) -> {
            CommandLine command = failure.getCommandLine();
            String message = ApiKeys.redact(String.valueOf(failure.getMessage()));
            if (logsJson(command)) {
                LogFormat.JSON.apply();
                LoggerFactory.getLogger(NexusCommand.class).error(message);
                return ExitCode.USAGE.code();
            }
            printError(command, message);
            UsageErrors.forgottenOption(failure).ifPresent(command.getErr()::println);
            CommandLine.UnmatchedArgumentException.printSuggestions(failure, command.getErr());
            command.getErr().println("Run `" + command.getCommandSpec().qualifiedName() + " --help` for usage.");
            command.getErr().flush();
            return ExitCode.USAGE.code();
        });
        commandLine.setCaseInsensitiveEnumValuesAllowed(true);
        // Picocli would take the value in --session=-s1 for the option -s.
        for (String word : words) {
            if (word.startsWith("--") && word.startsWith("=-", word.indexOf('='))) {
                commandLine.setAllowOptionsAsOptionParameters(true);
            }
        }
        commandLine.setExecutionStrategy(parsed -> {
            requireDecoded(commandLine, parsed.originalArgs());
            parsed.asCommandLineList().forEach(IgnoredOptions::requireOneValuePerKey);
            parsed.asCommandLineList().stream().filter(NexusCommand::runsNode).forEach(NexusCommand::applyLogFormat);
            return new CommandLine.RunLast().execute(parsed);
        });
        return commandLine;
    }

    /**
     * Picocli replaces {@code @FILE} with the file's words even after {@code --}, and reads {@code @@} as {@code @}. The words after
     * {@code bng sync ... --} belong to another program, such as {@code curl -d @query.json}, so they are escaped.
     */
    private static String[] withLiteralCommand(String[] arguments) {
        List<String> words = List.of(arguments);
        int end = Collections.indexOfSubList(words, List.of("bng", "sync")) == 0 ? words.indexOf("--") : -1;
        return IntStream.range(0, arguments.length)
                .mapToObj(
                        i -> end >= 0 && i > end && arguments[i].matches("(?s)@.+") ? "@" + arguments[i] : arguments[i])
                .toArray(String[]::new);
    }

    /** The JVM replaces bytes that it cannot decode, which would make different names equal. */
    private static void requireDecoded(CommandLine commandLine, List<String> arguments) {
        for (String argument : arguments) {
            if (argument.indexOf(REPLACEMENT_CHARACTER) >= 0) {
                throw new CommandLine.ParameterException(
                        commandLine,
                        "The argument '" + argument
                                + "' cannot be decoded. Pass UTF-8 and use a UTF-8 locale, such as LC_ALL=C.UTF-8.");
            }
        }
    }

    private static boolean runsNode(CommandLine command) {
        return command.getCommand() instanceof ServeCommand || command.getCommand() instanceof JoinCommand;
    }

    private static void applyLogFormat(CommandLine command) {
        LogFormat.of(System.getenv())
                .orElseThrow(() -> new CommandLine.ParameterException(
                        command,
                        LogFormat.VARIABLE + " must be text or json, but is '" + System.getenv(LogFormat.VARIABLE)
                                + "'."))
                .apply();
    }

    /** A node that logs JSON reports its errors through the log, so that a collector can parse every line. */
    private static boolean logsJson(CommandLine command) {
        return runsNode(command) && LogFormat.of(System.getenv()).equals(Optional.of(LogFormat.JSON));
    }

    private static int logFailure(Exception failure) {
        Logger log = LoggerFactory.getLogger(NexusCommand.class);
        if (failure instanceof CommandException commandError) {
            log.error(commandError.getMessage());
            return commandError.code().code();
        }
        log.error("The node failed", failure);
        return ExitCode.FAILED.code();
    }

    private static int report(Exception failure, CommandLine command) {
        if (failure instanceof StandardOutput.WriteFailedException) {
            return ExitCode.FAILED.code();
        }
        if (logsJson(command)) {
            return logFailure(failure);
        }
        PrintWriter err = TerminalText.escaping(command.getErr());
        if (failure instanceof NexusClientException clientError) {
            ExitCode code = ExitCode.of(clientError);
            String reason = clientError.reason().isEmpty() ? "" : " [" + clientError.reason() + "]";
            printError(command, clientError.getMessage() + reason);
            String next = securityAdvice(code, failure, command).orElseGet(() -> nextStep(code, clientError));
            if (!next.isEmpty()) {
                err.println(next);
            }
            err.flush();
            return code.code();
        }
        if (failure instanceof CommandException commandError) {
            printError(command, String.valueOf(commandError.getMessage()));
            securityAdvice(commandError.code(), failure, command).ifPresent(err::println);
            err.flush();
            return commandError.code().code();
        }
        if (failure instanceof IOException io) {
            printError(command, FileErrors.describe(io));
        } else if (failure instanceof UncheckedIOException unchecked && unchecked.getCause() != null) {
            String context = String.valueOf(unchecked.getMessage());
            printError(
                    command,
                    context.contains(unchecked.getCause().toString())
                            ? context
                            : context + ": " + FileErrors.describe(unchecked.getCause()));
        } else {
            printError(command, failure.toString());
            failure.printStackTrace(err);
        }
        err.flush();
        return ExitCode.FAILED.code();
    }

    private static void printError(CommandLine command, String message) {
        command.getErr().println(Colors.detect().red("error: ") + TerminalText.escapeLines(message));
    }

    /** Says what the command sent and how to send something else, if the handshake or the credentials failed. */
    private static Optional<String> securityAdvice(ExitCode code, Exception failure, CommandLine command) {
        if (code != ExitCode.DENIED && !(code == ExitCode.UNAVAILABLE && HandshakeException.isCauseOf(failure))) {
            return Optional.empty();
        }
        if (String.valueOf(failure.getMessage()).contains(HandshakeException.WRONG_PORT_ADVICE)
                || String.valueOf(failure.getMessage()).contains(HandshakeException.PEER_PORT_ADVICE)) {
            return Optional.of("Pass that address with --server HOST:PORT.");
        }
        if (String.valueOf(failure.getMessage()).contains(HandshakeException.REVOKED_ADVICE)) {
            return Optional.of("Name other nodes with --server HOST:PORT,HOST:PORT.");
        }
        String advice = code == ExitCode.DENIED
                ? "Pass credentials with --profile FILE, --api-key-file FILE, $NEXUS_API_KEY, or --tls-cert FILE and --tls-key FILE."
                : "Set up TLS with --profile FILE or --tls-ca FILE. For plaintext, pass no credentials and --profile /dev/null.";
        return command.getMixins().values().stream()
                .filter(ConnectionOptions.class::isInstance)
                .flatMap(options -> ((ConnectionOptions) options).describeSecurity().stream())
                .map(used -> "This command used " + used + "." + System.lineSeparator() + advice)
                .findFirst();
    }

    private static String nextStep(ExitCode code, NexusClientException clientError) {
        if (clientError.code() == Status.Code.UNIMPLEMENTED) {
            return "Check that --server names the node's gRPC port (9000 by default), not its peer or Raft port."
                    + " If it does, the node runs an older version that lacks this command.";
        }
        return switch (code) {
            case UNAVAILABLE ->
                clientError.reason().equals(Failure.RATE_LIMITED)
                        ? "Retry later, or raise --timeout."
                        : clientError.reason().isEmpty()
                                ? "Check that a node is running at that address. Start one with `nexus serve`, or name other"
                                        + " nodes with --server HOST:PORT,HOST:PORT. Each must be a gRPC address."
                                : "Run `nexus status` for details.";
            case UNKNOWN ->
                clientError.requestId().isEmpty() || clientError.reason().equals(Failure.RETRY_EXPIRED)
                        ? "The request may have been applied. Check the current state before you run the command again."
                        : "The request may have been applied. To retry without a second effect, add --request-id "
                                + clientError.requestId();
            case NOT_FOUND ->
                clientError.reason().equals("NO_SUCH_POOL") ? "Run `nexus pool list` to see the existing pools." : "";
            default -> "";
        };
    }
}
