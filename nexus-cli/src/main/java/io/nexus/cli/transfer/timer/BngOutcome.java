package io.nexus.cli.transfer.timer;

import io.nexus.api.client.NexusClientException;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.transfer.listing.BngSyncResult;
import io.nexus.cli.transfer.listing.IgnoredAddresses;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.timer.TimerConfig.Bng;
import io.nexus.cluster.common.DurationText;
import io.nexus.statemachine.model.Prefix;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The result for one BNG in a {@link TimerRun}.
 *
 * @param code the exit code that {@code nexus bng sync} would have had
 * @param line the result as one line for the journal
 * @param failure the cause that the line states; empty unless the table has failed
 */
public record BngOutcome(ExitCode code, String line, String failure) {
    /** Describes a finished run, given the ids of the pools that the other entries of this BNG cover. */
    static BngOutcome of(Bng bng, BngSyncResult result, Set<String> ofOtherEntries) {
        if (result.isRefused()) {
            return failed(bng, ExitCode.REFUSED, result.refusal());
        }
        String details = result.summary() + "."
                + (result.rows().isEmpty()
                        ? " Neither the session table nor Nexus has a session of this BNG. If it is not idle, check its name and command."
                        : "")
                + (result.omittedPools().isEmpty()
                        ? ""
                        : " The session table has no address of " + String.join(", ", result.omittedPools())
                                + ". If it covers these pools, name them in the file.")
                + describe(result.ignored(), ofOtherEntries);
        return result.hasOpenDifferences()
                ? new BngOutcome(ExitCode.VIOLATED, bng.label() + ": differences remain: " + details, "")
                : new BngOutcome(ExitCode.OK, bng.label() + ": ok: " + details, "");
    }

    private static String describe(IgnoredAddresses ignored, Set<String> ofOtherEntries) {
        List<String> uncovered = ignored.otherPools().stream()
                .filter(id -> !ofOtherEntries.contains(id))
                .toList();
        List<Prefix> near = ignored.nearPools();
        return (uncovered.isEmpty()
                        ? ""
                        : " The session table has addresses of " + String.join(", ", uncovered)
                                + ", which no entry of this BNG covers. Add these pools, or their pool group, to the file.")
                + (near.isEmpty()
                        ? ""
                        : " The session table has " + near.get(0).address()
                                + (near.size() > 1 ? " and " + (near.size() - 1) + " more" : "")
                                + " next to a pool or in its exclusions. Keep such addresses excluded when you change the pool.");
    }

    static BngOutcome late(Bng bng, Duration limit) {
        return failed(
                bng,
                ExitCode.UNAVAILABLE,
                "The run reached its time limit of " + DurationText.describe(limit.toSeconds())
                        + " before the session table was read and applied.");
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
        return new BngOutcome(code, bng.label() + ": failed: " + cause.replaceAll("\\s*\\R\\s*", " "), cause);
    }

    /** Remaining differences are no failure, because the table has been applied. */
    public boolean isFailure() {
        return code != ExitCode.OK && code != ExitCode.VIOLATED;
    }
}
