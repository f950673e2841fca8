/** Reads who held an address in the past, and explains its present state. */
@NullMarked
package io.nexus.api.service.history;

import org.jspecify.annotations.NullMarked;
