/** What the gRPC and HTTP servers share. A transport decodes a request, calls one service, and encodes the result. */
@NullMarked
package io.nexus.api.transport;

import org.jspecify.annotations.NullMarked;
