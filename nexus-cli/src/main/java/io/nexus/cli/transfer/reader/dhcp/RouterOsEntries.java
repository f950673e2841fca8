package io.nexus.cli.transfer.reader.dhcp;

import io.nexus.cli.transfer.reader.dhcp.LeaseMapper.Use;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RoutedBlocks;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceLayout.Trait;
import io.nexus.cli.transfer.source.Vacancy;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Turns RouterOS DHCP leases and DHCPv6 bindings into rows, and passes the entries of other menus to their readers. */
final class RouterOsEntries {
    static final String LEASES = "ip dhcp-server lease";
    static final String BINDINGS = "ipv6 dhcp-server binding";
    static final String SECRETS = "ppp secret";
    static final String SESSIONS = "ppp active";
    static final String USERS = "user-manager user";
    static final String VERSION_6_USERS = "tool user-manager user";

    static final String ADDRESS = "address";
    static final String DISABLED = "disabled";
    private static final String ACTIVE_ADDRESS = "active-address";
    private static final String MAC = "mac-address";
    private static final String CLIENT_ID = "client-id";
    private static final String DUID = "duid";
    private static final String IAID = "iaid";
    private static final String CIRCUIT_ID = "agent-circuit-id";
    private static final String EXPIRES_AFTER = "expires-after";
    private static final String STATUS = "status";
    private static final String BLOCKED = "block-access";

    private static final List<Use> USES = List.of(
            new Use("ip", ADDRESS),
            new Use("ip", ACTIVE_ADDRESS),
            new Use("ip", RouterOsUsers.REMOTE_ADDRESS),
            new Use("ip", RouterOsUsers.REMOTE_PREFIX),
            new Use("ip", RouterOsUsers.IP_ADDRESS),
            new Use("ip", RouterOsUsers.ATTRIBUTES),
            new Use(LeaseCells.HOLDER, MAC),
            new Use(LeaseCells.HOLDER, CLIENT_ID),
            new Use(LeaseCells.HOLDER, DUID),
            new Use(LeaseCells.HOLDER, RouterOsUsers.USERNAME),
            new Use(LeaseCells.HOLDER, RouterOsUsers.NAME),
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

    private static final Set<String> LEASE_PROPERTIES = Set.of(ADDRESS, ACTIVE_ADDRESS, MAC, CLIENT_ID, DUID);
    /** The properties by which {@code set [find ...]} can name a holder. */
    static final Set<String> HOLDER_PROPERTIES =
            Set.of(MAC, CLIENT_ID, DUID, RouterOsUsers.NAME, RouterOsUsers.USERNAME);

    private final LeaseMapper mapper;
    private final RouterOsUsers users;
    private final RouterOsPools pools;
    private final RowSink sink;

    RouterOsEntries(String description, ReadOptions options, RowSink sink) {
        this(description, USES, options, sink);
    }

    private RouterOsEntries(String description, List<Use> uses, ReadOptions options, RowSink sink) {
        Set<Trait> traits = options.columns().containsKey("pool_id")
                ? Set.of(Trait.SEVERAL_PER_SUBSCRIBER)
                : Set.of(Trait.SEVERAL_PER_SUBSCRIBER, Trait.FOREIGN_POOL_NAMES, Trait.INFERRED_POOL_NAMES);
        this.pools = new RouterOsPools(sink);
        this.mapper = new LeaseMapper(description, traits, uses, options, sink);
        this.users = new RouterOsUsers(mapper, pools, sink);
        this.sink = sink;
        mapper.reportLayout();
    }

    /** Creates the entries of a file with running sessions, which alone take a MAC address from {@code caller-id}. */
    static RouterOsEntries withSessions(ReadOptions options, RowSink sink) {
        List<Use> uses = Stream.concat(USES.stream(), Stream.of(new Use("mac", RouterOsUsers.CALLER)))
                .toList();
        return new RouterOsEntries("RouterOS session list", uses, options, sink);
    }

    /** Returns whether an entry has both a holder and a property that assigns an address. */
    static boolean assignsAddress(RouterOsProperties entry) {
        return HOLDER_PROPERTIES.stream().anyMatch(name -> !entry.get(name).isEmpty())
                && USES.stream()
                        .anyMatch(use -> use.purpose().equals("ip")
                                && !entry.get(use.column()).isEmpty());
    }

    /**
     * Reports an entry of one of the menus that this class names.
     *
     * @param flags the letters of {@code print}: X for disabled, B for blocked, D for dynamic
     */
    void report(RowPosition position, String menu, RouterOsProperties entry, String flags) {
        mapper.addColumns(position, entry.names());
        boolean isDisabled = entry.isSet(DISABLED) || flags.contains("X");
        Set<String> used = switch (menu) {
            case SECRETS -> users.secret(position, entry, isDisabled);
            case USERS, VERSION_6_USERS -> users.managedUser(position, menu, entry, isDisabled);
            case SESSIONS -> users.session(position, entry);
            default -> {
                lease(position, menu, entry, flags);
                if (entry.get(ACTIVE_ADDRESS).equals(entry.get(ADDRESS))) { // One row stands for both properties.
                    sink.unused(position, "property " + ACTIVE_ADDRESS, entry.get(ACTIVE_ADDRESS));
                }
                yield LEASE_PROPERTIES;
            }
        };
        for (String property : List.of("routes", "ipv6-routes")) {
            entry.list(property).forEach(route -> RoutedBlocks.reportRoute(position, "", route, sink));
        }
        reportUnused(position, menu, entry, used);
    }

    /** Reports an entry of a menu of {@link RouterOsPools} or {@link RouterOsNetworks}. */
    void reportNetwork(RowPosition position, String menu, RouterOsProperties entry) {
        Set<String> used = RouterOsPools.MENUS.contains(menu)
                ? pools.read(position, menu, entry)
                : new RouterOsNetworks(sink).report(position, menu, entry);
        reportUnused(position, menu, entry, used);
    }

    /** Passes on the other properties of an entry, if they can contain an address. */
    private void reportUnused(RowPosition position, String menu, RouterOsProperties entry, Set<String> used) {
        for (String name : entry.names()) {
            String value = entry.get(name);
            if (!used.contains(name) && (value.indexOf('.') >= 0 || value.indexOf(':') >= 0)) {
                sink.unused(position, "property " + name + " of /" + menu, value);
            }
        }
    }

    private void lease(RowPosition position, String menu, RouterOsProperties entry, String flags) {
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
            LeaseCells lease = lease(address, entry).permanent();
            mapper.emit(position, lease.pool(pools.poolOf(menu, entry, lease.prefixUse())), entry::get);
            String active = entry.get(ACTIVE_ADDRESS);
            if (isAddress(active) && !active.equals(address)) { // The client keeps its old address until it renews.
                dynamicLease(position, active, entry);
            }
        } else {
            dynamicLease(position, address, entry);
        }
    }

    /** Reports the pools and checks the file after its last entry. */
    void finish() {
        pools.finish();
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

    static boolean isAbsent(String address) {
        return NO_ADDRESS.contains(address);
    }

    static boolean isAddress(String text) {
        return !NO_ADDRESS.contains(text) && ADDRESS_LIKE.matcher(text).matches();
    }
}
