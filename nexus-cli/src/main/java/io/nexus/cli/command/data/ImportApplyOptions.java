package io.nexus.cli.command.data;

import io.nexus.cli.transfer.Importer;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code nexus import} that control how the rows are applied to the cluster. */
final class ImportApplyOptions {
    @Option(names = "--apply", description = "Apply the changes. Without it, the import is a dry run.")
    boolean apply;

    @Option(
            names = "--create-pools",
            description =
                    "Create the pools that the file needs, as the dry run prints them. Needs --apply to take effect.")
    boolean createPools;

    @Option(names = "--drain", description = "Also drain existing pools that the file marks as draining.")
    boolean drain;

    @Option(
            names = "--replace",
            description =
                    "Let the file win over conflicting leases that an earlier import wrote and that no session has"
                            + " renewed or logged in to since. Also lifts holds. Never releases a permanent allocation.")
    boolean replace;

    @Option(
            names = "--receipts",
            paramLabel = "FILE",
            description = "File in which imports record what they wrote, for a later --replace. Default:"
                    + " nexus/import-receipts in $XDG_STATE_HOME or ~/.local/state.")
    @Nullable
    Path receipts;

    @Option(
            names = "--in-flight",
            paramLabel = "N",
            defaultValue = "1024",
            description = "Maximum number of requests in flight. Default: ${DEFAULT-VALUE}.")
    int inFlight;

    Importer.Settings settings() {
        return new Importer.Settings(
                apply, drain, replace, Math.max(1, inFlight), receipts != null ? receipts : defaultReceipts());
    }

    private static Path defaultReceipts() {
        String state = Objects.requireNonNullElse(System.getenv("XDG_STATE_HOME"), "");
        if (!state.isEmpty()) {
            return Path.of(state, "nexus", "import-receipts");
        }
        String home = Objects.requireNonNullElse(System.getenv("HOME"), "");
        return Path.of(
                home.isEmpty() ? System.getProperty("user.home") : home, ".local", "state", "nexus", "import-receipts");
    }
}
