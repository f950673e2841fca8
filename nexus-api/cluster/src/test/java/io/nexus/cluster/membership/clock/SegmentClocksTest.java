package io.nexus.cluster.membership.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.raft.TimestampSource.Stamp;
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
    private int level = FeatureLevel.LEVEL_4;
    private final LeaseClock leaseClock = new LeaseClock(
            new ClockGuard(() -> Instant.ofEpochMilli(wallMillis), this::nanos, ClockGuard.Settings.DEFAULT),
            this::nanos,
            ClockGuard.Settings.DEFAULT.max(),
            () -> Math.max(logs[0], logs[1]));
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
                : new ExpiryGuardRow(ExpiryLimits.DEFAULT.at(level, false)).encode();
    }

    /** Writes an entry to each log every second, and returns the offsets that the leader proposed. */
    private List<Long> run(long millis) {
        List<Long> proposed = new ArrayList<>();
        for (long passed = 0; passed < millis; passed += 1_000) {
            elapsedMillis += 1_000;
            wallMillis += 1_000;
            leaseClock.setPeers(List.of());
            for (int segment = 0; segment < logs.length; segment++) {
                logs[segment] = clocks.stamp(segment, 0).orElseThrow().millis();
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
    void step_isStatedByEveryEntry_untilTheLogHasOne() {
        run(10_000);
        wallMillis += 90_000;
        leaseClock.confirm(wallMillis - 20_000);
        Stamp stepped = new Stamp(logs[0] + 70_000, new ExpiryCommand.SkipTime(logs[0]));
        assertThat(clocks.stamp(0, 0)).hasValue(stepped);
        assertThat(clocks.stamp(0, 0)).as("the first entry may be lost").hasValue(stepped);

        logs[0] = stepped.millis();
        assertThat(clocks.stamp(0, 0)).hasValue(new Stamp(logs[0], null));
    }

    @Test
    void step_isNotStated_belowLevel4OrWithoutAPool() {
        run(10_000);
        wallMillis += HOUR;
        leaseClock.confirm(wallMillis);
        assertThat(clocks.stamp(1, 0)).hasValue(new Stamp(wallMillis, null));
        level = FeatureLevel.LEVEL_3;
        assertThat(clocks.stamp(0, 0)).hasValue(new Stamp(wallMillis, null));
    }

    @Test
    void gapBeforeTheStart_isAStep() {
        logs[0] -= HOUR;
        leaseClock.setPeers(List.of());
        assertThat(clocks.stamp(0, 0)).hasValue(new Stamp(wallMillis, new ExpiryCommand.SkipTime(logs[0])));
    }

    @Test
    void gapThatTheNodeHasMeasured_isNoStep() {
        for (int second = 0; second < 3_600; second++) {
            leaseClock.setPeers(List.of());
            elapsedMillis += 1_000;
            wallMillis += 1_000;
        }
        assertThat(clocks.stamp(0, 0)).hasValue(new Stamp(wallMillis, null));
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
