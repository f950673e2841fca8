/** The HTTP routes, which translate requests into service calls. */
@NullMarked
package io.nexus.server.transport.http.route;

import org.jspecify.annotations.NullMarked;
