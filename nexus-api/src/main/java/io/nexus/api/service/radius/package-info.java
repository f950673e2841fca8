/** Handles RADIUS logins and accounting that FreeRADIUS forwards over HTTP. */
@NullMarked
package io.nexus.api.service.radius;

import org.jspecify.annotations.NullMarked;
