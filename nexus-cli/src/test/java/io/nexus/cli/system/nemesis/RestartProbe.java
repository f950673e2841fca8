package io.nexus.cli.system.nemesis;

import io.nexus.api.client.NexusClient;
import io.nexus.cli.system.lab.LabNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * Increments counters through one node and records what another node answers about them, until it is stopped. Each counter
 * has a writer thread and a reader thread.
 */
final class RestartProbe {
    private static final Duration CALL = Patience.ofSeconds(1);
    private static final Duration PAUSE = Duration.ofMillis(40);

    private final Queue<Observation> observations = new ConcurrentLinkedQueue<>();
    private final List<Thread> threads = new ArrayList<>();
    private final List<Counter> counters;
    private final NexusClient writer;
    private final NexusClient reader;
    private volatile boolean stopped;

    RestartProbe(Scene scene, List<Counter> counters, LabNode writeTo, LabNode observed) {
        this.counters = counters;
        this.writer = scene.lab().adminClient(List.of(writeTo.grpcAddress()), CALL);
        this.reader = scene.load().client(List.of(observed.grpcAddress()), CALL);
        for (Counter counter : counters) {
            threads.add(new Thread(() -> keepWriting(counter), "probe-writer"));
            threads.add(new Thread(() -> keepReading(counter), "probe-reader"));
        }
        threads.forEach(Thread::start);
    }

    /** Reads every counter once. A counter that the node does not answer for is left out. */
    static List<Observation> observe(List<Counter> counters, NexusClient node) {
        return counters.stream()
                .flatMap(counter -> observe(counter, node).stream())
                .toList();
    }

    private static Optional<Observation> observe(Counter counter, NexusClient node) {
        try {
            return Optional.of(new Observation(counter.subject(), counter.read(node), System.nanoTime()));
        } catch (CompletionException notServed) {
            return Optional.empty();
        }
    }

    /** True once the observed node has served three versions of every counter. */
    boolean sawProgress() {
        return counters.stream().allMatch(counter -> versions(counter).size() >= 3);
    }

    /** The distinct versions that the observed node has served, in the order of their first appearance. */
    List<Long> versions(Counter counter) {
        return observations.stream()
                .filter(seen -> seen.subject().equals(counter.subject()))
                .map(Observation::version)
                .distinct()
                .toList();
    }

    List<Observation> observations() {
        return List.copyOf(observations);
    }

    private void keepWriting(Counter counter) {
        long version = -1;
        while (!stopped) {
            try {
                version = version < 0 ? counter.read(writer) : version;
                counter.write(writer, version + 1);
                version++;
            } catch (CompletionException notServed) {
                // The nodes are about to crash or have crashed. The next round repeats the call.
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    private void keepReading(Counter counter) {
        while (!stopped) {
            observe(counter, reader).ifPresent(observations::add);
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    void stop() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
        writer.close();
        reader.close();
    }
}
