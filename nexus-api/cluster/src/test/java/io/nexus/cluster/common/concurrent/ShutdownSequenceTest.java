package io.nexus.cluster.common.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShutdownSequenceTest {
    private final List<String> closed = new ArrayList<>();

    @Test
    void close_partFails_closesTheRestInReverseOrderOnce() {
        ShutdownSequence sequence = new ShutdownSequence();
        sequence.register(part("store"));
        sequence.register(failingPart("groups"));
        sequence.register(part("endpoints"));

        sequence.close();
        sequence.close();

        assertThat(closed).containsExactly("endpoints", "groups", "store");
    }

    @Test
    void closeInOrder_partFailsOrIsMissing_closesTheRestInTheGivenOrder() {
        ShutdownSequence.closeInOrder(failingPart("endpoints"), null, part("groups"), part("store"));

        assertThat(closed).containsExactly("endpoints", "groups", "store");
    }

    private AutoCloseable part(String name) {
        return () -> closed.add(name);
    }

    private AutoCloseable failingPart(String name) {
        return () -> {
            closed.add(name);
            throw new IOException("Simulated failure");
        };
    }
}
