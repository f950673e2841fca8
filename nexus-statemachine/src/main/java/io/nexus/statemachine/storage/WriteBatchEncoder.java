package io.nexus.statemachine.storage;

import io.nexus.statemachine.codec.ByteWriter;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.rocksdb.WriteBatch;

/**
 * Builds a RocksDB write batch on the heap, because {@link WriteBatch} makes a JNI call and two copies for each record. The
 * format is that of RocksDB's write-ahead log: a sequence number, the number of records, and the records. Not thread-safe.
 */
final class WriteBatchEncoder {
    private static final int DELETE = 0x4;
    private static final int PUT = 0x5;
    private static final int DELETE_RANGE = 0xe;

    private final ByteWriter bytes = new ByteWriter(1_024);
    private int records;

    WriteBatchEncoder() {
        clear();
    }

    void put(int columnId, byte[] key, byte[] value) {
        record(PUT, columnId, key).bytes(value);
    }

    void delete(int columnId, byte[] key) {
        record(DELETE, columnId, key);
    }

    void deleteRange(int columnId, byte[] from, byte[] to) {
        record(DELETE_RANGE, columnId, from).bytes(to);
    }

    private ByteWriter record(int type, int columnId, byte[] key) {
        records++;
        return bytes.u8(type).vint31(columnId).bytes(key);
    }

    int size() {
        return bytes.size();
    }

    /** Returns a native copy, which the caller closes. */
    WriteBatch toWriteBatch() {
        byte[] encoded = bytes.toByteArray();
        ByteBuffer.wrap(encoded).order(ByteOrder.LITTLE_ENDIAN).putInt(Long.BYTES, records);
        return new WriteBatch(encoded);
    }

    void clear() {
        bytes.reset().u64(0).u32(0);
        records = 0;
    }
}
