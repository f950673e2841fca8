/** Reads the past holders of an address and explains its present state. */
@NullMarked
package io.nexus.api.service.history;

import org.jspecify.annotations.NullMarked;
