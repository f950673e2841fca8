package io.nexus.cli;

import io.nexus.cluster.common.ShellWords;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Adds hints to picocli's messages about a command line that it cannot parse. */
final class UsageErrors {
    /** The shape of an IPv4 or IPv6 address. It selects only a hint, so it need not reject every invalid address. */
    private static final String ADDRESS = "(\\d{1,3}(\\.\\d{1,3}){3}|\\p{XDigit}*:\\p{XDigit}*:[\\p{XDigit}:.]*)";

    private UsageErrors() {}

    /** Returns a hint if an address, a CIDR or a range was typed without the option that the command has for it. */
    static Optional<String> forgottenOption(ParameterException failure) {
        if (!(failure instanceof UnmatchedArgumentException unmatched)
                || unmatched.getUnmatched().isEmpty()) {
            return Optional.empty();
        }
        String word = unmatched.getUnmatched().get(0);
        return optionsThatTake(word).stream()
                .filter(name -> failure.getCommandLine().getCommandSpec().findOption(name) != null)
                .findFirst()
                .map(name -> "Did you mean `" + ShellWords.join(List.of(name, word)) + "`?");
    }

    private static List<String> optionsThatTake(String word) {
        if (word.matches(ADDRESS + "/\\d{1,3}")) {
            return List.of("--cidr", "--ip");
        }
        if (word.matches(ADDRESS + "-" + ADDRESS)) {
            return List.of("--range");
        }
        return word.matches(ADDRESS) ? List.of("--ip") : List.of();
    }
}
