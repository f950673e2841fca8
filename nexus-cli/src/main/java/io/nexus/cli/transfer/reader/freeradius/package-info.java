/** Reads the address pool tables of FreeRADIUS 3 and 4. */
@NullMarked
package io.nexus.cli.transfer.reader.freeradius;

import org.jspecify.annotations.NullMarked;
