package io.nexus.server.transport.http.route;

import io.nexus.cluster.error.Problem;
import io.nexus.server.mapping.CsvLine;
import io.nexus.server.service.AllocationView;
import io.nexus.statemachine.model.Allocation;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/**
 * Writes allocations as CSV (RFC 4180) with the columns of {@code nexus export}, so that {@code nexus import} can read
 * the result.
 */
final class AllocationCsv {
    static final String CONTENT_TYPE = "text/csv; charset=utf-8";
    static final String HEADER =
            "pool_id,subscriber_id,ip,prefix_length,alloc_type,mac,duid,iaid,allocated_at,expires_at,"
                    + "last_renewed,generation,state,gateway_id,circuit_id\r\n";

    private static final HexFormat MAC = HexFormat.ofDelimiter(":");
    private static final HexFormat DUID = HexFormat.of();

    private AllocationCsv() {}

    static String line(AllocationView view) {
        Allocation allocation = view.allocation();
        return line(List.of(
                allocation.poolId(),
                allocation.holder().subscriber(),
                allocation.prefix().address(),
                allocation.prefix().length(),
                allocation.type().name().toLowerCase(Locale.ROOT),
                MAC.formatHex(allocation.mac()),
                DUID.formatHex(allocation.holder().duid()),
                allocation.holder().iaid() == 0
                        ? ""
                        : Integer.toUnsignedLong(allocation.holder().iaid()),
                time(allocation.allocatedAtMillis()),
                time(allocation.expiresAtMillis()),
                time(allocation.renewedAtMillis()),
                allocation.generation(),
                allocation.stage().isOffer() ? "OFFERED" : "ACTIVE",
                allocation.attachment().gateway(),
                allocation.attachment().circuit()));
    }

    /**
     * Returns the last line of a listing that failed midway. It has no address, so it cannot be mistaken for an
     * allocation.
     */
    static String errorLine(Problem problem) {
        return line(List.of("error", problem.reason(), problem.message()));
    }

    private static Object time(long millis) {
        return millis == 0 ? "" : Instant.ofEpochMilli(millis);
    }

    private static String line(List<?> cells) {
        return CsvLine.of(cells) + "\r\n";
    }
}
