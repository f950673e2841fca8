/** The RADIUS endpoint over UDP: shadow mode and proxy mode. */
@NullMarked
package io.nexus.api.transport.radius;

import org.jspecify.annotations.NullMarked;
