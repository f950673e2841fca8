package io.nexus.cluster.replication.records;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.nexus.cluster.peer.v1.RecordChunk;
import io.nexus.cluster.peer.v1.RecordFrame;
import io.nexus.crdt.CorruptBytesException;
import io.nexus.crdt.records.CatchUp;
import io.nexus.crdt.records.RecordState;
import io.nexus.crdt.records.Revision;
import io.nexus.crdt.records.RevisionCodec;
import io.nexus.crdt.records.StateCodec;
import io.nexus.crdt.records.VersionVector;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Converts between the protobuf messages of record replication and domain values. Stateless. Decoding throws
 * {@link CorruptBytesException} on invalid input.
 */
final class RecordSyncMapper {
    /** Leaves room for later writes of the record, which count up from its causal length. */
    private static final int CAUSAL_LENGTH_MAX = 1 << 30;

    private RecordSyncMapper() {}

    static ByteString bytes(VersionVector vector) {
        return UnsafeByteOperations.unsafeWrap(RevisionCodec.encode(vector));
    }

    static VersionVector vector(ByteString bytes) {
        return RevisionCodec.decodeVector(bytes.toByteArray());
    }

    static ByteString bytes(RecordState state) {
        return UnsafeByteOperations.unsafeWrap(StateCodec.encode(state));
    }

    static RecordState state(ByteString bytes) {
        return StateCodec.decode(bytes.toByteArray());
    }

    /**
     * Adds encoded writes and their checksum to the frame. The arrays are not copied and must not change afterwards.
     */
    static void put(RecordFrame.Builder frame, List<byte[]> writes) {
        CRC32C crc = new CRC32C();
        for (byte[] write : writes) {
            crc.update(write);
            frame.addWrites(UnsafeByteOperations.unsafeWrap(write));
        }
        frame.setCrc32C((int) crc.getValue());
    }

    static List<Revision> writes(RecordFrame frame) {
        CRC32C crc = new CRC32C();
        List<Revision> writes = new ArrayList<>(frame.getWritesCount());
        for (ByteString write : frame.getWritesList()) {
            byte[] bytes = write.toByteArray();
            crc.update(bytes);
            writes.add(checked(RevisionCodec.decode(bytes)));
        }
        requireChecksum((int) crc.getValue() == frame.getCrc32C());
        return writes;
    }

    static void put(RecordChunk.Builder chunk, List<Revision> revisions) {
        ByteString.Output out = ByteString.newOutput();
        CRC32C crc = new CRC32C();
        for (Revision revision : revisions) {
            byte[] bytes = RevisionCodec.encode(revision);
            crc.update(bytes);
            out.write(bytes, 0, bytes.length);
        }
        chunk.setRevisions(out.toByteString()).setCrc32C((int) crc.getValue());
    }

    static List<Revision> revisions(RecordChunk chunk) {
        byte[] bytes = chunk.getRevisions().toByteArray();
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        requireChecksum((int) crc.getValue() == chunk.getCrc32C());
        List<Revision> revisions = RevisionCodec.decodeAll(bytes);
        revisions.forEach(RecordSyncMapper::checked);
        return revisions;
    }

    private static Revision checked(Revision revision) {
        if (revision.length() > CAUSAL_LENGTH_MAX || revision.dot().seq() < 1) {
            throw new CorruptBytesException("A received revision has a causal length or sequence number out of range.");
        }
        return revision;
    }

    private static void requireChecksum(boolean intact) {
        if (!intact) {
            throw new CorruptBytesException("The received records do not match their checksum.");
        }
    }

    static RecordChunk.Kind kind(CatchUp.Kind kind) {
        return switch (kind) {
            case NEWS -> RecordChunk.Kind.NEWS;
            case ABSENCE -> RecordChunk.Kind.ABSENCE;
            case UNION -> RecordChunk.Kind.UNION;
            case CORRECTION -> RecordChunk.Kind.CORRECTION;
        };
    }

    static CatchUp.Kind kind(RecordChunk.Kind kind) {
        return switch (kind) {
            case NEWS -> CatchUp.Kind.NEWS;
            case ABSENCE -> CatchUp.Kind.ABSENCE;
            case UNION -> CatchUp.Kind.UNION;
            case CORRECTION -> CatchUp.Kind.CORRECTION;
            case UNRECOGNIZED -> throw new CorruptBytesException("The record transfer is of an unknown kind.");
        };
    }
}
