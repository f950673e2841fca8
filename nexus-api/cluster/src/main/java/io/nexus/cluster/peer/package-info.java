/** gRPC helpers for both ends of peer calls: channels, unary calls and flow-controlled streams. */
@NullMarked
package io.nexus.cluster.peer;

import org.jspecify.annotations.NullMarked;
