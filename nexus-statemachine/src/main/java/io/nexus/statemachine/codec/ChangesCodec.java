package io.nexus.statemachine.codec;

import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.ReplicaMove;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Encodes {@link ClusterChanges}, the membership states and replica moves, as one row of the meta group. */
public final class ChangesCodec {
    private static final int VERSION = 1;
    private static final int NODE_STATE_BYTES_MIN = 2;
    private static final int MOVE_BYTES_MIN = 6;

    private ChangesCodec() {}

    public static byte[] encode(ClusterChanges changes) {
        return Framed.encode(VERSION, changes, ChangesCodec::write);
    }

    /** Decodes the row, or throws {@link MalformedBytesException}. */
    public static ClusterChanges decode(ByteBuffer buffer) {
        return Framed.decode(buffer, VERSION, "the cluster changes", ChangesCodec::read);
    }

    private static void write(ByteWriter writer, ClusterChanges changes) {
        writer.vint(changes.version()).vint(changes.nextMove());
        ListCodec.write(
                writer,
                List.copyOf(changes.standings().entrySet()),
                (out, each) -> out.string(each.getKey()).u8(each.getValue().code()));
        ListCodec.write(writer, changes.moves(), ChangesCodec::writeMove);
    }

    private static ClusterChanges read(ByteReader reader) {
        long version = reader.vint();
        long nextMove = reader.vint();
        SortedMap<String, MembershipState> nodeStates = new TreeMap<>();
        ListCodec.read(reader, NODE_STATE_BYTES_MIN, in -> Map.entry(in.string(), MembershipState.ofCode(in.u8())))
                .forEach(each -> nodeStates.put(each.getKey(), each.getValue()));
        return new ClusterChanges(
                version, nodeStates, ListCodec.read(reader, MOVE_BYTES_MIN, ChangesCodec::readMove), nextMove);
    }

    private static void writeMove(ByteWriter writer, ReplicaMove move) {
        writer.vint(move.id()).vint31(move.segment());
        writer.string(move.from()).string(move.to());
        writer.u8(move.phase().code()).vint(move.beganMillis());
    }

    private static ReplicaMove readMove(ByteReader reader) {
        return new ReplicaMove(
                reader.vint(),
                reader.vint31(),
                reader.string(),
                reader.string(),
                ReplicaMove.Phase.ofCode(reader.u8()),
                reader.vint());
    }
}
