/** Decides RADIUS logins and accounting, whichever transport has received the packet. */
@NullMarked
package io.nexus.api.service.radius;

import org.jspecify.annotations.NullMarked;
