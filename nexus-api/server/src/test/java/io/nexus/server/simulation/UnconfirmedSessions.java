package io.nexus.server.simulation;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Knows which leases Nexus may take for unused after a lost report or a false Accounting-On. That doubt ends when a later report of
 * each running session has reached the lease, because these reports show Nexus that the connection goes on.
 */
final class UnconfirmedSessions {
    /** An Accounting-On may be applied this long after its arrival, if its commands are slow or repeated. */
    static final int APPLY_MILLIS = 3 * Faults.COMMAND_DELAY_MILLIS_MAX;

    private final Run run;
    private final EventLoop loop;
    private final Observations seen;
    private final Map<AccessLine, Long> lossMillis = new HashMap<>();
    private final Map<Bng, Long> accountingOnMillis = new HashMap<>();

    /** When the BNG first sent the newest report of each session that has reached the lease. */
    private final Map<AddressUse, Map<String, Long>> reportedMillis = new HashMap<>();

    /** Maps the time of each commit to the time since which all running sessions had then reported. */
    private final Map<AddressUse, NavigableMap<Long, Long>> confirmedMillis = new HashMap<>();

    UnconfirmedSessions(Run run, Observations seen) {
        this.run = run;
        this.loop = run.loop();
        this.seen = seen;
    }

    void reportLost(AccessLine line) {
        lossMillis.put(line, loop.now());
    }

    void accountingOnReceived(Bng bng) {
        accountingOnMillis.put(bng, loop.now());
    }

    /** The report belongs to a running session, and its node received it at the given time. */
    void committed(Packet report, long receivedMillis) {
        Connection connection = report.line().connection();
        for (AddressUse use : seen.tables().usesOf(connection).toList()) {
            // A report cannot bring back a lease whose address it does not name.
            if (report.addresses().containsValue(use.address)
                    || hasOwnLeaseSince(use, receivedMillis - run.faults().lagMillisMax())) {
                Map<String, Long> sessions = reportedMillis.computeIfAbsent(use, first -> new HashMap<>());
                sessions.merge(report.sessionId(), receivedMillis - report.delayMillis(), Math::max);
                long oldest = connection
                        .sessionIds()
                        .mapToLong(id -> sessions.getOrDefault(id, 0L))
                        .min()
                        .orElse(0);
                confirmedMillis
                        .computeIfAbsent(use, first -> new TreeMap<>())
                        .put(loop.now(), Math.max(oldest, confirmedMillis(use, loop.now())));
            }
        }
    }

    boolean hasOwnLeaseSince(AddressUse use, long millis) {
        Lease lease = seen.leases().latest(use.address);
        return lease.isActive() && lease.beganMillis < millis && use.line.equals(lease.line);
    }

    /**
     * Returns why the use of the address may seem to have ended, or null.
     *
     * @param knownUntilMillis later commits do not count, because a lagging replica lacks them
     */
    @Nullable
    Exemption doubtOf(AddressUse use, long knownUntilMillis) {
        long began = use.login.sentMillis();
        long confirmed = confirmedMillis(use, knownUntilMillis);
        long accountingOn = accountingOnMillis.getOrDefault(use.login.bng(), 0L);
        if (accountingOn >= began && accountingOn + APPLY_MILLIS >= confirmed) {
            return Exemption.FALSE_RESTART;
        }
        return lossMillis.getOrDefault(use.line, 0L) >= Math.max(began, confirmed) ? Exemption.LOST_REPORTS : null;
    }

    /** Returns the time since which all running sessions had reported, as far as the commits up to the given time show. */
    long confirmedMillis(AddressUse use, long atMillis) {
        Map.Entry<Long, Long> latest =
                confirmedMillis.getOrDefault(use, new TreeMap<>()).floorEntry(atMillis);
        return latest == null ? 0 : latest.getValue();
    }
}
