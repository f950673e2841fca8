/** What the gRPC and HTTP servers share. A transport decodes a request, calls one service, and encodes the result. */
@NullMarked
package io.nexus.server.transport;

import org.jspecify.annotations.NullMarked;
