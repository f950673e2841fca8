package io.nexus.crdt.records;

import io.nexus.crdt.CorruptBytesException;
import io.nexus.crdt.Vint;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Encodes revisions and version vectors for storage and transfer. A revision consists of: format version, key, causal
 * length, timestamp, dot, context, value. Numbers are big-endian and lengths are {@link Vint}. The encoding is part of
 * the durable format. Stateless; decoding fails with {@link CorruptBytesException}.
 */
public final class RevisionCodec {
    static final byte VERSION = 1;
    private static final int ORIGIN_BYTES = 24;
    private static final int ENTRY_BYTES = ORIGIN_BYTES + 8;
    private static final int FIXED_BYTES = 1 + 8 + ENTRY_BYTES;

    private RevisionCodec() {}

    public static byte[] encode(Revision revision) {
        byte[] key = revision.key().getBytes(StandardCharsets.UTF_8);
        byte[] value = revision.value() == null ? new byte[0] : revision.value();
        ByteBuffer out = ByteBuffer.allocate(FIXED_BYTES
                + Vint.size(key.length)
                + key.length
                + Vint.size(revision.length())
                + size(revision.context())
                + Vint.size(value.length)
                + value.length);
        out.put(VERSION);
        put(out, key);
        Vint.put(out, revision.length());
        out.putLong(revision.hlc());
        put(out, revision.dot().origin());
        out.putLong(revision.dot().seq());
        put(out, revision.context());
        put(out, value);
        return out.array();
    }

    public static Revision decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        Revision revision = read(in);
        if (in.hasRemaining()) {
            throw new CorruptBytesException(in.remaining() + " unexpected bytes follow the revision");
        }
        return revision;
    }

    /** Decodes a concatenation of encoded revisions. */
    public static List<Revision> decodeAll(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        List<Revision> revisions = new ArrayList<>();
        while (in.hasRemaining()) {
            revisions.add(read(in));
        }
        return revisions;
    }

    private static Revision read(ByteBuffer in) {
        require(in, 1);
        byte version = in.get();
        if (version != VERSION) {
            throw new CorruptBytesException("revision has unknown version " + version + ", expected " + VERSION);
        }
        String key = new String(read(in, Vint.get(in)), StandardCharsets.UTF_8);
        int length = Vint.get(in);
        require(in, 8 + ENTRY_BYTES);
        long hlc = in.getLong();
        Dot dot = new Dot(readOrigin(in), in.getLong());
        VersionVector context = readVector(in);
        byte[] value = read(in, Vint.get(in));
        boolean live = (length & 1) == 1;
        if (!live && value.length > 0) {
            throw new CorruptBytesException("revision is a tombstone but has a value");
        }
        return new Revision(key, length, hlc, dot, context, live ? value : null);
    }

    public static byte[] encode(VersionVector vector) {
        ByteBuffer out = ByteBuffer.allocate(size(vector));
        put(out, vector);
        return out.array();
    }

    public static VersionVector decodeVector(byte[] bytes) {
        return readVector(ByteBuffer.wrap(bytes));
    }

    /** Decodes the result of {@link #encode(Origin)}. */
    public static Origin decodeOrigin(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        require(in, ORIGIN_BYTES);
        return readOrigin(in);
    }

    /** Encodes an origin in {@value #ORIGIN_BYTES} bytes. A node's later incarnations sort after its earlier ones. */
    public static byte[] encode(Origin origin) {
        ByteBuffer out = ByteBuffer.allocate(ORIGIN_BYTES);
        put(out, origin);
        return out.array();
    }

    static int size(VersionVector vector) {
        return Vint.size(vector.seqs().size()) + vector.seqs().size() * ENTRY_BYTES;
    }

    static void put(ByteBuffer out, VersionVector vector) {
        Vint.put(out, vector.seqs().size());
        vector.seqs().forEach((origin, seq) -> {
            put(out, origin);
            out.putLong(seq);
        });
    }

    static VersionVector readVector(ByteBuffer in) {
        int entries = Vint.get(in);
        require(in, (long) entries * ENTRY_BYTES);
        SortedMap<Origin, Long> seqs = new TreeMap<>();
        for (int i = 0; i < entries; i++) {
            seqs.put(readOrigin(in), in.getLong());
        }
        return new VersionVector(seqs);
    }

    private static void put(ByteBuffer out, Origin origin) {
        out.putLong(origin.node().getMostSignificantBits());
        out.putLong(origin.node().getLeastSignificantBits());
        out.putLong(origin.incarnation());
    }

    static Origin readOrigin(ByteBuffer in) {
        return new Origin(new UUID(in.getLong(), in.getLong()), in.getLong());
    }

    private static void put(ByteBuffer out, byte[] bytes) {
        Vint.put(out, bytes.length);
        out.put(bytes);
    }

    private static byte[] read(ByteBuffer in, int length) {
        require(in, length);
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    static void require(ByteBuffer in, long bytes) {
        if (bytes > in.remaining()) {
            throw new CorruptBytesException(bytes + " bytes were expected, but only " + in.remaining() + " remain");
        }
    }
}
