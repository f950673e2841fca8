/** Reads the attributes of RADIUS requests, and encodes the Class attribute. */
@NullMarked
package io.nexus.server.radius.packet;

import org.jspecify.annotations.NullMarked;
