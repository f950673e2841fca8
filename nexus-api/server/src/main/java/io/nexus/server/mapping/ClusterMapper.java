package io.nexus.server.mapping;

import io.nexus.api.v1.HashringResponse;
import io.nexus.api.v1.MoveStatus;
import io.nexus.api.v1.NodeStatus;
import io.nexus.api.v1.RingSegment;
import io.nexus.api.v1.SegmentStatus;
import io.nexus.api.v1.StatusResponse;
import io.nexus.api.v1.WarningDetail;
import io.nexus.cluster.common.Warning;
import io.nexus.server.service.cluster.ClusterService.Hashring;
import io.nexus.server.service.cluster.ClusterService.Status;
import io.nexus.statemachine.model.ReplicaMove;

/** Converts the cluster status and the hash ring to {@code nexus.v1} messages. Stateless. */
public final class ClusterMapper {
    private ClusterMapper() {}

    public static StatusResponse response(Status status) {
        StatusResponse.Builder response = StatusResponse.newBuilder()
                .setNodeId(status.nodeId())
                .setClusterId(status.clusterId())
                .setVersion(status.version())
                .setReady(status.ready())
                .addAllNotReadyBecause(status.notReadyBecause())
                .setUptimeSeconds(status.uptimeSeconds());
        for (Warning warning : status.warnings()) {
            response.addWarnings(warning.message()).addWarningDetails(detail(warning));
        }
        status.moves().forEach(move -> response.addMoves(move(move)));
        status.nodes().forEach(node -> response.addNodes(node(node)));
        status.segments().forEach(segment -> response.addSegments(segment(segment)));
        return response.build();
    }

    public static WarningDetail detail(Warning warning) {
        return WarningDetail.newBuilder()
                .setKind(warning.kind().name())
                .setNodeId(warning.nodeId())
                .setMessage(warning.message())
                .setSummary(warning.summary())
                .setRemedy(warning.remedy())
                .setCritical(warning.isCritical())
                .addAllUnavailableSegments(warning.unavailableSegments())
                .setAlerted(warning.kind().isAlerted())
                .build();
    }

    public static HashringResponse response(Hashring ring) {
        HashringResponse.Builder response = HashringResponse.newBuilder()
                .setVersion(ring.version())
                .setVirtualNodes(ring.virtualNodes())
                .setSegmentCount(ring.segmentCount());
        ring.segments().forEach(segment -> {
            RingSegment.Builder builder = response.addSegmentsBuilder()
                    .setSegment(segment.segment())
                    .setArcStart(segment.arcStart())
                    .setArcEnd(segment.arcEnd())
                    .setSingleReplica(segment.isSingleReplica())
                    .addAllMembers(segment.members())
                    .addAllPools(segment.pools());
            if (segment.leader() != null) {
                builder.setOwner(segment.leader());
            }
        });
        return response.build();
    }

    public static NodeStatus node(io.nexus.server.service.cluster.ClusterService.NodeStatus status) {
        return NodeStatus.newBuilder()
                .setNodeId(status.node().nodeId())
                .setName(status.node().name())
                .setGrpcAddr(status.node().grpcAddr())
                .setHttpAddr(status.node().httpAddr())
                .setPeerAddr(status.node().peerAddr())
                .setRaftAddr(status.node().raftAddr())
                .setState(status.liveness().state().name())
                .setLastSeenMs(status.liveness().lastSeenMillis())
                .setSegmentsLed(status.segmentsLed())
                .setSegmentsHosted(status.segmentsHosted())
                .setStanding(status.membershipState().name())
                .build();
    }

    private static MoveStatus move(ReplicaMove move) {
        return MoveStatus.newBuilder()
                .setId(move.id())
                .setSegment(move.segment())
                .setFrom(move.from())
                .setTo(move.to())
                .setPhase(move.phase().name())
                .setBeganAtMs(move.beganMillis())
                .build();
    }

    private static SegmentStatus segment(io.nexus.server.service.cluster.ClusterService.SegmentStatus status) {
        SegmentStatus.Builder builder = SegmentStatus.newBuilder()
                .setSegment(status.segment())
                .addAllMembers(status.members())
                .setRole(status.role())
                .setTerm(status.term())
                .setIncarnation(status.incarnation())
                .setSeq(status.seq())
                .setStalenessMs(status.stalenessMillis())
                .setAllocations(status.allocations())
                .setPools(status.pools())
                .setCondition(status.condition())
                .setDigest(status.digest())
                .setLag(status.lag());
        String upstream = status.upstream();
        if (upstream != null) {
            builder.setUpstream(upstream);
        }
        String leader = status.leader();
        return (leader == null ? builder : builder.setOwner(leader)).build();
    }
}
