package io.nexus.cli.command.cluster;

import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.DrainNodeRequest;
import io.nexus.api.v1.NodeChange;
import io.nexus.cli.command.option.RequestIdOption;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "drain",
        description = {
            "Let a node hand over what it leads, before it is restarted. It keeps its seats and answers lookups.",
            "It leads nothing until that is undone, also after a restart."
        })
public final class DrainCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    RequestIdOption requestId = new RequestIdOption();

    @Mixin
    NodeArgument order = new NodeArgument();

    @Option(names = "--undo", description = "let it lead again")
    boolean undo;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            defaultValue = "30",
            description = "wait so long at most until it leads nothing. Default: ${DEFAULT-VALUE}")
    double waitSeconds;

    @Override
    public Integer call() {
        String node = order.name(server);
        NodeChange change = server.call(client -> client.ask(
                ClusterServiceGrpc.getDrainNodeMethod(),
                requestId.on(DrainNodeRequest.newBuilder()
                        .setNode(node)
                        .setUndo(undo)
                        .build())));
        List<String> kept = new ArrayList<>();
        boolean done = undo
                || new MembershipWait(server).until(waitSeconds, status -> {
                    kept.clear();
                    kept.addAll(MembershipWait.kept(status, change.getNodeId()));
                    return MembershipWait.led(status, change.getNodeId()) <= 0;
                });
        if (!done) {
            throw new CommandException(
                    ExitCode.UNAVAILABLE,
                    "node " + change.getName() + " is draining but still leads something: nexus status says what");
        }
        if (server.json()) {
            server.show(change);
        } else {
            server.print("node " + change.getName() + " is " + change.getStanding()
                    + (undo ? ": it gets its leaderships back in a while" : " and leads nothing")
                    + (kept.isEmpty()
                            ? ""
                            : " but " + String.join(", ", kept)
                                    + ": no other node is a member, so nothing is decided there while it is away"));
        }
        return ExitCode.OK.code();
    }
}
