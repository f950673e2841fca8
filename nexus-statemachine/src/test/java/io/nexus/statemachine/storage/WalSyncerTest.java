package io.nexus.statemachine.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;

class WalSyncerTest {
    private static final Duration OFTEN = Duration.ofMillis(1);

    private final AtomicInteger syncs = new AtomicInteger();
    private final List<StorageFailureException> failures = new CopyOnWriteArrayList<>();

    @Test
    void write_isSyncedOnce_andAnIdleLogIsLeftAlone() {
        try (WalSyncer syncer = WalSyncer.start("test", OFTEN, syncs::incrementAndGet, failures::add)) {
            syncer.markDirty();
            await().until(() -> syncs.get() > 0);
        }
        assertThat(syncs).hasValue(1);
        assertThat(failures).isEmpty();
    }

    @Test
    void close_syncsTheRemainingWrites() {
        try (WalSyncer syncer = WalSyncer.start("test", Duration.ofDays(1), syncs::incrementAndGet, failures::add)) {
            syncer.markDirty();
        }
        assertThat(syncs).hasValue(1);
    }

    @Test
    void failedSync_isReportedOnce_neverRetried_andRefusesWrites() {
        WalSyncer.Sync failing = () -> {
            syncs.incrementAndGet();
            throw new RocksDBException("Input/output error");
        };
        try (WalSyncer syncer = WalSyncer.start("test", OFTEN, failing, failures::add)) {
            syncer.markDirty();
            await().until(() -> !failures.isEmpty());
            assertThatThrownBy(syncer::checkHealthy)
                    .isInstanceOf(StorageFailureException.class)
                    .hasRootCauseMessage("Input/output error");
            syncer.markDirty();
        }
        assertThat(syncs).hasValue(1);
        assertThat(failures).hasSize(1);
    }
}
