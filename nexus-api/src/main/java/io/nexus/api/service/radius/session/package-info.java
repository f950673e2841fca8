/** The session records, and the types that logins and accounting share. */
@NullMarked
package io.nexus.api.service.radius.session;

import org.jspecify.annotations.NullMarked;
