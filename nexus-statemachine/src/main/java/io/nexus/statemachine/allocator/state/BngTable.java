package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.allocator.index.BngIndex;
import io.nexus.statemachine.allocator.index.HoldIndex;
import io.nexus.statemachine.allocator.session.ReportInterval;
import io.nexus.statemachine.allocator.session.SegmentRules;
import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Heartbeat;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SessionPath;
import io.nexus.statemachine.rows.BngPaths;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.BngRow.Heard;
import io.nexus.statemachine.rows.FailoverSigns;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@link BngRow}s of one pool, and the rules that update them. A report changes its BNG's row at most once in
 * {@link BngRow#PRECISION_MILLIS}, and a silent BNG changes nothing. Single-threaded.
 *
 * <p>A row's heard period grows with each {@link Heartbeat}. It starts again after a pause of more than 1.5 intervals,
 * which is an outage, and after a session has missed two reports and then reported, which shows that reports get lost.
 */
public final class BngTable {
    private final Map<Bng, BngRow> rows = new HashMap<>(); // never iterated
    private final Set<Bng> withAlias = new TreeSet<>();

    /** The stored rows of the BNGs that this batch has touched; empty if there is none. */
    private final Map<Bng, Optional<BngRow>> touched = new TreeMap<>();

    /** The BNGs that were touched since the last {@link #recount}. */
    private final Set<Bng> uncounted = new TreeSet<>();

    private final Consumer<String> onNewGateway;

    /** @param onNewGateway receives the gateway id of each BNG on the API that gets a row */
    BngTable(Consumer<String> onNewGateway) {
        this.onNewGateway = onNewGateway;
    }

    void load(BngRow row) {
        if (rows.put(row.bng(), row) == null && row.bng().isOnApi()) {
            onNewGateway.accept(row.bng().name());
        }
        if (row.alias() != null) {
            withAlias.add(row.bng());
        }
    }

    public @Nullable BngRow get(Bng bng) {
        return rows.get(bng);
    }

    /** Makes sure that the BNG has a row, whose lease count {@link #recount} then corrects. */
    public BngRow touch(Bng bng, long requestedMillis, long nowMillis) {
        BngRow row = rows.get(bng);
        if (row == null) {
            row = new BngRow(
                    bng, null, 0, 0, 0, requestedMillis, 0, new Heard(nowMillis, nowMillis, 0, 0), BngPaths.NONE);
        }
        put(row);
        return row;
    }

    private void put(BngRow row) {
        touched.putIfAbsent(row.bng(), Optional.ofNullable(rows.get(row.bng())));
        uncounted.add(row.bng());
        load(row);
    }

    /**
     * Records a report of any kind, which also removes the BNG's {@link FailoverSigns}.
     *
     * @param observedMillis the time since the session's previous report if this one is on time; otherwise 0
     */
    public void reported(Bng bng, long requestedMillis, long observedMillis, int conflicts, long nowMillis) {
        BngRow row = touch(bng, requestedMillis, nowMillis);
        boolean isFirstObservation = observedMillis > 0 && row.observedMillis() == 0;
        if (conflicts > 0
                || isFirstObservation
                || !row.failover().equals(FailoverSigns.NONE)
                || nowMillis - row.reportedAtMillis() >= BngRow.PRECISION_MILLIS) {
            put(new BngRow(
                    bng,
                    row.alias(),
                    row.leases(),
                    row.conflicts() + conflicts,
                    nowMillis,
                    requestedMillis,
                    observedMillis > 0 ? observedMillis : row.observedMillis(),
                    row.heard(),
                    row.paths()));
        }
    }

    /** Records a call of a BNG on the API. A pause of over 1.5 renewal intervals starts its heard period again. */
    void called(Bng bng, long renewalMillis, int conflicts, long nowMillis) {
        BngRow row = touch(bng, 0, nowMillis);
        long since = ReportInterval.isWithin(nowMillis - row.heard().untilMillis(), renewalMillis)
                ? row.heard().sinceMillis()
                : nowMillis;
        put(new BngRow(
                bng,
                null,
                row.leases(),
                row.conflicts() + conflicts,
                nowMillis,
                row.requestedMillis(),
                0,
                new Heard(since, nowMillis, 0, 0),
                row.paths(),
                row.onApi(),
                FailoverSigns.NONE));
    }

    /**
     * Records that a caller with this scope uses the pool under the BNG's id.
     *
     * @param isOnlyOne no claim remains of another scope, as the caller's table or the operator has shown. That is no use of the
     *     pool, because a namesake with a wider scope sends tables too.
     */
    void usedBy(Bng bng, long tenant, boolean isOnlyOne) {
        BngRow row = rows.get(bng);
        if (row == null || row.onApi().tenants().contains(tenant) != isOnlyOne) {
            return;
        }
        List<Long> tenants = new ArrayList<>(isOnlyOne ? List.of() : row.onApi().tenants());
        if (tenants.size() == BngRow.OnApi.TENANTS_MAX) {
            tenants.remove(0);
        }
        tenants.add(tenant);
        put(row.with(new BngRow.OnApi(row.onApi().kept(), tenants, row.onApi().hasBoundKey())));
    }

    /** Records whether the credential of the BNG, which must have a row, is bound to its gateway id. */
    void setBoundKey(Bng bng, boolean isBound) {
        BngRow row = Objects.requireNonNull(rows.get(bng));
        put(row.with(new BngRow.OnApi(row.onApi().kept(), row.onApi().tenants(), isBound)));
    }

    /** The BNG must have a row. */
    public void setFailoverSigns(Bng bng, FailoverSigns signs) {
        put(Objects.requireNonNull(rows.get(bng)).with(signs));
    }

    /** True if the row shows a call that is recent enough to stand for this one. */
    boolean hasJustCalled(Bng bng, long renewalMillis, long nowMillis) {
        BngRow row = rows.get(bng);
        return row != null && nowMillis - row.reportedAtMillis() < Math.min(BngRow.PRECISION_MILLIS, renewalMillis / 8);
    }

    /**
     * Records that one session was stored with one identity of a BNG and now reports with another. Both rows record it,
     * because a row goes with its last session, as does that of a proxy which passes on only logins.
     */
    public void alias(Bng earlier, Bng later) {
        setAlias(earlier, later);
        setAlias(later, earlier);
    }

    private void setAlias(Bng bng, Bng alias) {
        BngRow row = rows.get(bng);
        if (row != null && !bng.equals(alias) && !alias.equals(row.alias())) {
            put(new BngRow(
                    bng,
                    alias,
                    row.leases(),
                    row.conflicts(),
                    row.reportedAtMillis(),
                    row.requestedMillis(),
                    row.observedMillis(),
                    row.heard(),
                    row.paths()));
        }
    }

    /** Extends the BNG's heard period. Returns the identities whose silent sessions may have lapsed as a result. */
    List<Bng> heard(Bng bng, Heartbeat heartbeat, @Nullable String path, SegmentRules rules, long nowMillis) {
        List<Bng> proven = new ArrayList<>();
        for (BngRow row : identitiesOf(bng)) {
            long atMillis = nowMillis - heartbeat.ageMillis();
            BngRow next = withHeard(row, extended(row, heartbeat, atMillis));
            long intervalMillis = rules.judgesPathsByExpectedInterval()
                    ? next.expectedMillis()
                    : Math.max(row.expectedMillis(), heartbeat.intervalMillis());
            next = next.withPaths(extendedPath(row, path, intervalMillis, atMillis));
            if (!next.equals(row)) {
                put(next);
                long heardMillis = next.heard().untilMillis() - next.heard().sinceMillis();
                if (heardMillis >= SessionLiveness.evidenceMillis(next.expectedMillis())) {
                    proven.add(row.bng());
                }
            }
        }
        return proven;
    }

    private static BngPaths extendedPath(BngRow row, @Nullable String name, long interval, long atMillis) {
        BngPaths.Path path = name == null ? null : row.paths().find(SessionPath.named(name));
        if (path == null || atMillis - path.untilMillis() < BngRow.PRECISION_MILLIS) {
            return row.paths();
        }
        long since = ReportInterval.isWithin(atMillis - path.untilMillis(), interval) ? path.sinceMillis() : atMillis;
        return row.paths().with(new BngPaths.Path(path.name(), path.sessions(), since, atMillis));
    }

    /** Records how a report of a touched BNG came. A measured session begins the period of a new or interrupted path. */
    public void arrived(Bng bng, ReportTiming timing, boolean isMeasured, long nowMillis) {
        BngRow row = Objects.requireNonNull(rows.get(bng));
        BngPaths paths = row.paths();
        BngPaths.Path path = paths.find(SessionPath.named(timing.path()));
        if (isMeasured
                && (path == null || !ReportInterval.isWithin(nowMillis - path.untilMillis(), row.expectedMillis()))) {
            paths = paths.with(new BngPaths.Path(timing.path(), 0, nowMillis, nowMillis));
        }
        rows.put(
                bng,
                row.withPaths(
                        new BngPaths(paths.all(), paths.unmeasured(), timing.isCopy(), paths.disprovedAtMillis())));
    }

    /** Records that a session of the BNG has reported after Nexus had taken it for ended. */
    public void disproved(Bng bng, long nowMillis) {
        BngRow row = rows.get(bng);
        if (row != null) {
            BngPaths paths = row.paths();
            put(row.withPaths(new BngPaths(
                    paths.all(),
                    paths.unmeasured(),
                    paths.isCopied(),
                    Math.max(nowMillis, paths.disprovedAtMillis()))));
        }
    }

    private static Heard extended(BngRow row, Heartbeat heartbeat, long atMillis) {
        Heard heard = row.heard();
        long pause = atMillis - heard.untilMillis();
        boolean isOutage = !ReportInterval.isWithin(pause, Math.max(row.expectedMillis(), heartbeat.intervalMillis()));
        long wait = Math.max(heartbeat.isOwnInterval() ? heartbeat.intervalMillis() : 0, isOutage ? 0 : pause);
        // The sessions of one pool may have different intervals, so a pause counts even if it fits the latest one's.
        wait = ReportInterval.exceeds(wait, ReportInterval.STANDARD_MILLIS_MIN) ? wait : 0;
        long longest = heard.longestWaitMillis();
        long sinceLongest = atMillis - heard.longestWaitAtMillis();
        // The longest wait counts until it has not recurred for as long as a lease of that interval would last.
        boolean recurs = wait > 0 && !ReportInterval.exceeds(longest, wait);
        boolean isOver = longest > 0 && sinceLongest > SessionLiveness.REPORTS_PER_LEASE * longest;
        boolean isNews = ReportInterval.exceeds(wait, longest) || (recurs && sinceLongest >= BngRow.PRECISION_MILLIS);
        // A first Interim-Update does not show that the BNG reports regularly, so it cannot complete the evidence.
        boolean isTooWeak = heartbeat.isFirst()
                && !isOutage
                && atMillis - heard.sinceMillis()
                        >= SessionLiveness.evidenceMillis(Math.min(row.requestedMillis(), heartbeat.intervalMillis()));
        if (isTooWeak || (pause < BngRow.PRECISION_MILLIS && !isNews)) {
            return heard;
        }
        long until = Math.max(atMillis, heard.untilMillis());
        return new Heard(
                isOutage ? until : heard.sinceMillis(),
                until,
                isOver ? wait : Math.max(longest, wait),
                recurs || isOver ? until : heard.longestWaitAtMillis());
    }

    /** Starts the BNG's heard period again, because a live session has missed two reports. */
    public void lostReports(Bng bng, long nowMillis) {
        for (BngRow row : identitiesOf(bng)) {
            Heard heard = row.heard();
            if (nowMillis - heard.sinceMillis() >= BngRow.PRECISION_MILLIS) {
                put(withHeard(
                        row, new Heard(nowMillis, nowMillis, heard.longestWaitMillis(), heard.longestWaitAtMillis())));
            }
        }
    }

    /** Returns the BNG's row, that of its alias, and the rows of which it is the alias. */
    public List<BngRow> identitiesOf(Bng bng) {
        BngRow own = rows.get(bng);
        if (withAlias.isEmpty()) {
            return own == null ? List.of() : List.of(own);
        }
        return Stream.concat(
                        Stream.of(bng, own == null ? null : own.alias()),
                        withAlias.stream()
                                .filter(other -> bng.equals(
                                        Objects.requireNonNull(rows.get(other)).alias())))
                .distinct()
                .map(rows::get)
                .filter(Objects::nonNull)
                .toList();
    }

    private static BngRow withHeard(BngRow row, Heard heard) {
        return new BngRow(
                row.bng(),
                row.alias(),
                row.leases(),
                row.conflicts(),
                row.reportedAtMillis(),
                row.requestedMillis(),
                row.observedMillis(),
                heard,
                row.paths());
    }

    /** Counts the leases and sessions of the touched BNGs. A BNG without sessions, claims or withheld addresses in the pool loses its row. */
    void recount(int instance, BngIndex index, HoldIndex holds, SegmentRules rules) {
        for (Bng bng : uncounted) {
            BngRow row = Invariant.present(rows.remove(bng), "a touched BNG of pool %d has no row", instance);
            withAlias.remove(bng);
            long leases = index.unitsOf(bng).getLongCardinality();
            BngRow next = leases == 0
                            && (bng.isOnApi()
                                    ? !index.claims().contains(bng.name())
                                    : holds.withheldFor(bng).isEmpty())
                    ? null
                    : new BngRow(
                            bng,
                            row.alias(),
                            leases,
                            row.conflicts(),
                            row.reportedAtMillis(),
                            bng.isOnApi() ? index.claims().renewalMillis(bng.name()) : row.requestedMillis(),
                            row.observedMillis(),
                            row.heard(),
                            rules.tracksPaths()
                                    ? row.paths().counted(path -> index.sessionsOn(bng, path))
                                    : row.paths(),
                            bng.isOnApi() && rules.checksTables()
                                    ? new BngRow.OnApi(
                                            index.claims().countKept(bng.name()),
                                            row.onApi().tenants(),
                                            row.onApi().hasBoundKey())
                                    : row.onApi(),
                            row.failover());
            if (next != null) {
                load(next);
            }
        }
        uncounted.clear();
    }

    /** Appends the changes of this batch, after a {@link #recount}. */
    void write(int instance, List<RowUpdate> updates) {
        touched.forEach((bng, stored) -> {
            BngRow next = rows.get(bng);
            if (!Objects.equals(stored.orElse(null), next)) {
                updates.add(new RowUpdate(
                        BngRow.key(instance, bng),
                        stored.map(BngRow::encode).orElse(null),
                        next == null ? null : next.encode()));
            }
        });
        touched.clear();
    }
}
