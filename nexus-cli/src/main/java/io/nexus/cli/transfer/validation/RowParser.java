package io.nexus.cli.transfer.validation;

import static io.nexus.cli.transfer.validation.InvalidCellException.reject;

import io.nexus.api.v1.Allocation;
import io.nexus.cli.transfer.ImportRow;
import io.nexus.cli.transfer.ReservedRow;
import io.nexus.cli.transfer.source.RowOrigin;
import io.nexus.cli.transfer.source.SourceRow;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Duids;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Macs;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import java.util.Arrays;

/** Parses the holder and the attachment of a row whose pool is known. */
final class RowParser {
    static final String SUBSCRIBER = "subscriber_id";

    private RowParser() {}

    static String cell(SourceRow row, String field) {
        return row.cells().getOrDefault(field, "");
    }

    static ImportRow allocation(SourceRow row, KnownPool pool, Prefix unit, LeaseEnd end) {
        String subscriber = cell(row, SUBSCRIBER);
        if (subscriber.isEmpty()) {
            throw new InvalidCellException(
                    SUBSCRIBER, "must not be empty. If such rows are free addresses, add --skip-free.");
        }
        String gateway = cell(row, "gateway_id");
        String circuit = cell(row, "circuit_id");
        reject(SUBSCRIBER, Ids.subscriberProblem(subscriber));
        reject("gateway_id", Ids.attachmentProblem(gateway, Attachment.GATEWAY_BYTES_MAX));
        reject("circuit_id", Ids.attachmentProblem(circuit, Attachment.CIRCUIT_BYTES_MAX));
        Allocation.Builder allocation = Allocation.newBuilder()
                .setPoolId(pool.id())
                .setSubscriberId(Ids.subscriber(subscriber))
                .setAllocType(end.type())
                .setAllocatedAt(row.grantedAt())
                .setExpiresAt(end.expiresAt())
                .setMac(CellText.mac(cell(row, "mac")))
                .setDuid(CellText.duid(cell(row, "duid")))
                .setIaid(iaid(row))
                .setGatewayId(gateway)
                .setCircuitId(circuit);
        ImportRow parsed = new ImportRow(row.position(), allocation, unit, end.ttlSeconds());
        parsed.setOrigin(row.origin());
        return parsed;
    }

    /**
     * Parses a reservation.
     *
     * @param isLeaseFile whether the format gives a holder's other identifiers next to its name
     */
    static ReservedRow reservation(SourceRow row, KnownPool pool, Prefix unit, boolean isLeaseFile) {
        return new ReservedRow(
                row.position(),
                new ImportRow.Unit(pool.id(), unit),
                claimant(row, unit.family(), isLeaseFile),
                row.origin() == RowOrigin.AAA_STATIC ? "file" : cell(row, "static_origin"));
    }

    /** Chooses one claimant. A subscriber id that only repeats the MAC address or the DUID is no separate identifier. */
    private static Claimant claimant(SourceRow row, Family family, boolean isLeaseFile) {
        String subscriber = cell(row, SUBSCRIBER);
        byte[] mac = octets(Macs.parse(CellText.mac(cell(row, "mac"))));
        byte[] duid = octets(Duids.parse(CellText.duid(cell(row, "duid"))));
        boolean isMac = mac.length > 0 && Arrays.equals(mac, octets(Macs.parse(subscriber)));
        boolean isDuid = duid.length > 0 && Arrays.equals(duid, octets(Duids.parse(subscriber)));
        boolean hasName = !subscriber.isEmpty() && !isMac && !isDuid;
        int identifiers = (hasName ? 1 : 0) + (mac.length > 0 ? 1 : 0) + (duid.length > 0 ? 1 : 0);
        if (identifiers == 0 || (identifiers > 1 && !isLeaseFile && !isMac && !isDuid)) {
            throw new InvalidCellException(
                    SUBSCRIBER, "A reservation needs exactly one of subscriber_id, mac and duid.");
        }
        if (hasName) {
            reject(SUBSCRIBER, Ids.subscriberProblem(subscriber));
            return Claimant.subscriber(Ids.subscriber(subscriber));
        }
        return duid.length > 0 && (mac.length == 0 || family == Family.IPV6)
                ? Claimant.duid(duid, iaid(row))
                : Claimant.mac(mac);
    }

    private static byte[] octets(Parsed<byte[]> parsed) {
        return parsed.isOk() ? parsed.get() : new byte[0];
    }

    private static int iaid(SourceRow row) {
        return (int) CellText.number("iaid", cell(row, "iaid"), CellText.UINT32_MAX);
    }
}
