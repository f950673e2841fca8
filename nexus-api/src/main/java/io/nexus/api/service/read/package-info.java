/** Reads with a freshness guarantee: read barriers and linearizable reads from leaders. */
@NullMarked
package io.nexus.api.service.read;

import org.jspecify.annotations.NullMarked;
