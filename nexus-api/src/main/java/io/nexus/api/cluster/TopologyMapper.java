package io.nexus.api.cluster;

import io.nexus.api.cluster.identity.ImmutableSettings;
import io.nexus.api.cluster.identity.NodeIdentity;
import io.nexus.api.peer.v1.NodeInfo;
import io.nexus.api.peer.v1.Plan;
import io.nexus.api.peer.v1.SeatList;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.NodeEntry;
import java.util.List;

/** Converts topologies and node entries to and from their protobuf messages. */
public final class TopologyMapper {
    private TopologyMapper() {}

    public static NodeInfo toWire(NodeEntry entry) {
        return NodeInfo.newBuilder()
                .setNodeId(entry.nodeId())
                .setName(entry.name())
                .setPeerAddr(entry.peerAddr())
                .setRaftAddr(entry.raftAddr())
                .setGrpcAddr(entry.grpcAddr())
                .setHttpAddr(entry.httpAddr())
                .build();
    }

    public static NodeEntry fromWire(NodeInfo info) {
        return new NodeEntry(
                info.getNodeId(),
                info.getName(),
                info.getPeerAddr(),
                info.getRaftAddr(),
                info.getGrpcAddr(),
                info.getHttpAddr());
    }

    public static Plan toWire(ClusterPlan plan) {
        Plan.Builder wire = Plan.newBuilder()
                .setVersion(plan.version())
                .setClusterId(plan.clusterId())
                .setSegmentCount(plan.segmentCount())
                .setHashSeed(plan.hashSeed())
                .setFormatVersion(plan.formatVersion())
                .setVirtualNodes(plan.virtualNodes());
        plan.nodes().forEach(entry -> wire.addNodes(toWire(entry)));
        for (List<String> seats : plan.seats()) {
            wire.addSeats(SeatList.newBuilder().addAllNodeIds(seats));
        }
        return wire.build();
    }

    /**
     * Decodes and validates a topology.
     *
     * @throws IllegalArgumentException if the topology is inconsistent or has invalid settings
     */
    public static ClusterPlan fromWire(Plan wire) {
        ClusterPlan plan = new ClusterPlan(
                wire.getVersion(),
                NodeIdentity.uuidText("cluster id", wire.getClusterId()),
                wire.getNodesList().stream().map(TopologyMapper::fromWire).toList(),
                wire.getSegmentCount(),
                wire.getHashSeed(),
                wire.getFormatVersion(),
                wire.getVirtualNodes(),
                wire.getSeatsList().stream()
                        .map(seats -> List.copyOf(seats.getNodeIdsList()))
                        .toList());
        ImmutableSettings.of(plan);
        return plan;
    }
}
