/** Client-side gRPC plumbing for the peer port: channels, unary calls and flow-controlled streams. */
@NullMarked
package io.nexus.api.peer;

import org.jspecify.annotations.NullMarked;
