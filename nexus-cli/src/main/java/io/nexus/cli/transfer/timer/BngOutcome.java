package io.nexus.cli.transfer.timer;

import io.nexus.api.client.NexusClientException;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.transfer.listing.BngSyncResult;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.timer.TimerConfig.Bng;
import io.nexus.cluster.common.DurationText;
import java.time.Duration;

/**
 * The result for one BNG in a {@link TimerRun}.
 *
 * @param code the exit code that {@code nexus bng sync} would have had
 * @param line the result as one line for the journal
 */
public record BngOutcome(ExitCode code, String line) {
    static BngOutcome of(Bng bng, BngSyncResult result) {
        if (result.isRefused()) {
            return failed(
                    bng,
                    ExitCode.REFUSED,
                    "The listing looks cut short, so no session was ended. " + String.join(" ", result.doubts()));
        }
        String details = result.summary() + "."
                + (result.rows().isEmpty()
                        ? " Neither the listing nor Nexus has a session of this BNG. If it is not idle, check its name and command."
                        : "")
                + (result.omittedPools().isEmpty()
                        ? ""
                        : " The listing has no address of " + String.join(", ", result.omittedPools())
                                + ". If it covers these pools, name them in the file.");
        return result.hasOpenDifferences()
                ? new BngOutcome(ExitCode.VIOLATED, bng.label() + ": differences remain: " + details)
                : new BngOutcome(ExitCode.OK, bng.label() + ": ok: " + details);
    }

    static BngOutcome late(Bng bng, Duration limit) {
        return failed(
                bng,
                ExitCode.UNAVAILABLE,
                "The run reached its time limit of " + DurationText.describe(limit.toSeconds())
                        + " before the listing was read and applied.");
    }

    static BngOutcome failed(Bng bng, Throwable failure) {
        if (failure instanceof NexusClientException e) {
            return failed(bng, ExitCode.of(e), e.getMessage() + (e.reason().isEmpty() ? "" : " [" + e.reason() + "]"));
        }
        if (failure instanceof CommandException e) {
            return failed(bng, e.code(), String.valueOf(e.getMessage()));
        }
        return failed(
                bng,
                ExitCode.FAILED,
                failure instanceof InvalidFileException ? String.valueOf(failure.getMessage()) : failure.toString());
    }

    private static BngOutcome failed(Bng bng, ExitCode code, String cause) {
        return new BngOutcome(code, bng.label() + ": failed: " + cause.replaceAll("\\s*\\R\\s*", " "));
    }

    /** Remaining differences are no failure, because the table has been applied. */
    public boolean isFailure() {
        return code != ExitCode.OK && code != ExitCode.VIOLATED;
    }
}
