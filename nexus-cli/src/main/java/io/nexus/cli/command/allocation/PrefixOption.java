package io.nexus.cli.command.allocation;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.statemachine.model.AddressText;
import picocli.CommandLine.Option;

/** The {@code --prefix} option of a list. */
final class PrefixOption {
    @Option(names = "--prefix", paramLabel = "PREFIX", description = "List only what overlaps this prefix.")
    String text = "";

    /** Throws if a listed row is outside the prefix, because a node of an older version ignores the filter. */
    void requireApplied(String ip, int prefixLength) {
        if (text.isEmpty()) {
            return;
        }
        var wanted = AddressText.parseAddressOrPrefix(text);
        var listed = AddressText.parseAddressOrPrefix(ip + "/" + prefixLength);
        if (!wanted.isOk() || !listed.isOk() || !wanted.get().overlaps(listed.get())) {
            throw new CommandException(
                    ExitCode.REFUSED, "The node runs an older version that ignores --prefix. Upgrade every node.");
        }
    }
}
