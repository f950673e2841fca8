package io.nexus.cli.command.cluster;

import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.DrainNodeRequest;
import io.nexus.api.v1.NodeChange;
import io.nexus.cli.command.option.DurationConverter;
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

/** Implements {@code nexus drain}, which marks a node as draining and waits for its leaderships to move. */
@Command(
        name = "drain",
        description = {
            "Transfer a node's leaderships away before a restart.",
            "A drained node keeps its replicas and answers lookups. It stays drained across restarts,"
                    + " until you run this command with --undo. The command refuses if the other nodes need this one."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus drain n2", "  nexus drain n2 --undo"})
public final class DrainCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    RequestIdOption requestId = new RequestIdOption();

    @Mixin
    NodeArgument target = new NodeArgument();

    @Mixin
    ForceOption guard = new ForceOption();

    @Option(names = "--undo", description = "Allow the node to lead again.")
    boolean undo;

    @Option(
            names = "--wait",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.FractionalSeconds.class,
            defaultValue = "30",
            description = "Maximum time to wait for leadership transfer. Default: ${DEFAULT-VALUE}.")
    double waitSeconds;

    @Override
    public Integer call() {
        if (undo) {
            server.warnIgnored("--undo does not wait", "--wait");
        }
        String node = target.resolve(server);
        NodeChange change = ForceOption.sendPatiently(
                waitSeconds,
                () -> server.call(client -> client.ask(
                        ClusterServiceGrpc.getDrainNodeMethod(),
                        requestId.applyTo(DrainNodeRequest.newBuilder()
                                .setNode(node)
                                .setUndo(undo)
                                .setForce(guard.force)
                                .build()))));
        List<String> retained = new ArrayList<>();
        boolean done = undo
                || new MembershipWait(server).until(waitSeconds, status -> {
                    retained.clear();
                    retained.addAll(MembershipWait.retainedLeaderships(status, change.getNodeId()));
                    return MembershipWait.transferableLeaderships(status, change.getNodeId()) <= 0;
                });
        if (!done) {
            throw new CommandException(
                    ExitCode.UNAVAILABLE,
                    "Node " + change.getName()
                            + " is draining but still leads segments. Run `nexus status` to see which.");
        }
        if (server.json()) {
            server.show(change);
        } else {
            server.print("Node " + change.getName() + " is " + change.getStanding()
                    + (undo ? ". Its leaderships will return gradually." : describeLeaderships(retained)));
        }
        return ExitCode.OK.code();
    }

    private static String describeLeaderships(List<String> retained) {
        return retained.isEmpty()
                ? " and leads no segments."
                : " and leads only " + String.join(", ", retained)
                        + ". No other node has a voting replica there, so writes to that data will fail while"
                        + " this node is down.";
    }
}
