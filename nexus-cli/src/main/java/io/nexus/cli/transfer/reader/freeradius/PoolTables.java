package io.nexus.cli.transfer.reader.freeradius;

import io.nexus.cli.common.Plurals;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowPosition;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.sql.TableHandler;
import io.nexus.cli.transfer.table.ColumnNames;
import io.nexus.cli.transfer.table.TableMapper;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Selects the pool tables of a dump or of client output, and maps their rows. */
final class PoolTables implements TableHandler {
    private static final Set<String> STOCK_TABLES = Set.of("radippool", "dhcpippool", "fr_ippool");
    private static final int LISTED_TABLES_MAX = 20;

    private final String description;
    private final ReadOptions options;
    private final RowSink sink;
    private final Set<String> notes;
    private final Set<String> names = new LinkedHashSet<>();
    private @Nullable TableMapper mapper;
    private int width;

    PoolTables(String description, ReadOptions options, RowSink sink, Set<String> notes) {
        this.description = description;
        this.options = options;
        this.sink = sink;
        this.notes = notes;
    }

    /** Returns whether any table had a header. */
    boolean isFound() {
        return mapper != null;
    }

    /** Returns the names of the first tables that were read. */
    Set<String> names() {
        return names;
    }

    /** A table with a stock name counts with any columns, so that faults in it are reported instead of skipped. */
    @Override
    public boolean accepts(String table, List<String> columns) {
        return STOCK_TABLES.contains(table)
                || (columns.isEmpty() && table.contains("ippool") && !table.endsWith("status"))
                || PoolTableDialect.isPoolTable(ColumnNames.keys(columns));
    }

    @Override
    public void header(RowPosition position, String table, List<String> columns) {
        if (!table.isEmpty() && names.size() < LISTED_TABLES_MAX) {
            names.add(table);
        }
        width = columns.size();
        PoolTableDialect dialect = new PoolTableDialect(ColumnNames.keys(columns), options, false, notes);
        mapper = new TableMapper(description, position, columns, dialect, options, sink);
    }

    @Override
    public void row(RowPosition position, List<String> cells) {
        if (cells.size() == width) {
            Objects.requireNonNull(mapper)
                    .row(position, cells.stream().map(String::strip).toList());
        } else {
            sink.invalid(
                    position,
                    "",
                    "The row has " + Plurals.count(cells.size(), "value") + ", but the table has "
                            + Plurals.count(width, "column") + ".");
        }
    }
}
