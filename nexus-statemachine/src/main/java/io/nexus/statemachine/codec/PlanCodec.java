package io.nexus.statemachine.codec;

import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.NodeEntry;
import java.nio.ByteBuffer;
import java.util.List;

/** Encodes the cluster topology. {@link BatchCodec} embeds this format, so a change here changes the log format too. */
public final class PlanCodec {
    private static final int VERSION = 1;

    private PlanCodec() {}

    public static byte[] encode(ClusterPlan plan) {
        return Framed.encode(VERSION, plan, PlanCodec::write);
    }

    /** Decodes a topology, or throws {@link MalformedBytesException}. */
    public static ClusterPlan decode(ByteBuffer buffer) {
        return Framed.decode(buffer, VERSION, "a cluster topology", PlanCodec::read);
    }

    static void write(ByteWriter writer, ClusterPlan plan) {
        writer.vint(plan.version()).string(plan.clusterId());
        ListCodec.write(writer, plan.nodes(), PlanCodec::writeNode);
        writer.vint31(plan.segmentCount()).u64(plan.hashSeed());
        writer.vint31(plan.formatVersion()).vint31(plan.virtualNodes());
        ListCodec.write(writer, plan.votersBySegment(), PlanCodec::writeReplicas);
        if (plan.featureLevel() >= FeatureLevel.LEVEL_6) {
            ListCodec.write(writer, plan.addedRingSegments(), ByteWriter::vint31);
        }
    }

    static ClusterPlan read(ByteReader reader) {
        long version = reader.vint();
        String clusterId = reader.string();
        List<NodeEntry> nodes = ListCodec.read(reader, 6, PlanCodec::readNode);
        int segmentCount = reader.vint31();
        long hashSeed = reader.u64();
        int formatVersion = reader.vint31();
        int virtualNodes = reader.vint31();
        List<List<String>> replicas = ListCodec.read(reader, 1, PlanCodec::readReplicas);
        List<Integer> added = FeatureLevel.ofFormatVersion(formatVersion) >= FeatureLevel.LEVEL_6
                ? ListCodec.read(reader, 1, ByteReader::vint31)
                : List.of();
        return new ClusterPlan(
                version, clusterId, nodes, segmentCount, hashSeed, formatVersion, virtualNodes, replicas, added);
    }

    static void writeNode(ByteWriter writer, NodeEntry node) {
        writer.string(node.nodeId()).string(node.name());
        writer.string(node.peerAddr()).string(node.raftAddr());
        writer.string(node.grpcAddr()).string(node.httpAddr());
    }

    static NodeEntry readNode(ByteReader reader) {
        return new NodeEntry(
                reader.string(), reader.string(), reader.string(), reader.string(), reader.string(), reader.string());
    }

    private static void writeReplicas(ByteWriter writer, List<String> replicas) {
        ListCodec.write(writer, replicas, ByteWriter::string);
    }

    private static List<String> readReplicas(ByteReader reader) {
        return ListCodec.read(reader, 1, ByteReader::string);
    }
}
