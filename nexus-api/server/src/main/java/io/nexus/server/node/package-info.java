/** Assembles a node from its components, and defines the order in which they start and stop. */
@NullMarked
package io.nexus.server.node;

import org.jspecify.annotations.NullMarked;
