package io.nexus.statemachine.allocator.index;

import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.ListingMark;
import io.nexus.statemachine.model.SessionPath;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.Suspicion;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/** The units of one pool that have a session or a claim at each BNG. Derived from the rows; single-threaded. */
public final class BngIndex {
    private static final long UNIT_MAX = 0xffff_ffffL;

    private final Map<Bng, RoaringBitmap> units = new HashMap<>();
    private final Map<Bng, Map<SessionPath, Integer>> sessionsByPath = new HashMap<>(); // never iterated
    private final Map<Bng, IntervalHistogram> intervals = new HashMap<>(); // never iterated

    private final ClaimIndex claims;
    private final RoaringBitmap marked = new RoaringBitmap();
    /** The units that are suspect because of each BNG, or have its mark. */
    private final Map<Bng, RoaringBitmap> doubtful = new HashMap<>();

    /** @param onNewGateway receives the gateway id of each BNG on the API that gets its first claim */
    public BngIndex(Consumer<String> onNewGateway) {
        claims = new ClaimIndex(onNewGateway);
    }

    /** True if such a BNG has a session, a mark or a suspect address in the pool. */
    public boolean knows(Predicate<Bng> isMeant) {
        return units.keySet().stream().anyMatch(isMeant)
                || doubtful.keySet().stream().anyMatch(isMeant);
    }

    /** Returns a new bitmap of the units that are suspect because of such a BNG, or have its mark. */
    public RoaringBitmap doubtfulAt(Predicate<Bng> isMeant) {
        RoaringBitmap found = new RoaringBitmap();
        doubtful.keySet().stream().filter(isMeant).forEach(bng -> found.or(doubtful.get(bng)));
        return found;
    }

    private static List<Bng> doubtfulBngsOf(@Nullable UnitRow row) {
        Suspicion suspicion = row == null ? null : row.suspicion();
        AllocationRow lease = row instanceof AllocationRow own ? own : suspicion == null ? null : suspicion.lease();
        if (lease == null || (suspicion == null && !isMarked(row))) {
            return List.of();
        }
        return Stream.concat(
                        Stream.ofNullable(suspicion).map(Suspicion::bng),
                        lease.usage().sessions().stream()
                                .filter(AccountingSession::isMark)
                                .map(AccountingSession::bng))
                .toList();
    }

    /** Returns the leases and suspect units with a {@link ListingMark}. The caller must not modify them. */
    public RoaringBitmap marked() {
        return marked;
    }

    public static boolean isMarked(@Nullable UnitRow row) {
        Suspicion suspicion = row == null ? null : row.suspicion();
        return row instanceof AllocationRow lease
                ? lease.usage().markedUntilMillis() != 0
                : suspicion != null && suspicion.listedUntilMillis() != 0;
    }

    public ClaimIndex claims() {
        return claims;
    }

    /** Counts the BNG's reporting sessions with this {@code SessionTiming.path}. */
    public long sessionsOn(Bng bng, SessionPath path) {
        return sessionsByPath.getOrDefault(bng, Map.of()).getOrDefault(path, 0);
    }

    /** True while a lease lists a session of the BNG that has reported and not stopped, or the BNG has a claim to renew. */
    public boolean hasReports(Bng bng) {
        return bng.isOnApi() ? claims.renewalMillis(bng.name()) > 0 : sessionsByPath.containsKey(bng);
    }

    public List<Bng> all() {
        return Stream.concat(units.keySet().stream(), claims.gateways().stream().map(Bng::ofApi))
                .sorted()
                .toList();
    }

    /** Returns the longest report interval among the BNG's leases. */
    public long longestIntervalMillis(Bng bng, long assumedMillisMax) {
        return bng.isOnApi() && hasReports(bng)
                ? claims.renewalMillis(bng.name())
                : intervals.getOrDefault(bng, new IntervalHistogram()).longestMillis(assumedMillisMax);
    }

    private void count(@Nullable UnitRow row, List<Bng> bngs, int by) {
        if (row instanceof AllocationRow lease) {
            for (Bng bng : bngs) {
                IntervalHistogram histogram = intervals.computeIfAbsent(bng, key -> new IntervalHistogram());
                histogram.count(lease.usage(), by);
                if (histogram.isEmpty()) {
                    intervals.remove(bng);
                }
            }
            for (AccountingSession session : lease.usage().sessions()) {
                if (session.isReporting()) {
                    Map<SessionPath, Integer> paths =
                            sessionsByPath.computeIfAbsent(session.bng(), bng -> new HashMap<>());
                    paths.merge(session.timing().path(), by, (count, more) -> count + more == 0 ? null : count + more);
                    if (paths.isEmpty()) {
                        sessionsByPath.remove(session.bng());
                    }
                }
            }
        }
    }

    /** Returns true if the unit has joined or left a BNG. */
    public boolean changed(long unit, @Nullable UnitRow before, @Nullable UnitRow after) {
        if (before instanceof AllocationRow old
                && after instanceof AllocationRow next
                && old.usage().equals(next.usage())) {
            return false;
        }
        if (isMarked(after)) {
            marked.add((int) unit);
        } else {
            marked.remove((int) unit);
        }
        move(doubtful, unit, doubtfulBngsOf(before), doubtfulBngsOf(after));
        List<Bng> was = bngsOf(before);
        List<Bng> is = bngsOf(after);
        count(after, is, 1);
        count(before, was, -1);
        if (was.equals(is)) {
            return false;
        }
        move(units, unit, was, is);
        return true;
    }

    private static void move(Map<Bng, RoaringBitmap> byBng, long unit, List<Bng> from, List<Bng> to) {
        for (Bng bng : from) {
            byBng.computeIfPresent(bng, (key, ofBng) -> {
                ofBng.remove((int) unit);
                return ofBng.isEmpty() ? null : ofBng;
            });
        }
        to.forEach(bng -> byBng.computeIfAbsent(bng, key -> new RoaringBitmap()).add((int) unit));
    }

    /** Returns the units with a session at the BNG. The caller must not modify them. */
    public RoaringBitmap unitsOf(Bng bng) {
        RoaringBitmap ofBng = bng.isOnApi() ? claims.leasesOf(bng.name()) : units.get(bng);
        return ofBng == null ? new RoaringBitmap() : ofBng;
    }

    /** Returns the lowest unit of each BNG, in ascending order. */
    public List<Long> firstUnits() {
        return units.values().stream()
                .map(ofBng -> Integer.toUnsignedLong(ofBng.first()))
                .sorted()
                .toList();
    }

    /**
     * Returns the BNGs that share an attribute with this one, closest match first, so the limit drops the weakest.
     *
     * @param further BNGs that count although they may have no lease
     */
    public List<Bng> findSimilar(Bng reported, Stream<Bng> further, int max) {
        return Stream.concat(units.keySet().stream(), further)
                .distinct()
                .filter(reported::sharesAttributeWith)
                .sorted(Comparator.comparing((Bng bng) -> !bng.isIdenticalTo(reported))
                        .thenComparing(bng -> !bng.mayBeSenderOf(reported))
                        .thenComparing(Comparator.naturalOrder()))
                .limit(max)
                .toList();
    }

    /** Returns up to {@code max} units with a session at the BNG, in ascending order from {@code unit}. */
    public List<Long> unitsFrom(Bng bng, long unit, int max) {
        List<Long> found = new ArrayList<>();
        RoaringBitmap ofBng = units.get(bng);
        if (ofBng != null && unit <= UNIT_MAX) {
            PeekableIntIterator each = ofBng.getIntIterator();
            each.advanceIfNeeded((int) unit);
            while (found.size() < max && each.hasNext()) {
                found.add(Integer.toUnsignedLong(each.next()));
            }
        }
        return found;
    }

    /** Placeholders are left out: they do not say reliably at which BNG their sessions are. */
    public static boolean isIndexed(AccountingSession session) {
        return session.state() != State.INHERITED && session.state() != State.OVERFLOW;
    }

    private static List<Bng> bngsOf(@Nullable UnitRow row) {
        if (!(row instanceof AllocationRow lease) || lease.usage().sessions().isEmpty()) {
            return List.of();
        }
        List<Bng> bngs = new ArrayList<>(1);
        for (AccountingSession session : lease.usage().sessions()) {
            if (isIndexed(session) && !bngs.contains(session.bng())) {
                bngs.add(session.bng());
            }
        }
        return bngs;
    }
}
