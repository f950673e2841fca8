package io.nexus.crdt.records;

import io.nexus.crdt.CorruptBytesException;
import io.nexus.crdt.Digest;
import java.nio.ByteBuffer;

/**
 * Encodes a replica's state and conflicts, using {@link RevisionCodec} for vectors and revisions. Part of the durable
 * format. Stateless; decoding fails with {@link CorruptBytesException}.
 */
public final class StateCodec {
    static final byte VERSION = 1;
    private static final int STATE_FIXED_BYTES = 1 + 4 * 8;
    private static final int CONFLICT_FIXED_BYTES = 1 + 2 * 8 + 32;

    private StateCodec() {}

    public static byte[] encode(RecordState state) {
        ByteBuffer out = ByteBuffer.allocate(STATE_FIXED_BYTES
                + RevisionCodec.size(state.vector())
                + RevisionCodec.size(state.collected())
                + RevisionCodec.size(state.ahead()));
        out.put(VERSION);
        RevisionCodec.put(out, state.vector());
        RevisionCodec.put(out, state.collected());
        RevisionCodec.put(out, state.ahead());
        out.putLong(state.digest().hi()).putLong(state.digest().lo());
        out.putLong(state.live()).putLong(state.clock());
        return out.array();
    }

    public static RecordState decode(byte[] bytes) {
        ByteBuffer in = versioned(bytes, STATE_FIXED_BYTES);
        VersionVector vector = RevisionCodec.readVector(in);
        VersionVector collected = RevisionCodec.readVector(in);
        VersionVector ahead = RevisionCodec.readVector(in);
        RevisionCodec.require(in, 4 * 8);
        Digest digest = new Digest(in.getLong(), in.getLong());
        return new RecordState(vector, collected, ahead, digest, in.getLong(), in.getLong());
    }

    public static byte[] encode(Conflict conflict) {
        byte[] loser = RevisionCodec.encode(conflict.loser());
        ByteBuffer out = ByteBuffer.allocate(CONFLICT_FIXED_BYTES + loser.length);
        out.put(VERSION).putLong(conflict.detectedMillis()).putLong(conflict.winnerHlc());
        out.put(RevisionCodec.encode(conflict.winner().origin()));
        return out.putLong(conflict.winner().seq()).put(loser).array();
    }

    public static Conflict decodeConflict(byte[] bytes) {
        ByteBuffer in = versioned(bytes, CONFLICT_FIXED_BYTES);
        long detected = in.getLong();
        long hlc = in.getLong();
        Dot winner = new Dot(RevisionCodec.readOrigin(in), in.getLong());
        byte[] loser = new byte[in.remaining()];
        in.get(loser);
        return new Conflict(detected, hlc, winner, RevisionCodec.decode(loser));
    }

    private static ByteBuffer versioned(byte[] bytes, int minBytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        RevisionCodec.require(in, minBytes);
        byte version = in.get();
        if (version != VERSION) {
            throw new CorruptBytesException("replica state has unknown version " + version + ", expected " + VERSION);
        }
        return in;
    }
}
