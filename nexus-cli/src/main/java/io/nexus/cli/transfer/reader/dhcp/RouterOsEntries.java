package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.reader.dhcp.LeaseMapper.Use;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceLayout.Trait;
import io.nexus.cli.transfer.source.Vacancy;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Turns RouterOS DHCP leases, DHCPv6 bindings and PPP secrets into rows. */
final class RouterOsEntries {
    private static final String ADDRESS = "address";
    private static final String ACTIVE_ADDRESS = "active-address";
    private static final String MAC = "mac-address";
    private static final String CLIENT_ID = "client-id";
    private static final String DUID = "duid";
    private static final String IAID = "iaid";
    private static final String CIRCUIT_ID = "agent-circuit-id";
    private static final String EXPIRES_AFTER = "expires-after";
    private static final String STATUS = "status";
    private static final String DISABLED = "disabled";
    private static final String BLOCKED = "block-access";
    private static final String NAME = "name";
    private static final String REMOTE_ADDRESS = "remote-address";
    private static final String REMOTE_PREFIX = "remote-ipv6-prefix";

    private static final List<Use> USES = List.of(
            new Use("ip", ADDRESS),
            new Use("ip", ACTIVE_ADDRESS),
            new Use("ip", REMOTE_ADDRESS),
            new Use("ip", REMOTE_PREFIX),
            new Use(LeaseCells.HOLDER, MAC),
            new Use(LeaseCells.HOLDER, CLIENT_ID),
            new Use(LeaseCells.HOLDER, DUID),
            new Use(LeaseCells.HOLDER, NAME),
            new Use("mac", MAC),
            new Use("duid", DUID),
            new Use("iaid", IAID),
            new Use("circuit_id", CIRCUIT_ID),
            new Use(LeaseCells.TTL, EXPIRES_AFTER),
            new Use("status", STATUS),
            new Use("status", DISABLED),
            new Use("status", BLOCKED));
    /** Text that is meant as an address, even a wrong one, rather than as the name of a pool. */
    private static final Pattern ADDRESS_LIKE =
            Pattern.compile("[0-9]+\\.[0-9]+\\.[0-9]+\\.[0-9]+|\\p{XDigit}*:\\p{XDigit}*:\\S*");

    private static final Set<String> NO_ADDRESS = Set.of("", "0.0.0.0", "::", "::/0", "::/64");
    private static final Set<String> CONFLICT = Set.of("conflict", "busy", "declined");
    /** Either {@code 1w2d3h4m5s} or {@code 1w2d03:04:05}. */
    private static final Pattern DURATION = Pattern.compile("(?:([0-9]{1,4})w)?(?:([0-9]{1,4})d)?"
            + "(?:([0-9]{1,4})[h:])?(?:([0-9]{1,4})(?:m(?!s)|:))?(?:([0-9]{1,4})(?:s|$))?(?:[0-9]{1,3}ms)?");

    private static final int[] UNIT_SECONDS = {604_800, 86_400, 3_600, 60, 1};

    private final LeaseMapper mapper;
    private final RowSink sink;

    RouterOsEntries(String description, ReadOptions options, RowSink sink) {
        this.mapper = new LeaseMapper(description, Set.of(Trait.SEVERAL_PER_SUBSCRIBER), USES, options, sink);
        this.sink = sink;
        mapper.reportLayout();
    }

    /**
     * Reports a DHCP lease or DHCPv6 binding.
     *
     * @param flags the letters of {@code print}: X for disabled, B for blocked, D for dynamic
     */
    void lease(RowPosition position, RouterOsProperties entry, String flags) {
        mapper.addColumns(position, entry.names());
        boolean hasOwnAddress = isAddress(entry.get(ADDRESS));
        String address = entry.get(hasOwnAddress ? ADDRESS : ACTIVE_ADDRESS);
        boolean isStatic = hasOwnAddress && !flags.contains("D");
        if (!isAddress(address)) {
            boolean isPool = !NO_ADDRESS.contains(entry.get(ADDRESS));
            sink.skipped(position, isPool ? "lease whose address is the name of a pool" : "lease without an address");
        } else if (entry.isSet(DISABLED)
                || entry.isSet(BLOCKED)
                || flags.contains("X")
                || flags.contains("B")
                || (!isStatic && CONFLICT.contains(entry.get(STATUS)))) {
            sink.vacant(position, address, Vacancy.WITHHELD);
        } else if (isStatic) {
            mapper.emit(position, lease(address, entry).permanent(), entry::get);
            String active = entry.get(ACTIVE_ADDRESS);
            if (isAddress(active) && !active.equals(address)) { // The client keeps its old address until it renews.
                dynamicLease(position, active, entry);
            }
        } else {
            dynamicLease(position, address, entry);
        }
    }

    /** Reports a PPP secret: one row for its address and one for its prefix. */
    void secret(RowPosition position, RouterOsProperties entry) {
        mapper.addColumns(position, entry.names());
        List<String> addresses = Stream.of(entry.get(REMOTE_ADDRESS), entry.get(REMOTE_PREFIX))
                .filter(address -> !NO_ADDRESS.contains(address))
                .toList();
        if (addresses.isEmpty()) {
            sink.skipped(position, "PPP secret without a fixed address");
        }
        for (String address : addresses) {
            if (!isAddress(address)) {
                sink.skipped(position, "PPP secret whose address is the name of a pool");
            } else if (entry.isSet(DISABLED)) {
                sink.vacant(position, address, Vacancy.WITHHELD);
            } else {
                mapper.emit(
                        position, new LeaseCells(address).name(entry.get(NAME)).permanent(), entry::get);
            }
        }
    }

    /** Checks the file after its last entry. */
    void finish() {
        mapper.requireMappedColumns();
    }

    private void dynamicLease(RowPosition position, String address, RouterOsProperties entry) {
        String remaining = entry.get(EXPIRES_AFTER);
        Matcher duration = DURATION.matcher(remaining);
        if (remaining.isEmpty() && entry.get(STATUS).equals("waiting")) {
            sink.vacant(position, address, Vacancy.FREE);
        } else if (remaining.isEmpty()) {
            mapper.emit(position, lease(address, entry), entry::get);
        } else if (remaining.equals("never")) {
            mapper.emit(position, lease(address, entry).permanent(), entry::get);
        } else if (duration.matches()) {
            long seconds = 0;
            for (int i = 0; i < UNIT_SECONDS.length; i++) {
                String count = duration.group(i + 1);
                seconds += count == null ? 0 : Long.parseLong(count) * UNIT_SECONDS[i];
            }
            mapper.emit(position, lease(address, entry).expiresAfter(Math.max(1, seconds)), entry::get);
        } else {
            sink.invalid(position, EXPIRES_AFTER, "The duration is not like 1d2h3m4s.");
        }
    }

    private static LeaseCells lease(String address, RouterOsProperties entry) {
        LeaseCells lease = new LeaseCells(address).circuit(entry.get(CIRCUIT_ID));
        return address.indexOf(':') >= 0
                ? lease.client("", entry.get(DUID), entry.get(IAID))
                : lease.client(entry.get(MAC), entry.get(CLIENT_ID));
    }

    private static boolean isAddress(String text) {
        return !NO_ADDRESS.contains(text) && ADDRESS_LIKE.matcher(text).matches();
    }
}
