package io.nexus.crdt;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes a sequence of rows. Each row is: key length, key, value length plus one (0 for a deleted row), value. Lengths
 * are {@link Vint}. Keys and values are copied without being parsed. Stateless.
 */
public final class RowCodec {
    private RowCodec() {}

    /** Returns the encoded size of one row in bytes. */
    public static int size(RowChange row) {
        int key = row.key().length;
        byte[] value = row.value();
        int tail = value == null ? 1 : Vint.size(value.length + 1) + value.length;
        return Vint.size(key) + key + tail;
    }

    public static int size(List<RowChange> rows) {
        int size = 0;
        for (RowChange row : rows) {
            size += size(row);
        }
        return size;
    }

    public static byte[] encode(List<RowChange> rows) {
        byte[] bytes = new byte[size(rows)];
        put(ByteBuffer.wrap(bytes), rows);
        return bytes;
    }

    /** Decodes a sequence of rows, or throws {@link CorruptBytesException} if the input ends inside a row. */
    public static List<RowChange> decode(byte[] bytes) {
        return read(ByteBuffer.wrap(bytes));
    }

    static void put(ByteBuffer out, List<RowChange> rows) {
        for (RowChange row : rows) {
            byte[] value = row.value();
            Vint.put(out, row.key().length);
            out.put(row.key());
            Vint.put(out, value == null ? 0 : value.length + 1);
            if (value != null) {
                out.put(value);
            }
        }
    }

    static List<RowChange> read(ByteBuffer in) {
        List<RowChange> rows = new ArrayList<>();
        while (in.hasRemaining()) {
            byte[] key = bytes(in, Vint.get(in));
            int length = Vint.get(in);
            rows.add(new RowChange(key, length == 0 ? null : bytes(in, length - 1)));
        }
        return rows;
    }

    private static byte[] bytes(ByteBuffer in, int length) {
        if (length > in.remaining()) {
            throw new CorruptBytesException(
                    "row is truncated: expected " + length + " bytes, but only " + in.remaining() + " remain");
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }
}
