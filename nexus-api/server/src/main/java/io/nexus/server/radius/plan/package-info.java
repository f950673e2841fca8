/** Chooses the pools and leases for a login or report from the local replica. It sends no commands. */
@NullMarked
package io.nexus.server.radius.plan;

import org.jspecify.annotations.NullMarked;
