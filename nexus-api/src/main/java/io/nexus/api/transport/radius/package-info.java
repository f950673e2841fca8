/** Handles RADIUS logins and accounting that FreeRADIUS forwards over HTTP. */
@NullMarked
package io.nexus.api.transport.radius;

import org.jspecify.annotations.NullMarked;
