/** Reads the past holders of an address and explains its present state. */
@NullMarked
package io.nexus.server.service.history;

import org.jspecify.annotations.NullMarked;
