/** Produces the report that a node gives about itself for {@code nexus doctor}. */
@NullMarked
package io.nexus.server.admin.diagnostics;

import org.jspecify.annotations.NullMarked;
