package io.nexus.server.service.bng;

import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.FailoverSigns;
import io.nexus.statemachine.rows.FailoverSigns.Departure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides whether a RADIUS BNG has failed, from its {@link FailoverSigns} in all pools. Pure.
 *
 * <p>A <em>departure</em> is a login at another BNG with the user name and MAC address of a lease at this one. One departure
 * proves nothing, because two devices may share both. Silence alone proves nothing either, because a working BNG may have
 * nothing to report for twenty minutes, or its accounting may be cut off. A BNG has failed if all of these conditions hold:
 *
 * <ul>
 *   <li>At least three subscribers have departed within five minutes.
 *   <li>They have more than three quarters of the BNG's leases, or there are {@value FailoverSigns#DEPARTURES_MAX} of them. A
 *       failure hits every subscriber, but some routers are switched off or cannot be recognized. Missed reports do not lower
 *       this share, because sessions that began together report together, and leave long gaps at a working BNG.
 *   <li>The BNG has sent neither accounting nor a login since the first of them, and 20 seconds have passed since the third.
 * </ul>
 */
public final class FailoverEvidence {
    /** A BNG has this long to show that it works. A router that retries every 30 seconds is then online within a minute. */
    public static final long WAIT_MILLIS = 20_000;

    /** Routers wait this long at most for further departures. After that, other addresses are better than none. */
    public static final long WAIT_MILLIS_MAX = 60_000;

    private static final int DEPARTURES_MIN = 3;

    /** If Interim-Updates arrive at random times, a working BNG has a gap of this many in one of 3,000 cases. */
    private static final int MISSED_REPORTS_MIN = 8;

    private final List<BngRow> rows;
    private final Set<Integer> poolInstances;
    private final long heardAtMillis;
    private final long nowMillis;

    private FailoverEvidence(List<BngRow> rows, Set<Integer> poolInstances, long nowMillis) {
        this.rows = rows;
        this.poolInstances = poolInstances;
        this.nowMillis = nowMillis;
        this.heardAtMillis =
                rows.stream().mapToLong(BngRow::heardAtMillis).max().orElse(0);
    }

    /** Reads the rows of one BNG's identities and of their aliases, such as that of its packets through a second proxy. */
    public static FailoverEvidence of(List<Bng> identities, PoolDirectory directory, long nowMillis) {
        Stream<Bng> aliases = identities.stream()
                .flatMap(identity -> directory.poolsOf(identity).values().stream())
                .map(BngRow::alias)
                .filter(Objects::nonNull);
        List<BngRow> rows = new ArrayList<>();
        Set<Integer> instances = new TreeSet<>();
        for (Bng identity :
                Stream.concat(identities.stream(), aliases).distinct().toList()) {
            Map<Integer, BngRow> byPool = directory.poolsOf(identity);
            rows.addAll(byPool.values());
            instances.addAll(byPool.keySet());
        }
        return new FailoverEvidence(rows, instances, nowMillis);
    }

    /** Returns the pools in which the BNG has sessions. */
    public Set<Integer> poolInstances() {
        return poolInstances;
    }

    /** Returns when the BNG's latest known packet arrived in any pool. */
    public long heardAtMillis() {
        return heardAtMillis;
    }

    /** Once a pool has marked the BNG as failed, that holds until its next packet, because the departures age. */
    public boolean hasFailed() {
        if (failedAtMillis() > heardAtMillis) {
            return true;
        }
        List<Long> times = firstDepartureOfEachSubscriber();
        return times.size() >= DEPARTURES_MIN
                && nowMillis - times.get(DEPARTURES_MIN - 1) >= WAIT_MILLIS
                && (times.size() >= FailoverSigns.DEPARTURES_MAX || haveMostLeasesDeparted());
    }

    /** A pool in which the BNG is silent needs no evidence and records no departures, so its leases do not count. */
    private boolean haveMostLeasesDeparted() {
        List<BngRow> counted =
                rows.stream().filter(row -> !row.isSilent(nowMillis)).toList();
        return 4 * departuresIn(counted).count()
                > 3 * counted.stream().mapToLong(BngRow::leases).sum();
    }

    /**
     * True while a failure is likely, and further departures may still prove it or a packet disprove it. A departing router then
     * waits, because it would otherwise get other addresses. The first two routers wait only if the BNG was already unusually
     * quiet, so that a second device at a working BNG is normally not delayed.
     */
    public boolean isUndecided() {
        List<Long> times = firstDepartureOfEachSubscriber();
        if (times.isEmpty() || hasFailed()) {
            return false;
        }
        return times.size() < DEPARTURES_MIN
                ? isWithin(WAIT_MILLIS, times.get(0)) && wasUnusuallyQuietAt(times.get(0))
                : isWithin(WAIT_MILLIS, times.get(times.size() - 1))
                        && isWithin(WAIT_MILLIS_MAX, times.get(DEPARTURES_MIN - 1));
    }

    /** True if a subscriber of the BNG was recently refused elsewhere, and neither a packet nor the failover has followed or is about to. */
    public boolean locksSubscribersOut() {
        long since = Math.max(Math.max(heardAtMillis, failedAtMillis()), nowMillis - FailoverSigns.RECENT_MILLIS);
        return !isUndecided() && rows.stream().anyMatch(row -> row.failover().refusedAtMillis() > since);
    }

    private long failedAtMillis() {
        return rows.stream()
                .mapToLong(row -> row.failover().failedAtMillis())
                .max()
                .orElse(0);
    }

    /** Returns the recent departures since the BNG's latest packet, with one for each lease. */
    private Stream<Departure> departuresIn(List<BngRow> someRows) {
        return someRows.stream()
                .flatMap(row -> row.failover().departures().stream())
                .filter(departure -> departure.atMillis() > heardAtMillis && departure.isRecent(nowMillis));
    }

    /** Returns the times in ascending order. */
    private List<Long> firstDepartureOfEachSubscriber() {
        Map<Long, Long> first = new HashMap<>();
        departuresIn(rows).forEach(departure -> first.merge(departure.subscriber(), departure.atMillis(), Math::min));
        return first.values().stream().sorted().toList();
    }

    /** The time of a Raft log may be far ahead of this node's clock, which must not prolong the wait. */
    private boolean isWithin(long waitMillis, long sinceMillis) {
        return Math.abs(nowMillis - sinceMillis) < waitMillis;
    }

    private boolean wasUnusuallyQuietAt(long millis) {
        long quietMillis = millis - heardAtMillis - BngRow.PRECISION_MILLIS;
        return quietMillis > BngRow.PRECISION_MILLIS
                && rows.stream()
                        .anyMatch(row -> row.observedMillis() > 0
                                && quietMillis * row.leases() >= MISSED_REPORTS_MIN * row.expectedMillis());
    }
}
