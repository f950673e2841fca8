/** RADIUS packets on the wire, and their authenticators. */
@NullMarked
package io.nexus.server.radius.transport.codec;

import org.jspecify.annotations.NullMarked;
