/** The HTTP server and its server-sent event streams. */
@NullMarked
package io.nexus.server.transport.http;

import org.jspecify.annotations.NullMarked;
