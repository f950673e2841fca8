package io.nexus.cli.demo;

import io.nexus.cli.output.Colors;
import io.nexus.cli.output.ProgressBar;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;

/** Prints the numbered steps of the demo and their results. */
public final class StepPrinter {
    private static final int VIOLATIONS_MAX = 20;

    private final PrintWriter out;
    private final Colors colors;
    private int step;

    public StepPrinter(PrintWriter out, Colors colors) {
        this.out = out;
        this.colors = colors;
    }

    void heading(String text) {
        step++;
        out.println();
        out.println(colors.bold(step + ". " + text));
        out.flush();
    }

    void line(String format, Object... args) {
        out.println("  " + String.format(Locale.ROOT, format, args));
        out.flush();
    }

    ProgressBar progressBar(String label, long total) {
        return new ProgressBar(out, colors.on(), label, total);
    }

    /** Prints the result of the whole demo. */
    void verdict(List<String> violations) {
        out.println();
        if (violations.isEmpty()) {
            out.println(colors.green("All checks passed: no address was allocated twice, and no allocation was lost."));
        }
        violations.stream().limit(VIOLATIONS_MAX).forEach(text -> out.println(colors.red("VIOLATION: " + text)));
        out.flush();
    }
}
