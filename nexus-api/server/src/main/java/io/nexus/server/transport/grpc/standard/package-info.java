/** gRPC's standard services: health checking and server reflection. */
@NullMarked
package io.nexus.server.transport.grpc.standard;

import org.jspecify.annotations.NullMarked;
