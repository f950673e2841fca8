package io.nexus.statemachine.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.TableProperties;

/** The releases' RocksDB cannot open a table file of a later format. */
class BlockTablesTest {
    private static final long RELEASED_FORMAT = 7;
    private static final StoreOptions OPTIONS = new StoreOptions(1 << 20, 1 << 20, 2, null, true);

    @TempDir
    Path directory;

    @Test
    void nodeStore_writesTheReleasedTableFormat() throws RocksDBException {
        try (RocksNodeStore store = RocksNodeStore.open(directory, Sample.RULE, OPTIONS)) {
            SegmentStore segment = store.segment(1);
            Sample.Model model = new Sample.Model(1);
            for (int seq = 1; seq <= 20; seq++) {
                segment.commit(Sample.next(segment.position(), 1), model.step(1, seq));
            }
            store.flush();
            RocksColumns columns = store.columns();

            for (var column : List.of(columns.rows(), columns.subscribers(), columns.positions())) {
                assertReleasedFormat(columns.db().getPropertiesOfAllTables(column));
            }
        }
    }

    @Test
    void recordDatabase_writesTheReleasedTableFormat() throws RocksDBException {
        try (RecordDatabase records = RecordDatabase.open(directory, OPTIONS, failure -> {});
                FlushOptions flush = new FlushOptions().setWaitForFlush(true)) {
            records.write(batch -> batch.put(new byte[] {1}, new byte[] {1}), true);
            RocksDB db = records.enter();
            try {
                db.flush(flush);

                assertReleasedFormat(db.getPropertiesOfAllTables());
            } finally {
                records.leave();
            }
        }
    }

    private static void assertReleasedFormat(Map<String, TableProperties> tables) {
        assertThat(tables.values())
                .extracting(TableProperties::getFormatVersion)
                .containsOnly(RELEASED_FORMAT);
    }
}
