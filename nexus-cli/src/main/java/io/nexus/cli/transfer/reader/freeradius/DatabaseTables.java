package io.nexus.cli.transfer.reader.freeradius;

import io.nexus.cli.common.Plurals;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.sql.TableHandler;
import io.nexus.cli.transfer.table.ColumnBinding;
import io.nexus.cli.transfer.table.ColumnNames;
import io.nexus.cli.transfer.table.TableDialect;
import io.nexus.cli.transfer.table.TableMapper;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Selects the pool, reply and accounting tables of a dump or of client output, and maps their rows. */
final class DatabaseTables implements TableHandler {
    private static final Set<String> STOCK_POOL_TABLES = Set.of("radippool", "dhcpippool", "fr_ippool");
    private static final int LISTED_TABLES_MAX = 20;

    private final String description;
    private final ReadOptions options;
    private final RowSink sink;
    private final Set<String> notes;
    private final OpenSessions sessions;
    private final ReplyItems replies;
    private final Set<String> names = new LinkedHashSet<>();
    /** The fields of {@code --map} whose column no table has had yet. */
    private final Map<String, String> unmatched;

    private @Nullable TableMapper mapper;
    private List<String> columns = List.of();
    private boolean isPool;
    private boolean isAccounting;
    private boolean hasPoolTable;
    private int secretValues;

    DatabaseTables(String description, ReadOptions options, RowSink sink, Set<String> notes) {
        this.description = description;
        this.options = options;
        this.sink = sink;
        this.notes = notes;
        this.sessions = new OpenSessions(sink);
        this.replies = new ReplyItems(ReplyDialect.PLACE, sink);
        this.unmatched = new LinkedHashMap<>(options.columns());
    }

    /** Returns whether a table without a name is read if its columns have these keys. */
    static boolean isKnown(Set<String> keys) {
        return PoolTableDialect.isPoolTable(keys)
                || AccountingDialect.isAccountingTable(keys)
                || ReplyDialect.isReplyTable(keys);
    }

    /** Returns the names of the first tables that were read. */
    Set<String> names() {
        return names;
    }

    @Override
    public boolean accepts(String table, List<String> columns) {
        Set<String> keys = ColumnNames.keys(columns);
        return isPoolTable(table, keys)
                || ((table.isEmpty() || isOptional(table)) && AccountingDialect.isAccountingTable(keys))
                || ((table.isEmpty() || table.equals("radreply")) && ReplyDialect.isReplyTable(keys));
    }

    /** A table with a stock name counts with any columns, so that faults in it are reported instead of skipped. */
    private static boolean isPoolTable(String table, Set<String> keys) {
        return STOCK_POOL_TABLES.contains(table)
                || (keys.isEmpty() && table.contains("ippool") && !table.endsWith("status"))
                || PoolTableDialect.isPoolTable(keys);
    }

    @Override
    public boolean isOptional(String table) {
        return table.contains("radacct");
    }

    /** In radcheck, the operator and the password follow an attribute such as Cleartext-Password. */
    @Override
    public void unused(RowPosition position, String table, String value) {
        if (secretValues > 0) {
            secretValues--;
            sink.dismissed(position, value);
        } else {
            secretValues = table.endsWith("check") && value.contains("-") && AddressAttributes.isSecret(value) ? 2 : 0;
            sink.unused(position, "table " + TerminalText.escape(table), value);
        }
    }

    @Override
    public void header(RowPosition position, String table, List<String> columns) {
        if (!table.isEmpty() && names.size() < LISTED_TABLES_MAX) {
            names.add(table);
        }
        this.columns = columns;
        Set<String> keys = ColumnNames.keys(columns);
        isPool = isPoolTable(table, keys);
        isAccounting = !isPool && AccountingDialect.isAccountingTable(keys);
        Map<String, String> mapped = new LinkedHashMap<>(options.columns());
        mapped.values().removeIf(column -> !isPool && !keys.contains(ColumnNames.key(column)));
        unmatched.keySet().removeAll(mapped.keySet());
        TableDialect dialect;
        if (isPool) {
            dialect = new PoolTableDialect(keys, options, false, notes);
        } else {
            dialect = isAccounting
                    ? new AccountingDialect(sessions, options, false)
                    : new ReplyDialect(replies, false, hasPoolTable);
        }
        mapper = new TableMapper(
                description, position, columns, dialect, new ReadOptions(mapped, options.isReservations()), sink);
    }

    @Override
    public void row(RowPosition position, List<String> cells) {
        if (isPool && !hasPoolTable) { // The stock schema has a pool table even if the server does not use it.
            hasPoolTable = true;
            sessions.yieldToPoolTable();
        }
        if (cells.size() == columns.size()) {
            Objects.requireNonNull(mapper)
                    .row(position, cells.stream().map(String::strip).toList());
            return;
        }
        String message = "The row has " + Plurals.count(cells.size(), "value") + ", but the table has "
                + Plurals.count(columns.size(), "column") + ".";
        if (isAccounting) {
            sessions.reject(position, message);
        } else {
            sink.invalid(position, "", message);
        }
    }

    /** Reports the open sessions. Call this after the last row. */
    void finish() {
        if (mapper == null) {
            throw new InvalidFileException("The file has no rows of a FreeRADIUS pool table (radippool, dhcpippool,"
                    + " fr_ippool, or another table with their columns), of radreply or of radacct. A dump must name"
                    + " the columns.");
        }
        ColumnBinding.checkMappedColumns(columns, new ReadOptions(unmatched, false));
        replies.finish();
        sessions.finish();
    }
}
