package io.nexus.cli.backup;

import io.nexus.crdt.RowChange;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writes the rows that differ from a base backup, and a deletion for each base row that is gone. Rows must arrive in
 * key order. Not thread-safe.
 */
final class Difference implements AutoCloseable {
    private final BackupChain.@Nullable Rows base;
    private final RowFile.Writer out;
    private @Nullable RowChange head;

    Difference(BackupChain.@Nullable Rows base, RowFile.Writer out) throws IOException {
        this.base = base;
        this.out = out;
        this.head = base == null ? null : base.next();
    }

    void row(RowChange row) throws IOException {
        passUpTo(row.key());
        RowChange known = head;
        if (known != null && Arrays.equals(known.key(), row.key())) {
            advance();
            if (Arrays.equals(known.value(), row.value())) {
                return;
            }
        }
        out.put(row);
    }

    private void passUpTo(byte @Nullable [] key) throws IOException {
        for (RowChange known = head; known != null; known = head) {
            if (key != null && Arrays.compareUnsigned(known.key(), key) >= 0) {
                return;
            }
            out.put(new RowChange(known.key(), null));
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

    void end() throws IOException {
        passUpTo(null);
    }

    @Override
    public void close() throws IOException {
        if (base != null) {
            base.close();
        }
    }
}
