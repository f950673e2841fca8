package io.nexus.cluster.replication.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node may say of records that it does not have, over real connections and on real disks. */
class RecordArrivalTest {
    private static final int MANY = 3_000;

    @TempDir
    Path directory;

    private RecordLab lab;

    @AfterEach
    void stop() throws InterruptedException {
        lab.close();
        assertThat(lab.nodes.values())
                .allSatisfy(node -> assertThat(node.failure.get()).isNull());
    }

    private RecordLab.Node first(int number) throws IOException {
        lab = new RecordLab(directory);
        return lab.start(number);
    }

    private static void eventually(Runnable check) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(20))
                .untilAsserted(check::run);
    }

    private static void complete(RecordLab.Node node) {
        eventually(() -> assertThat(node.records.freshness().complete()).isTrue());
    }

    private static void fill(RecordLab.Node node) {
        CompletableFuture.allOf(IntStream.range(0, MANY)
                        .mapToObj(i -> node.records.write(new RecordWrite("k" + i, before -> new byte[100])))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    @Test
    void blankNode_deniesNothingThatExists() throws IOException {
        RecordLab.Node a = first(1);
        RecordLab.Node b = lab.start(2);
        fill(a);
        complete(b);
        RecordLab.Node c = lab.start(3);
        boolean wasComplete;
        do { // as a caller does: what is missing is believed only if the copy was complete before
            wasComplete = c.records.freshness().complete();
            assertThat(c.get("k" + (MANY - 1)) != null || !wasComplete).isTrue();
        } while (!wasComplete);
        assertThat(c.records.list("k", "", MANY)).hasSize(MANY);
        eventually(() -> assertThat(c.records.freshness().stalenessMillis()).isBetween(0L, 2_000L));
        eventually(() -> assertThat(c.records.age().position())
                .isEqualTo(a.records.age().position())
                .startsWith("records." + MANY + "."));
    }

    /** Also one that had some records already when it ended. */
    @Test
    void nodeThatNeverHadAll_isNotTakenAtItsWord_withoutTheOthers() throws Exception {
        RecordLab.Node a = first(1);
        a.put("k", "one");
        a.stop();
        RecordLab.Node b = lab.start(2);
        b.put("own", "x");
        b.stop();
        RecordLab.Node again = lab.start(2);
        assertThat(again.get("own")).isEqualTo("x");
        Awaitility.await()
                .during(Duration.ofMillis(1_500))
                .until(() -> !again.records.freshness().complete());
        lab.start(1);
        complete(again);
        assertThat(again.get("k")).isEqualTo("one");
    }

    @Test
    void nodeThatHadAll_answersAlone_andSaysThatItsAgeIsNotKnown() throws Exception {
        RecordLab.Node a = first(1);
        RecordLab.Node b = lab.start(2);
        complete(a);
        complete(b);
        a.stop();
        b.stop();
        RecordLab.Node alone = lab.start(2);
        complete(alone);
        assertThat(alone.records.freshness().stalenessMillis()).isEqualTo(-1);
    }

    @Test
    void ageGrows_whileAMemberIsCutOff() throws IOException {
        RecordLab.Node a = first(1);
        RecordLab.Node b = lab.start(2);
        RecordLab.Node c = lab.start(3);
        eventually(() -> assertThat(a.records.freshness().stalenessMillis()).isBetween(0L, 1_000L));
        lab.cut(a, c);
        b.put("k", "one");
        eventually(() -> {
            assertThat(a.get("k")).isEqualTo("one");
            assertThat(a.records.freshness().stalenessMillis()).isGreaterThan(2_000);
            assertThat(b.records.freshness().stalenessMillis()).isBetween(0L, 1_500L);
        });
        lab.heal();
        eventually(() -> assertThat(a.records.freshness().stalenessMillis()).isBetween(0L, 1_000L));
        complete(c);
    }
}
