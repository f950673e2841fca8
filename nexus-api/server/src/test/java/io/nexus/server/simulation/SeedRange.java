package io.nexus.server.simulation;

import io.nexus.crdt.BaseSeed;
import io.nexus.server.simulation.Violation.Category;
import io.nexus.server.simulation.Violation.Kind;
import java.util.stream.LongStream;

/**
 * The consecutive seeds that a test runs, and which of their failures fail the test. The <em>fixed seeds</em> are known to pass, so
 * any failure there is a regression. All others are <em>fresh seeds</em>. A large sample of these may exceed a bound of recovery or
 * quality without any change to the product, so only their safety failures fail the test.
 *
 * @param fixedCount the fixed seeds are those from 1 to this number
 * @param isRepeat the seeds were chosen to repeat a known run, so every failure fails the test
 */
record SeedRange(long first, long count, int fixedCount, boolean isRepeat) {
    /** Reads {@code seed}, {@code nexus.baseSeed} and {@code nexus.seeds}. Without them, the range is that of the fixed seeds. */
    static SeedRange fromProperties(int fixedCount) {
        boolean isRepeat = !System.getProperty("seed", "").isEmpty();
        return new SeedRange(
                property("seed", BaseSeed.get(), 0, Long.MAX_VALUE),
                property("nexus.seeds", isRepeat ? 1 : fixedCount, 1, 1_000_000),
                fixedCount,
                isRepeat);
    }

    static SeedRange pinned(long seed) {
        return new SeedRange(seed, 1, 0, true);
    }

    SeedRange firstQuarter() {
        return new SeedRange(first, Math.max(1, count / 4), fixedCount / 4, isRepeat);
    }

    /** True if the range has all fixed seeds and no others, so that its totals can be compared with recorded ones. */
    boolean isFixed() {
        return first == 1 && count == fixedCount && !PoolSize.isChosen();
    }

    boolean failsTest(long seed, Kind kind) {
        return kind.category == Category.SAFETY || isRepeat || (seed >= 1 && seed <= fixedCount);
    }

    /** Uses all cores only for a long search, because the gate runs other tests beside the fixed seeds. */
    LongStream seeds() {
        LongStream seeds = LongStream.range(first, first + count);
        return count > fixedCount ? seeds.parallel() : seeds;
    }

    static long property(String name, long fallback, long min, long max) {
        String text = System.getProperty(name, "");
        if (text.isEmpty()) { // the POM passes an unset property as empty
            return fallback;
        }
        if (!text.matches("\\d{1,18}") || Long.parseLong(text) < min || Long.parseLong(text) > max) {
            throw new IllegalArgumentException(
                    "-D" + name + "=" + text + " must be a number from " + min + " to " + max);
        }
        return Long.parseLong(text);
    }
}
