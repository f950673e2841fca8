package io.nexus.server.simulation;

import io.nexus.api.v1.ListingRequest;
import io.nexus.api.v1.ListingResponse;
import io.nexus.cluster.error.Problem;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Carries the steps of one BNG's {@link ListingRun}s to any node. Until the faults end, a step may be slow or lost, and may arrive
 * again minutes later. Its Raft command also has the faults of {@link FaultyRouter}.
 */
final class ListingChannel {
    private static final int DELAY_MILLIS_MAX = 200_000;
    private static final List<String> READING_STEPS = List.of("SURVEY", "SCAN");

    /** Lets the {@link FaultyRouter} inject faults into a step's command. */
    private record Step(boolean reliable) implements Message {
        @Override
        public @Nullable Line line() {
            return null;
        }
    }

    private final Run run;
    private final EventLoop loop;
    private final SimulatedCluster cluster;
    private final RandomStream random;
    private final double faultRate;
    private final double slowBngRate;

    ListingChannel(Run run, SimulatedCluster cluster, RandomStream random) {
        this.run = run;
        this.loop = run.loop();
        this.cluster = cluster;
        this.random = random;
        faultRate = random.oneOf(List.of(0.0, 0.01, 0.04));
        slowBngRate = random.oneOf(List.of(0.0, 0.1, 0.4));
    }

    /** Completes after the time that a BNG needs before or after it reads its sessions, which is sometimes minutes. */
    CompletableFuture<Void> awaitBng() {
        CompletableFuture<Void> over = new CompletableFuture<>();
        loop.after(
                random.between(1, meets(slowBngRate) ? random.oneOf(List.of(60_000, DELAY_MILLIS_MAX)) : 2_000),
                null,
                () -> over.complete(null));
        return over;
    }

    CompletableFuture<ListingResponse> send(String action, ListingRequest.Builder step) {
        ListingRequest request = step.setStep(action).build();
        CompletableFuture<ListingResponse> answer = new CompletableFuture<>();
        if (meets(faultRate / 4)) {
            run.trace().reached(ListingScenario.STEP_LOST);
            answer.completeExceptionally(
                    Problem.of(Reason.OUTCOME_UNKNOWN, action + " is lost").exception());
        } else {
            deliver(action, request, meets(faultRate) ? DELAY_MILLIS_MAX / 4 : 20, answer);
        }
        if (meets(2 * faultRate)) {
            run.trace().reached(ListingScenario.STEP_REPEATED);
            deliver(action, request, random.oneOf(List.of(100, DELAY_MILLIS_MAX)), new CompletableFuture<>());
        }
        return answer;
    }

    private boolean meets(double rate) {
        return !run.isHealed() && random.chance(rate);
    }

    private void deliver(
            String action, ListingRequest request, int delayMillisMax, CompletableFuture<ListingResponse> answer) {
        SimulatedNode node = random.oneOf(cluster.nodes());
        // A table has up to 30 steps, so few would be complete if each had the failure rate of a packet's command.
        loop.after(random.between(1, delayMillisMax), new Step(random.chance(0.9)), () -> {
            var unused = (READING_STEPS.contains(action)
                            ? node.listings.compare(request, node.context())
                            : node.listings.apply(request, node.context()))
                    .whenComplete((response, thrown) -> {
                        if (thrown == null) {
                            answer.complete(response);
                        } else {
                            answer.completeExceptionally(thrown);
                        }
                    });
        });
    }
}
