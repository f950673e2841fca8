package io.nexus.statemachine.rows;

import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.codec.PoolEntryCodec;
import io.nexus.statemachine.model.PoolEntry;
import java.nio.ByteBuffer;

/**
 * Value of a POOL row: the segment's definition of a pool instance. After the instance is deleted, the row remains and
 * is marked as sealed, so that a delayed command cannot reopen the instance.
 *
 * <pre>
 * +---------+----------------------------+----------------------------+-----------------------------------+
 * | version | flags: 1 sealed, 2 history | [history from ms: u64]     | entry, see {@link PoolEntryCodec} |
 * +---------+----------------------------+----------------------------+-----------------------------------+
 * </pre>
 *
 * @param historyFromMillis history before this time may be missing despite the retention; 0 if complete
 */
public record PoolRow(PoolEntry entry, boolean sealed, long historyFromMillis) {
    private static final int VERSION = 1;
    private static final int SEALED = 0x01;
    private static final int HAS_HISTORY_START = 0x02;
    private static final int HEADER_BYTES = 2;
    private static final long MILLIS_PER_SECOND = 1_000;

    /**
     * Returns the row after a pool update.
     *
     * @param clockMillis the state machine time; a longer retention starts from the history still kept at this time
     */
    public PoolRow become(PoolEntry next, boolean isSealed, long clockMillis) {
        long seconds = entry.spec().terms().historySeconds();
        boolean keepsLonger = next.spec().terms().historySeconds() > seconds;
        long from = keepsLonger ? clockMillis - seconds * MILLIS_PER_SECOND : 0;
        return new PoolRow(next, isSealed, Math.max(historyFromMillis, from));
    }

    /** Returns a row that records that history before this time may be missing. */
    public PoolRow forgetting(long beforeMillis) {
        return new PoolRow(entry, sealed, Math.max(historyFromMillis, beforeMillis));
    }

    public byte[] encode() {
        boolean hasHistoryStart = historyFromMillis != 0;
        ByteWriter out =
                new ByteWriter().u8(VERSION).u8((sealed ? SEALED : 0) | (hasHistoryStart ? HAS_HISTORY_START : 0));
        return (hasHistoryStart ? out.u64(historyFromMillis) : out)
                .raw(PoolEntryCodec.encode(entry))
                .toByteArray();
    }

    /**
     * Decodes a row value, or throws {@link io.nexus.statemachine.codec.MalformedBytesException} if the value is invalid.
     */
    public static PoolRow decode(byte[] value) {
        ByteReader in = new ByteReader(value);
        int version = in.u8();
        if (version != VERSION) {
            throw in.malformed("pool row has unknown version " + version);
        }
        int flags = in.u8();
        if ((flags & ~(SEALED | HAS_HISTORY_START)) != 0) {
            throw in.malformed("pool row has unknown flags " + flags);
        }
        boolean hasHistoryStart = (flags & HAS_HISTORY_START) != 0;
        long historyFromMillis = hasHistoryStart ? in.u64() : 0;
        int header = hasHistoryStart ? HEADER_BYTES + Long.BYTES : HEADER_BYTES;
        ByteBuffer entry = ByteBuffer.wrap(value, header, value.length - header);
        return new PoolRow(PoolEntryCodec.decode(entry), (flags & SEALED) != 0, historyFromMillis);
    }
}
