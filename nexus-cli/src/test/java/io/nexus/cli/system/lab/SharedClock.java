package io.nexus.cli.system.lab;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** One wall clock for processes outside a {@link Lab}, so that a test can let time pass without waiting. */
public final class SharedClock {
    private final Clock clock;
    private final Path library;

    /** Builds the clock library in {@code dir}, and skips the calling test if this machine cannot. */
    public SharedClock(Path dir) throws IOException {
        Optional<String> problem = Machine.compile(Files.createDirectories(dir), "labtime");
        assumeTrue(problem.isEmpty(), () -> "needs a C compiler for the clock library: " + problem.orElseThrow());
        this.library = dir.resolve("labtime");
        this.clock = new Clock(dir.resolve("offset"));
    }

    /** Returns the environment variables that make a process use this clock. */
    public Map<String, String> environment() {
        return Map.of("LAB_TIME", clock.file().toString(), "LD_PRELOAD", library.toString());
    }

    /** Sets the clock to the machine's time plus the offset. */
    public void jump(Duration offset) {
        clock.jump(offset);
    }
}
