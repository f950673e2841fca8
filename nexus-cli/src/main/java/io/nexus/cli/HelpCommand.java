package io.nexus.cli;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Implements {@code nexus help}. Unlike picocli's own help command, it accepts nested commands such as {@code pool create}. */
@Command(
        name = "help",
        description = "Show the options and examples of a command.",
        footerHeading = "%nExamples:%n",
        footer = {"  nexus help", "  nexus help pool create"})
final class HelpCommand implements Runnable {
    @Parameters(paramLabel = "COMMAND", description = "Command and subcommand. Default: list all commands.")
    List<String> path = List.of();

    @Spec
    @Nullable
    CommandSpec spec;

    @Override
    public void run() {
        CommandLine help = Objects.requireNonNull(spec).commandLine();
        CommandLine command = help.getParent();
        for (String name : path) {
            CommandLine subcommand = command.getSubcommands().get(name);
            if (subcommand == null) {
                throw new ParameterException(
                        command, "`" + command.getCommandSpec().qualifiedName() + "` has no command '" + name + "'.");
            }
            command = subcommand;
        }
        command.usage(help.getOut());
    }
}
