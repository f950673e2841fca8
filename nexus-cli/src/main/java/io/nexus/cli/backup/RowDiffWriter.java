package io.nexus.cli.backup;

import io.nexus.crdt.RowChange;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writes the rows that differ from a base backup, and a deletion for each base row that is gone. Rows must arrive in
 * key order. Not thread-safe.
 */
final class RowDiffWriter implements AutoCloseable {
    private final BackupChain.@Nullable Rows base;
    private final RowFile.Writer out;
    private @Nullable RowChange head;

    RowDiffWriter(BackupChain.@Nullable Rows base, RowFile.Writer out) throws IOException {
        this.base = base;
        this.out = out;
        this.head = base == null ? null : base.next();
    }

    void add(RowChange row) throws IOException {
        writeDeletionsBefore(row.key());
        RowChange baseRow = head;
        if (baseRow != null && Arrays.equals(baseRow.key(), row.key())) {
            advance();
            if (Arrays.equals(baseRow.value(), row.value())) {
                return;
            }
        }
        out.put(row);
    }

    private void writeDeletionsBefore(byte @Nullable [] key) throws IOException {
        for (RowChange baseRow = head; baseRow != null; baseRow = head) {
            if (key != null && Arrays.compareUnsigned(baseRow.key(), key) >= 0) {
                return;
            }
            out.put(new RowChange(baseRow.key(), null));
            advance();
        }
    }

    private void advance() throws IOException {
        head = base == null ? null : base.next();
    }

    /** Returns the number of rows written, including deletions. */
    long written() {
        return out.rows();
    }

    void finish() throws IOException {
        writeDeletionsBefore(null);
    }

    @Override
    public void close() throws IOException {
        if (base != null) {
            base.close();
        }
    }
}
