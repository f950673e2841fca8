/** Decides RADIUS logins and accounting, whether the packet has come over UDP ({@code transport}) or from the FreeRADIUS module. */
@NullMarked
package io.nexus.server.radius;

import org.jspecify.annotations.NullMarked;
