/** Reads the attributes of RADIUS requests, and encodes the Class attribute. */
@NullMarked
package io.nexus.api.service.radius.packet;

import org.jspecify.annotations.NullMarked;
