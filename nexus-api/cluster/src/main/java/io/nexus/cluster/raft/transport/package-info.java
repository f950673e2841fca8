/** Configures the gRPC transport of Ratis and installs the workarounds in it. */
@NullMarked
package io.nexus.cluster.raft.transport;

import org.jspecify.annotations.NullMarked;
