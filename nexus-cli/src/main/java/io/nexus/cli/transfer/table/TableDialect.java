package io.nexus.cli.transfer.table;

import io.nexus.cli.transfer.source.ReadOptions;
import io.nexus.cli.transfer.source.RowKind;
import io.nexus.cli.transfer.source.RowSink;
import io.nexus.cli.transfer.source.SourceLayout;
import io.nexus.cli.transfer.source.SourceRow;
import java.util.List;
import java.util.Set;

/** Says what the columns and rows of one system's tables mean. An instance reads one file and may keep state. */
public interface TableDialect {
    /** Returns the columns that rows of this kind use. {@code --map} can add any other field of the kind. */
    List<TableColumn> columns(RowKind kind);

    /**
     * Converts a row and reports it to the sink. A row may yield several allocations, and a dialect may report it later.
     *
     * @param row has a mutable map with one cell, possibly empty, for each column that the header has
     */
    void accept(SourceRow row, RowSink sink);

    /** Returns the kind of the rows below this header. */
    default RowKind kind(List<String> header, ReadOptions options) {
        return options.isReservations() ? RowKind.RESERVATION : RowKind.ALLOCATION;
    }

    default Set<SourceLayout.Trait> traits() {
        return Set.of();
    }

    /**
     * Returns whether secondary names, those of {@link TableColumn#orElse}, are guesses about an operator's own table.
     * Every column with a secondary name of {@code ip} may then hold a further address of the row.
     */
    default boolean guessesColumns() {
        return false;
    }

    /** Returns whether a column that {@code --map} assigns to one field also keeps its usual meaning. */
    default boolean sharesMappedColumns() {
        return true;
    }

    /**
     * Returns whether the row is a title. The dialect sees every row that is neither empty nor a header, including the
     * rows above the first header, which are titles whatever it returns.
     */
    default boolean acceptTitle(List<String> cells) {
        return false;
    }
}
