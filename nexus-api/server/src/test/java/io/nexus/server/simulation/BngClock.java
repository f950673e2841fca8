package io.nexus.server.simulation;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The clock from which a BNG takes Event-Timestamp. With {@link Hazard#WRONG_CLOCKS} it may be minutes, hours or years
 * off in either direction. It may also lose its time in a reboot, and be set later.
 */
final class BngClock {
    private static final long MINUTE = 60_000;
    private static final long HOUR = 60 * MINUTE;
    private static final long YEAR = 365 * 24 * HOUR;

    /** As FreeRADIUS prints a date. */
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern(
                    "MMM ppd yyyy HH:mm:ss 'UTC'", Locale.ENGLISH)
            .withZone(ZoneOffset.UTC);

    private final Run run;
    private final EventLoop loop;
    private final RandomStream random;
    private final boolean resetsAtBoot;
    private final boolean startsWrong;
    private final List<Long> earlierOffsets = new ArrayList<>();
    private long offsetMillis;
    private long changedMillis;

    BngClock(Run run, RandomStream random) {
        this.run = run;
        this.loop = run.loop();
        this.random = random;
        this.startsWrong = run.meets(random, Hazard.WRONG_CLOCKS, 0.6);
        this.offsetMillis = startsWrong ? randomOffset() : 0;
        this.resetsAtBoot = run.meets(random, Hazard.WRONG_CLOCKS, 0.5);
    }

    private long randomOffset() {
        return random.oneOf(List.of(MINUTE, HOUR, YEAR)) * random.between(1, 20) * random.oneOf(List.of(-1, 1));
    }

    /** The Event-Timestamp of an event that happens now. */
    String timestamp() {
        return DATE.format(Instant.ofEpochMilli(loop.now() + offsetMillis));
    }

    static long parse(String timestamp) {
        return DATE.parse(timestamp, Instant::from).toEpochMilli();
    }

    boolean isAlwaysRight() {
        return !startsWrong && !resetsAtBoot;
    }

    /**
     * True if the clock is so far off that a server can tell from one timestamp. A clock that starts in 1970 twice is
     * not: its second Accounting-On looks like a replay of the first.
     */
    boolean isYearsOff() {
        return Math.abs(offsetMillis) >= YEAR
                && earlierOffsets.stream()
                        .noneMatch(
                                earlier -> earlier <= -YEAR && earlier > offsetMillis && earlier - offsetMillis < YEAR);
    }

    boolean hasJumpedSince(long millis) {
        return changedMillis >= millis;
    }

    void reboot() {
        if (resetsAtBoot) {
            run.trace().reached(Scenario.CLOCK_RESET);
            set(random.chance(0.7) ? -loop.now() : randomOffset());
            loop.after(random.between(60_000, 600_000), () -> set(0));
        }
    }

    private void set(long offset) {
        run.trace().log(null, () -> "a BNG's clock is now off by " + offset / 1_000 + " s");
        earlierOffsets.add(offsetMillis);
        offsetMillis = offset;
        changedMillis = loop.now();
    }
}
