package io.nexus.cluster.membership;

import io.nexus.cluster.membership.identity.ImmutableSettings;
import io.nexus.cluster.membership.identity.NodeIdentity;
import io.nexus.cluster.peer.v1.NodeInfo;
import io.nexus.cluster.peer.v1.Plan;
import io.nexus.cluster.peer.v1.SeatList;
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
        Plan.Builder message = Plan.newBuilder()
                .setVersion(plan.version())
                .setClusterId(plan.clusterId())
                .setSegmentCount(plan.segmentCount())
                .setHashSeed(plan.hashSeed())
                .setFormatVersion(plan.formatVersion())
                .setVirtualNodes(plan.virtualNodes())
                .addAllAddedRingSegments(plan.addedRingSegments());
        plan.nodes().forEach(entry -> message.addNodes(toWire(entry)));
        for (List<String> replicas : plan.votersBySegment()) {
            message.addSeats(SeatList.newBuilder().addAllNodeIds(replicas));
        }
        return message.build();
    }

    /**
     * Decodes and validates a topology.
     *
     * @throws IllegalArgumentException if the topology is inconsistent or has invalid settings
     */
    public static ClusterPlan fromWire(Plan message) {
        ClusterPlan plan = new ClusterPlan(
                message.getVersion(),
                NodeIdentity.uuidText("cluster id", message.getClusterId()),
                message.getNodesList().stream().map(TopologyMapper::fromWire).toList(),
                message.getSegmentCount(),
                message.getHashSeed(),
                message.getFormatVersion(),
                message.getVirtualNodes(),
                message.getSeatsList().stream()
                        .map(replicas -> List.copyOf(replicas.getNodeIdsList()))
                        .toList(),
                message.getAddedRingSegmentsList());
        ImmutableSettings.of(plan);
        return plan;
    }
}
