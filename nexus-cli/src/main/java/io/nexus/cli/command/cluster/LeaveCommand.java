package io.nexus.cli.command.cluster;

import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.LeaveNodeRequest;
import io.nexus.api.v1.NodeChange;
import io.nexus.cli.command.option.DurationConverter;
import io.nexus.cli.command.option.RequestIdOption;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
public final class LeaveCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    RequestIdOption requestId = new RequestIdOption();

    @Mixin
    NodeArgument target = new NodeArgument();

    @Mixin
    ForceOption guard = new ForceOption();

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
        if (undo) {
            server.warnIgnored("--undo does not wait", "--wait");
        }
        String node = target.resolve(server);
        NodeChange change = ForceOption.sendPatiently(
                waitSeconds,
                () -> server.call(client -> client.ask(
                        ClusterServiceGrpc.getLeaveNodeMethod(),
                        requestId.applyTo(LeaveNodeRequest.newBuilder()
                                .setNode(node)
                                .setUndo(undo)
                                .setForce(guard.force)
                                .build()))));
        if (!undo
                && !new MembershipWait(server)
                        .until(waitSeconds, status -> MembershipWait.hasLeft(status, change.getNodeId()))) {
            throw new CommandException(
                    ExitCode.UNAVAILABLE,
                    "Node " + change.getName()
                            + " has not finished leaving yet. Run `nexus status --watch` to follow it.");
        }
        if (server.json()) {
            server.show(change);
        } else {
            server.print("Node " + change.getName()
                    + (undo ? " stays in the cluster." : " has left the cluster and can be stopped."));
        }
        return ExitCode.OK.code();
    }
}
