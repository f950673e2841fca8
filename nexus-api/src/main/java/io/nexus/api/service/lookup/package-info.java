/** Looks up allocations by subscriber or address. */
@NullMarked
package io.nexus.api.service.lookup;

import org.jspecify.annotations.NullMarked;
