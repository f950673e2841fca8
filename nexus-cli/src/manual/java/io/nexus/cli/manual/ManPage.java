package io.nexus.cli.manual;

import io.nexus.cli.command.option.DurationConverter;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Version;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Renders the help of one command in man(7) format. picocli's own generator writes AsciiDoc, which needs Ruby. */
final class ManPage {
    private final CommandLine command;
    private final CommandSpec spec;
    private final Help help;
    private final StringBuilder page = new StringBuilder();

    private ManPage(CommandLine command) {
        this.command = command;
        spec = command.getCommandSpec();
        help = new Help(spec, Help.defaultColorScheme(Help.Ansi.OFF));
    }

    /** Returns the name of a command's page, such as {@code nexus-pool-create}. */
    static String name(CommandLine command) {
        return command.getCommandSpec().qualifiedName("-");
    }

    /** Returns the visible subcommands, each once even if it has aliases. */
    static List<CommandLine> subcommands(CommandLine command) {
        return command.getSubcommands().values().stream()
                .distinct()
                .filter(subcommand ->
                        !subcommand.getCommandSpec().usageMessage().hidden())
                .toList();
    }

    static String render(CommandLine command) {
        return new ManPage(command).render();
    }

    private String render() {
        line(".TH " + escape(name(command).toUpperCase(Locale.ROOT)) + " 1 \"\" \"Nexus " + Version.number()
                + "\" \"Nexus Manual\"");
        // Hyphenation would break the names of options.
        line(".nh");
        line(".ad l");
        section("NAME");
        line(escape(name(command)) + " \\- " + escape(summary(command)));
        section("SYNOPSIS");
        line(escape(help.synopsis(0).strip().replaceAll("\\s+", " ")));
        section("DESCRIPTION");
        paragraphs(".PP", spec.usageMessage().description());
        arguments("ARGUMENTS", spec.positionalParameters());
        arguments("OPTIONS", spec.options());
        IHelpSectionRenderer durations = spec.usageMessage().sectionMap().get(DurationConverter.LABEL);
        if (durations != null) {
            line(".PP");
            line(escape(durations.render(help).strip()));
        }
        commands();
        examples();
        references();
        return page.toString();
    }

    private void arguments(String heading, List<? extends ArgSpec> arguments) {
        List<? extends ArgSpec> visible =
                arguments.stream().filter(argument -> !argument.hidden()).toList();
        if (!visible.isEmpty()) {
            section(heading);
        }
        for (ArgSpec argument : visible) {
            line(".TP");
            line(label(argument));
            paragraphs(".IP", argument.description());
        }
    }

    private static String label(ArgSpec argument) {
        String value = "\\fI" + escape(argument.paramLabel()) + "\\fR";
        if (!(argument instanceof OptionSpec option)) {
            return value;
        }
        String names = bold(String.join(", ", option.names()));
        if (option.arity().max() == 0) {
            return names;
        }
        return option.arity().min() == 0 ? names + "[=" + value + "]" : names + "=" + value;
    }

    private void commands() {
        List<CommandLine> subcommands = subcommands(command);
        if (!subcommands.isEmpty()) {
            section("COMMANDS");
        }
        for (CommandLine subcommand : subcommands) {
            line(".TP");
            line(bold(name(subcommand)) + "(1)");
            line(escape(summary(subcommand)));
        }
    }

    private void examples() {
        String[] footer = spec.usageMessage().footer();
        if (footer.length > 0) {
            section("EXAMPLES");
            for (String example : footer) {
                line(".PP");
                line(escape(plain(example)));
            }
        }
    }

    private void references() {
        CommandLine parent = command.getParent();
        if (parent != null) {
            section("SEE ALSO");
            line(bold(name(parent)) + "(1)");
            return;
        }
        section("EXIT STATUS");
        for (ExitCode code : ExitCode.values()) {
            line(".TP");
            line(bold(Integer.toString(code.code())));
            line(escape(code.meaning()));
        }
        section("SEE ALSO");
        line("The manual starts at \\fI/opt/nexus/docs/README.md\\fR.");
    }

    private void paragraphs(String separator, String[] paragraphs) {
        for (int i = 0; i < paragraphs.length; i++) {
            if (i > 0) {
                line(separator);
            }
            line(escape(plain(paragraphs[i])));
        }
    }

    private static String summary(CommandLine command) {
        return plain(command.getCommandSpec().usageMessage().description()[0]);
    }

    /** Resolves the format specifiers and the markup that picocli allows in help texts. */
    private static String plain(String text) {
        return Help.Ansi.OFF.string(text.replace("%n", "\n").replace("%%", "%")).strip();
    }

    private static String bold(String text) {
        return "\\fB" + escape(text) + "\\fR";
    }

    /** Keeps roff from reading text as a request, and from replacing characters that a reader may paste into a shell. */
    static String escape(String text) {
        return text.lines()
                .map(line -> line.strip()
                        .replace("\\", "\\e")
                        .replace("-", "\\-")
                        .replace("'", "\\(aq")
                        .replace("`", "\\(ga")
                        .replace("~", "\\(ti")
                        .replace("^", "\\(ha"))
                .map(line -> line.startsWith(".") ? "\\&" + line : line)
                .collect(Collectors.joining("\n.br\n"));
    }

    private void section(String heading) {
        line(".SH " + heading);
    }

    private void line(String text) {
        page.append(text).append('\n');
    }
}
