/** gRPC's standard services: health checking and server reflection. */
@NullMarked
package io.nexus.api.transport.grpc.standard;

import org.jspecify.annotations.NullMarked;
