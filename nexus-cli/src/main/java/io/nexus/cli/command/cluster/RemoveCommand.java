package io.nexus.cli.command.cluster;

import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.NodeChange;
import io.nexus.api.v1.RemoveNodeRequest;
import io.nexus.cli.command.option.RequestIdOption;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus remove}, which removes a dead node from the membership. */
@Command(
        name = "remove",
        description = {
            "Remove a dead node from the cluster.",
            "Its replicas are reassigned immediately. The command is refused while the node responds."
                    + " To return, the node must join as a new one, with an empty data directory."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus remove --dead n2"})
public final class RemoveCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    RequestIdOption requestId = new RequestIdOption();

    @Parameters(paramLabel = "NODE", description = "Name, id or address of the node.")
    String node = "";

    @Option(
            names = "--dead",
            required = true,
            description = "Confirm that the node is dead and its disk will not be used again.")
    boolean dead;

    @Override
    public Integer call() {
        NodeChange change = server.call(client -> client.ask(
                ClusterServiceGrpc.getRemoveNodeMethod(),
                requestId.applyTo(RemoveNodeRequest.newBuilder().setNode(node).build())));
        if (server.json()) {
            server.show(change);
        } else {
            server.print("Node " + change.getName()
                    + " is being removed. Run `nexus status --watch` to follow the replica moves.");
        }
        return ExitCode.OK.code();
    }
}
