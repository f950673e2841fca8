package io.nexus.cli.bench;

import io.nexus.cli.bench.load.LoadResult;
import io.nexus.cli.bench.workload.ProgressListener;
import java.io.PrintWriter;
import java.util.Locale;

/**
 * Shows the progress of a run. On a terminal it redraws one line; elsewhere it prints a line every few seconds. Not
 * thread-safe.
 */
public final class ProgressLine implements ProgressListener {
    private static final int TICKS_PER_LINE = 5;

    private final PrintWriter out;
    private final boolean terminal;
    private int ticks;

    public ProgressLine(PrintWriter out, boolean terminal) {
        this.out = out;
        this.terminal = terminal;
    }

    @Override
    public void step(String label) {
        ticks = 0;
        show(label + " ...", !terminal);
    }

    @Override
    public void tick(String label, LoadResult.Tick tick, long done, long failed) {
        show(
                String.format(
                        Locale.ROOT,
                        "%-18s %5.0f s  %,9.0f/s  p99 %,8.1f ms  %,d done, %,d failed",
                        label,
                        tick.atSeconds(),
                        tick.perSecond(),
                        tick.p99Millis(),
                        done,
                        failed),
                ++ticks % TICKS_PER_LINE == 0);
    }

    /** Erases the progress line, so that other output can follow. */
    public void clear() {
        if (terminal) {
            out.print("\r\u001b[K");
            out.flush();
        }
    }

    private void show(String line, boolean printWhenPiped) {
        if (terminal) {
            out.print("\r" + line + "\u001b[K");
        } else if (printWhenPiped) {
            out.println(line);
        }
        out.flush();
    }
}
