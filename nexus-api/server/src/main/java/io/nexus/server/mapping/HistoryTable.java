package io.nexus.server.mapping;

import io.nexus.api.v1.HistoryWarning;
import io.nexus.api.v1.ReservedTime;
import io.nexus.api.v1.Tenure;
import io.nexus.api.v1.WhoHadResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The past holders or the past reservations of an address, as a table for CSV output. The two tables use different
 * column names for persons and times, so that a reservation cannot be mistaken for an allocation.
 *
 * @param rows numbers and texts in column order; a missing value is an empty text
 */
public record HistoryTable(List<String> columns, List<List<Object>> rows) {
    private static final List<String> HOLDER_COLUMNS = List.of(
            "ip",
            "prefix",
            "space",
            "pool_id",
            "subscriber_id",
            "mac",
            "duid",
            "iaid",
            "gateway_id",
            "circuit_id",
            "alloc_type",
            "from",
            "to",
            "reason");

    private static final List<String> RESERVATION_COLUMNS =
            List.of("ip", "prefix", "space", "pool_id", "reserved_for", "reserved_from", "reserved_to");

    public static HistoryTable holders(WhoHadResponse history) {
        return new HistoryTable(
                HOLDER_COLUMNS,
                history.getTenuresList().stream().map(HistoryTable::row).toList());
    }

    public static HistoryTable reservations(WhoHadResponse history) {
        return new HistoryTable(
                RESERVATION_COLUMNS,
                history.getReservationsList().stream().map(HistoryTable::row).toList());
    }

    public static HistoryTable warnings(WhoHadResponse history) {
        return new HistoryTable(
                List.of("kind", "pool_id", "from", "to", "message"),
                history.getWarningsList().stream().map(HistoryTable::row).toList());
    }

    /**
     * Returns the table for a CSV file. An answer with warnings gets the column {@code warnings}: each entry has their kinds
     * there, and each message has a row of its own, so that a file without entries warns too.
     */
    public static HistoryTable csv(WhoHadResponse history, boolean listsReservations) {
        HistoryTable table = listsReservations ? reservations(history) : holders(history);
        if (history.getWarningsCount() == 0) {
            return table;
        }
        String kinds = history.getWarningsList().stream()
                .map(HistoryWarning::getKind)
                .distinct()
                .collect(Collectors.joining(" "));
        List<Object> blank = Collections.nCopies(table.columns.size(), "");
        List<List<Object>> rows = new ArrayList<>();
        table.rows.forEach(row -> rows.add(append(row, kinds)));
        history.getWarningsList().forEach(warning -> rows.add(append(blank, warning.getMessage())));
        return new HistoryTable(append(table.columns, "warnings"), rows);
    }

    private static <T> List<T> append(List<T> cells, T last) {
        return Stream.concat(cells.stream(), Stream.of(last)).toList();
    }

    /** Returns the header and then the rows, as CSV lines without terminators. */
    public Stream<String> lines() {
        return Stream.concat(Stream.of(columns), rows.stream()).map(CsvLine::of);
    }

    private static List<Object> row(HistoryWarning warning) {
        return List.of(
                warning.getKind(),
                warning.getPoolId(),
                time(warning.getFromMs()),
                time(warning.getToMs()),
                warning.getMessage());
    }

    private static List<Object> row(ReservedTime time) {
        return List.of(
                time.getIp(),
                time.getPrefixLength(),
                time.getSpace(),
                time.getPoolId(),
                time.getReservedFor(),
                time(time.getReservedFromMs()),
                time(time.getReservedToMs()));
    }

    private static List<Object> row(Tenure entry) {
        return List.of(
                entry.getIp(),
                entry.getPrefixLength(),
                entry.getSpace(),
                entry.getPoolId(),
                entry.getSubscriberId(),
                entry.getMac(),
                entry.getDuid(),
                entry.getIaid() == 0 ? "" : Integer.toUnsignedLong(entry.getIaid()),
                entry.getGatewayId(),
                entry.getCircuitId(),
                entry.getAllocType().name().replace("ALLOC_TYPE_", "").toLowerCase(Locale.ROOT),
                Instant.ofEpochMilli(entry.getFromMs()).toString(),
                time(entry.getToMs()),
                entry.getReason().toLowerCase(Locale.ROOT));
    }

    /**
     * Formats a time.
     *
     * @param unixMillis 0 if the time is unknown or the period has not ended
     */
    private static String time(long unixMillis) {
        return unixMillis == 0 ? "" : Instant.ofEpochMilli(unixMillis).toString();
    }
}
