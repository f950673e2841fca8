package io.nexus.cli.bench.rivals;

import io.nexus.cli.bench.fleet.FailureReason;
import io.nexus.cli.bench.load.Job;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Collects calls into batches. A batch goes out when it is full, or when no other is in flight. Thread-safe. */
final class CallBatcher implements SubscriberJobs.Call {
    private final int size;
    private final Function<List<Integer>, CompletableFuture<Boolean>> send;
    private List<Waiting> waiting = new ArrayList<>();
    private int inFlight;

    private record Waiting(int subscriber, Job.Ticket ticket) {}

    /** @param send sends one request for the subscribers, and returns whether the response is right */
    CallBatcher(int size, Function<List<Integer>, CompletableFuture<Boolean>> send) {
        this.size = size;
        this.send = send;
    }

    @Override
    public void start(int subscriber, Job.Ticket ticket) {
        sendAfter(() -> waiting.add(new Waiting(subscriber, ticket)));
    }

    private void sendAfter(Runnable change) {
        List<Waiting> batch;
        synchronized (this) {
            change.run();
            if (waiting.size() < (inFlight == 0 ? 1 : size)) {
                return;
            }
            batch = waiting;
            waiting = new ArrayList<>(size);
            inFlight++;
        }
        var unused = send.apply(batch.stream().map(Waiting::subscriber).toList())
                .whenComplete((isRight, failure) -> {
                    for (Waiting call : batch) {
                        if (failure == null && isRight) {
                            call.ticket.succeeded(0);
                        } else {
                            call.ticket.failed(0, failure == null ? "WRONG_ANSWER" : FailureReason.of(failure));
                        }
                    }
                    sendAfter(() -> inFlight--);
                });
    }
}
