package io.nexus.cli.command.cluster;

import io.nexus.api.client.NexusClient;
import io.nexus.cli.command.option.ServerOptions;
import picocli.CommandLine.Parameters;

/** The optional argument that names the node for a membership command. */
final class NodeArgument {
    @Parameters(
            paramLabel = "NODE",
            arity = "0..1",
            description = "Name, id or address of the node. Default: the node that responds at --server.")
    String node = "";

    /** Resolves an omitted argument to a node id first. Otherwise a retry on another node would apply to that node. */
    String resolve(ServerOptions server) {
        return node.isEmpty() ? server.call(NexusClient::status).getNodeId() : node;
    }
}
