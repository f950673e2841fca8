/** The HTTP routes, which translate requests into service calls. */
@NullMarked
package io.nexus.api.transport.http.route;

import org.jspecify.annotations.NullMarked;
