package io.nexus.cli.bench.report;

import io.nexus.cli.bench.load.LoadModel;
import io.nexus.cli.bench.load.LoadResult;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.output.Colors;
import io.nexus.cli.output.Table;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Map;

/** Renders a report as text tables. */
public final class ReportText {
    private ReportText() {}

    public static void print(BenchReport report, PrintWriter out, Colors colors) {
        out.println();
        if (!report.phases().isEmpty()) {
            calls(report).print(out, colors);
            out.println();
            cpu(report).print(out, colors);
        }
        if (!report.visibility().isEmpty()) {
            out.println();
            visibility(report).print(out, colors);
        }
        if (!report.figures().isEmpty()) {
            out.println();
            Table figures = new Table("FIGURE", "VALUE");
            report.figures()
                    .forEach(figure -> figures.row(figure.name(), number(figure.value()) + " " + figure.unit()));
            figures.print(out, colors);
        }
        out.println();
        for (BenchReport.Phase phase : report.phases()) {
            phase.result()
                    .failures()
                    .forEach((reason, count) -> out.println(String.format(
                            Locale.ROOT,
                            "%s: %,d %s failed with %s",
                            phase.name(),
                            count,
                            count == 1 ? "call" : "calls",
                            reason)));
            if (phase.result().notStarted() > 0) {
                out.println(String.format(
                        Locale.ROOT,
                        "%s: %,d scheduled %s never started because the rate is too high. The latencies are"
                                + " lower bounds.",
                        phase.name(),
                        phase.result().notStarted(),
                        phase.result().notStarted() == 1 ? "call" : "calls"));
            }
        }
        report.notes().forEach(out::println);
        String verification = report.verification().toString();
        out.println(report.verification().violations() == 0 ? colors.green(verification) : colors.red(verification));
        report.verification().firstViolations().forEach(text -> out.println("  " + text));
        out.flush();
    }

    private static Table calls(BenchReport report) {
        Table table = new Table(
                "PHASE", "CALL", "LOAD", "COUNT", "FAILED", "PER SECOND", "P50 MS", "P90", "P99", "P99.9", "MAX");
        for (BenchReport.Phase phase : report.phases()) {
            LoadResult result = phase.result();
            for (LoadResult.Kind kind : result.kinds()) {
                table.row(
                        phase.name(),
                        kind.name(),
                        describeLoad(result.loadModel()),
                        String.format(Locale.ROOT, "%,d", kind.succeeded()),
                        String.format(Locale.ROOT, "%,d", kind.failed()),
                        String.format(Locale.ROOT, "%,.0f", kind.succeeded() / Math.max(1e-9, result.seconds())),
                        number(kind.millis(50)),
                        number(kind.millis(90)),
                        number(kind.millis(99)),
                        number(kind.millis(99.9)),
                        number(kind.millis(100)));
            }
        }
        return table;
    }

    private static Table cpu(BenchReport report) {
        Table table = new Table("PHASE", "PROCESS", "CPU S", "CPU US PER CALL");
        for (BenchReport.Phase phase : report.phases()) {
            long calls = Math.max(1, phase.result().succeeded() + phase.result().failed());
            for (Map.Entry<String, Double> used : phase.cpuSeconds().entrySet()) {
                table.row(
                        phase.name(),
                        used.getKey(),
                        String.format(Locale.ROOT, "%.2f", used.getValue()),
                        String.format(Locale.ROOT, "%.1f", used.getValue() * 1e6 / calls));
            }
        }
        return table;
    }

    private static Table visibility(BenchReport report) {
        Table table = new Table("VISIBLE ON", "ROLE", "SAMPLES", "MISSING", "P50 MS", "P99", "MAX", "PLAIN LOOKUP MS");
        for (BenchReport.Visibility row : report.visibility()) {
            table.row(
                    row.node(),
                    Texts.role(row.role()),
                    row.samples(),
                    row.missing(),
                    number(row.p50Millis()),
                    number(row.p99Millis()),
                    number(row.maxMillis()),
                    number(row.floorMillis()));
        }
        return table;
    }

    static String describeLoad(LoadModel loadModel) {
        return loadModel instanceof LoadModel.Open open
                ? String.format(Locale.ROOT, "%,.0f/s", open.perSecond())
                : loadModel.inFlight() + " in flight";
    }

    /** Formats a value with two decimals below 10, one below 100, and none from there on. */
    static String number(double value) {
        return String.format(
                Locale.ROOT, Math.abs(value) < 10 ? "%.2f" : Math.abs(value) < 100 ? "%.1f" : "%,.0f", value);
    }
}
