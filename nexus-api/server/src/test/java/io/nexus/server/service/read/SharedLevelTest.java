package io.nexus.server.service.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

final class SharedLevelTest {
    private static final Set<Integer> ALL = Set.of(1, 2);

    /** What the owners are asked, in order, to be answered by the test. */
    private final List<CompletableFuture<Map<Integer, Long>>> questions = new ArrayList<>();

    private final ReadBarrierBatcher level = new ReadBarrierBatcher(this::ask);

    private synchronized CompletableFuture<Map<Integer, Long>> ask(Set<Integer> segments, int lookups) {
        CompletableFuture<Map<Integer, Long>> question = new CompletableFuture<>();
        questions.add(question);
        return question;
    }

    private synchronized int asked() {
        return questions.size();
    }

    private synchronized void answer(int question, long nanos) {
        questions.get(question).complete(Map.of(1, nanos));
    }

    @Test
    void whoComesWhileTheOwnersAreAsked_sharesTheNextQuestion() {
        CompletableFuture<Map<Integer, Long>> first = level.join(ALL);
        List<CompletableFuture<Map<Integer, Long>>> others =
                Stream.generate(() -> level.join(ALL)).limit(20).toList();
        assertThat(asked()).isEqualTo(1);
        answer(0, 7);
        assertThat(first).isCompletedWithValue(Map.of(1, 7L));
        assertThat(others).noneMatch(CompletableFuture::isDone); // what they ask about may be younger than that answer
        assertThat(asked()).isEqualTo(2);
        answer(1, 8);
        assertThat(others).allSatisfy(other -> assertThat(other).isCompletedWithValue(Map.of(1, 8L)));
    }

    @Test
    void oneOfManyWhoWereJustAnswered_waitsForTheOthers_butNotForLong() {
        level.join(ALL);
        level.join(ALL);
        level.join(ALL);
        answer(0, 7);
        answer(1, 8); // for two
        CompletableFuture<Map<Integer, Long>> one = level.join(ALL);
        Awaitility.await("he is not left alone").atMost(30, TimeUnit.SECONDS).until(() -> asked() == 3);
        answer(2, 9);
        assertThat(one).isCompletedWithValue(Map.of(1, 9L));
        CompletableFuture<Map<Integer, Long>> alone = level.join(ALL);
        assertThat(asked()).as("who comes alone again and again does not wait").isEqualTo(4);
        answer(3, 10);
        assertThat(alone).isCompleted();
    }

    /** As the threads for lookups do with what one of them hands over. */
    @Test
    void thousandsWhoGoOnAtOnce_areAllAnswered() {
        level.join(ALL);
        List<CompletableFuture<Integer>> many = Stream.generate(
                        () -> level.join(ALL).thenApplyAsync(Map::size, Runnable::run))
                .limit(100_000)
                .toList();
        answer(0, 7);
        answer(1, 8);
        assertThat(many).allSatisfy(one -> assertThat(one).isCompletedWithValue(1));
    }

    @Test
    void slowOwner_holdsUpNoOtherSegments_andOneThatFailsLeavesNobodyLevel() {
        CompletableFuture<Map<Integer, Long>> slow = level.join(Set.of(1));
        CompletableFuture<Map<Integer, Long>> other = level.join(Set.of(2));
        questions.get(1).completeExceptionally(new IllegalStateException("no owner"));
        assertThat(other).isCompletedWithValue(Map.of());
        assertThat(slow).isNotDone();
    }

    @Test
    void faultWhileTheOwnersAreAsked_leavesNobodyWaiting() {
        ReadBarrierBatcher faulty = new ReadBarrierBatcher((segments, lookups) -> {
            throw new IllegalStateException("a fault");
        });
        assertThat(faulty.join(ALL)).isCompletedWithValue(Map.of());
        assertThat(faulty.join(ALL)).isCompletedWithValue(Map.of());
    }
}
