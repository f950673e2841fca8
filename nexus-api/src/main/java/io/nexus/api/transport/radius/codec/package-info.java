/** RADIUS packets on the wire, and their authenticators. */
@NullMarked
package io.nexus.api.transport.radius.codec;

import org.jspecify.annotations.NullMarked;
