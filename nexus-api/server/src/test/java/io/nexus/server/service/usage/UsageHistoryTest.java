package io.nexus.server.service.usage;

import static io.nexus.server.service.usage.UsageFiles.HOURS;
import static io.nexus.server.service.usage.UsageFiles.HOUR_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.UsageSample;
import io.nexus.api.v1.UsageTrend;
import io.nexus.server.service.directory.PoolForecast;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how utilization samples are stored, added up and extrapolated. */
final class UsageHistoryTest {
    private static final Instant NOW = Instant.parse("2026-03-01T12:30:00Z");

    private static UsageSample sample(int hoursAgo, long allocated) {
        return UsageSample.newBuilder()
                .setTime(UsageFiles.hourOf(NOW) - hoursAgo * HOUR_SECONDS)
                .setAllocated(allocated)
                .setSize(1L << 32)
                .build();
    }

    /** Returns one sample for each of the last hours, oldest first. */
    private static List<UsageSample> hourly(int hours, IntToLongFunction allocatedByAge) {
        return IntStream.iterate(hours - 1, age -> age >= 0, age -> age - 1)
                .mapToObj(age -> sample(age, allocatedByAge.applyAsLong(age)))
                .toList();
    }

    @Test
    void files_keepThePeakOfAnHour_acrossARestart(@TempDir Path dir) throws IOException {
        new UsageFiles(dir).merge("p", 1, List.of(sample(1, 5), sample(0, 7), sample(0, 9)));
        new UsageFiles(dir).merge("p", 1, List.of(sample(0, 8)));

        assertThat(new UsageFiles(dir).read("p", 1, NOW)).containsExactly(sample(1, 5), sample(0, 9));
    }

    @Test
    void files_forgetAfterSixtyDays_andDoNotGrow(@TempDir Path dir) throws IOException {
        UsageFiles files = new UsageFiles(dir);
        files.merge("p", 1, hourly(3 * HOURS, age -> age));

        assertThat(files.read("p", 1, NOW)).isEqualTo(hourly(HOURS, age -> age));
        assertThat(files.read("p", 1, NOW.plusSeconds(HOURS * HOUR_SECONDS))).isEmpty();
        assertThat(dir.resolve("pool-1")).hasSize(36_000);
    }

    @Test
    void files_loseOnlyTheDamagedSlots(@TempDir Path dir) throws IOException {
        UsageFiles files = new UsageFiles(dir);
        List<UsageSample> all = hourly(HOURS, age -> age + 1);
        files.merge("p", 1, all);
        byte[] bytes = Files.readAllBytes(dir.resolve("pool-1"));
        bytes[107] ^= 0x40;
        Files.write(dir.resolve("pool-1"), Arrays.copyOf(bytes, bytes.length - 30));

        assertThat(files.read("p", 1, NOW)).hasSize(HOURS - 3).isSubsetOf(all);
        files.merge("p", 1, all);
        assertThat(files.read("p", 1, NOW)).isEqualTo(all);
    }

    @Test
    void files_belongToOneInstanceAndId(@TempDir Path dir) throws IOException {
        UsageFiles files = new UsageFiles(dir);
        files.merge("p", 1, List.of(sample(0, 5)));

        assertThat(files.read("p", 2, NOW)).isEmpty();
        assertThat(files.read("q", 1, NOW)).isEmpty();
    }

    @Test
    void files_ofDeletedPools_areDeletedAfterADelay(@TempDir Path dir) throws IOException {
        UsageFiles files = new UsageFiles(dir);
        for (int instance = 1; instance <= 3; instance++) {
            files.merge("p", instance, List.of(sample(0, 5)));
            Files.setLastModifiedTime(dir.resolve("pool-" + instance), FileTime.from(NOW.plusSeconds(instance)));
        }

        files.deleteExcept(Set.of(1), NOW.plusSeconds(3));

        assertThat(dir.toFile().list()).containsExactlyInAnyOrder("pool-1", "pool-3");
    }

    @Test
    void sum_countsAPoolFromItsFirstSample_andSkipsTheHoursThatItLacks() {
        List<UsageSample> old = List.of(sample(3, 10), sample(2, 10), sample(1, 10), sample(0, 10));
        List<UsageSample> young = List.of(sample(2, 1), sample(0, 2));

        assertThat(UsageSeries.sum(List.of(young, old)))
                .extracting(UsageSample::getAllocated)
                .containsExactly(10L, 11L, 12L);
    }

    @Test
    void trend_followsTheDailyPeaks_andIgnoresTheDailyCycle() {
        UsageTrend growing =
                UsageSeries.trend(hourly(40 * 24, age -> age % 24 == 0 ? 900 - age / 24 * 10 : 100), 1_000, NOW);
        assertThat(growing.getDays()).isEqualTo(30);
        assertThat(growing.getPerDay()).isEqualTo(10);
        assertThat(growing.getPeak()).isEqualTo(900);
        assertThat(growing.getFullInSeconds()).isEqualTo(10 * 86_400);

        UsageTrend steady = UsageSeries.trend(hourly(40 * 24, age -> 900 - age % 24 * 20), 1_000, NOW);
        assertThat(steady.getFullInSeconds()).isEqualTo(-1);
    }

    @Test
    void trend_needsSevenDays() {
        UsageTrend trend = UsageSeries.trend(hourly(6 * 24 + 5, age -> 900 - age), 1_000, NOW);

        assertThat(trend.getDays()).isEqualTo(6);
        assertThat(trend.getFullInSeconds()).isEqualTo(-1);
    }

    @Test
    void forecastOfAGroup_addsTheKnownRates() {
        PoolForecast full = new PoolForecast(0, 0, 900, -1);
        PoolForecast filling = new PoolForecast(10, 5, 600, 1);
        PoolForecast young = new PoolForecast(9_000, 9_000, 2, -1);

        assertThat(PoolForecast.sum(List.of(full, filling, young), 100).secondsToFull())
                .isBetween(35_999L, 36_000L);
    }
}
