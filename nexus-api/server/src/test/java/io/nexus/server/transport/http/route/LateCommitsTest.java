package io.nexus.server.transport.http.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.error.Problem;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LateCommitsTest {
    private final List<Runnable> ticks = new ArrayList<>();
    private long waitedMillis;
    private int checks;
    private final LateCommits commits = new LateCommits((millis, task) -> {
        waitedMillis += millis;
        ticks.add(task);
    });
    private final CompletableFuture<Void> commit = new CompletableFuture<>();

    @Test
    void timelyCommit_readsNoReplica() {
        CompletableFuture<Void> response = await(true, false);
        commit.complete(null);
        runTimer();

        assertThat(response).isCompleted();
        assertThat(checks).isZero();
    }

    @Test
    void lateCommit_isSettledWithinASecond_unlessTheReportMustWait() {
        CompletableFuture<Void> dispensable = await(true, false);
        CompletableFuture<Void> impatient = await(false, true);
        CompletableFuture<Void> patient = await(false, false);
        runTimer();

        assertThat(waitedMillis).isLessThan(1_000);
        assertThat(dispensable).isCompleted();
        assertThat(impatient).isCompletedExceptionally();
        assertThat(patient).isNotDone();
    }

    @Test
    void outage_failsOnlyTheReportsThatNeedACommit() {
        commit.completeExceptionally(Problem.of(Reason.NO_LEADER, "No leader.").exception());

        assertThat(await(true, false)).isCompleted();
        assertThat(await(false, false)).isCompletedExceptionally();
    }

    @Test
    void denial_isPassedOn() {
        commit.completeExceptionally(
                Problem.of(Reason.UNAUTHENTICATED, "Revoked.").exception());

        assertThat(await(true, false)).isCompletedExceptionally();
    }

    private CompletableFuture<Void> await(boolean isDispensable, boolean failsIfLate) {
        return commits.await(
                commit,
                () -> {
                    checks++;
                    return CompletableFuture.completedFuture(isDispensable);
                },
                failsIfLate);
    }

    private void runTimer() {
        while (!ticks.isEmpty()) {
            ticks.remove(0).run();
        }
    }
}
