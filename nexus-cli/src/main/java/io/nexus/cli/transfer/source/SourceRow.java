package io.nexus.cli.transfer.source;

import java.util.Map;
import java.util.Set;

/**
 * One row of a file, in Nexus' terms but not yet validated.
 *
 * <p>The keys of {@code cells} are the field names of {@code PoolSpec}, {@code Allocation} or {@code ReserveRequest},
 * and {@code ttl_seconds}. A missing key and an empty value mean the same. The reader has removed the format's quoting,
 * escapes and padding, so validation takes each value as it is. A reader that knows the instant of {@code expires_at}
 * writes it as RFC 3339, and any other reader passes on the file's text.
 *
 * <p>Only generic CSV and JSON rows may lack {@code subscriber_id}, which {@code --skip-free} then covers. Every other
 * reader names a holder or reports the address as vacant. The cell {@code space} names the address space, and
 * {@code network} the CIDR of the address's subnet, for the pools that a refused import proposes.
 *
 * @param grantedAt when the server granted or last renewed the lease, in Unix seconds; 0 if the file does not say
 * @param guessedFields the fields whose column has only a secondary name, such as {@code type}, and may mean something else
 * @param addressColumn the column of {@code ip} if the table has several address columns; otherwise empty
 */
public record SourceRow(
        RowPosition position,
        RowKind kind,
        Map<String, String> cells,
        long grantedAt,
        Set<String> guessedFields,
        String addressColumn,
        RowOrigin origin,
        PrefixUse prefixUse) {
    public SourceRow(RowPosition position, RowKind kind, Map<String, String> cells, long grantedAt) {
        this(position, kind, cells, grantedAt, Set.of(), "", RowOrigin.OTHER, PrefixUse.UNSTATED);
    }

    public SourceRow(RowPosition position, RowKind kind, Map<String, String> cells) {
        this(position, kind, cells, 0);
    }

    /** Returns a row that shares this row's cells. */
    public SourceRow with(RowOrigin newOrigin, PrefixUse newUse) {
        return new SourceRow(position, kind, cells, grantedAt, guessedFields, addressColumn, newOrigin, newUse);
    }
}
