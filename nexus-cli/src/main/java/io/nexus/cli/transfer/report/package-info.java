/** Prints the result of an import, and the commands that resolve what the import cannot. */
@NullMarked
package io.nexus.cli.transfer.report;

import org.jspecify.annotations.NullMarked;
