/** Looks up allocations by subscriber or address. */
@NullMarked
package io.nexus.server.service.lookup;

import org.jspecify.annotations.NullMarked;
