package io.nexus.cluster.replication;

import io.nexus.crdt.CorruptBytesException;
import io.nexus.crdt.Position;
import io.nexus.crdt.RowChange;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.codec.ChangesCodec;
import io.nexus.statemachine.codec.MalformedBytesException;
import io.nexus.statemachine.codec.PlanCodec;
import io.nexus.statemachine.rows.BranchesRow;
import io.nexus.statemachine.rows.CountersRow;
import io.nexus.statemachine.rows.RowKeys;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Checks the positions and rows that a peer sends, before they reach the store. An exception in the store or in one of
 * its listeners ends the process, whereas the {@link CorruptBytesException} that these methods throw ends only the call.
 */
public final class FeedValidator {
    /** Leaves room to count up without an overflow. */
    private static final long SEQ_MAX = Long.MAX_VALUE / 2;

    private FeedValidator() {}

    /** Returns the position if all its fields are in range. */
    public static Position checked(Position position) {
        if (position.incarnation() < 0
                || position.seq() < 0
                || position.seq() > SEQ_MAX
                || position.term() < 0
                || position.index() < -1
                || position.clockMillis() < 0) {
            throw new CorruptBytesException("The received position is out of range: " + position);
        }
        return position;
    }

    /**
     * Returns the rows if each has a key, and if those that the writer thread decodes are valid. The other rows are
     * decoded by their readers, where a failure affects one request.
     */
    public static List<RowChange> checked(List<RowChange> rows) {
        for (RowChange row : rows) {
            byte[] value = row.value();
            if (row.key().length == 0) {
                throw new CorruptBytesException("A received row has no key.");
            }
            try {
                if (value != null) {
                    decode(RowKeys.kind(row.key()), value);
                }
            } catch (MalformedBytesException | IllegalArgumentException e) {
                throw new CorruptBytesException(
                        "A received row of kind " + row.key()[0] + " is invalid: " + e.getMessage());
            }
        }
        return rows;
    }

    private static void decode(byte kind, byte[] value) {
        switch (kind) {
            case RowKeys.BRANCHES -> BranchesRow.decode(value);
            case RowKeys.COUNTERS -> CountersRow.decode(value);
            case CatalogueKeys.PLAN -> PlanCodec.decode(ByteBuffer.wrap(value));
            case CatalogueKeys.CHANGES -> ChangesCodec.decode(ByteBuffer.wrap(value));
            default -> {}
        }
    }
}
