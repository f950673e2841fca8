package io.nexus.api.client.node;

import io.grpc.ManagedChannelBuilder;

/** Creates the builders of channels to nodes, with the client's credentials. */
@FunctionalInterface
public interface ChannelFactory {
    /**
     * Returns a builder for one node.
     *
     * @param address the address to connect to
     * @param name the address as configured or advertised, which the node's certificate must cover
     */
    ManagedChannelBuilder<?> newBuilder(HostAndPort address, HostAndPort name);
}
