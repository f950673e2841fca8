package io.nexus.cli.command.allocation;

import io.nexus.api.v1.MissingNode;
import io.nexus.cli.command.option.DurationConverter;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.TerminalText;
import java.util.List;
import picocli.CommandLine.Option;

/** The filters that {@code nexus events} and {@code nexus refusals} share, and the notes below their tables. */
final class JournalOptions {
    @Option(
            names = {"-p", "--pool"},
            paramLabel = "POOL",
            description = "Only this pool or pool group.")
    String pool = "";

    @Option(names = "--bng", paramLabel = "BNG", description = "Only the BNG with this name or address.")
    String bng = "";

    @Option(
            names = "--since",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.Seconds.class,
            description = "Length of the period, which ends now. At most 30d. Default: all that the nodes keep.")
    long sinceSeconds;

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "100",
            description = "Maximum number of rows, up to 1000. Default: ${DEFAULT-VALUE}.")
    int limit;

    static void printGaps(ServerOptions server, boolean isTruncated, List<MissingNode> missing) {
        if (isTruncated) {
            server.print("Older entries match too. Raise --limit, or add a filter.");
        }
        missing.forEach(node -> server.print(
                TerminalText.escape("The entries of " + node.getName() + " are missing: " + node.getFailure() + ".")));
    }
}
