package io.nexus.cli.command.cluster;

import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.DrainNodeRequest;
import io.nexus.api.v1.NodeChange;
import io.nexus.cli.command.option.DurationConverter;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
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
public final class DrainCommand extends NodeChangeCommand {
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
        NodeChange change = send(
                ClusterServiceGrpc.getDrainNodeMethod(),
                undo,
                waitSeconds,
                node -> DrainNodeRequest.newBuilder()
                        .setNode(node)
                        .setUndo(undo)
                        .setForce(force)
                        .build());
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
        return report(
                change,
                " is " + change.getStanding()
                        + (undo ? ". Its leaderships will return gradually." : describeLeaderships(retained)));
    }

    private static String describeLeaderships(List<String> retained) {
        return retained.isEmpty()
                ? " and leads no segments."
                : " and leads only " + String.join(", ", retained)
                        + ". No other node has a voting replica there, so writes to that data will fail while"
                        + " this node is down.";
    }
}
