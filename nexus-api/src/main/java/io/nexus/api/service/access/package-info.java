/** The clients' credentials and the scopes that limit them. */
@NullMarked
package io.nexus.api.service.access;

import org.jspecify.annotations.NullMarked;
