/** Allocates, renews and releases addresses, in a pool or through a pool group. */
@NullMarked
package io.nexus.server.service.allocation;

import org.jspecify.annotations.NullMarked;
