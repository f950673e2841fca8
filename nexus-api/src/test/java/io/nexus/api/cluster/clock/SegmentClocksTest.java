package io.nexus.api.cluster.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.rows.ClockRow;
import io.nexus.statemachine.rows.ExpiryGuardRow;
import io.nexus.statemachine.rows.RowKeys;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Runs one node with two segments, of which only the first has a pool. */
final class SegmentClocksTest {
    private static final long HOUR = 3_600_000;

    private long elapsedMillis;
    private long wallMillis = 1_800_000_000_000L;
    private final long[] logs = {wallMillis, wallMillis};
    private long knownOffset;
    private final LeaseClock leaseClock = new LeaseClock(
            new ClockGuard(() -> Instant.ofEpochMilli(wallMillis), this::nanos, ClockGuard.Settings.DEFAULT),
            this::nanos,
            ClockGuard.Settings.DEFAULT.max(),
            () -> Math.max(logs[0], logs[1]),
            () -> true);
    private final SegmentClocks clocks =
            new SegmentClocks(leaseClock, this::nanos, segment -> logs[segment], this::row);

    private long nanos() {
        return TimeUnit.MILLISECONDS.toNanos(elapsedMillis);
    }

    private byte[] row(int segment, byte[] key) {
        if (segment != 0) {
            return null;
        }
        return RowKeys.kind(key) == RowKeys.CLOCK
                ? new ClockRow(knownOffset, List.of()).encode()
                : new ExpiryGuardRow(ExpiryLimits.DEFAULT.at(FeatureLevel.LEVEL_3, false)).encode();
    }

    /** Writes an entry to each log every second, and returns the offsets that the leader proposed. */
    private List<Long> run(long millis) {
        List<Long> proposed = new ArrayList<>();
        for (long passed = 0; passed < millis; passed += 1_000) {
            elapsedMillis += 1_000;
            wallMillis += 1_000;
            leaseClock.setPeers(List.of());
            for (int segment = 0; segment < logs.length; segment++) {
                logs[segment] = Math.max(logs[segment], clocks.millis(segment).orElseThrow());
                if (clocks.offsetCommand(segment).orElse(null) instanceof ExpiryCommand.SetClockOffset set) {
                    knownOffset = set.offsetMillis();
                    proposed.add(knownOffset);
                }
            }
        }
        return proposed;
    }

    @Test
    void logThatIsAhead_runsAtHalfSpeedUntilItIsRight_andTheOtherLogDoesNotFollow() {
        logs[0] += HOUR;
        assertThat(run(HOUR)).containsExactly(1_000 - HOUR);
        assertThat(logs[0] - wallMillis).isBetween(HOUR / 2 - 1_000, HOUR / 2);
        assertThat(logs[1]).isEqualTo(wallMillis);
        assertThat(clocks.warning()).isPresent();

        assertThat(run(HOUR)).containsExactly(0L);
        assertThat(logs[0]).isEqualTo(wallMillis);
        assertThat(clocks.warning()).isEmpty();
    }

    @Test
    void unannouncedStep_waitsForItsReport_whichCastsNoDoubtOnEarlierHistory() {
        run(10_000);
        wallMillis += 70_000;
        leaseClock.confirm(wallMillis);
        assertThat(clocks.millis(0).orElseThrow() - logs[0]).isLessThan(1_000);
        assertThat(clocks.offsetCommand(0)).hasValue(new ExpiryCommand.SetClockOffset(70_000, 0));

        knownOffset = 70_000;
        assertThat(clocks.millis(0).orElseThrow() - logs[0])
                .as("a client's batch does not step")
                .isLessThan(1_000);
        assertThat(run(2_000)).containsExactly(0L);
        assertThat(logs[0]).isEqualTo(wallMillis);
    }

    @Test
    void shortStep_givesBackItsOwnLength_andNotTheWholeOffset() {
        run(10_000);
        wallMillis += 90_000;
        run(2_000);
        leaseClock.confirm(wallMillis - 80_000);
        assertThat(run(5_000)).containsExactly(9_990L, 0L, 80_000L);
    }

    @Test
    void stepOfTheWallClock_isReportedUntilTheOperatorConfirmsIt() {
        assertThat(run(10_000)).isEmpty();
        wallMillis += HOUR;
        assertThat(run(10_000)).containsExactly(HOUR);
        leaseClock.confirm(wallMillis);
        assertThat(run(10_000)).containsExactly(0L);
    }
}
