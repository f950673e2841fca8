package io.nexus.cli.system.nemesis;

import java.time.Duration;

/** {@code -Dnexus.nemesis.patience=3}: a factor on the times in which something must happen, for a machine that has other work. */
public final class Patience {
    private static final double FACTOR = Double.parseDouble(System.getProperty("nexus.nemesis.patience", "1"));

    private Patience() {}

    public static Duration ofSeconds(long seconds) {
        return of(Duration.ofSeconds(seconds));
    }

    static Duration of(Duration usual) {
        return Duration.ofMillis((long) (usual.toMillis() * FACTOR));
    }
}
