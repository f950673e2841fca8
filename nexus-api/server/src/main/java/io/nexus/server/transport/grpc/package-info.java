/** The public gRPC server and its endpoints. */
@NullMarked
package io.nexus.server.transport.grpc;

import org.jspecify.annotations.NullMarked;
