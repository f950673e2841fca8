/** Allocates, renews and releases addresses, in a pool or through a pool group. */
@NullMarked
package io.nexus.api.service.allocation;

import org.jspecify.annotations.NullMarked;
