package io.nexus.cli.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A command in a {@code console} block of the docs, and the output that the block shows for it. */
record ConsoleExample(String command, String output) {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```console\n(.*?)^```$");
    /** A prompt, a command with its continuation lines, and the lines up to the next prompt. */
    private static final Pattern EXAMPLE = Pattern.compile("(?m)^\\$ ((?:.*\\\\\n)*.*)\n((?:(?!\\$ ).*\n)*)");

    /** Returns the examples of a Markdown page in order. */
    static List<ConsoleExample> readAll(Path page) throws IOException {
        return BLOCK.matcher(Files.readString(page))
                .results()
                .flatMap(block -> parse(block.group(1)).stream())
                .toList();
    }

    /** Returns the examples in the text of one block. */
    static List<ConsoleExample> parse(String block) {
        return EXAMPLE.matcher(block)
                .results()
                .map(match -> new ConsoleExample(match.group(1), match.group(2)))
                .toList();
    }

    /** Returns whether the text is the documented output. White space is ignored, and "..." stands for any text. */
    boolean matches(String actual) {
        String pattern = Arrays.stream(output.split("\\.\\.\\.", -1))
                .map(ConsoleExample::withoutSpace)
                .map(Pattern::quote)
                .collect(Collectors.joining(".*?"));
        return withoutSpace(actual).matches(pattern);
    }

    private static String withoutSpace(String text) {
        return text.replaceAll("\\s", "");
    }
}
