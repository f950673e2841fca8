/** The public gRPC server and its endpoints. */
@NullMarked
package io.nexus.api.transport.grpc;

import org.jspecify.annotations.NullMarked;
