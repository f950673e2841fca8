/** The HTTP server and its server-sent event streams. */
@NullMarked
package io.nexus.api.transport.http;

import org.jspecify.annotations.NullMarked;
