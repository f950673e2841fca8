/** Reads the leases, fixed addresses and running sessions of FreeRADIUS. */
@NullMarked
package io.nexus.cli.transfer.reader.freeradius;

import org.jspecify.annotations.NullMarked;
