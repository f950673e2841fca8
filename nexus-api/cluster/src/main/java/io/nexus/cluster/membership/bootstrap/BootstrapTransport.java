package io.nexus.cluster.membership.bootstrap;

import io.nexus.cluster.peer.v1.FoundReply;
import io.nexus.cluster.peer.v1.FoundRequest;
import io.nexus.cluster.peer.v1.HelloReply;
import io.nexus.cluster.peer.v1.HelloRequest;
import io.nexus.cluster.peer.v1.ReplaceReply;
import io.nexus.cluster.peer.v1.ReplaceRequest;
import java.util.concurrent.CompletableFuture;

/**
 * Calls a node by its peer address, before the caller knows a topology. Never blocks. A future completes within
 * seconds, on any thread, and fails if no reply arrives. A request may be delivered late, even after its caller has
 * seen a failure.
 */
public interface BootstrapTransport {
    /** Asks a node for its identity and bootstrap state. */
    CompletableFuture<HelloReply> hello(String address, HelloRequest request);

    /** Proposes an initial topology to a node. */
    CompletableFuture<FoundReply> propose(String address, FoundRequest request);

    /** Fetches the topology if it contains the caller; otherwise asks to replace the node at the caller's address. */
    CompletableFuture<ReplaceReply> replace(String address, ReplaceRequest request);
}
