package io.nexus.cli.command.cluster;

import io.grpc.MethodDescriptor;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.NodeChange;
import io.nexus.cli.command.option.RequestIdOption;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.ExitCode;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that asks the cluster to do without one of its nodes, or that withdraws such a request. */
abstract class NodeChangeCommand implements Callable<Integer> {
    /** In a rolling restart, the previous node can be ready a few heartbeats before all others have noticed it. */
    private static final double PATIENCE_SECONDS = 10;

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(300);

    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    RequestIdOption requestId = new RequestIdOption();

    @Parameters(
            paramLabel = "NODE",
            arity = "0..1",
            description = "Name, id or address of the node. Default: the node that responds at --server.")
    String target = "";

    @Option(names = "--force", description = "Proceed although other nodes cannot serve without this one.")
    boolean force;

    /**
     * Sends the request for the target node. While the cluster refuses because the other nodes need that node, it repeats
     * the request for a few seconds, but no longer than {@code waitSeconds}.
     */
    <Q> NodeChange send(
            MethodDescriptor<Q, NodeChange> method, boolean undo, double waitSeconds, Function<String, Q> request) {
        if (undo) {
            server.warnIgnored("--undo does not wait", "--wait");
        }
        // An omitted argument is resolved first, because a retry on another node would otherwise apply to that node.
        String node = target.isEmpty() ? server.call(NexusClient::status).getNodeId() : target;
        long deadlineNanos = System.nanoTime() + (long) (Math.min(waitSeconds, PATIENCE_SECONDS) * 1e9);
        while (true) {
            try {
                return server.call(client -> client.ask(method, requestId.applyTo(request.apply(node))));
            } catch (NexusClientException e) {
                if (!e.field().equals("force") || System.nanoTime() - deadlineNanos >= 0) {
                    throw e;
                }
            }
            LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
        }
    }

    /** Prints the change as JSON, or else the node's name followed by {@code outcome}. Returns the exit code. */
    int report(NodeChange change, String outcome) {
        if (server.json()) {
            server.show(change);
        } else {
            server.print("Node " + change.getName() + outcome);
        }
        return ExitCode.OK.code();
    }
}
