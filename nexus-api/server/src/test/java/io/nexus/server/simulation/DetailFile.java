package io.nexus.server.simulation;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A detail file of FreeRADIUS. For a while FreeRADIUS writes the reports to the file. Later a reader replays them in
 * order, and repeats each one until Nexus has answered it.
 */
final class DetailFile {

    private static final int SLOW_REPLAY_MILLIS_MAX = 7_200_000;

    private enum Mode {
        /** New reports queue behind the old ones until the file is empty. */
        QUEUE,
        /** New reports go to Nexus at once, so they overtake the file. */
        BYPASS,
        /** Nexus gets every report at once, and an operator replays the file nevertheless. */
        COPY
    }

    private record Entry(Packet packet, long writtenMillis) {}

    private final Run run;
    private final EventLoop loop;
    private final RandomStream random;
    private final int retryMillis;
    private final BiConsumer<Packet, Consumer<Answer>> nexus;
    private final Queue<Entry> entries = new ArrayDeque<>();
    private Mode mode = Mode.COPY;
    private @Nullable Packet replayed;
    private boolean addsDelayTime;
    private int pauseMillisMax;
    private long fromMillis = Long.MAX_VALUE;
    private long untilMillis;
    private long emptiedMillis = Long.MAX_VALUE;

    /** @param nexus passes a packet to the cluster and returns its answer */
    DetailFile(Run run, BiConsumer<Packet, Consumer<Answer>> nexus) {
        this.run = run;
        this.loop = run.loop();
        this.random = run.random("detail file");
        this.nexus = nexus;
        this.retryMillis = run.random("detail reader").oneOf(List.of(5_000, 30_000));
    }

    /** Plans one period of writing and its replay. */
    void plan() {
        mode = random.oneOf(List.of(Mode.values()));
        addsDelayTime = random.chance(0.5);
        pauseMillisMax = addsDelayTime ? random.oneOf(List.of(20, 500, 4_000)) : 20;
        fromMillis = loop.now() + random.between(0, run.model().trafficMillis() / 2);
        untilMillis = fromMillis + random.between(10_000, random.oneOf(List.of(60_000, 300_000, 800_000)));
        loop.after(fromMillis - loop.now(), () -> run.trace().log(null, () -> "detail file opens: " + mode));
        loop.after(untilMillis - loop.now(), () -> {
            run.trace().log(null, () -> "detail file is replayed");
            replayNext();
        });
    }

    /** Writes a report to the file if that is in use. Returns true if Nexus gets the report only from the file. */
    boolean takes(Packet report) {
        boolean isOpen =
                loop.now() >= fromMillis && (loop.now() < untilMillis || (mode == Mode.QUEUE && !entries.isEmpty()));
        if (!isOpen || Outages.spares(report, untilMillis - fromMillis)) {
            return false;
        }
        entries.add(new Entry(report, loop.now()));
        if (report.line() != null) {
            report.line().reportsInFile(1);
        }
        return mode != Mode.COPY;
    }

    /** True if the file is not planned, or has been replayed. */
    boolean isOver() {
        return fromMillis == Long.MAX_VALUE || emptiedMillis != Long.MAX_VALUE;
    }

    /** True if the file has held reports at any time since the given one. */
    boolean wasInUseSince(long millis) {
        return fromMillis <= loop.now() && emptiedMillis >= millis;
    }

    /** True for a replayed packet that omits its time in the file, or that was written by the given time. */
    boolean isMisdated(@Nullable Packet packet, long writtenByMillis) {
        Entry entry = entries.peek();
        return entry != null
                && packet != null
                && packet.equals(replayed)
                && (packet.equals(entry.packet()) || entry.writtenMillis() <= writtenByMillis);
    }

    /** True while new reports wait behind old ones, which the reader replays without their time in the file. */
    boolean hasUndatedBacklog() {
        return mode == Mode.QUEUE && !addsDelayTime && replayed != null && !entries.isEmpty();
    }

    private void replayNext() {
        Entry entry = entries.peek();
        if (entry == null) {
            emptiedMillis = loop.now();
            return;
        }
        Packet packet = dated(entry);
        replayed = packet;
        packet.noteFault();
        loop.after(
                0,
                packet,
                () -> nexus.accept(packet, answer -> {
                    if (answer.isTransient()) {
                        loop.after(retryMillis, null, this::replayNext);
                        return;
                    }
                    if (packet.line() != null) {
                        packet.line().reportsInFile(-1);
                    }
                    // A reader that is slower than the new reports would never empty its queue.
                    boolean catchesUp = loop.now() - untilMillis > SLOW_REPLAY_MILLIS_MAX;
                    loop.after(catchesUp ? 1 : random.between(1, pauseMillisMax), null, () -> {
                        entries.remove();
                        replayNext();
                    });
                }));
    }

    /**
     * The reader adds the time in the file to Acct-Delay-Time. A reader that does not is used only for a packet that a
     * server can still place: by an Event-Timestamp from a correct clock, or by a session id that only one login had.
     */
    private Packet dated(Entry entry) {
        Packet packet = entry.packet();
        Map<String, String> attributes = new TreeMap<>(packet.attributes());
        boolean isPlaceable = packet.bng().datesReportsCorrectly()
                || (packet.line() != null && packet.bng().tiesReportsToLogins());
        if (addsDelayTime || !isPlaceable) {
            run.trace().reached(Scenario.REPLAY_WITH_DELAY_TIME);
            long seconds = Long.parseLong(attributes.getOrDefault("Acct-Delay-Time", "0"))
                    + (loop.now() - entry.writtenMillis()) / 1_000;
            attributes.put("Acct-Delay-Time", Long.toString(seconds));
        } else {
            run.trace().reached(Scenario.REPLAY_WITHOUT_DELAY_TIME);
        }
        return packet.withAttributes(attributes);
    }
}
