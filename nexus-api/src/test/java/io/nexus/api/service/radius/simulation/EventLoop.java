package io.nexus.api.service.radius.simulation;

import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Simulated time, the tasks that wait for it, and the seeded random choices of one run. Runs one task at a time. */
final class EventLoop {
    static final long START_MILLIS = 1_790_000_000_000L;

    private record Event(
            long atMillis, long order, @Nullable Packet cause, Runnable task) {}

    /** Thread-safe, because the writer thread of a record store may schedule a task; see {@link LockstepRecords}. */
    private final Queue<Event> events = new PriorityBlockingQueue<>(
            64, Comparator.comparingLong(Event::atMillis).thenComparingLong(Event::order));

    private final RandomGenerator random;
    private long nowMillis = START_MILLIS;
    private long order;
    private @Nullable Packet cause;

    EventLoop(long seed) {
        this(new SplittableRandom(seed));
    }

    EventLoop(RandomGenerator random) {
        this.random = random;
    }

    long now() {
        return nowMillis;
    }

    /** The packet that the cluster is processing in the current task, or null. */
    @Nullable
    Packet cause() {
        return cause;
    }

    /** Schedules a task that inherits the current task's cause. */
    void after(long millis, Runnable task) {
        after(millis, cause, task);
    }

    void after(long millis, @Nullable Packet newCause, Runnable task) {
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

    boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    /** Both bounds are included. */
    int between(int min, int max) {
        return random.nextInt(min, max + 1);
    }

    <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
