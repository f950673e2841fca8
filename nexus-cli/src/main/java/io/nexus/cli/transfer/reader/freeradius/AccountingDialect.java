package io.nexus.cli.transfer.reader.freeradius;

import io.nexus.cli.common.TerminalText;
import io.nexus.cli.transfer.source.PrefixUse;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowKind;
import io.nexus.cli.transfer.source.RowOrigin;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceLayout.Trait;
import io.nexus.cli.transfer.source.SourceRow;
import io.nexus.cli.transfer.sql.ClientLines;
import io.nexus.cli.transfer.table.TableColumn;
import io.nexus.cli.transfer.table.TableDialect;
import io.nexus.cluster.common.TimeText;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/** The meaning of a row of {@code radacct}. A row without a stop time is an open session. */
final class AccountingDialect implements TableDialect {
    private static final String SUBSCRIBER = "subscriber_id";
    private static final String START = "session_start";
    private static final String STOP = "session_stop";
    private static final String NUMBER = "session_number";
    private static final String CALLING_STATION = "calling_station";
    private static final List<String> ADDRESS_FIELDS = List.of("ip", "ipv6", "ipv6_prefix", "delegated_prefix");
    private static final Pattern ZERO_DATE =
            Pattern.compile("(\\d\\d?[-./]\\d\\d?[-./])?(0000|0001|1899|1900|1969|1970)\\b");

    private final OpenSessions sessions;
    private final ReadOptions options;
    private final boolean hasBackslashEscapes;

    AccountingDialect(OpenSessions sessions, ReadOptions options, boolean hasBackslashEscapes) {
        this.sessions = sessions;
        this.options = options;
        this.hasBackslashEscapes = hasBackslashEscapes;
    }

    static boolean isAccountingTable(Set<String> keys) {
        return keys.containsAll(Set.of("username", "acctstoptime"))
                && !Collections.disjoint(keys, AddressAttributes.KEYS);
    }

    @Override
    public List<TableColumn> columns(RowKind kind) {
        List<TableColumn> columns = new ArrayList<>(List.of(
                TableColumn.of(SUBSCRIBER, "username").required(),
                TableColumn.of(STOP, "acctstoptime").required(),
                TableColumn.of(START, "acctstarttime"),
                TableColumn.of(NUMBER, "radacctid"),
                TableColumn.of("gateway_id", "nasipaddress"),
                TableColumn.of(CALLING_STATION, "callingstationid")));
        for (int i = 0; i < ADDRESS_FIELDS.size(); i++) {
            columns.add(TableColumn.of(ADDRESS_FIELDS.get(i), AddressAttributes.KEYS.get(i)));
        }
        return columns;
    }

    @Override
    public Set<Trait> traits() {
        return Set.of(Trait.SEVERAL_PER_SUBSCRIBER);
    }

    @Override
    public boolean acceptTitle(List<String> cells) {
        return cells.size() == 1 && ClientLines.isFooter(cells.get(0));
    }

    @Override
    public void accept(SourceRow row, RowSink sink) {
        Map<String, String> cells = row.cells();
        // The raw text's addresses must not pile up while the open sessions wait for the end of the file.
        cells.values().forEach(cell -> sink.dismissed(row.position(), cell));
        cells.replaceAll((field, cell) -> StoredAttributes.cell(cell, hasBackslashEscapes));
        if (!isUnset(take(cells, STOP))) {
            sink.skipped(row.position(), "stopped session");
            return;
        }
        String delegated = cells.getOrDefault("delegated_prefix", "");
        String framed = cells.getOrDefault("ipv6_prefix", "");
        List<String> addresses = ADDRESS_FIELDS.stream()
                .map(field -> take(cells, field))
                .filter(address -> !AddressAttributes.isUnassigned(address))
                .toList();
        if (addresses.isEmpty()) {
            sink.skipped(row.position(), "session without an address");
            return;
        }
        long start = startSeconds(row.position(), take(cells, START));
        String number = take(cells, NUMBER);
        long sequence = number.matches("[0-9]{1,18}") ? Long.parseLong(number) : 0;
        String mac = StoredAttributes.mac(take(cells, CALLING_STATION));
        cells.putIfAbsent("mac", mac);
        cells.computeIfPresent("gateway_id", (field, bng) -> bng.equals("0.0.0.0") ? "" : StoredAttributes.text(bng));
        String name = take(cells, SUBSCRIBER);
        cells.put(
                SUBSCRIBER,
                StoredAttributes.subscriber(!name.isEmpty() ? name : mac.isEmpty() ? addresses.get(0) : mac));
        for (String address : addresses) {
            cells.put("ip", address);
            String key = address.equals(delegated)
                    ? "delegatedipv6prefix"
                    : address.equals(framed) ? "framedipv6prefix" : "";
            sessions.add(row.with(RowOrigin.ACCOUNTING_SESSION, PrefixUse.of(key, address)), start, sequence);
        }
    }

    /** Old MySQL schemas store a date of zeros. Export tools write other words for NULL, or their earliest date, such as 01.01.1970. */
    private static boolean isUnset(String time) {
        return ZERO_DATE.matcher(time).lookingAt() || time.chars().noneMatch(c -> c >= '1' && c <= '9');
    }

    /** Returns 0 for a time that is missing or unreadable. The result only orders sessions, so any zone serves. */
    private long startSeconds(RowPosition position, String time) {
        try {
            return isUnset(time)
                    ? 0
                    : TimeText.parse(time, ZoneOffset.UTC, options.dateOrder()).getEpochSecond();
        } catch (TimeText.InvalidTimeException e) {
            sessions.noteUnreadableStart("Line " + position.line() + ": acctstarttime " + TerminalText.quote(time)
                    + (e.kind() == TimeText.Kind.AMBIGUOUS_DATE
                            ? " can begin with the day or the month. Add --date-order dmy or --date-order mdy."
                            : " is not a time such as 2026-03-01 10:00:00."));
            return 0;
        }
    }

    private static String take(Map<String, String> cells, String field) {
        return Objects.requireNonNullElse(cells.remove(field), "");
    }
}
