package io.nexus.cli.transfer.timer;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.transfer.listing.ListingCommand;
import io.nexus.cluster.common.DurationText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Compares the period of a systemd timer with the period that Nexus is told to expect. */
public final class SystemdTimer {
    private static final int TIMEOUT_SECONDS = 5;
    private static final Pattern INTERVAL = Pattern.compile("OnUnitActiveUSec=([^;]+);");

    private SystemdTimer() {}

    /** Asks systemd, so that drop-in files count. Returns a sentence if the periods differ or systemd does not answer. */
    public static Optional<String> problem(String unit, Duration period) throws IOException, InterruptedException {
        List<String> query = List.of("systemctl", "show", "--property=TimersMonotonic", "--", unit);
        try {
            byte[] properties =
                    ListingCommand.unattended(query, TIMEOUT_SECONDS, "").run();
            return problem(unit, period, new String(properties, StandardCharsets.UTF_8));
        } catch (CommandException e) {
            return Optional.of("The period of " + unit + " is unknown, because `" + String.join(" ", query)
                    + "` failed. It needs D-Bus.");
        }
    }

    /** A timer with several intervals elapses after the shortest. */
    static Optional<String> problem(String unit, Duration period, String properties) {
        Optional<Duration> interval = INTERVAL.matcher(properties)
                .results()
                .flatMap(match ->
                        DurationText.parse(match.group(1).replace("min", "m").replace(" ", "")).stream())
                .min(Duration::compareTo);
        if (interval.equals(Optional.of(period))) {
            return Optional.empty();
        }
        return Optional.of("The file has a period of " + DurationText.describe(period.toSeconds()) + ", but " + unit
                + interval.map(actual -> " runs every " + DurationText.describe(actual.toSeconds()))
                        .orElse(" has no OnUnitActiveSec")
                + ". Change the file, or run `systemctl edit " + unit + "`.");
    }
}
