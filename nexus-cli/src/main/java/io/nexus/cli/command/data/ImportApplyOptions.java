package io.nexus.cli.command.data;

import io.nexus.cli.transfer.Importer;
import picocli.CommandLine.Option;

/** The options of {@code nexus import} that control how the rows are applied to the cluster. */
final class ImportApplyOptions {
    @Option(names = "--apply", description = "Apply the changes. Without it, the import is a dry run.")
    boolean apply;

    @Option(names = "--drain", description = "Also drain existing pools that the file marks as draining.")
    boolean drain;

    @Option(
            names = "--in-flight",
            paramLabel = "N",
            defaultValue = "1024",
            description = "Maximum number of requests in flight. Default: ${DEFAULT-VALUE}.")
    int inFlight;

    Importer.Settings settings() {
        return new Importer.Settings(apply, drain, false, Math.max(1, inFlight));
    }
}
