package io.nexus.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.common.ExitCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.ParseResult;

/** Walks the command tree and checks the help of every visible command. */
class HelpTest {
    private static final int COLUMNS = 80;

    private final CommandLine nexus = NexusCommand.commandLine();
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void everyTopLevelCommand_isListedUnderOneTaskHeading() {
        List<String> listed = Stream.of(help(nexus).split("\\R\\R"))
                .filter(section -> section.matches("(?s)[A-Z][a-z, ]+:\\R.*") && !section.startsWith("Examples:"))
                .flatMap(section -> section.lines().skip(1))
                .map(line -> line.strip().split(" ", -1)[0])
                .toList();

        assertThat(listed)
                .containsExactlyInAnyOrderElementsOf(visibleSubcommands(nexus)
                        .map(CommandLine::getCommandName)
                        .toList());
        assertThat(help(nexus)).doesNotContain("Commands:");
    }

    @Test
    void everySummary_isOneWholeLineInTheHelpOfItsParent() {
        tree(nexus).skip(1).forEach(command -> {
            String summary = command.getCommandSpec().usageMessage().description()[0];
            assertThat(summary).as(name(command)).matches("[A-Z][^.]+\\.");
            assertThat(help(command.getParent()).lines())
                    .as(name(command))
                    .anyMatch(line -> line.matches("  " + command.getCommandName() + " +" + Pattern.quote(summary)));
        });
    }

    @Test
    void everyHelpLine_fitsEightyColumns() {
        tree(nexus)
                .forEach(command ->
                        assertThat(help(command).lines()).as(name(command)).allMatch(line -> line.length() <= COLUMNS));
    }

    @Test
    void everyCommand_hasExamplesThatParseAndInvokeIt() {
        tree(nexus).forEach(command -> {
            String[] examples = command.getCommandSpec().usageMessage().footer();
            assertThat(examples).as(name(command)).isNotEmpty();
            assertThat(help(command).lines())
                    .as(name(command))
                    .contains("Examples:")
                    .contains(examples);
            for (String example : examples) {
                assertThat(example).startsWith("  nexus ");
                String withoutRedirection =
                        example.substring("  nexus ".length()).replaceFirst(" > .*", "");
                ParseResult parsed = nexus.parseArgs(withoutRedirection.split(" ", -1));
                List<CommandLine> invoked = parsed.asCommandLineList();
                assertThat(invoked).as(example).contains(command);
                Object last = invoked.get(invoked.size() - 1).getCommand();
                assertThat(last).as(example).isInstanceOfAny(Runnable.class, Callable.class);
            }
        });
    }

    @Test
    void helpCommand_printsTheHelpOfEveryCommand() {
        tree(nexus).forEach(command -> {
            out.getBuffer().setLength(0);
            assertThat(run(name(command).replaceFirst("nexus", "help"))).isZero();
            assertThat(out.toString()).isEqualTo(help(command));
        });
    }

    @Test
    void helpCommand_rejectsAnUnknownCommand() {
        assertThat(run("help pool craete")).isEqualTo(ExitCode.USAGE.code());
        assertThat(err.toString()).contains("no command 'craete'", "nexus pool --help");
    }

    private int run(String arguments) {
        return nexus.setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF))
                .execute(arguments.split(" ", -1));
    }

    private static Stream<CommandLine> tree(CommandLine command) {
        return Stream.concat(Stream.of(command), visibleSubcommands(command).flatMap(HelpTest::tree));
    }

    private static Stream<CommandLine> visibleSubcommands(CommandLine command) {
        return command.getSubcommands().values().stream()
                .filter(subcommand ->
                        !subcommand.getCommandSpec().usageMessage().hidden());
    }

    private static String name(CommandLine command) {
        return command.getCommandSpec().qualifiedName();
    }

    private static String help(CommandLine command) {
        return command.getUsageMessage(Ansi.OFF);
    }
}
