package io.nexus.cluster.raft.log;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The result of checking one Ratis log file: how far it is intact, and what follows.
 *
 * <p>A file has an eight-byte header and then one frame for each entry: a varint length, a {@code LogEntryProto} and a
 * CRC32C of both. Ratis fills the file with zeros in advance, so a sector that a power failure kept from the disk reads
 * as zeros from the start of the append on. For example, an append at offset 1,000 that lost its first sector has zeros
 * at 1,000 to 1,023, and may have its own bytes from 1,024 on.
 *
 * @param entries the number of intact entries at the start of the file
 * @param length the offset at which those entries end
 */
public record LogFileScan(int entries, int length, Tail tail) {
    /** The smallest unit that a disk writes atomically. */
    private static final int SECTOR_BYTES = 512;

    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    private static final int CHECKSUM_BYTES = Integer.BYTES;

    /** What follows the intact entries. */
    public enum Tail {
        /** Nothing, or only zeros. */
        CLEAN,
        /** An entry of which a part was never written. Anything may follow, because sectors arrive in any order. */
        TORN,
        /** Bytes that no interrupted write explains, such as a flipped bit. */
        CORRUPT
    }

    /**
     * Checks the content of a file.
     *
     * @param maxEntries the number of entries after which the rest of the file is ignored
     */
    public static LogFileScan of(byte[] file, long maxEntries) {
        int compared = Math.min(file.length, HEADER.length);
        int mismatch = Arrays.mismatch(file, 0, compared, HEADER, 0, HEADER.length);
        if (mismatch >= 0) {
            // Ratis syncs the header before it writes an entry, so no torn write leaves entries without a header.
            return new LogFileScan(0, 0, isZero(file, mismatch, file.length) ? Tail.CLEAN : Tail.CORRUPT);
        }
        int entries = 0;
        int offset = HEADER.length;
        while (entries < maxEntries && !isZero(file, offset, file.length)) {
            int end = intactFrameEnd(file, offset);
            if (end < 0) {
                return new LogFileScan(entries, offset, isTorn(file, offset) ? Tail.TORN : Tail.CORRUPT);
            }
            entries++;
            offset = end;
        }
        return new LogFileScan(entries, offset, Tail.CLEAN);
    }

    /** Returns the offset behind the frame, or -1 if the frame is incomplete or its checksum is wrong. */
    private static int intactFrameEnd(byte[] file, int start) {
        try {
            CodedInputStream in = CodedInputStream.newInstance(file, start, file.length - start);
            int length = in.readRawVarint32();
            in.skipRawBytes(length);
            int covered = in.getTotalBytesRead();
            in.skipRawBytes(CHECKSUM_BYTES);
            CRC32C checksum = new CRC32C();
            checksum.update(file, start, covered);
            boolean intact = length > 0 && ByteBuffer.wrap(file).getInt(start + covered) == (int) checksum.getValue();
            return intact ? start + covered + CHECKSUM_BYTES : -1;
        } catch (IOException incomplete) {
            return -1;
        }
    }

    /**
     * Returns whether a bad frame contains an unwritten part. A corrupt length could make any frame reach into the
     * preallocated zeros, so the length counts only if the fields of the entry confirm it.
     */
    private static boolean isTorn(byte[] file, int start) {
        int written = firstUnwritten(file, start) - start;
        CodedInputStream in = CodedInputStream.newInstance(file, start, written);
        long length = confirmedLength(in);
        // The kernel may write a page while an append is being copied into it, which cuts the append at any byte.
        if (length < 0) {
            int lastRead = start + in.getTotalBytesRead() - 1;
            return in.getTotalBytesRead() == written || isZero(file, lastRead, file.length);
        }
        return written < length + CHECKSUM_BYTES || isZero(file, start + (int) length, file.length);
    }

    /** Returns the length of a frame without its checksum, or -1 unless the entry's last field ends there. */
    private static long confirmedLength(CodedInputStream frame) {
        try {
            long length = frame.readRawVarint64() + frame.getTotalBytesRead();
            int tag = frame.readTag();
            while (tag != 0 && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_VARINT) {
                frame.readRawVarint64(); // the term or the index
                tag = frame.readTag();
            }
            return frame.readRawVarint64() + frame.getTotalBytesRead() == length ? length : -1;
        } catch (IOException malformed) {
            return -1;
        }
    }

    /** Returns the first offset, the frame's start or a sector boundary, from which a sector holds only zeros. */
    private static int firstUnwritten(byte[] file, int start) {
        int offset = start;
        while (!isZero(file, offset, sectorEnd(file, offset))) {
            offset = sectorEnd(file, offset);
        }
        return offset;
    }

    private static int sectorEnd(byte[] file, int offset) {
        return Math.min(file.length, (offset / SECTOR_BYTES + 1) * SECTOR_BYTES);
    }

    private static boolean isZero(byte[] file, int from, int to) {
        for (int i = from; i < to; i++) {
            if (file[i] != 0) {
                return false;
            }
        }
        return true;
    }
}
