package io.nexus.server.simulation;

import java.util.Comparator;
import java.util.Queue;
import java.util.concurrent.PriorityBlockingQueue;
import org.jspecify.annotations.Nullable;

/** Simulated time and the tasks that wait for it. Runs one task at a time. */
final class EventLoop {
    static final long START_MILLIS = 1_790_000_000_000L;

    private record Event(
            long atMillis, long order, @Nullable Message cause, Runnable task) {}

    /** Thread-safe, because the writer thread of a record store may schedule a task; see {@link LockstepRecords}. */
    private final Queue<Event> events = new PriorityBlockingQueue<>(
            64, Comparator.comparingLong(Event::atMillis).thenComparingLong(Event::order));

    private long nowMillis = START_MILLIS;
    private long order;
    private @Nullable Message cause;

    long now() {
        return nowMillis;
    }

    /** The packet that the cluster is processing in the current task, or null. */
    @Nullable
    Packet cause() {
        return cause instanceof Packet packet ? packet : null;
    }

    /** Like {@link #cause}, for both protocols. */
    @Nullable
    Message message() {
        return cause;
    }

    /** Schedules a task that inherits the current task's cause. */
    void after(long millis, Runnable task) {
        after(millis, cause, task);
    }

    void after(long millis, @Nullable Message newCause, Runnable task) {
        events.add(new Event(nowMillis + millis, order++, newCause, task));
    }

    /** Runs the tasks that are due within {@code millis}, and {@code afterEach} after each of them. */
    void run(long millis, Runnable afterEach) {
        long until = nowMillis + millis;
        while (!events.isEmpty() && events.peek().atMillis() <= until) {
            Event event = events.remove();
            nowMillis = event.atMillis();
            cause = event.cause();
            event.task().run();
            afterEach.run();
        }
        nowMillis = until;
        cause = null;
    }

    /** Returns the number of tasks scheduled so far. */
    long tasks() {
        return order;
    }
}
