package io.nexus.cli.bench.fleet;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the CPU time of the JIT compiler threads of this process's children from Linux's {@code /proc}. Not thread-safe. */
public final class CompilerClock {
    /** Matches {@code utime} and {@code stime}, fields 14 and 15 in proc(5). Linux cuts a thread's name to 15 characters. */
    private static final Pattern COMPILER_STAT =
            Pattern.compile("\\d+ \\(C[12] CompilerThre\\)(?: \\S+){11} (\\d+) (\\d+) ");

    private static final double TICKS_PER_SECOND = 100;

    /** Keeps the last reading of each thread, because the JVM ends idle compiler threads. */
    private final Map<Path, Long> ticks = new HashMap<>();

    public double seconds() {
        ProcessHandle.current().children().forEach(child -> readThreads(Path.of("/proc/" + child.pid(), "task")));
        return ticks.values().stream().mapToLong(Long::longValue).sum() / TICKS_PER_SECOND;
    }

    /** Returns whether any reading has found a compiler thread. */
    public boolean hasFoundCompiler() {
        return !ticks.isEmpty();
    }

    private void readThreads(Path dir) {
        try (Stream<Path> threads = Files.list(dir)) {
            threads.forEach(this::readThread);
        } catch (IOException | UncheckedIOException e) {
            // The process has exited, or the system has no /proc.
        }
    }

    private void readThread(Path thread) {
        try {
            Matcher stat = COMPILER_STAT.matcher(Files.readString(thread.resolve("stat")));
            if (stat.lookingAt()) {
                ticks.put(thread, Long.parseLong(stat.group(1)) + Long.parseLong(stat.group(2)));
            }
        } catch (IOException e) {
            // The thread has ended.
        }
    }
}
