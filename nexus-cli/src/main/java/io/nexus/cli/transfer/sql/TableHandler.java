package io.nexus.cli.transfer.sql;

import io.nexus.cli.transfer.source.RowPosition;
import java.util.List;

/** Selects tables and receives their rows. */
public interface TableHandler {
    /** The text of a cell that holds SQL's NULL. Client output does not distinguish the two. */
    String NULL = "NULL";

    /**
     * Returns whether to read a table.
     *
     * @param table the name without its schema, or empty if the file does not name the table
     * @param columns empty if the file does not name them
     */
    boolean accepts(String table, List<String> columns);

    /** Returns whether a dump skips the table's statements that it cannot evaluate, instead of refusing them. */
    boolean isOptional(String table);

    /** Receives each quoted value or COPY cell of a table that is not read. */
    void unused(RowPosition position, String table, String value);

    /** Announces the columns of the following rows. */
    void header(RowPosition position, String table, List<String> columns);

    /** Receives a row, whose number of cells may differ from the header's. */
    void row(RowPosition position, List<String> cells);
}
