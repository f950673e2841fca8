package io.nexus.cli.command.cluster;

import io.nexus.api.v1.HashringResponse;
import io.nexus.api.v1.NodeStatus;
import io.nexus.api.v1.RingSegment;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cli.command.option.NodeNames;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.common.RingSegments;
import io.nexus.cli.output.RingPicture;
import io.nexus.cli.output.Table;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Implements {@code nexus ring}, which lists the placement of each segment, and draws the hash ring if it has enough segments. */
@Command(
        name = "ring",
        description = "Show the hash ring: segments, replicas, leaders and pools.",
        footerHeading = "%nExamples:%n",
        footer = {"  nexus ring"})
public final class RingCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Override
    public Integer call() {
        HashringResponse ring = server.call(client -> client.hashring());
        if (server.json()) {
            server.show(ring);
            return 0;
        }
        StatusResponse status = server.call(client -> client.status());
        NodeNames names = NodeNames.of(status);
        server.print("Ring version " + ring.getVersion() + ": " + Plurals.count(ring.getSegmentCount(), "segment")
                + ", " + Plurals.count(ring.getVirtualNodes(), "virtual node")
                + " per node.");
        Map<String, String> letters = letters(status);
        List<String> labels = ring.getSegmentsList().stream()
                .filter(segment -> !isSingleReplica(ring, segment))
                .map(segment -> segment.getSegment() + letters.getOrDefault(segment.getOwner(), "?"))
                .toList();
        boolean drawsPicture = labels.size() >= RingPicture.LABELS_MIN;
        if (drawsPicture) {
            server.print("Segments run clockwise from the top, each with its leader's letter.");
            RingPicture.draw(labels).forEach(server::print);
        }
        server.print("");
        Table nodes = new Table("NODE", "LEADS", "REPLICAS", "POOLS");
        for (NodeStatus node : status.getNodesList()) {
            nodes.row(
                    node.getName() + (drawsPicture ? " (" + letters.get(node.getNodeId()) + ")" : ""),
                    count(ring, segment -> segment.getOwner().equals(node.getNodeId()) ? 1 : 0),
                    count(ring, segment -> segment.getMembersList().contains(node.getNodeId()) ? 1 : 0),
                    count(ring, segment -> segment.getOwner().equals(node.getNodeId()) ? segment.getPoolsCount() : 0));
        }
        server.show(nodes);
        server.print("");
        Table table = new Table("SEGMENT", "ARC FROM", "LEADER", "VOTERS (PREFERRED FIRST)", "POOLS");
        for (RingSegment segment : ring.getSegmentsList()) {
            table.row(
                    segment.getSegment(),
                    isSingleReplica(ring, segment) ? "single-replica" : String.format("%016x", segment.getArcStart()),
                    segment.getOwner().isEmpty() ? "none" : names.of(segment.getOwner()),
                    segment.getMembersList().stream().map(names::of).collect(Collectors.joining(" ")),
                    segment.getPoolsCount() == 0 ? "-" : String.join(" ", segment.getPoolsList()));
        }
        server.show(table);
        return 0;
    }

    private static boolean isSingleReplica(HashringResponse ring, RingSegment segment) {
        return !RingSegments.of(ring).contains(segment.getSegment());
    }

    private static Map<String, String> letters(StatusResponse status) {
        Map<String, String> letters = new HashMap<>();
        for (NodeStatus node : status.getNodesList()) {
            letters.put(node.getNodeId(), String.valueOf((char) ('A' + letters.size())));
        }
        return letters;
    }

    private static int count(HashringResponse ring, ToIntFunction<RingSegment> each) {
        return ring.getSegmentsList().stream().mapToInt(each).sum();
    }
}
