/** Describes failed requests and maps their reasons to gRPC and HTTP errors. Stateless. */
@NullMarked
package io.nexus.cluster.error;

import org.jspecify.annotations.NullMarked;
