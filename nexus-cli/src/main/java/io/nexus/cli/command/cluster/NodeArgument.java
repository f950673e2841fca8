package io.nexus.cli.command.cluster;

import io.nexus.api.client.NexusClient;
import io.nexus.cli.command.option.ServerOptions;
import picocli.CommandLine.Parameters;

/** Which node an order is about. */
final class NodeArgument {
    @Parameters(
            paramLabel = "NODE",
            arity = "0..1",
            description = "name, id or address; default: the node that answers at --server")
    String node = "";

    /** Never nobody's name: a repetition at another node would be about that one. */
    String name(ServerOptions server) {
        return node.isEmpty() ? server.call(NexusClient::status).getNodeId() : node;
    }
}
