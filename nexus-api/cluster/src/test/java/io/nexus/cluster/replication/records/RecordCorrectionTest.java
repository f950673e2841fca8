package io.nexus.cluster.replication.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.records.RecordBatch;
import io.nexus.crdt.records.Revision;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rows that changed on one node's disk, while others have them right. Over real connections, on real disks. */
class RecordCorrectionTest {
    @TempDir
    Path directory;

    private RecordLab lab;
    private RecordLab.Node a;
    private RecordLab.Node b;
    private RecordScrubber scrub;

    @BeforeEach
    void start() throws IOException {
        lab = new RecordLab(directory);
        a = lab.start(1);
        b = lab.start(2);
        scrub = new RecordScrubber(b.records, new RecordMetrics(b.meters), Duration.ofHours(1), b.failure::set);
        for (int i = 0; i < 50; i++) {
            a.put("k" + i, "right");
        }
        bothAgree();
        Awaitility.await()
                .atMost(Duration.ofSeconds(20))
                .until(() -> b.records.redundancy().hasCoveringPeer());
    }

    @AfterEach
    void stop() throws InterruptedException {
        scrub.close();
        lab.close();
        assertThat(b.failure.get()).isNull();
    }

    private void bothAgree() {
        Awaitility.await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> {
            assertThat(b.records.state().vector()).isEqualTo(a.records.state().vector());
            assertThat(b.records.state().digest()).isEqualTo(a.records.state().digest());
        });
    }

    /** The value changes, and nothing else knows. */
    private void spoil(String key) {
        Revision is = b.records.store().get(key);
        byte[] wrong = "wrong".getBytes(StandardCharsets.UTF_8);
        Revision spoiled = new Revision(key, is.length(), is.hlc(), is.dot(), is.context(), wrong);
        RecordBatch batch = new RecordBatch(List.of(new RecordBatch.Change(is, spoiled)), List.of(), b.records.state());
        b.records
                .betweenWrites(() -> {
                    b.records.store().commit(batch, true);
                    return true;
                })
                .join();
    }

    @Test
    void rowThatChanged_isPutRightByTheOthers() {
        spoil("k7");
        assertThat(b.get("k7")).isEqualTo("wrong");
        assertThat(scrub.scrub()).isTrue();
        assertThat(b.get("k7")).isEqualTo("right");
        assertThat(scrub.warnings()).isEmpty();
        bothAgree();
    }

    @Test
    void writeOverARowThatChanged_leavesNoWrongDigest() {
        spoil("k7");
        b.put("k7", "later");
        assertThat(scrub.scrub()).isTrue();
        assertThat(a.get("k7")).isEqualTo(b.get("k7")).isEqualTo("later");
        bothAgree();
    }

    @Test
    void whoIsWrongHimself_putsNobodyRight() {
        Revision is = a.records.store().get("k1");
        Revision spoiled = new Revision("k1", is.length(), is.hlc(), is.dot(), is.context(), new byte[] {1});
        a.records
                .store()
                .commit(
                        new RecordBatch(List.of(new RecordBatch.Change(is, spoiled)), List.of(), a.records.state()),
                        true);
        spoil("k7");
        assertThat(scrub.scrub()).isFalse();
        assertThat(scrub.warnings()).isNotEmpty();
        assertThat(b.get("k1")).isEqualTo("right");
    }
}
