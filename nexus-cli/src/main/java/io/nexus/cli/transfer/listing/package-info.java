/** Reads the session listing of a RADIUS BNG, and compares it with the pools, for {@code nexus bng sync}. */
@NullMarked
package io.nexus.cli.transfer.listing;

import org.jspecify.annotations.NullMarked;
