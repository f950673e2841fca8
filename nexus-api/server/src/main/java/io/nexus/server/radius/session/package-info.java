/** The session records, and the types that logins and accounting share. */
@NullMarked
package io.nexus.server.radius.session;

import org.jspecify.annotations.NullMarked;
