package io.nexus.server.radius.transport;

import java.net.InetAddress;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Decides which Starts and Interim-Updates wait, so that many share one log entry. They wait for the end of a
 * <em>cycle</em>, the next multiple of 200 ms on the cluster's clock. All nodes therefore submit their reports together.
 *
 * <p>Nothing waits on a node that has too few reports to share an entry, or enough requests to fill its batches anyway.
 * Neither does a report that is late already, or whose {@link SenderWindow} is too small. Only the endpoint's thread uses it.
 *
 * <p>In figures, nothing waits below 15 or above 1,280 reports a second, or above 80 logins a second. Reports from {@code
 * rlm_rest} never wait, because each would block a FreeRADIUS thread.
 *
 * <p>At the end T of a cycle, {@code RequestDispatcher} turns the accounting packets into commands. At T + 15 ms, {@code ForwardLink}
 * sends them in one frame, and at T + 40 ms, {@code SegmentBatcher} proposes those of all nodes as one entry. The first step happens
 * earlier if another decision starts or ends, and the others if an urgent command goes to that peer or segment. The router's sweep starts
 * the last two steps, up to 20 ms late, so a command needs no timer. The relayed heartbeat of a deferred packet waits another 200 ms,
 * during which the node sends that pool no other for the same BNG and path.
 *
 * <p>Each step has one queue for deferred and urgent commands. A Stop or Accounting-Off can still overtake an unacknowledged packet,
 * through another node or while both read the replica. The pool treats that packet like one that the network has delayed. A packet after
 * an Accounting-Off therefore resumes its lease, and reserves the BNG's suspect addresses for their lines.
 *
 * <p>A deferral takes at most a quarter of a command's timeout, and a retry is never deferred. The leader checks the credential after the
 * wait. The log does not record deferrals, and an older leader ignores {@code defer_ms} and proposes at once.
 */
final class ReportDeferral {
    static final long CYCLE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /** The reports of a cycle have this long to reach their leaders, which then propose them. */
    static final long TRANSIT_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

    private static final int REPORTS_PER_CYCLE_MIN = 3;
    /** Deferred reports must leave room for the decisions of logins. */
    private static final int REPORTS_PER_CYCLE_MAX = 256;

    private static final int LOGINS_PER_CYCLE_MAX = 16;

    private final Network network;
    private final InstantSource clock;
    private final Runnable onCycleEnd;
    private final Map<InetAddress, SenderWindow> senders = new HashMap<>();

    private long cycleEndNanos;
    private int reports;
    private int logins;
    private boolean wasLoadModerate;
    private boolean isTimerSet;

    /** @param onCycleEnd runs after each cycle that has deferred a report */
    ReportDeferral(Network network, InstantSource clock, Runnable onCycleEnd) {
        this.network = network;
        this.clock = clock;
        this.onCycleEnd = onCycleEnd;
        this.cycleEndNanos = network.nanos();
    }

    /** Counts a new request, and returns the nanoseconds for which its commit may wait. */
    long admit(ClientPacket packet) {
        long now = network.nanos();
        if (now - cycleEndNanos >= 0) {
            startCycle(now);
        }
        if (!packet.isAccounting()) {
            logins++;
            return 0;
        }
        reports++;
        InetAddress address = packet.source().getAddress();
        SenderWindow known = senders.get(address);
        boolean isExempt = known != null && known.extendExemption(now);
        boolean isUrgent = packet.isDelayed() || !(packet.isInterimUpdate() || packet.isStart());
        if (isExempt || isUrgent || !wasLoadModerate || isBusy()) {
            return 0;
        }
        senders.computeIfAbsent(address, first -> new SenderWindow(CYCLE_NANOS, now))
                .deferred(now);
        if (!isTimerSet) {
            isTimerSet = true;
            network.schedule(cycleEndNanos - now, onCycleEnd);
        }
        return cycleEndNanos - now + TRANSIT_NANOS;
    }

    void responded(ClientPacket request) {
        SenderWindow sender = senders.get(request.source().getAddress());
        long now = network.nanos();
        if (sender != null && request.isAccounting()) {
            if (now - cycleEndNanos >= 0) {
                startCycle(now);
            }
            sender.responded(now);
        }
    }

    private boolean isBusy() {
        return reports > REPORTS_PER_CYCLE_MAX || logins > LOGINS_PER_CYCLE_MAX;
    }

    private void startCycle(long now) {
        senders.values().forEach(sender -> sender.endCycle(cycleEndNanos));
        senders.values().removeIf(sender -> sender.isIdle(now));
        wasLoadModerate = reports >= REPORTS_PER_CYCLE_MIN && !isBusy() && now - cycleEndNanos < CYCLE_NANOS;
        reports = 0;
        logins = 0;
        isTimerSet = false;
        cycleEndNanos = now + CYCLE_NANOS - Math.floorMod(TimeUnit.MILLISECONDS.toNanos(clock.millis()), CYCLE_NANOS);
    }
}
