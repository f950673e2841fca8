package io.nexus.cluster.common;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes the arguments of a command so that a POSIX shell passes them on unchanged. */
public final class ShellWords {
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_.,:/@=+-]+");

    private ShellWords() {}

    public static String join(List<String> words) {
        return words.stream()
                .map(word -> PLAIN.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }
}
