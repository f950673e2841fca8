package io.nexus.cli.command.allocation;

import io.nexus.api.v1.ReservedTime;
import io.nexus.api.v1.Tenure;
import io.nexus.api.v1.WhoHadRequest;
import io.nexus.api.v1.WhoHadResponse;
import io.nexus.cli.command.option.FreshnessOptions;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.Table;
import io.nexus.cluster.common.ReportedAddress;
import io.nexus.cluster.common.ReportedTime;
import io.nexus.cluster.common.TimeText;
import io.nexus.server.mapping.HistoryTable;
import io.nexus.server.mapping.HistoryTimeWarnings;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus whohad}, which queries the history of an address. */
@Command(
        name = "whohad",
        description = {
            "Show who held an address at a time or during a period.",
            "Reservations are listed separately, because a reserved address may never have been"
                    + " allocated. Any node answers from its own replicas.",
            "A TIME is 2026-03-01T10:00Z, '2026-03-01 11:00:30 +0100', a mail, web log or syslog date, or Unix"
                    + " seconds. It needs a zone of its own or --zone."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  nexus whohad 100.64.0.2 --at 2026-03-01T10:00Z",
            "  nexus whohad 100.64.0.2:51234 --at 2026-03-01T11:00:30 --zone Europe/Berlin",
            "  nexus whohad 100.64.0.2 --from 2026-03-01T00:00Z --csv"
        })
public final class WhoHadCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(paramLabel = "ADDRESS", description = "IPv4 or IPv6 address, or prefix. A port is ignored.")
    String address = "";

    @Option(names = "--at", paramLabel = "TIME", description = "Point in time.")
    @Nullable
    String at;

    @Option(names = "--from", paramLabel = "TIME", description = "Start of the period.")
    @Nullable
    String from;

    @Option(names = "--to", paramLabel = "TIME", description = "End of the period.")
    @Nullable
    String to;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description = "Time zone of a TIME that names none, such as Europe/Berlin, UTC or +01:00.")
    @Nullable
    String zone;

    @Option(names = "--space", paramLabel = "SPACE", description = "Address space (VRF). Default: default.")
    String space = "";

    @Option(names = "--csv", description = "Print the holders as CSV with a header line.")
    boolean csv;

    @Option(names = "--reservations-csv", description = "Print the reservations, not the holders, as CSV.")
    boolean reservationsCsv;

    @Mixin
    FreshnessOptions freshness = new FreshnessOptions();

    @Override
    public Integer call() {
        if (at != null && (from != null || to != null)) {
            server.warn("--from and --to are ignored, because --at is given.");
        }
        if (reservationsCsv) {
            server.warnIgnored("--reservations-csv is given", "--csv", "--output");
        } else if (csv) {
            server.warnIgnored("--csv is given", "--output");
        }
        long first = at != null ? millis("--at", at) : from != null ? millis("--from", from) : 0;
        long end = at != null ? first + 1 : to != null ? millis("--to", to) : Long.MAX_VALUE;
        address = ReportedAddress.normalize(address);
        WhoHadResponse response = server.call(client -> client.whoHad(request(first, end)));
        boolean predatesHistory = (at != null || from != null ? first : end - 1) < response.getKnownFromMs();
        if (at != null) {
            List<String> warnings = server.call(client -> HistoryTimeWarnings.nearbyChanges(
                    response, first, (start, stop) -> client.whoHad(request(start, stop))));
            warnings.forEach(server::warn);
        }
        if (reservationsCsv || csv) {
            HistoryTable.csv(response, reservationsCsv).lines().forEach(server::printExact);
            notes(response, first < response.getKnownFromMs()).forEach(server.err()::println);
            server.err().flush();
        } else if (server.json()) {
            server.show(response);
        } else {
            print(response, predatesHistory);
        }
        int found = reservationsCsv ? response.getReservationsCount() : response.getTenuresCount();
        boolean isConclusive = !predatesHistory && response.getWarningsCount() == 0;
        return found == 0 && isConclusive ? ExitCode.NOT_FOUND.code() : ExitCode.OK.code();
    }

    /** Parses a time, and prints the doubts about it as warnings. */
    private long millis(String option, String text) {
        try {
            ReportedTime time = ReportedTime.parseIn(text, zone == null ? "" : zone, Instant.now());
            time.warnings().forEach(warning -> server.warn(option + ": " + warning));
            return time.millis();
        } catch (TimeText.InvalidTimeException e) {
            throw new CommandException(ExitCode.USAGE, "Cannot read " + option + ": " + e.getMessage());
        }
    }

    private WhoHadRequest request(long fromMillis, long toMillis) {
        return WhoHadRequest.newBuilder()
                .setIp(address)
                .setSpace(space)
                .setFromMs(fromMillis)
                .setToMs(toMillis)
                .setConsistency(freshness.consistency())
                .build();
    }

    private void print(WhoHadResponse response, boolean predatesHistory) {
        if (response.getTenuresCount() > 0) {
            server.show(table(response));
        } else if (!predatesHistory) {
            server.print("This node has no record of a holder of " + address + " at that time.");
        }
        if (response.getReservationsCount() > 0) {
            server.print("Reservations (a reservation does not mean that the address was in use):");
            server.show(reservationTable(response));
        }
        notes(response, predatesHistory).forEach(server::print);
    }

    /**
     * Returns the caveats that a reader needs before acting on the result: doubts, staleness, truncation and expired history.
     */
    private List<String> notes(WhoHadResponse response, boolean predatesHistory) {
        List<String> notes = new ArrayList<>();
        if (response.getTenuresCount() == 0) {
            notes.add(HistoryTimeWarnings.UNKNOWN_START);
        }
        response.getWarningsList().forEach(warning -> notes.add("Warning: " + warning.getMessage()));
        response.getTenuresList().stream()
                .filter(Tenure::getReported)
                .forEach(entry -> notes.add("The entry from " + time(entry.getFromMs())
                        + " rests on the BNG's accounting alone: its session had no lease."));
        notes.add(Texts.freshness(server.names().of(response.getAnsweredBy()), response.getAsOfList()));
        if (response.getTruncated()) {
            notes.add("The result is truncated. Query a shorter period.");
        }
        if (predatesHistory) {
            notes.add("History before " + time(response.getKnownFromMs())
                    + " is not retained (see the pool's --history), so earlier holders are not known.");
        }
        return notes;
    }

    private static Table table(WhoHadResponse response) {
        Table table = new Table("FROM", "TO", "SUBSCRIBER", "ADDRESS", "POOL", "GATEWAY", "CIRCUIT", "END");
        for (Tenure entry : response.getTenuresList()) {
            table.row(
                    time(entry.getFromMs()),
                    entry.getToMs() == 0 ? "still" : time(entry.getToMs()),
                    entry.getSubscriberId(),
                    entry.getIp() + "/" + entry.getPrefixLength(),
                    entry.getPoolId(),
                    entry.getGatewayId().isEmpty() ? "-" : entry.getGatewayId(),
                    entry.getCircuitId().isEmpty() ? "-" : entry.getCircuitId(),
                    entry.getReason().isEmpty() ? "-" : entry.getReason().toLowerCase(Locale.ROOT));
        }
        return table;
    }

    private static Table reservationTable(WhoHadResponse response) {
        Table table = new Table("RESERVED FROM", "RESERVED TO", "FOR", "ADDRESS", "POOL");
        for (ReservedTime time : response.getReservationsList()) {
            table.row(
                    time.getReservedFromMs() == 0 ? "not known" : time(time.getReservedFromMs()),
                    time.getReservedToMs() == 0 ? "still" : time(time.getReservedToMs()),
                    time.getReservedFor(),
                    time.getIp() + "/" + time.getPrefixLength(),
                    time.getPoolId());
        }
        return table;
    }

    private static String time(long unixMillis) {
        return Instant.ofEpochMilli(unixMillis).toString();
    }
}
