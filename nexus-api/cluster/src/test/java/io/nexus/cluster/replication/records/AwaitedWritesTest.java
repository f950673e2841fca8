package io.nexus.cluster.replication.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.replication.records.AwaitedWrites.Write;
import io.nexus.crdt.records.Revision;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A caller writes at one node and reads at another, over real connections. */
class AwaitedWritesTest {
    private static final long LONG = TimeUnit.SECONDS.toNanos(60);

    @TempDir
    Path directory;

    private RecordLab lab;
    private RecordLab.Node a;
    private RecordLab.Node b;
    private AwaitedWrites atB;

    @BeforeEach
    void start() throws IOException {
        lab = new RecordLab(directory);
        a = lab.start(1);
        b = lab.start(2);
        atB = new AwaitedWrites(b.records);
    }

    @AfterEach
    void stop() throws InterruptedException {
        lab.close();
    }

    private static Write of(Revision revision) {
        return new Write(revision.key(), revision.hlc(), revision.dot().origin().node(), false);
    }

    @Test
    void provisionalWrite_isWaitedFor_althoughItsTimestampIsOld() {
        CompletableFuture<Records.Written> login =
                a.records.writeProvisional(new RecordWrite("k", before -> new byte[1]), Duration.ZERO);
        long requestedMillis = a.records.now();
        Awaitility.await("the other replica is newer than the request")
                .pollInterval(Duration.ofMillis(10))
                .until(() -> {
                    long staleness = b.records.freshness().stalenessMillis();
                    return staleness >= 0
                            && b.records.now()
                                            - staleness
                                            - b.records.incarnation().offsetMaxMillis()
                                    > requestedMillis + 10;
                });
        lab.cut(a, b);
        Revision written = login.join().revision();

        boolean arrived = atB.await(
                        new Write("k", written.hlc(), written.dot().origin().node(), true), 1)
                .join();

        assertThat(!arrived || b.get("k") != null)
                .as("a write that counts as arrived is readable")
                .isTrue();
    }

    @Test
    void write_isWaitedFor_atAnotherNode() {
        lab.cut(a, b);
        a.put("k", "old");
        Write mine = of(a.put("k", "new"));
        assertThat(atB.await(mine, 1).join()).isFalse();
        CompletableFuture<Boolean> here = atB.await(mine, LONG);
        assertThat(here).isNotDone();
        lab.heal();
        assertThat(here.join()).isTrue();
        assertThat(b.get("k")).isEqualTo("new");
        assertThat(atB.await(mine, 1).join()).isTrue();
    }

    @Test
    void deletion_isWaitedForToo_alsoWhenNothingIsLeftOfIt() {
        Write made = of(a.put("k", "one"));
        Revision deletion =
                a.records.write(new RecordWrite("k", before -> null)).join().revision();
        assertThat(atB.await(of(deletion), LONG).join()).isTrue();
        assertThat(b.get("k")).isNull();
        Awaitility.await("its tombstone is dropped")
                .atMost(Duration.ofSeconds(60))
                .until(() -> b.records.store().get("k") == null);
        Awaitility.await("it is older than the copy")
                .atMost(Duration.ofSeconds(60))
                .until(() -> atB.await(made, 1).join());
    }
}
