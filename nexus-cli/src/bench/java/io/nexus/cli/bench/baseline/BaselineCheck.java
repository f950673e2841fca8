package io.nexus.cli.bench.baseline;

import io.nexus.cli.bench.ProgressLine;
import io.nexus.cli.command.bench.Benchmarks.CheckOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.Colors;
import io.nexus.cli.output.Table;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Implements {@code nexus bench check}: measures the ratios, compares them with the baseline and saves them on request. */
public final class BaselineCheck {
    private static final double QUICK_TIME_SCALE = 0.05;

    private BaselineCheck() {}

    /** Returns {@code FAILED} if a ratio regressed, unless the results replace the baseline. */
    public static ExitCode run(CheckOptions options, PrintWriter out, ProgressLine progress)
            throws InterruptedException {
        Baseline baseline = Baseline.read(options.baseline());
        double scale = options.quick() ? QUICK_TIME_SCALE : 1;
        Map<Ratio, Double> measured =
                new RatioRun(options.launcher(), options.basePort(), scale, progress).run(baseline.usesEcho());
        progress.clear();
        boolean regressed = show(measured, baseline, out);
        Baseline updated = baseline.with(options.note().isEmpty() ? baseline.note() : options.note(), measured);
        Path json = options.json();
        if (json != null) {
            save(json, updated);
        }
        if (options.write()) {
            save(options.baseline(), updated);
            return ExitCode.OK;
        }
        return regressed ? ExitCode.FAILED : ExitCode.OK;
    }

    /** Prints the table and returns whether any ratio is outside its tolerance. */
    private static boolean show(Map<Ratio, Double> measured, Baseline baseline, PrintWriter out) {
        Table table = new Table("RATIO", "MEASURED", "BASELINE", "TOLERANCE", "", "MEANING");
        boolean anyRegressed = false;
        for (Ratio ratio : Ratio.all()) {
            if (ratio.isRelativeToEcho() && !baseline.usesEcho()) {
                continue;
            }
            double value = measured.getOrDefault(ratio, Double.NaN);
            Baseline.Entry base = baseline.ratios().get(ratio);
            boolean regressed = isRegression(ratio, value, base);
            anyRegressed |= regressed;
            String tolerance = base == null ? "-" : String.format(Locale.ROOT, "%.0f %%", base.tolerance() * 100);
            table.row(
                    ratio.name(),
                    String.format(Locale.ROOT, "%.3f", value),
                    base == null ? "-" : String.format(Locale.ROOT, "%.3f", base.value()),
                    tolerance,
                    regressed ? "WORSE" : base == null ? "new" : "ok",
                    ratio.meaning());
        }
        table.print(out, Colors.detect());
        return anyRegressed;
    }

    static boolean isRegression(Ratio ratio, double value, Baseline.@Nullable Entry base) {
        return base != null && (!Double.isFinite(value) || ratio.worse(value, base.value(), base.tolerance()));
    }

    private static void save(Path file, Baseline baseline) {
        try {
            Files.writeString(file, baseline.json() + "\n");
        } catch (IOException e) {
            throw new CommandException(ExitCode.FAILED, "Cannot write " + file + ": " + e);
        }
    }
}
