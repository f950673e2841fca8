package io.nexus.cli.advice;

import io.nexus.cli.NexusCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Finds the {@code nexus} commands in the messages of the main sources. Comments and help texts are no messages. */
final class PrintedCommands {
    private static final List<String> MODULES = List.of("nexus-api", "nexus-cli", "nexus-statemachine");
    private static final Pattern COMMENT = Pattern.compile("(?m)^\\s*(/\\*|\\*|//).*$");
    private static final Pattern LITERAL_OR_PARENTHESIS = Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*+\"|[()]");
    private static final Pattern HELP_ANNOTATION = Pattern.compile("@(Command|Option|Parameters)\\(");
    private static final Pattern COMMAND =
            Pattern.compile("([Rr]un )?(?:[`\":] *nexus |Remedy\\.nexus\\(\")([a-z][^`\"]*)(` again|[`\"])");
    private static final Pattern COMPUTED_SUBCOMMAND =
            Pattern.compile("[`\" ]nexus (?:\"|%|\\{})|Remedy(?:::|\\.)nexus\\b(?!\\(\"[a-z][a-z -]*\"\\))");
    private static final CommandLine NEXUS = NexusCommand.commandLine(new String[] {"help"});

    /**
     * A command in a message.
     *
     * @param source the name of the class that prints it
     * @param words the words after {@code nexus}, up to the first one that the class computes
     * @param isInstruction whether the message says to run the command, and the words are all of it. A command that
     *     the operator is to run again has the arguments of the first run
     */
    record Printed(String source, List<String> words, boolean isInstruction) {
        /** Returns a text such as "CapacityAlerts: pool update". */
        String key() {
            return source + ": " + subcommand(words);
        }
    }

    private PrintedCommands() {}

    static List<Printed> inTree(Path root) throws IOException {
        return scan(root, PrintedCommands::inSource);
    }

    /** Returns the class name for each place that computes the word after {@code nexus}, which the scan cannot read. */
    static List<String> computedInTree(Path root) throws IOException {
        return scan(root, PrintedCommands::computedInSource);
    }

    private static <T> List<T> scan(Path root, BiFunction<String, String, List<T>> finder) throws IOException {
        List<T> all = new ArrayList<>();
        for (String module : MODULES) {
            try (Stream<Path> files = Files.walk(root.resolve(module))) {
                for (Path file : files.filter(path -> path.toString().matches(".*/src/main/java/.*\\.java"))
                        .toList()) {
                    all.addAll(
                            finder.apply(file.getFileName().toString().replace(".java", ""), Files.readString(file)));
                }
            }
        }
        return all;
    }

    static List<Printed> inSource(String className, String source) {
        return COMMAND.matcher(messagesOf(source))
                .results()
                .map(found -> new Printed(
                        className,
                        List.of(found.group(2).strip().split(" ", -1)),
                        found.group(1) != null && found.group(3).equals("`")))
                .toList();
    }

    static List<String> computedInSource(String className, String source) {
        return COMPUTED_SUBCOMMAND
                .matcher(messagesOf(source))
                .results()
                .map(found -> className)
                .toList();
    }

    /** Removes comments and help texts, and joins adjacent literals. */
    private static String messagesOf(String source) {
        return withoutHelp(COMMENT.matcher(source).replaceAll("")).replaceAll("\"\\s+\\+ \"", "");
    }

    private static String withoutHelp(String source) {
        StringBuilder code = new StringBuilder();
        int copied = 0;
        for (MatchResult annotation : HELP_ANNOTATION.matcher(source).results().toList()) {
            code.append(source, copied, annotation.start());
            var tokens = LITERAL_OR_PARENTHESIS.matcher(source).region(annotation.end(), source.length());
            for (int depth = 1; depth > 0 && tokens.find(); copied = tokens.end()) {
                depth += tokens.group().equals("(") ? 1 : tokens.group().equals(")") ? -1 : 0;
            }
        }
        return code.append(source, copied, source.length()).toString();
    }

    /** Returns the deepest subcommand that the words name, or {@code nexus} itself if they name none. */
    static CommandLine resolve(List<String> words) {
        CommandLine command = NEXUS;
        for (String word : words) {
            CommandLine next = command.getSubcommands().get(word);
            if (next == null) {
                break;
            }
            command = next;
        }
        return command;
    }

    /** Throws a {@link CommandLine.ParameterException} if the words are no valid command. */
    static void parse(List<String> words) {
        String[] arguments = words.toArray(String[]::new);
        NexusCommand.commandLine(arguments).parseArgs(arguments);
    }

    /** Returns a text such as "pool update". */
    static String subcommand(List<String> words) {
        return resolve(words).getCommandSpec().qualifiedName().replaceFirst("^nexus ?", "");
    }
}
