package io.nexus.cli.transfer.reader.freeradius;

import io.nexus.cli.transfer.source.InvalidFileException;
import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.source.SourceReader;
import io.nexus.cli.transfer.sql.AlignedOutput;
import io.nexus.cli.transfer.sql.SqlDump;
import io.nexus.cli.transfer.sql.VerticalOutput;
import io.nexus.cli.transfer.table.ColumnNames;
import io.nexus.cli.transfer.table.DelimitedTable;
import io.nexus.cli.transfer.table.TableHeader;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads FreeRADIUS pool tables from an SQL dump, from a database client's output or from delimited text. */
public final class FreeRadiusReader implements SourceReader {
    private final Set<String> notes = new LinkedHashSet<>();

    /** Takes every dump, because its pool table may begin after the head. */
    @Override
    public boolean recognizes(String head) {
        return SqlDump.recognizes(head)
                || VerticalOutput.recognizes(head)
                || isAligned(head)
                || TableHeader.find(head, PoolTableDialect::isPoolTable).isPresent();
    }

    @Override
    public void read(SourceFile file, ReadOptions options, RowSink sink) throws IOException {
        String head = file.head();
        if (SqlDump.recognizes(head)) {
            readDump(file, new PoolTables("FreeRADIUS SQL dump", options, sink, notes));
        } else if (VerticalOutput.recognizes(head)) {
            PoolTables tables = new PoolTables("FreeRADIUS client output, vertical", options, sink, notes);
            VerticalOutput.read(file.text(), tables);
            requireFound(tables);
        } else if (isAligned(head)) {
            AlignedOutput.read(file.text(), new PoolTables("FreeRADIUS client output, aligned", options, sink, notes));
        } else {
            readDelimited(file, options, sink);
        }
        notes.forEach(sink::note);
    }

    private void readDump(SourceFile file, PoolTables tables) throws IOException {
        boolean isComplete = SqlDump.read(file, tables);
        requireFound(tables);
        notes.add("Tables read: " + String.join(", ", tables.names()) + ".");
        if (!isComplete) {
            notes.add("Warning: the dump lacks its closing comment, so it may be cut off.");
        }
    }

    private void readDelimited(SourceFile file, ReadOptions options, RowSink sink) throws IOException {
        Optional<TableHeader> header = TableHeader.find(file.head(), PoolTableDialect::isPoolTable)
                .or(() -> TableHeader.find(file.head(), keys -> keys.size() > 1));
        Set<String> keys = ColumnNames.keys(header.map(TableHeader::names).orElse(List.of()));
        boolean hasTabs = header.isPresent() && header.get().separator() == '\t';
        DelimitedTable.read(
                "FreeRADIUS table", file, new PoolTableDialect(keys, options, hasTabs, notes), options, sink);
    }

    private static boolean isAligned(String head) {
        return AlignedOutput.recognizes(head, columns -> PoolTableDialect.isPoolTable(ColumnNames.keys(columns)));
    }

    private static void requireFound(PoolTables tables) {
        if (!tables.isFound()) {
            throw new InvalidFileException("The file has no rows of a FreeRADIUS pool table: radippool, dhcpippool,"
                    + " fr_ippool, or another table with their columns.");
        }
    }
}
