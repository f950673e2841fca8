package io.nexus.statemachine.allocator;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.BaseSeed;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A hundred thousand short sequences of all commands of a segment, with jumps of time, repetitions, restarts and
 * snapshots in between, against a naive model. Names its seeds; {@code -Dseed=N} runs one alone, {@code
 * -Dnexus.sequences=N} more.
 */
class CommandSequenceProperties {
    private static final int SEQUENCES = Integer.getInteger("nexus.sequences", 100_000);
    private static final int FLAW_SEQUENCES_MAX = 20_000;

    @Test
    void sequences_keepEveryPromise(TestReporter reporter) {
        Long only = Long.getLong("seed");
        long first = only == null ? BaseSeed.get() : only;
        long end = only == null ? first + SEQUENCES : first + 1;
        reporter.publishEntry("seeds", first + " to " + (end - 1));
        LongStream.range(first, end).parallel().forEach(seed -> {
            try {
                new CommandSequence(seed, null, false).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("failed with -Dseed=" + seed + ": " + e.getMessage(), e);
            }
        });
    }

    @ParameterizedTest
    @EnumSource(SegmentFlaw.class)
    void flaw_isFound(SegmentFlaw flaw, TestReporter reporter) {
        assertFound(flaw, false, reporter);
    }

    /** Fifty lines are enough to see the worst. */
    @ParameterizedTest
    @EnumSource(
            value = SegmentFlaw.class,
            names = {"LOSES_ROWS", "OLD_SNAPSHOTS", "EXPIRES_EARLY", "NO_LIMITS", "NEVER_EXPIRES"})
    void flaw_isFoundByThePromisesAlone(SegmentFlaw flaw, TestReporter reporter) {
        assertFound(flaw, true, reporter);
    }

    private static void assertFound(SegmentFlaw flaw, boolean promisesAlone, TestReporter reporter) {
        long first = BaseSeed.get();
        AtomicLong seed = new AtomicLong(first);
        while (seed.get() < first + FLAW_SEQUENCES_MAX && !isFound(flaw, seed.get(), promisesAlone)) {
            seed.incrementAndGet();
        }
        reporter.publishEntry(flaw.name(), "found by sequence " + (seed.get() - first + 1));
        assertThat(seed.get()).as("%s, from seed %d", flaw, first).isLessThan(first + FLAW_SEQUENCES_MAX);
    }

    private static boolean isFound(SegmentFlaw flaw, long seed, boolean promisesAlone) {
        try {
            new CommandSequence(seed, flaw, promisesAlone).run();
            return false;
        } catch (AssertionError e) {
            return true;
        } catch (RuntimeException e) {
            return !promisesAlone; // the engine found something by itself
        }
    }
}
