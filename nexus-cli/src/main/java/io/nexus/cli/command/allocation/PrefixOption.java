package io.nexus.cli.command.allocation;

import picocli.CommandLine.Option;

/** The {@code --prefix} option of a list. */
final class PrefixOption {
    @Option(names = "--prefix", paramLabel = "PREFIX", description = "List only what overlaps this prefix.")
    String text = "";
}
