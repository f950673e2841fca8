package io.nexus.cli.transfer.reader;

import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.source.SourceReader;
import io.nexus.cli.transfer.table.JsonTable;
import java.io.IOException;

/** Reads Nexus' JSON lines exports and HTTP lists, and any other JSON whose objects are rows. */
final class JsonReader implements SourceReader {
    @Override
    public boolean recognizes(String head) {
        return JsonTable.isJson(head);
    }

    @Override
    public void read(SourceFile file, ReadOptions options, RowSink sink) throws IOException {
        JsonTable.read("JSON", file, new GenericDialect(), options, sink);
    }
}
