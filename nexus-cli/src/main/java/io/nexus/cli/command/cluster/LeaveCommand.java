package io.nexus.cli.command.cluster;

import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.LeaveNodeRequest;
import io.nexus.api.v1.NodeChange;
import io.nexus.cli.command.option.RequestIdOption;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "leave",
        description = {
            "Take a node out of the cluster: its seats move to others one at a time, then it is off the roster.",
            "After that its process can be stopped and its data directory be deleted."
        })
public final class LeaveCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    RequestIdOption requestId = new RequestIdOption();

    @Mixin
    NodeArgument order = new NodeArgument();

    @Option(names = "--undo", description = "let it stay after all; what moved already moves back")
    boolean undo;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            defaultValue = "600",
            description = "wait so long at most until it is off the roster. Default: ${DEFAULT-VALUE}")
    double waitSeconds;

    @Override
    public Integer call() {
        String node = order.name(server);
        NodeChange change = server.call(client -> client.ask(
                ClusterServiceGrpc.getLeaveNodeMethod(),
                requestId.on(LeaveNodeRequest.newBuilder()
                        .setNode(node)
                        .setUndo(undo)
                        .build())));
        if (!undo
                && !new MembershipWait(server)
                        .until(waitSeconds, status -> !MembershipWait.inRoster(status, change.getNodeId()))) {
            throw new CommandException(
                    ExitCode.UNAVAILABLE,
                    "node " + change.getName() + " is leaving but not gone yet: nexus status --watch says why");
        }
        if (server.json()) {
            server.show(change);
        } else {
            server.print("node " + change.getName() + (undo ? " stays" : " left the cluster: it can be stopped"));
        }
        return ExitCode.OK.code();
    }
}
