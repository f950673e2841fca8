package io.nexus.cli.command.pool;

import io.nexus.api.v1.GetUsageRequest;
import io.nexus.api.v1.Usage;
import io.nexus.api.v1.UsageSample;
import io.nexus.api.v1.UsageTrend;
import io.nexus.cli.command.option.FreshnessOptions;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.output.Table;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus pool usage}, which prints the daily peaks and the forecasts. */
@Command(
        name = "usage",
        description = {
            "Show the utilization and forecasts of a pool or group.",
            "The table has the peak of each of the last 60 days. --json has the peak of each hour."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus pool usage homes"})
final class PoolUsageCommand implements Callable<Integer> {
    /** With fewer days, the node fits no line. */
    private static final int TREND_DAYS_MIN = 7;

    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(paramLabel = "POOL", description = "Id of a pool or pool group.")
    String id = "";

    @Mixin
    FreshnessOptions freshness = new FreshnessOptions();

    @Override
    public Integer call() {
        GetUsageRequest request = GetUsageRequest.newBuilder()
                .setId(id)
                .setConsistency(freshness.consistency())
                .build();
        Usage usage = server.call(client -> client.getUsage(request));
        if (server.json()) {
            server.show(usage);
            return 0;
        }
        server.show(dailyPeaks(usage));
        server.print("");
        server.show(new Table("NOW", id)
                .row("addresses", AddressStateText.inOneLine(usage.getAddresses()))
                .row("net rate", PoolCommand.rate(usage.getForecast()))
                .row("trend", trend(usage.getTrend()))
                .row("forecast", outlook(usage)));
        if (usage.getSamplesList().stream().anyMatch(UsageSample::getDemo)) {
            server.print("This history contains samples that `nexus demo` generated.");
        }
        server.print(Texts.freshness(server.names().of(usage.getAnsweredBy()), usage.getAsOfList()));
        return 0;
    }

    private static Table dailyPeaks(Usage usage) {
        Map<LocalDate, UsageSample> peaks = new TreeMap<>();
        for (UsageSample sample : usage.getSamplesList()) {
            peaks.merge(
                    LocalDate.ofInstant(Instant.ofEpochSecond(sample.getTime()), ZoneOffset.UTC),
                    sample,
                    (earlier, later) -> later.getAllocated() >= earlier.getAllocated() ? later : earlier);
        }
        Table table = new Table("DAY (UTC)", "PEAK", "HELD", "SIZE", "USE");
        peaks.forEach((day, peak) -> table.row(
                day,
                peak.getAllocated(),
                peak.getHeld(),
                peak.getSize(),
                String.format(Locale.ROOT, "%.1f %%", 100.0 * peak.getAllocated() / Math.max(1, peak.getSize()))));
        return table;
    }

    private static String trend(UsageTrend trend) {
        return trend.getDays() < TREND_DAYS_MIN
                ? "not known yet: it needs seven days of history"
                : String.format(Locale.ROOT, "%+.1f per day over %d days", trend.getPerDay(), trend.getDays());
    }

    /** Returns a dash if the node has version 0.5.0 and so reports no outlook. */
    static String outlook(Usage usage) {
        return usage.hasOutlook() ? usage.getOutlook().getSummary() : "-";
    }
}
