package io.nexus.cli.command.cluster;

import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.NodeStatus;
import io.nexus.api.v1.SegmentStatus;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cli.command.option.DurationConverter;
import io.nexus.cli.command.option.NodeNames;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.Colors;
import io.nexus.cli.output.Table;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code nexus status}, which prints one node's view of the cluster. */
@Command(
        name = "status",
        description = {
            "Show nodes, segments and staleness as one node sees them.",
            "Exits with code 5 while the node is not ready."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus status --wait 30", "  nexus status --server n2.example.net:9000 --watch"})
public final class StatusCommand implements Callable<Integer> {
    private static final int SHORT_ID_LENGTH = 8;
    private static final long POLL_INTERVAL_NANOS = 200_000_000;
    private static final long WATCH_INTERVAL_NANOS = 1_000_000_000;
    private static final String CLEAR_SCREEN = "\u001b[H\u001b[2J";

    @Mixin
    ServerOptions server = new ServerOptions();

    @Option(
            names = "--wait",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.FractionalSeconds.class,
            description = "Maximum time to wait for the node to become ready.")
    double waitSeconds;

    @Option(names = "--watch", description = "Refresh every second until interrupted.")
    boolean watch;

    @Override
    public Integer call() {
        if (watch) {
            server.warnIgnored("--watch is given", "--wait");
        }
        while (watch) {
            refresh();
            server.flush();
            LockSupport.parkNanos(WATCH_INTERVAL_NANOS);
            if (Thread.interrupted()) {
                return ExitCode.OK.code();
            }
        }
        StatusResponse status = status();
        if (server.json()) {
            server.show(status);
        } else {
            print(status);
        }
        return status.getReady() ? ExitCode.OK.code() : ExitCode.UNAVAILABLE.code();
    }

    /** Prints one refresh of {@code --watch}. The watch continues after a failed call, unless access is denied. */
    private void refresh() {
        try {
            StatusResponse status = server.call(client -> client.status());
            if (server.json()) {
                server.show(status);
                return;
            }
            server.printExact(Colors.detect().on() ? CLEAR_SCREEN : "");
            print(status);
        } catch (NexusClientException e) {
            if (ExitCode.of(e) == ExitCode.DENIED) {
                throw e;
            }
            server.print("No response: " + e.getMessage());
        }
    }

    private StatusResponse status() {
        long deadline = System.nanoTime() + (long) (waitSeconds * 1e9);
        while (true) {
            try {
                StatusResponse status = server.call(client -> client.status());
                if (status.getReady() || System.nanoTime() >= deadline) {
                    return status;
                }
            } catch (NexusClientException e) {
                if (System.nanoTime() >= deadline || ExitCode.of(e) == ExitCode.DENIED) {
                    throw e;
                }
            }
            LockSupport.parkNanos(POLL_INTERVAL_NANOS);
        }
    }

    /** Returns a prefix of the id that is long enough to find the node in logs and responses. */
    private static String shortened(String nodeId) {
        return nodeId.substring(0, Math.min(SHORT_ID_LENGTH, nodeId.length()));
    }

    private void print(StatusResponse status) {
        NodeNames names = NodeNames.of(status);
        server.print("cluster " + (status.getClusterId().isEmpty() ? "not bootstrapped yet" : status.getClusterId())
                + ", seen from " + names.of(status.getNodeId())
                + ", nexus " + status.getVersion());
        status.getNotReadyBecauseList().forEach(reason -> server.print("not ready: " + reason));
        status.getWarningsList().forEach(warning -> server.print("warning: " + warning));
        MembershipWait.moves(status).forEach(move -> server.print("moving: " + move));
        server.print("");
        Table nodes = new Table("NODE", "STATE", "MEMBERSHIP", "SEEN", "LEADS", "REPLICAS", "GRPC", "HTTP", "ID");
        for (NodeStatus node : status.getNodesList()) {
            nodes.row(
                    node.getName(),
                    node.getState(),
                    node.getStanding(),
                    node.getLastSeenMs() < 0 ? "never" : node.getLastSeenMs() + " ms",
                    node.getSegmentsLed(),
                    node.getSegmentsHosted(),
                    node.getGrpcAddr(),
                    node.getHttpAddr(),
                    shortened(node.getNodeId()));
        }
        server.show(nodes);
        server.print("");
        Table segments = new Table(
                "SEGMENT",
                "LEADER",
                "VOTERS",
                "ROLE",
                "UPSTREAM",
                "SEQ",
                "LAG",
                "STALE",
                "POOLS",
                "ALLOCATIONS",
                "CONDITION");
        for (SegmentStatus segment : status.getSegmentsList()) {
            segments.row(
                    segment.getSegment() == 0 ? "meta" : segment.getSegment(),
                    segment.getOwner().isEmpty() ? "none" : names.of(segment.getOwner()),
                    segment.getMembersList().stream().map(names::of).collect(Collectors.joining(" ")),
                    Texts.role(segment.getRole()),
                    segment.getUpstream().isEmpty() ? "-" : names.of(segment.getUpstream()),
                    segment.getSeq(),
                    segment.getLag(),
                    segment.getStalenessMs() < 0 ? "unknown" : segment.getStalenessMs() + " ms",
                    segment.getPools(),
                    segment.getAllocations(),
                    segment.getCondition());
        }
        server.show(segments);
    }
}
