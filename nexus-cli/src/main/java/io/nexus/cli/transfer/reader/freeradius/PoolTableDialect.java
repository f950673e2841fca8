package io.nexus.cli.transfer.reader.freeradius;

import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowKind;
import io.nexus.cli.transfer.source.RowOrigin;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceLayout.Trait;
import io.nexus.cli.transfer.source.SourceRow;
import io.nexus.cli.transfer.source.Vacancy;
import io.nexus.cli.transfer.sql.ClientLines;
import io.nexus.cli.transfer.table.ColumnNames;
import io.nexus.cli.transfer.table.TableColumn;
import io.nexus.cli.transfer.table.TableDialect;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** The meaning of a row of {@code radippool} (3.x), {@code dhcpippool} (3.2) or {@code fr_ippool} (4). */
final class PoolTableDialect implements TableDialect {
    private static final String SUBSCRIBER = "subscriber_id";
    private static final String EXPIRY = "expires_at";
    private static final String GATEWAY = "gateway_id";
    private static final String MAC = "mac";
    private static final String POOL_KEY = "pool_key";
    private static final String CALLING_STATION = "calling_station";
    private static final String STATUS = "status";
    private static final String STATUS_ID = "status_id";

    /** The stock columns, and Nexus' own names for tables that a query has renamed or extended. */
    private static final List<TableColumn> COLUMNS = List.of(
            TableColumn.of("ip", "framedipaddress")
                    .orElse("address", "ip", "ip_address")
                    .orElse(AddressAttributes.KEYS.toArray(String[]::new))
                    .required(),
            TableColumn.of("pool_id", "pool_id").orElse("pool_name", "pool"),
            TableColumn.of(EXPIRY, "expiry_time").orElse(EXPIRY, "expire"),
            TableColumn.of(GATEWAY, GATEWAY).orElse("nasipaddress").orElse("gateway"),
            TableColumn.of(CALLING_STATION, "callingstationid"),
            TableColumn.of(POOL_KEY, POOL_KEY).orElse("owner"),
            TableColumn.of(STATUS, STATUS),
            TableColumn.of(STATUS_ID, STATUS_ID),
            TableColumn.of(MAC, MAC, "hwaddr"),
            TableColumn.of("alloc_type", "alloc_type", "type"),
            TableColumn.of("ttl_seconds", "ttl_seconds"),
            TableColumn.of("prefix_length", "prefix_length"),
            TableColumn.of("duid", "duid"),
            TableColumn.of("iaid", "iaid"),
            TableColumn.of("circuit_id", "circuit_id"));

    /** The lookup table of the schemas without an enum type, such as SQLite's. */
    private static final Map<String, String> STATUSES =
            Map.of("1", "dynamic", "2", "static", "3", "declined", "4", "disabled");

    private final boolean isKeyedByOwner;
    private final boolean isHolderMapped;
    private final boolean hasBackslashEscapes;
    private final Set<String> notes;

    /**
     * Creates the dialect for one header.
     *
     * @param keys the keys of the header's names
     * @param hasBackslashEscapes whether backslashes are doubled, as in tab-separated client output. Its other
     *     escapes stand for control characters, which no identifier may contain.
     * @param notes receives sentences for the report
     */
    PoolTableDialect(Set<String> keys, ReadOptions options, boolean hasBackslashEscapes, Set<String> notes) {
        this.isKeyedByOwner = Collections.disjoint(
                keys, Set.of("username", "subscriber", "subscriberid", "callingstationid", "nasipaddress"));
        String holder = ColumnNames.key(options.columns().getOrDefault(SUBSCRIBER, "owner"));
        this.isHolderMapped = !holder.equals("owner") && !holder.equals("poolkey");
        this.hasBackslashEscapes = hasBackslashEscapes;
        this.notes = notes;
    }

    /** Returns whether columns with these keys are those of a pool table, as opposed to accounting or a spreadsheet. */
    static boolean isPoolTable(Set<String> keys) {
        boolean hasExpiry = keys.contains("expirytime");
        if (!Collections.disjoint(keys, AddressAttributes.KEYS)) {
            return keys.contains("poolkey") || (hasExpiry && (keys.contains("username") || keys.contains("poolname")));
        }
        return hasExpiry
                && keys.containsAll(Set.of("address", "owner"))
                && !Collections.disjoint(keys, Set.of("poolname", STATUS, "statusid"));
    }

    @Override
    public List<TableColumn> columns(RowKind kind) {
        TableColumn named = TableColumn.of(SUBSCRIBER, SUBSCRIBER, "subscriber")
                .orElse("username")
                .orElse("owner");
        // The pool_key of radippool is a NAS port by default, which names no subscriber.
        return Stream.concat(Stream.of(isKeyedByOwner ? named.orElse(POOL_KEY) : named), COLUMNS.stream())
                .toList();
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.SEVERAL_PER_SUBSCRIBER, Trait.FOREIGN_POOL_NAMES);
    }

    @Override
    public boolean acceptTitle(List<String> cells) {
        return cells.size() == 1 && ClientLines.isFooter(cells.get(0));
    }

    @Override
    public void accept(SourceRow row, RowSink sink) {
        Map<String, String> cells = row.cells();
        String expiry = cells.getOrDefault(EXPIRY, "");
        cells.replaceAll((field, cell) -> StoredAttributes.cell(cell, hasBackslashEscapes));
        String status = takeStatus(cells);
        String address = cells.getOrDefault("ip", "");
        boolean isStatic = status.equals("static");
        boolean isReleased = isKeyedByOwner && cells.getOrDefault(POOL_KEY, "").equals("0");
        boolean isNamed = !isReleased && !cells.getOrDefault(SUBSCRIBER, "").isEmpty();
        boolean isHeld = nameHolder(cells, address) && !isReleased;
        sink.member(row, true);
        if (address.isEmpty() && !isHeld) {
            sink.skipped(row.position(), "empty row");
        } else if (status.equals("declined") || status.equals("disabled") || (isStatic && !isHeld)) {
            sink.vacant(row.position(), address, Vacancy.WITHHELD);
        } else if (!isStatic && (!isHeld || isUnset(expiry) || (!isNamed && expiry.isEmpty()))) {
            sink.vacant(row.position(), address, Vacancy.FREE);
        } else {
            if (isStatic || expiry.equalsIgnoreCase("infinity") || expiry.startsWith("9999-")) {
                cells.remove(EXPIRY);
                cells.put("alloc_type", "permanent");
            }
            addNotes(cells, isNamed);
            sink.row(isKeyedByOwner ? row : row.with(RowOrigin.BNG_SESSION, row.prefixUse()));
        }
    }

    /** Sets the subscriber, MAC address and BNG, and returns whether the row has any trace of a holder. */
    private boolean nameHolder(Map<String, String> cells, String address) {
        String name = cells.getOrDefault(SUBSCRIBER, "");
        String caller = take(cells, CALLING_STATION);
        String key = take(cells, POOL_KEY);
        key = key.equals("0") ? "" : key;
        String mac = StoredAttributes.mac(isKeyedByOwner ? key : caller);
        mac = mac.isEmpty() && !isKeyedByOwner && caller.isEmpty() ? StoredAttributes.mac(key) : mac;
        if (!mac.isEmpty() && cells.getOrDefault(MAC, "").isEmpty()) {
            cells.put(MAC, mac);
        }
        cells.computeIfPresent(GATEWAY, (field, bng) -> bng.equals("0.0.0.0") ? "" : StoredAttributes.text(bng));
        String gateway = cells.getOrDefault(GATEWAY, "");
        boolean hasTrace = !name.isEmpty() || !caller.isEmpty() || !key.isEmpty() || !gateway.isEmpty();
        if (!mac.isEmpty() && (name.isEmpty() || (isKeyedByOwner && !isHolderMapped))) {
            name = mac;
        } else if (name.isEmpty()) {
            // A bare NAS port could equal another subscriber's name.
            name = !caller.isEmpty() ? caller : key.isEmpty() ? address : gateway.isEmpty() ? key : gateway + "/" + key;
        }
        cells.put(SUBSCRIBER, StoredAttributes.subscriber(name));
        return hasTrace;
    }

    private String takeStatus(Map<String, String> cells) {
        String name = take(cells, STATUS).toLowerCase(Locale.ROOT);
        String id = take(cells, STATUS_ID);
        String status = name.isEmpty() ? STATUSES.getOrDefault(id, id) : name;
        if (!status.isEmpty() && !STATUSES.containsValue(status)) {
            notes.add("Rows with a status that FreeRADIUS does not define count as dynamic.");
        }
        return status;
    }

    private void addNotes(Map<String, String> cells, boolean isNamed) {
        boolean hasMac = !cells.getOrDefault(MAC, "").isEmpty();
        if (!isNamed) {
            notes.add("Rows without a subscriber are named after their calling station, BNG and pool key, or address.");
        } else if (isKeyedByOwner && hasMac && !isHolderMapped) {
            notes.add("Some owners are MAC addresses. RADIUS logins find their leases only with"
                    + " subscriber_id=%{Calling-Station-Id} in both URIs of mods-config/nexus/requests.");
        }
    }

    private static String take(Map<String, String> cells, String field) {
        return Objects.requireNonNullElse(cells.remove(field), "");
    }

    /** Returns whether sqlippool takes the expiry for one in the past in every time zone. */
    private static boolean isUnset(String expiry) {
        return StoredAttributes.isNull(expiry)
                || expiry.startsWith("0000-00-00")
                || expiry.equalsIgnoreCase("-infinity");
    }
}
