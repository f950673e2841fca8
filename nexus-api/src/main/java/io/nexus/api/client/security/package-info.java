/** TLS and credentials for the client's channels. Internal: applications use {@code ClientSecurity}. */
@NullMarked
package io.nexus.api.client.security;

import org.jspecify.annotations.NullMarked;
