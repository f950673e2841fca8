package io.nexus.api.mapping;

import io.nexus.api.v1.ReservedTime;
import io.nexus.api.v1.Tenure;
import io.nexus.api.v1.WhoHadResponse;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Who had an address, or for whom it was reserved: never both in one table, and no column of the same name that tells a person
 * or a time.
 *
 * @param rows in the order of the columns: numbers and texts, an empty text where there is none
 */
public record HistoryTable(List<String> columns, List<List<Object>> rows) {
    private static final List<String> TENURES = List.of(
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

    private static final List<String> RESERVATIONS =
            List.of("ip", "prefix", "space", "pool_id", "reserved_for", "reserved_from", "reserved_to");

    public static HistoryTable tenures(WhoHadResponse past) {
        return new HistoryTable(
                TENURES, past.getTenuresList().stream().map(HistoryTable::row).toList());
    }

    public static HistoryTable reservations(WhoHadResponse past) {
        return new HistoryTable(
                RESERVATIONS,
                past.getReservationsList().stream().map(HistoryTable::row).toList());
    }

    /** The names of the columns and then the rows, as CSV without ends of lines. */
    public Stream<String> lines() {
        return Stream.concat(Stream.of(columns), rows.stream()).map(CsvLine::of);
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

    private static List<Object> row(Tenure tenure) {
        return List.of(
                tenure.getIp(),
                tenure.getPrefixLength(),
                tenure.getSpace(),
                tenure.getPoolId(),
                tenure.getSubscriberId(),
                tenure.getMac(),
                tenure.getDuid(),
                tenure.getIaid() == 0 ? "" : Integer.toUnsignedLong(tenure.getIaid()),
                tenure.getGatewayId(),
                tenure.getCircuitId(),
                tenure.getAllocType().name().replace("ALLOC_TYPE_", "").toLowerCase(Locale.ROOT),
                Instant.ofEpochMilli(tenure.getFromMs()).toString(),
                time(tenure.getToMs()),
                tenure.getReason().toLowerCase(Locale.ROOT));
    }

    /** @param unixMillis 0: not known, or not over */
    private static String time(long unixMillis) {
        return unixMillis == 0 ? "" : Instant.ofEpochMilli(unixMillis).toString();
    }
}
