/** Reads the attributes of RADIUS requests and builds replies. */
@NullMarked
package io.nexus.api.transport.radius.packet;

import org.jspecify.annotations.NullMarked;
