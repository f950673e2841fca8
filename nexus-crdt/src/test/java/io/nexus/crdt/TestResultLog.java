package io.nexus.crdt;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Appends each class's wall and CPU seconds, each failure and each skip to the file that {@code -Dnexus.results} names.
 * {@code .ci/stages.sh} reads the lines, which look like this:
 *
 * <pre>
 * STARTED io.nexus.crdt.BranchesTest
 * TIME 12.4 9.1 io.nexus.crdt.BranchesTest
 * SKIPPED io.nexus.cli.system.GrpcurlSystemTest: grpcurl is not on PATH
 * </pre>
 */
public final class TestResultLog implements TestExecutionListener {
    private static final double TICKS_PER_SECOND = 100;

    private final String file = System.getProperty("nexus.results", "");
    private long startNanos;
    private double startCpuSeconds;

    @Override
    public void executionStarted(TestIdentifier test) {
        if (isTimed(test)) {
            append("STARTED " + name(test));
            startNanos = System.nanoTime();
            startCpuSeconds = cpuSeconds();
        }
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        append("SKIPPED " + name(test) + ": " + reason);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        String cause = result.getThrowable().map(Throwable::toString).orElse("");
        switch (result.getStatus()) {
            case ABORTED -> executionSkipped(test, cause);
            case FAILED -> append("FAILED " + name(test) + ": " + cause);
            case SUCCESSFUL -> {}
        }
        if (isTimed(test)) {
            double wallSeconds = (System.nanoTime() - startNanos) / 1e9;
            append(String.format(
                    Locale.ROOT, "TIME %.1f %.1f %s", wallSeconds, cpuSeconds() - startCpuSeconds, name(test)));
        }
    }

    /** The id of a top-level class has two segments: the engine and the class. */
    private boolean isTimed(TestIdentifier test) {
        return !file.isEmpty() && test.getUniqueIdObject().getSegments().size() == 2;
    }

    private static String name(TestIdentifier test) {
        List<UniqueId.Segment> segments = test.getUniqueIdObject().getSegments();
        return String.join(
                " ", segments.stream().skip(1).map(UniqueId.Segment::getValue).toList());
    }

    /** Includes the child processes that have exited: utime, stime, cutime and cstime in proc(5). */
    private static double cpuSeconds() {
        try {
            String stat = Files.readString(Path.of("/proc/self/stat"));
            String[] afterName = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            return Arrays.stream(afterName, 11, 15)
                            .mapToDouble(Double::parseDouble)
                            .sum()
                    / TICKS_PER_SECOND;
        } catch (IOException notLinux) {
            return 0;
        }
    }

    private void append(String line) {
        if (file.isEmpty()) {
            return;
        }
        try {
            Files.writeString(
                    Path.of(file), String.format("%.500s%n", line.replaceAll("\\P{Graph}+", " ")), CREATE, APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
