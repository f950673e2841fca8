package io.nexus.statemachine.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

class WriteBatchEncoderTest {
    @Test
    void randomRecords_equalThoseOfRocksDb(@TempDir Path dir) throws RocksDBException {
        RocksColumns columns = RocksColumns.open(dir, StoreOptions.DEFAULT, failure -> {});
        Random random = new Random(1);
        WriteBatchEncoder encoder = new WriteBatchEncoder();
        try (WriteBatch expected = new WriteBatch()) {
            for (int records : new int[] {0, 1, 300, 2}) {
                for (int i = 0; i < records; i++) {
                    byte[] key = new byte[random.nextInt(200)];
                    byte[] value = new byte[random.nextInt(3) * random.nextInt(20_000)];
                    random.nextBytes(key);
                    random.nextBytes(value);
                    encoder.put(columns.rowsId, key, value);
                    expected.put(columns.rows(), key, value);
                    encoder.delete(columns.subscribersId, key);
                    expected.delete(columns.subscribers(), key);
                    encoder.deleteRange(columns.positionsId, key, value);
                    expected.deleteRange(columns.positions(), key, value);
                }
                try (WriteBatch actual = encoder.toWriteBatch()) {
                    assertThat(actual.data()).isEqualTo(expected.data());
                }
                encoder.clear();
                expected.clear();
            }
        } finally {
            columns.close(Long.MAX_VALUE);
        }
    }
}
