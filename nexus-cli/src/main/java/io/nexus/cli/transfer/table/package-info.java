/** Turns tables into import rows: delimited text, header detection and the mapping of columns to fields. */
@NullMarked
package io.nexus.cli.transfer.table;

import org.jspecify.annotations.NullMarked;
