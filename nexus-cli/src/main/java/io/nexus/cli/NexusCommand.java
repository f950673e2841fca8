package io.nexus.cli;

import io.nexus.api.client.NexusClientException;
import io.nexus.api.client.call.Failure;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Version;
import io.nexus.cli.output.Colors;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code nexus} command. */
@Command(
        name = "nexus",
        description = "Clustered IP address allocation: never one address twice, never an answer forgotten.",
        versionProvider = Version.class,
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND")
public final class NexusCommand {
    private static final char REPLACEMENT_CHARACTER = 0xfffd;

    public static void main(String[] args) {
        CommandLine commandLine = commandLine().setOut(utf8(FileDescriptor.out)).setErr(utf8(FileDescriptor.err));
        System.exit(commandLine.execute(args));
    }

    /** Identifiers, JSON and CSV are UTF-8. The charset of the locale could turn different names into the same text. */
    private static PrintWriter utf8(FileDescriptor stream) {
        return new PrintWriter(new FileOutputStream(stream), true, StandardCharsets.UTF_8);
    }

    /** The whole command, for tests too: give it writers with setOut and setErr. */
    public static CommandLine commandLine() {
        CommandLine commandLine = new CommandLine(new NexusCommand());
        Subcommands.addTo(commandLine);
        commandLine.setExecutionExceptionHandler((failure, command, parsed) -> report(failure, command.getErr()));
        commandLine.setParameterExceptionHandler((failure, arguments) -> {
            CommandLine command = failure.getCommandLine();
            command.getErr().println(Colors.detect().red("error: ") + failure.getMessage());
            CommandLine.UnmatchedArgumentException.printSuggestions(failure, command.getErr());
            command.getErr().println("try: " + command.getCommandSpec().qualifiedName() + " --help");
            command.getErr().flush();
            return ExitCode.USAGE.code();
        });
        commandLine.setCaseInsensitiveEnumValuesAllowed(true);
        commandLine.setExecutionStrategy(parsed -> {
            requireDecoded(commandLine, parsed.originalArgs());
            return new CommandLine.RunLast().execute(parsed);
        });
        return commandLine;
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

    private static int report(Exception failure, PrintWriter err) {
        if (failure instanceof NexusClientException refused) {
            ExitCode code = ExitCode.of(refused);
            String reason = refused.reason().isEmpty() ? "" : " [" + refused.reason() + "]";
            err.println(Colors.detect().red("error: ") + refused.getMessage() + reason);
            String next = nextStep(code, refused);
            if (!next.isEmpty()) {
                err.println(next);
            }
            err.flush();
            return code.code();
        }
        if (failure instanceof CommandException stopped) {
            err.println(Colors.detect().red("error: ") + stopped.getMessage());
            err.flush();
            return stopped.code().code();
        }
        err.println(Colors.detect().red("error: ") + failure);
        failure.printStackTrace(err);
        err.flush();
        return ExitCode.FAILED.code();
    }

    private static String nextStep(ExitCode code, NexusClientException refused) {
        return switch (code) {
            case UNAVAILABLE ->
                refused.reason().isEmpty()
                        ? "is a node running there? start one: nexus serve; or name others: --server HOST:PORT,HOST:PORT"
                        : "see: nexus status";
            case UNKNOWN ->
                refused.requestId().isEmpty() || refused.reason().equals(Failure.RETRY_EXPIRED)
                        ? "it may have happened; check the current state before you run the command again"
                        : "it may have happened; to retry without a second effect, add --request-id "
                                + refused.requestId();
            case NOT_FOUND -> refused.reason().equals("NO_SUCH_POOL") ? "see: nexus pool list" : "";
            default -> "";
        };
    }
}
