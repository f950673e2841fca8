package io.nexus.cli.manual;

import static io.nexus.crdt.docs.Markdown.code;
import static io.nexus.crdt.docs.Markdown.link;

import io.nexus.cli.NexusCommand;
import io.nexus.crdt.docs.DocFile;
import io.nexus.crdt.docs.Markdown;
import java.lang.reflect.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates {@code docs/reference/commands.md} from the picocli model. */
final class CommandReferenceTest {
    /** Most commands have the options of these classes, so the page lists them once, under the given heading. */
    private static final Map<String, String> SHARED_HEADINGS = Map.of(
            "ConnectionOptions", "Connection options",
            "SecurityOptions", "Connection options",
            "ServerOptions", "Request options");

    private final Markdown page = new Markdown();
    private final Map<String, Set<List<String>>> sharedRows = new TreeMap<>();

    @Test
    void page_matchesTheCommandTree() {
        subcommands(NexusCommand.commandLine(), 2);
        sharedRows.forEach((heading, rows) -> {
            page.heading(2, heading);
            page.table(List.copyOf(rows), "Argument", "Description");
        });
        DocFile.holdsPart("docs/reference/commands.md", page.toString());
    }

    private void subcommands(CommandLine parent, int level) {
        List<CommandSpec> commands = ManPage.subcommands(parent).stream()
                .map(CommandLine::getCommandSpec)
                .toList();
        page.table(
                commands.stream()
                        .map(command -> List.of(
                                link(command.qualifiedName()),
                                prose(command.usageMessage().description()[0])))
                        .toList(),
                "Command",
                "Purpose");
        commands.forEach(command -> command(command, level));
    }

    private void command(CommandSpec command, int level) {
        page.heading(level, command.qualifiedName());
        page.paragraph(prose(command.usageMessage().description()));
        command.usageMessage().abbreviateSynopsis(true);
        String synopsis = new Help(command, Help.defaultColorScheme(Help.Ansi.OFF)).synopsis(0);
        page.paragraph("Usage: " + code(synopsis.strip().replaceAll("\\s+", " ")));
        arguments(command);
        page.codeBlock("sh", String.join("\n", command.usageMessage().footer()).stripIndent());
        subcommands(command.commandLine(), level + 1);
    }

    private void arguments(CommandSpec command) {
        // Reflection returns fields in no specified order, so the options are sorted.
        Stream<OptionSpec> options = command.options().stream()
                .filter(option -> !option.usageHelp() && !option.versionHelp())
                .sorted(Comparator.comparing(OptionSpec::longestName));
        List<List<String>> rows = new ArrayList<>();
        Set<String> headings = new TreeSet<>();
        for (ArgSpec argument :
                Stream.concat(command.positionalParameters().stream(), options).toList()) {
            if (argument.hidden()) {
                continue;
            }
            String heading = SHARED_HEADINGS.get(
                    ((Member) argument.userObject()).getDeclaringClass().getSimpleName());
            if (heading == null) {
                rows.add(row(argument));
            } else {
                headings.add(heading);
                sharedRows
                        .computeIfAbsent(heading, key -> new LinkedHashSet<>())
                        .add(row(argument));
            }
        }
        page.table(rows, "Argument", "Description");
        if (!headings.isEmpty()) {
            page.paragraph(headings.stream()
                    .map(heading -> link(heading.toLowerCase(Locale.ROOT)))
                    .collect(Collectors.joining(" and the ", "The command takes the ", ".")));
        }
    }

    private static List<String> row(ArgSpec argument) {
        if (!(argument instanceof OptionSpec option)) {
            return List.of(code(argument.paramLabel()), prose(argument.description()));
        }
        String label = String.join(", ", option.names());
        if (option.arity().max() > 0) {
            String value = option.paramLabel() + (option.splitRegex().equals(",") ? ",..." : "");
            label += option.arity().min() == 0 ? "[=" + value + "]" : " " + value;
        }
        // An option of an argument group is required only if the group is used.
        String required = option.required() && option.group() == null ? " (required)" : "";
        return List.of(
                code(label) + required + (option.isMultiValue() ? " (repeatable)" : ""), prose(option.description()));
    }

    private static String prose(String... paragraphs) {
        return Markdown.prose(String.join("\n", paragraphs).replace("%n", "\n").replace("%%", "%"));
    }
}
