package io.nexus.cli.transfer.reader;

import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.source.SourceReader;
import io.nexus.cli.transfer.table.DelimitedTable;
import java.io.IOException;

/** Reads Nexus' CSV exports and any other table with a header. Detection tries it last, so it accepts every text. */
final class CsvReader implements SourceReader {
    @Override
    public boolean recognizes(String head) {
        return true;
    }

    @Override
    public void read(SourceFile file, ReadOptions options, RowSink sink) throws IOException {
        DelimitedTable.read("CSV", file, new GenericDialect(), options, sink);
    }
}
