package io.nexus.cli.output;

import java.io.PrintWriter;
import java.util.function.LongSupplier;

/**
 * A progress bar that is redrawn in place on a terminal. Redirected output stays quiet for the first second, then gets
 * one line every ten seconds and a final line. Not thread-safe.
 *
 * <p>Unlike a library's bar, it needs no thread and no terminal library.
 */
public final class ProgressBar {
    private static final int WIDTH = 32;
    private static final long REDRAW_INTERVAL_NANOS = 100_000_000;
    private static final long INITIAL_DELAY_NANOS = 1_000_000_000;
    private static final long LINE_INTERVAL_NANOS = 10_000_000_000L;

    private final PrintWriter out;
    private final boolean terminal;
    private final String label;
    private final long total;
    private final LongSupplier nanoTime;
    private final long startNanos;
    private long dueNanos;

    public ProgressBar(PrintWriter out, boolean terminal, String label, long total) {
        this(out, terminal, label, total, System::nanoTime);
    }

    ProgressBar(PrintWriter out, boolean terminal, String label, long total, LongSupplier nanoTime) {
        this.out = out;
        this.terminal = terminal;
        this.label = label;
        this.total = Math.max(1, total);
        this.nanoTime = nanoTime;
        this.startNanos = nanoTime.getAsLong();
        this.dueNanos = startNanos + (terminal ? 0 : INITIAL_DELAY_NANOS);
    }

    /** Reports progress, and draws the bar if an update is due. */
    public void update(long done, String note) {
        long now = nanoTime.getAsLong();
        boolean isDue = now - dueNanos >= 0;
        if (terminal && (isDue || done >= total)) {
            dueNanos = now + REDRAW_INTERVAL_NANOS;
            out.print("\r" + line(done, note) + "\u001b[K");
            out.flush();
        } else if (!terminal && isDue) {
            dueNanos = now + LINE_INTERVAL_NANOS;
            out.println(line(done, note));
            out.flush();
        }
    }

    /** Prints the final line, unless output is redirected and the work took less than a second. */
    public void done(String note) {
        if (terminal || nanoTime.getAsLong() - startNanos >= INITIAL_DELAY_NANOS) {
            result(note);
        }
    }

    /** Prints the final line even if the work was quick. Use it when the note reports a result. */
    public void result(String note) {
        out.print(terminal ? "\r" + line(total, note) + "\u001b[K\n" : line(total, note) + System.lineSeparator());
        out.flush();
    }

    public double seconds() {
        return (nanoTime.getAsLong() - startNanos) / 1e9;
    }

    private String line(long done, String note) {
        int filled = (int) (Math.min(done, total) * WIDTH / total);
        return String.format(
                "  %-28s [%s%s] %3d %%  %s",
                label, "#".repeat(filled), ".".repeat(WIDTH - filled), Math.min(done, total) * 100 / total, note);
    }
}
