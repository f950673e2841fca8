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

@Command(
        name = "remove",
        description = {
            "Give a dead node up: its seats go to other nodes at once, then it is off the roster. Refused while it answers.",
            "If it comes back it must start with an empty data directory, as a new node."
        })
public final class RemoveCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    RequestIdOption requestId = new RequestIdOption();

    @Parameters(paramLabel = "NODE", description = "name, id or address")
    String node = "";

    @Option(names = "--dead", required = true, description = "yes, it is dead and its disk will not be used again")
    boolean dead;

    @Override
    public Integer call() {
        NodeChange change = server.call(client -> client.ask(
                ClusterServiceGrpc.getRemoveNodeMethod(),
                requestId.on(RemoveNodeRequest.newBuilder().setNode(node).build())));
        if (server.json()) {
            server.show(change);
        } else {
            server.print("node " + change.getName() + " is given up; nexus status --watch shows its seats move");
        }
        return ExitCode.OK.code();
    }
}
