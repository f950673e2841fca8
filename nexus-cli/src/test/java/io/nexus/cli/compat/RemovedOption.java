package io.nexus.cli.compat;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An option of the newest release that this version has removed on purpose. The changelog must give the upgrade step. */
record RemovedOption(String command, String name, String replacement) {
    /** Empty this list when the next release is pinned. */
    static final List<RemovedOption> ALL = List.of(
            new RemovedOption("nexus allocate", "--gateway", "--bng"),
            new RemovedOption("nexus allocations", "--gateway", "--bng"),
            new RemovedOption("nexus block bind", "--gateway", "--bng"),
            new RemovedOption("nexus block list", "--gateway", "--bng"),
            new RemovedOption("nexus block release", "--gateway", "--bng"),
            new RemovedOption("nexus confirm", "--gateway", "--bng"),
            new RemovedOption("nexus key create", "--gateway", "--bng"),
            new RemovedOption("nexus release", "--gateway", "--bng"),
            new RemovedOption("nexus release", "--all-of-gateway", "--all-of-bng"),
            new RemovedOption("nexus renew", "--gateway", "--bng"),
            new RemovedOption("nexus watch", "--gateway", "--bng"));

    /** Returns a release's command line as a script uses it after the upgrade steps, so that each replacement must still work. */
    static Surface replaceAllIn(Surface released) {
        Surface upgraded = new Surface();
        for (String line : released.lines()) {
            for (RemovedOption option : ALL) {
                line = option.replaceIn(line);
            }
            upgraded.add(line);
        }
        return upgraded;
    }

    boolean isIn(Surface commandLine) {
        return commandLine.lines().stream().anyMatch(line -> line.startsWith(command + " " + name + " "));
    }

    private String replaceIn(String line) {
        return line.startsWith(command + " ")
                ? Stream.of(line.split(" ", -1))
                        .map(word -> word.equals(name) ? replacement : word)
                        .collect(Collectors.joining(" "))
                : line;
    }
}
