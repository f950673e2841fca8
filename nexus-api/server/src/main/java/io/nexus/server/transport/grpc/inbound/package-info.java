/** Limits the size, the number and the time of the requests that the public gRPC port is receiving. */
@NullMarked
package io.nexus.server.transport.grpc.inbound;

import org.jspecify.annotations.NullMarked;
