/**
 * Exports and imports pools, reservations and allocations as CSV or JSON lines. The classes run on one thread, except
 * for response callbacks, which run on the client's threads.
 */
@NullMarked
package io.nexus.cli.transfer;

import org.jspecify.annotations.NullMarked;
