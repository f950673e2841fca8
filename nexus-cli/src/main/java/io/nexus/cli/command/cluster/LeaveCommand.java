package io.nexus.cli.command.cluster;

import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.LeaveNodeRequest;
import io.nexus.api.v1.NodeChange;
import io.nexus.cli.command.option.DurationConverter;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code nexus leave}, which decommissions a running node and waits until it is no longer a member. */
@Command(
        name = "leave",
        description = {
            "Move a running node's replicas away and remove it.",
            "Once the node has left the cluster, you can stop it and delete its data directory."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus leave n2"})
public final class LeaveCommand extends NodeChangeCommand {
    @Option(names = "--undo", description = "Cancel the removal. Replicas that have already moved return.")
    boolean undo;

    @Option(
            names = "--wait",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.FractionalSeconds.class,
            defaultValue = "600",
            description = "Maximum time to wait for the node to leave. Default: ${DEFAULT-VALUE}.")
    double waitSeconds;

    @Override
    public Integer call() {
        NodeChange change = send(
                ClusterServiceGrpc.getLeaveNodeMethod(),
                undo,
                waitSeconds,
                node -> LeaveNodeRequest.newBuilder()
                        .setNode(node)
                        .setUndo(undo)
                        .setForce(force)
                        .build());
        if (!undo
                && !new MembershipWait(server)
                        .until(waitSeconds, status -> MembershipWait.hasLeft(status, change.getNodeId()))) {
            throw new CommandException(
                    ExitCode.UNAVAILABLE,
                    "Node " + change.getName()
                            + " has not finished leaving yet. Run `nexus status --watch` to follow it.");
        }
        return report(change, undo ? " stays in the cluster." : " has left the cluster and can be stopped.");
    }
}
