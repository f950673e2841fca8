package io.nexus.cli.transfer.reader;

import io.nexus.cli.common.Plurals;
import io.nexus.cli.transfer.source.RowKind;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceRow;
import io.nexus.cli.transfer.source.Vacancy;
import io.nexus.cli.transfer.table.ColumnNames;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Macs;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.Prefix;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Converts the rows of an IP address management system. Such a row records a host address without an end, so it
 * becomes a permanent allocation. No status except "free" proves that the address is unused.
 */
final class IpamRows {
    static final String STATUS = "status";
    static final String NETWORK = "network";

    private static final Set<String> IN_USE = Set.of("", "active", "used", "online");
    private static final int NOTED_STATUSES_MAX = 10;

    private final Map<String, Long> otherStatuses = new TreeMap<>();
    private long unnamed;

    /** Reports the row with exactly one call to the sink. */
    void accept(SourceRow row, RowSink sink) {
        Map<String, String> cells = row.cells();
        String address = cells.getOrDefault("ip", "");
        int slash = address.indexOf('/');
        Parsed<Prefix> host = AddressText.parseAddress(slash < 0 ? address : address.substring(0, slash));
        if (host.isOk()) {
            if (slash >= 0) {
                String length = address.substring(slash + 1);
                if (!length.matches("[0-9]{1,3}")
                        || Integer.parseInt(length) > host.get().length()) {
                    sink.invalid(row.position(), "ip", "The length of the address's network is invalid.");
                    return;
                }
                cells.put(NETWORK, network(host.get(), Integer.parseInt(length)));
            }
            address = host.get().address();
            cells.put("ip", address);
        }
        String status = cells.getOrDefault(STATUS, "");
        cells.remove(STATUS);
        boolean isUnpaid = Statuses.isExpired(status) && !isEmpty(cells, "subscriber_id");
        Vacancy vacancy = isUnpaid ? null : Statuses.vacancy(status);
        if (vacancy != null) {
            sink.vacant(row.position(), address, vacancy);
            return;
        }
        countStatus(status);
        if (ColumnNames.key(status).equals("dhcp")) {
            sink.warning("Nexus gives no newcomer an address with the status DHCP, because the file does not say who"
                    + " leases it. Delete those rows, and import the DHCP server's files.");
        }
        if (isEmpty(cells, "subscriber_id")) {
            unnamed++;
            Parsed<byte[]> mac = Macs.parse(cells.getOrDefault("mac", ""));
            cells.put("subscriber_id", mac.isOk() ? Macs.format(mac.get()) : "ipam:" + address);
        }
        boolean hasTerm =
                !isEmpty(cells, "expires_at") || !isEmpty(cells, "ttl_seconds") || !isEmpty(cells, "alloc_type");
        if (row.kind() == RowKind.ALLOCATION && !hasTerm) {
            cells.put("alloc_type", "permanent");
        }
        sink.row(row);
    }

    /**
     * Reports the rows that were imported although they have no holder or an unusual status.
     *
     * @param holder the system's word for a holder
     */
    void finish(String holder, RowSink sink) {
        if (unnamed > 0) {
            sink.note("Rows without " + holder + " are held by their MAC address, or else by ipam:ADDRESS: "
                    + Plurals.count(unnamed, "row") + ".");
        }
        if (!otherStatuses.isEmpty()) {
            sink.note(otherStatuses.entrySet().stream()
                    .map(entry -> entry.getKey() + " (" + entry.getValue() + ")")
                    .collect(Collectors.joining(
                            ", ", "Rows with these statuses count as in use: ", ". Delete the rows that are not.")));
        }
    }

    private void countStatus(String status) {
        String name = ColumnNames.shortened(status);
        if (!IN_USE.contains(ColumnNames.key(status))) {
            boolean isListed = otherStatuses.size() < NOTED_STATUSES_MAX || otherStatuses.containsKey(name);
            otherStatuses.merge(isListed ? name : "others", 1L, Long::sum);
        }
    }

    private static String network(Prefix host, int length) {
        return Prefix.masked(host.family(), host.hi(), host.lo(), length).address() + "/" + length;
    }

    private static boolean isEmpty(Map<String, String> cells, String field) {
        return cells.getOrDefault(field, "").isEmpty();
    }
}
