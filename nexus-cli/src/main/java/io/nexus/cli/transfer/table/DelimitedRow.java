package io.nexus.cli.transfer.table;

import io.nexus.cli.transfer.source.RowPosition;
import java.util.BitSet;
import java.util.List;

/**
 * One record of delimited text.
 *
 * @param cells the values without their quotes, but with their padding; none for an empty line
 * @param quoted the indexes of the cells that had quotes
 */
public record DelimitedRow(RowPosition position, List<String> cells, BitSet quoted) {
    /** Returns the values without white space at either end. */
    public List<String> stripped() {
        return cells.stream().map(String::strip).toList();
    }
}
