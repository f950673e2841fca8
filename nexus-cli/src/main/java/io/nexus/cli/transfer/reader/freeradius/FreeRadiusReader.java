package io.nexus.cli.transfer.reader.freeradius;

import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.source.SourceReader;
import io.nexus.cli.transfer.sql.AlignedOutput;
import io.nexus.cli.transfer.sql.SqlDump;
import io.nexus.cli.transfer.sql.VerticalOutput;
import io.nexus.cli.transfer.table.ColumnNames;
import io.nexus.cli.transfer.table.DelimitedTable;
import io.nexus.cli.transfer.table.TableDialect;
import io.nexus.cli.transfer.table.TableHeader;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads a FreeRADIUS users file, or tables from an SQL dump, from a database client's output or from delimited text. */
public final class FreeRadiusReader implements SourceReader {
    private final Set<String> notes = new LinkedHashSet<>();

    /** Takes every dump, because its tables may begin after the head. */
    @Override
    public boolean recognizes(String head) {
        return SqlDump.recognizes(head)
                || VerticalOutput.recognizes(head)
                || isAligned(head)
                || UsersFile.recognizes(head)
                || TableHeader.find(head, DatabaseTables::isKnown).isPresent();
    }

    @Override
    public void read(SourceFile file, ReadOptions options, RowSink sink) throws IOException {
        String head = file.head();
        if (SqlDump.recognizes(head)) {
            readDump(file, new DatabaseTables("FreeRADIUS SQL dump", options, sink, notes));
        } else if (VerticalOutput.recognizes(head)) {
            DatabaseTables tables = new DatabaseTables("FreeRADIUS client output, vertical", options, sink, notes);
            VerticalOutput.read(file.text(), tables);
            tables.finish();
        } else if (isAligned(head)) {
            DatabaseTables tables = new DatabaseTables("FreeRADIUS client output, aligned", options, sink, notes);
            AlignedOutput.read(file.text(), tables);
            tables.finish();
        } else if (UsersFile.recognizes(head)) {
            UsersFile.read(file, options, sink);
        } else {
            readDelimited(file, options, sink);
        }
        notes.forEach(sink::note);
    }

    private void readDump(SourceFile file, DatabaseTables tables) throws IOException {
        boolean isComplete = SqlDump.read(file, tables);
        tables.finish();
        notes.add("Tables read: " + String.join(", ", tables.names()) + ".");
        if (!isComplete) {
            notes.add("Warning: the dump lacks its closing comment, so it may be cut off.");
        }
    }

    private void readDelimited(SourceFile file, ReadOptions options, RowSink sink) throws IOException {
        Optional<TableHeader> header = TableHeader.find(file.head(), DatabaseTables::isKnown)
                .or(() -> TableHeader.find(file.head(), keys -> keys.size() > 1));
        Set<String> keys = ColumnNames.keys(header.map(TableHeader::names).orElse(List.of()));
        boolean hasTabs = header.isPresent() && header.get().separator() == '\t';
        OpenSessions sessions = new OpenSessions(sink);
        ReplyItems replies = new ReplyItems(ReplyDialect.PLACE, sink);
        TableDialect dialect;
        if (PoolTableDialect.isPoolTable(keys) || !DatabaseTables.isKnown(keys)) {
            dialect = new PoolTableDialect(keys, options, hasTabs, notes);
        } else if (AccountingDialect.isAccountingTable(keys)) {
            dialect = new AccountingDialect(sessions, options, hasTabs);
        } else {
            dialect = new ReplyDialect(replies, hasTabs, false);
        }
        DelimitedTable.read("FreeRADIUS table", file, dialect, options, sink);
        replies.finish();
        sessions.finish();
    }

    private static boolean isAligned(String head) {
        return AlignedOutput.recognizes(head, columns -> DatabaseTables.isKnown(ColumnNames.keys(columns)));
    }
}
