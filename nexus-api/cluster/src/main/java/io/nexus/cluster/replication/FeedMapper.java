package io.nexus.cluster.replication;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.nexus.cluster.peer.v1.CatchUpChunk;
import io.nexus.cluster.peer.v1.CatchUpRequest;
import io.nexus.cluster.peer.v1.StreamPosition;
import io.nexus.cluster.peer.v1.TailBatch;
import io.nexus.crdt.CorruptBytesException;
import io.nexus.crdt.Cursor;
import io.nexus.crdt.Position;
import io.nexus.crdt.PositionCodec;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.RowCodec;
import io.nexus.crdt.Step;
import io.nexus.crdt.StepCodec;
import io.nexus.crdt.Verdict;
import java.util.List;
import java.util.zip.CRC32C;

/** Converts between the feed's protobuf messages and domain values. Stateless. */
public final class FeedMapper {
    private FeedMapper() {}

    public static Cursor cursor(StreamPosition from) {
        return new Cursor(from.getStream(), from.getIncarnation(), from.getNonce(), from.getSeq());
    }

    public static StreamPosition position(Cursor cursor) {
        return StreamPosition.newBuilder()
                .setStream(cursor.stream())
                .setIncarnation(cursor.incarnation())
                .setNonce(cursor.nonce())
                .setSeq(cursor.seq())
                .build();
    }

    public static TailBatch.Verdict verdict(Verdict verdict) {
        return switch (verdict) {
            case STEPS -> TailBatch.Verdict.STEPS;
            case TOO_OLD -> TailBatch.Verdict.TOO_OLD;
            case FORK -> TailBatch.Verdict.FORK;
            case NOT_HERE -> TailBatch.Verdict.NOT_HERE;
            case BEHIND -> TailBatch.Verdict.BEHIND;
            case FULL -> TailBatch.Verdict.FULL;
        };
    }

    /** Maps a verdict that this version does not know to NOT_HERE, which delivers no change sets. */
    public static Verdict verdict(TailBatch.Verdict verdict) {
        return switch (verdict) {
            case STEPS -> Verdict.STEPS;
            case TOO_OLD -> Verdict.TOO_OLD;
            case FORK -> Verdict.FORK;
            case BEHIND -> Verdict.BEHIND;
            case FULL -> Verdict.FULL;
            case NOT_HERE, UNRECOGNIZED -> Verdict.NOT_HERE;
        };
    }

    public static CatchUpChunk chunk(List<RowChange> rows) {
        byte[] bytes = RowCodec.encode(rows);
        return CatchUpChunk.newBuilder()
                .setRows(UnsafeByteOperations.unsafeWrap(bytes))
                .setCrc32C(crc(bytes))
                .build();
    }

    public static CatchUpChunk lastChunk(Position position) {
        byte[] bytes = PositionCodec.encode(position);
        return CatchUpChunk.newBuilder()
                .setLast(true)
                .setPosition(UnsafeByteOperations.unsafeWrap(bytes))
                .setCrc32C(crc(bytes))
                .build();
    }

    /**
     * Decodes the rows of a chunk.
     *
     * @throws CorruptBytesException if the checksum does not match, or if a row is invalid or a deletion
     */
    public static List<RowChange> rows(CatchUpChunk chunk) {
        List<RowChange> rows = RowCodec.decode(verifiedBytes(chunk.getRows(), chunk.getCrc32C()));
        if (rows.stream().anyMatch(row -> row.value() == null)) {
            throw new CorruptBytesException("The segment snapshot contains a deleted row.");
        }
        return FeedValidator.checked(rows);
    }

    /**
     * Decodes a change set of the given stream.
     *
     * @throws CorruptBytesException if it is invalid or belongs to another stream
     */
    public static Step changeSet(int stream, ByteString bytes) {
        Step step = StepCodec.decode(bytes.toByteArray());
        if (FeedValidator.checked(step.after()).stream() != stream) {
            throw new CorruptBytesException(
                    "A change set of stream " + step.stream() + " arrived in stream " + stream + ".");
        }
        FeedValidator.checked(step.changes());
        return step;
    }

    /**
     * Decodes the position in the last chunk.
     *
     * @throws CorruptBytesException if the checksum does not match or the position is out of range
     */
    public static Position position(CatchUpChunk last) {
        return FeedValidator.checked(PositionCodec.decode(verifiedBytes(last.getPosition(), last.getCrc32C())));
    }

    /**
     * Returns true if the requester already has the rows of this position. The log index is ignored, because the log
     * can advance without changing a row.
     */
    public static boolean requesterHasRows(CatchUpRequest request, Position position) {
        if (request.getKnown().isEmpty()) {
            return false;
        }
        Position known = PositionCodec.decode(request.getKnown().toByteArray());
        return known.sameBranch(position)
                && known.seq() == position.seq()
                && known.digest().equals(position.digest());
    }

    /**
     * Returns the bytes after verifying their CRC32C.
     *
     * @throws CorruptBytesException if the checksum does not match
     */
    public static byte[] verifiedBytes(ByteString part, int crc) {
        byte[] bytes = part.toByteArray();
        if (crc(bytes) != crc) {
            throw new CorruptBytesException("The received bytes do not match their checksum.");
        }
        return bytes;
    }

    public static int crc(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, bytes.length);
        return (int) crc.getValue();
    }
}
