/** The RADIUS endpoint over UDP: shadow mode and proxy mode. */
@NullMarked
package io.nexus.server.radius.transport;

import org.jspecify.annotations.NullMarked;
