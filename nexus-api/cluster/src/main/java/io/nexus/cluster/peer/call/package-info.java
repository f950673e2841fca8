/** The gRPC server call that the checks in front of a service use to refuse it. */
@NullMarked
package io.nexus.cluster.peer.call;

import org.jspecify.annotations.NullMarked;
