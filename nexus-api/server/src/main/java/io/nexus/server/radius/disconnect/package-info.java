/** Finds RADIUS sessions, and decides whether and where a Disconnect-Request (RFC 5176) may be sent for them. */
@NullMarked
package io.nexus.server.radius.disconnect;

import org.jspecify.annotations.NullMarked;
