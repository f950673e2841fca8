package io.nexus.cli.command.option;

import io.nexus.cli.common.TerminalText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** Reports options that are on the command line but would have no effect. */
public final class IgnoredOptions {
    private IgnoredOptions() {}

    /** Warns about each of the options that the command line has. A released script may pass them, so the command runs. */
    public static void warn(CommandLine command, String reason, String... options) {
        for (String option : options) {
            if (command.getParseResult().hasMatchedOption(option)) {
                command.getErr().println("warning: " + option + " is ignored, because " + reason + ".");
                command.getErr().flush();
            }
        }
    }

    /** Refuses two values for one key, as in {@code --meta a=1 --meta a=2}, because only the last would take effect. */
    public static void requireOneValuePerKey(CommandLine command) {
        for (OptionSpec option : command.getParseResult().matchedOptionsSet()) {
            if (!Map.class.isAssignableFrom(option.type())) {
                continue;
            }
            Map<String, String> pairsByKey = new HashMap<>();
            for (String pair : pairs(option)) {
                String key = pair.split("=", 2)[0];
                String earlier = pairsByKey.put(key, pair);
                if (earlier != null && !earlier.equals(pair)) {
                    throw new ParameterException(
                            command,
                            option.longestName() + " gives " + TerminalText.quote(key)
                                    + " two values, but a key can have only one.");
                }
            }
        }
    }

    private static List<String> pairs(OptionSpec option) {
        String separator = option.splitRegex();
        return option.originalStringValues().stream()
                .flatMap(value -> separator.isEmpty() ? Stream.of(value) : Stream.of(value.split(separator)))
                .toList();
    }
}
