package io.nexus.cli.bench.load;

import java.util.List;
import java.util.function.Consumer;

/** A job that starts each call by invoking a function. */
public record FunctionJob(List<String> kinds, Consumer<Job.Ticket> call) implements Job {
    public static FunctionJob of(String kind, Consumer<Job.Ticket> call) {
        return new FunctionJob(List.of(kind), call);
    }

    @Override
    public void start(Ticket ticket) {
        call.accept(ticket);
    }
}
