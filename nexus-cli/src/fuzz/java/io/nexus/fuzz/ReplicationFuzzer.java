package io.nexus.fuzz;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.nexus.crdt.CorruptBytesException;
import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import io.nexus.crdt.PositionCodec;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.RowCodec;
import io.nexus.crdt.Step;
import io.nexus.crdt.StepCodec;
import io.nexus.crdt.records.Conflict;
import io.nexus.crdt.records.Dot;
import io.nexus.crdt.records.Origin;
import io.nexus.crdt.records.RecordState;
import io.nexus.crdt.records.Revision;
import io.nexus.crdt.records.RevisionCodec;
import io.nexus.crdt.records.StateCodec;
import io.nexus.crdt.records.VersionVector;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.params.provider.MethodSource;

/** Change sets, snapshot rows, positions and record revisions: an accepted value survives a round trip. */
final class ReplicationFuzzer {
    private static final Codec<Step> CHANGE_SET = codec(StepCodec::decode, StepCodec::encode);
    private static final List<Codec<?>> CODECS = List.of(
            CHANGE_SET,
            codec(RowCodec::decode, RowCodec::encode),
            codec(PositionCodec::decode, PositionCodec::encode),
            codec(RevisionCodec::decode, RevisionCodec::encode),
            codec(RevisionCodec::decodeVector, RevisionCodec::encode),
            codec(RevisionCodec::decodeOrigin, RevisionCodec::encode),
            codec(StateCodec::decode, StateCodec::encode),
            codec(StateCodec::decodeConflict, StateCodec::encode));

    static Stream<byte[]> seeds() {
        List<RowChange> rows =
                List.of(new RowChange(new byte[] {3, 1}, new byte[] {1, 2}), new RowChange(new byte[] {4}, null));
        Position position = Position.start(1, 1, 99);
        Dot dot = new Dot(new Origin(new UUID(1, 2), 3), 4);
        VersionVector vector = VersionVector.of(dot);
        Revision revision = new Revision("s/jane", 1, 5, dot, vector, new byte[] {1});
        return Stream.of(
                StepCodec.encode(new Step(position, rows)),
                RowCodec.encode(rows),
                PositionCodec.encode(position),
                RevisionCodec.encode(revision),
                RevisionCodec.encode(vector),
                StateCodec.encode(new RecordState(vector, vector, vector, Digest.ZERO, 1, 5)),
                StateCodec.encode(new Conflict(1, 6, dot, revision)));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) {
        CODECS.forEach(codec -> codec.check(input));
        CHANGE_SET.check(withValidChecksum(input));
    }

    /** Replaces the last four bytes, because a mutated change set would otherwise fail at its checksum. */
    private static byte[] withValidChecksum(byte[] input) {
        int length = Math.max(0, input.length - Integer.BYTES);
        CRC32C crc = new CRC32C();
        crc.update(input, 0, length);
        return ByteBuffer.allocate(length + Integer.BYTES)
                .put(input, 0, length)
                .putInt((int) crc.getValue())
                .array();
    }

    private static <T> Codec<T> codec(Function<byte[], T> decoder, Function<T, byte[]> encoder) {
        return new Codec<>(decoder, encoder, List.of(CorruptBytesException.class));
    }
}
