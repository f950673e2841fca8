/** The clients' credentials and the scopes that limit them. */
@NullMarked
package io.nexus.server.service.access;

import org.jspecify.annotations.NullMarked;
