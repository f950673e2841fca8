package io.nexus.cluster.replication.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.crdt.records.Statement;
import io.nexus.statemachine.storage.RocksRecordStore;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

final class RecordScrubTest {
    private final RecordMetrics metrics =
            new RecordMetrics(new Meters(MetricNames.base().with(RecordMetrics.HELP)));
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    @TempDir
    private Path disk;

    @Test
    void read_rowThatChangedOnTheDisk_isFound() throws RocksDBException {
        try (Records records = open()) {
            for (int i = 0; i < 100; i++) {
                write(records, "subscriber/" + i, "v" + i);
            }
            write(records, "subscriber/7", null);
            RecordScrubber scrub = scrub(records);
            assertThat(scrub.scrub()).isTrue();
            assertThat(scrub.warnings()).isEmpty();
        }
        spoil("subscriber/8");
        try (Records records = open()) {
            RecordScrubber scrub = scrub(records);
            assertThat(scrub.scrub()).isFalse();
            assertThat(scrub.warnings())
                    .singleElement()
                    .asString()
                    .contains("are corrupt", "Do not delete them", "backup");
            UUID other = UUID.fromString(RecordLab.id(2));
            records.redundancy().onPeerState(new Statement(other, records.state()));
            records.redundancy().update(records.state().vector(), Set.of(other), 0);
            assertThat(scrub.warnings()).singleElement().asString().contains("delete the directory records");
            write(records, "subscriber/9", "later");
            assertThat(scrub.scrub()).as("it does not heal by itself").isFalse();
        }
        assertThat(failure.get()).isNull();
    }

    private Records open() {
        return new Records(new Records.Setup(
                RocksRecordStore.open(disk, RecordLab.SMALL),
                RecordLab.id(1),
                RecordLab.SETTINGS,
                metrics,
                InstantSource.system(),
                failure::set));
    }

    private RecordScrubber scrub(Records records) {
        return new RecordScrubber(records, metrics, Duration.ofHours(1), failure::set);
    }

    private static void write(Records records, String key, @Nullable String value) {
        byte @Nullable [] bytes = value == null ? null : value.getBytes(StandardCharsets.UTF_8);
        records.write(new RecordWrite(key, before -> bytes)).join();
    }

    /** As a stray write does: the value's last byte changes, and nothing else knows. */
    private void spoil(String record) throws RocksDBException {
        byte[] key = ("r" + record).getBytes(StandardCharsets.UTF_8);
        try (Options options = new Options();
                RocksDB db = RocksDB.open(options, disk.toString())) {
            byte[] value = db.get(key);
            value[value.length - 1] ^= 0x55;
            db.put(key, value);
        }
    }
}
