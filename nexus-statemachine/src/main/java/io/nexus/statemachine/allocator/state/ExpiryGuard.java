package io.nexus.statemachine.allocator.state;

import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.index.BngIndex;
import io.nexus.statemachine.allocator.index.ClaimIndex;
import io.nexus.statemachine.allocator.index.ExpiryIndex;
import io.nexus.statemachine.allocator.replay.RulesByLevel;
import io.nexus.statemachine.allocator.session.SegmentRules;
import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Envelope;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Heartbeat;
import io.nexus.statemachine.model.Invariant;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.ClockRow;
import io.nexus.statemachine.rows.ExpiryGuardRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.Suspicion;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Keeps a segment's leases past their deadlines while their holders cannot be heard. It is active once the segment has an
 * {@link ExpiryGuardRow}; until then, as below feature level 2, the deadline alone ends a lease.
 *
 * <ul>
 *   <li>A lease with RADIUS sessions stays while {@link SessionLiveness} takes one of them for live.
 *   <li>Any other lease that ran out during an outage of the segment stays for a grace period after the outage.
 *   <li>A lease without RADIUS sessions gets back the time that {@link ClockSteps} took from it.
 * </ul>
 *
 * <p>The log shows an outage as a gap between two entries in which a leader would have proposed something. A lease that
 * stays costs no write: the {@link ExpiryIndex} sets it aside until the evidence changes. An instance lives as long as the
 * engine and is single-threaded, except that any thread may call {@link #row} and {@link #needed}.
 *
 * <p>The guard's row also records when nodes may have acknowledged accounting packets that the segment never got. A Stop without
 * {@code Class} proves no end of a lease from such an unheard period. Refusing those Starts would end sessions, and a node that queued
 * them for later would lose them in a crash.
 *
 * <p>A segment does not know the feature level. Its first command of level 2 creates a row that switches these rules on, so the logs of
 * levels 0 and 1 replay unchanged.
 */
public final class ExpiryGuard {
    /** A leader proposes the expiry of a lease well within this time. */
    private static final long PROPOSAL_MILLIS_MAX = 5_000;

    /** A leader proposes a tick after a minute without entries. */
    static final long IDLE_MILLIS_MAX = 90_000;

    /** How often the leases that are set aside are examined again, because the silence limit may have passed. */
    private static final long RECHECK_MILLIS = 3_600_000;

    /** Bounds the change set that activates the guard. The other BNGs get their rows when they report or are overdue. */
    private static final int INITIAL_BNG_ROWS_MAX = 4_096;

    /** Up to this many leases, the row of a BNG on the API shows their number at once. */
    private static final int EXACT_LEASES_MAX = 64;

    private final Map<Integer, PoolState> pools;
    private final ExpiryIndex expiry;
    private final Map<Integer, PoolState> touched = new TreeMap<>();
    private final Set<Integer> poolsWithOldCounts = ConcurrentHashMap.newKeySet();
    private final ClockSteps clockSteps = new ClockSteps();
    private @Nullable ExpiryGuardRow stored;
    private volatile @Nullable ExpiryGuardRow row;
    private volatile boolean hasSeenSessions;
    private long nowMillis;

    ExpiryGuard(Map<Integer, PoolState> pools, ExpiryIndex expiry) {
        this.pools = pools;
        this.expiry = expiry;
    }

    void clear() {
        poolsWithOldCounts.clear();
        touched.clear();
        stored = null;
        row = null;
    }

    void load(byte[] value) {
        stored = ExpiryGuardRow.decode(value);
        row = stored;
    }

    public @Nullable ExpiryGuardRow row() {
        return row;
    }

    public ClockSteps clockSteps() {
        return clockSteps;
    }

    void load(PoolState pool, BngRow bng) {
        pool.bngTable().load(bng);
        if (!bng.bng().isOnApi()) {
            hasSeenSessions = true;
        } else if (bng.leases() > EXACT_LEASES_MAX) {
            poolsWithOldCounts.add(pool.instance());
        }
    }

    /** Returns the limits that a leader should set. A segment without RADIUS sessions has nothing to suspend. */
    public ExpiryLimits needed(ExpiryLimits configured) {
        return configured.at(configured.featureLevel(), configured.isSuspended() && hasSeenSessions);
    }

    /* --------------- outages --------------- */

    /**
     * Starts a batch. Detects an outage since the previous batch, and the end of a grace period. Nobody could call during the time that
     * a clock step skips, so that is an outage too.
     */
    public void advance(long previousMillis, long clockMillis, List<Envelope> commands) {
        nowMillis = clockMillis;
        boolean hasStepped = clockSteps.advance(previousMillis, clockMillis, commands, rules().creditsAllClockSteps());
        if (updatesCounts(previousMillis, clockMillis)) {
            updateCounts();
        }
        ExpiryGuardRow current = row;
        if (current == null) {
            return;
        }
        if (keepsSilentBngs() && previousMillis / RECHECK_MILLIS < clockMillis / RECHECK_MILLIS) {
            expiry.resumeAll();
        }
        long graceEnds = current.graceEndsMillis();
        long overdue = clockMillis - PROPOSAL_MILLIS_MAX;
        boolean isOutage = previousMillis < overdue
                && (clockMillis - previousMillis > IDLE_MILLIS_MAX
                        || (previousMillis < graceEnds && graceEnds < overdue)
                        || expiry.anyBetween(previousMillis, overdue, this::hasLease));
        if (isOutage || hasStepped) {
            row = current.unheardSince(previousMillis);
            // A short outage must not replace a recent long one, which protects history from a fast clock.
            long length = rules().creditsAllClockSteps() ? recentOutageMillis(current, clockMillis) : 0;
            startGrace(Math.min(previousMillis, clockMillis - length));
        } else if (graceEnds != 0 && graceEnds <= clockMillis) {
            row = current.withOutage(current.outageBeganMillis(), current.outageEndedMillis(), 0);
            expiry.resumeAll();
        }
    }

    /**
     * Returns how far the leader's time may be ahead of the real time. A start with a fast clock looks like an outage, so the
     * latest outage counts for seven days. An outage of over seven days does not, because an operator has confirmed it.
     * From feature level 4, an outage inherits the length of a longer one that still counts. Any thread may call this method.
     */
    public long possibleLeadMillis(long appliedMillis, long leaderMillis) {
        ExpiryGuardRow current = row;
        if (current == null || !rules().distrustsClocks()) {
            return 0;
        }
        long gap = leaderMillis - appliedMillis; // an outage that no entry has ended yet
        return Math.max(
                Math.max(clockSteps.leadMillis(), recentOutageMillis(current, leaderMillis)),
                gap > IDLE_MILLIS_MAX ? ifPlausible(gap) : 0);
    }

    private static long recentOutageMillis(ExpiryGuardRow guard, long atMillis) {
        return atMillis - guard.outageEndedMillis() < ClockRow.PLAUSIBLE_MILLIS_MAX
                ? ifPlausible(guard.outageEndedMillis() - guard.outageBeganMillis())
                : 0;
    }

    private static long ifPlausible(long outageMillis) {
        return outageMillis > ClockRow.PLAUSIBLE_MILLIS_MAX ? 0 : outageMillis;
    }

    private boolean hasLease(int instance, RoaringBitmap units) {
        PoolState pool = pools.get(instance);
        return pool != null && RoaringBitmap.intersects(pool.allocatedUnits(), units);
    }

    /** Gives a grace period to the leases that ran out since this time, and to those that are still in one. */
    public void startGrace(long sinceMillis) {
        ExpiryGuardRow current = row;
        if (current != null) {
            long began =
                    current.graceEndsMillis() == 0 ? sinceMillis : Math.min(sinceMillis, current.outageBeganMillis());
            row = current.withOutage(
                    began, nowMillis, nowMillis + current.limits().graceMillis());
        }
    }

    /* --------------- commands --------------- */

    /** Activates the guard, or raises it to this feature level. Every command of level 2 or higher does that. */
    public void activate(BatchTransaction transaction, Command command) {
        int level = command.requiredFeatureLevel();
        if (level < FeatureLevel.LEVEL_2) {
            return;
        }
        ExpiryGuardRow current = row;
        if (current != null) {
            if (level > current.limits().featureLevel()) {
                row = current.withLimits(
                        current.limits().at(level, current.limits().isSuspended()), nowMillis);
                countKeptAddresses();
            }
            return;
        }
        ExpiryLimits limits = command instanceof ExpiryCommand.SetLimits set ? set.limits() : ExpiryLimits.DEFAULT;
        row = new ExpiryGuardRow(limits.at(level, false));
        if (expiry.anyBetween(0, nowMillis - PROPOSAL_MILLIS_MAX, this::hasLease)) {
            startGrace(0); // they come from a backup, or the segment has had an outage that it could not record
        }
        pools.values().stream()
                .flatMap(pool -> pool.bngs().firstUnits().stream().map(unit -> Map.entry(pool, unit)))
                .limit(INITIAL_BNG_ROWS_MAX)
                .forEach(first -> touchBngs(
                        first.getKey(),
                        transaction.unit(first.getKey(), first.getValue()).row()));
    }

    /** Rows of feature level 4 lack this count, and a dead BNG's row would never change again. */
    private void countKeptAddresses() {
        if (!rules().checksTables()) {
            return;
        }
        for (PoolState pool : pools.values()) {
            ClaimIndex claims = pool.bngs().claims();
            for (String gateway : filter(claims.synchronizing(), each -> claims.countKept(each) > 0)) {
                touched.put(pool.instance(), pool);
                pool.bngTable().touch(Bng.ofApi(gateway), 0, nowMillis);
            }
        }
    }

    public Outcome apply(ExpiryCommand command) {
        ExpiryGuardRow current = Invariant.present(row, "the expiry guard is not active");
        if (command instanceof ExpiryCommand.RelayHeartbeat relay) {
            PoolState pool = pools.get(relay.instance());
            BngRow bng = pool == null ? null : pool.bngTable().get(relay.bng());
            if (pool != null && bng != null && bng.acceptsRelays()) {
                heard(pool, relay.bng(), relay.heartbeat(), relay.path());
            }
            return Outcome.Accepted.UNCHANGED;
        }
        ExpiryLimits limits = ((ExpiryCommand.SetLimits) command).limits();
        row = current.withLimits(limits, nowMillis);
        return limits.equals(current.limits()) ? Outcome.Accepted.UNCHANGED : Outcome.Accepted.CHANGED;
    }

    /* --------------- leases --------------- */

    public SessionLiveness liveness(PoolState pool) {
        return RulesByLevel.liveness(nowMillis, row, pool.bngTable()::get);
    }

    SegmentRules rules() {
        return RulesByLevel.ofSegment(row);
    }

    long graceMillis() {
        ExpiryGuardRow current = row;
        return current == null ? 0 : current.limits().graceMillis();
    }

    /** Returns {@code silent_bng_max}. */
    public long silenceMillis() {
        ExpiryGuardRow current = row;
        return (current == null ? ExpiryLimits.DEFAULT : current.limits()).silenceMillis();
    }

    /** See {@link ExpiryLimits#keepsSilentBngs}. */
    public boolean keepsSilentBngs() {
        ExpiryGuardRow current = row;
        return current != null && current.limits().keepsSilentBngs();
    }

    /** Returns how long a BNG that synchronizes has been silent if it last called at this time. */
    public long silentMillis(long calledAtMillis) {
        return nowMillis
                - calledAtMillis
                - (rules().creditsStepsToSilence() ? clockSteps.skippedSince(calledAtMillis) : 0);
    }

    /** True if a request must leave alone a lease that has passed its deadline. */
    public boolean keeps(PoolState pool, AllocationRow lease) {
        return isShortenedByStep(lease) || awaitsHolder(pool, lease);
    }

    /** True if an overdue lease is in its grace period, or has a session that may be live. */
    public boolean awaitsHolder(PoolState pool, AllocationRow lease) {
        ExpiryGuardRow current = row;
        if (current == null || lease.stage().isOffer()) {
            return false;
        }
        long deadline = lease.expiresAtMillis();
        boolean isInGrace = nowMillis < current.graceEndsMillis()
                && current.outageBeganMillis() < deadline
                && deadline <= current.outageEndedMillis()
                && !hasDeadlineOfSession(lease);
        return isInGrace || liveness(pool).isInUse(lease);
    }

    /** True if only a clock step has made the lease overdue. A RADIUS session takes a step for an outage, which it outlasts. */
    public boolean isShortenedByStep(AllocationRow lease) {
        return lease.endedBy(nowMillis) && nowMillis < clockSteps.deadlineMillis(lease) && !hasDeadlineOfSession(lease);
    }

    /** The step may also have been an outage, so the new deadline includes the grace period. */
    public long deadlineAfterSteps(AllocationRow lease) {
        ExpiryGuardRow current = row;
        return Math.max(clockSteps.deadlineMillis(lease), current == null ? 0 : current.graceEndsMillis());
    }

    /** A strict quarantine protects a session that may be running, so a clock step does not shorten it. Other holds age. */
    public long freeAtMillis(FormerRow former) {
        long stored = former.freeAtMillis();
        if (stored > Claim.SYNCHRONIZED || !former.kind().isStrictQuarantine() || !rules().creditsAllClockSteps()) {
            return stored;
        }
        return stored + clockSteps.skippedSince(former.endedAtMillis());
    }

    private static boolean hasDeadlineOfSession(AllocationRow lease) {
        return lease.usage().sessions().stream()
                .anyMatch(session -> session.state() != AccountingSession.State.INHERITED
                        && session.expiresAtMillis() >= lease.expiresAtMillis());
    }

    /** Returns the live sessions of other lines that report the lease's address; none while the guard is inactive. */
    public List<AccountingSession> foreignSessions(PoolState pool, AllocationRow lease) {
        return row == null || lease.usage().sessions().isEmpty()
                ? List.of()
                : liveness(pool).foreignSessions(lease);
    }

    /** Stops the proposals to expire a lease that {@link #awaitsHolder} has kept. */
    public void setAside(UnitState lease) {
        touchBngs(lease.pool(), lease.row());
        // A heartbeat resumes the leases that the BNG index lists, and it lists no placeholder.
        if (lease.row().usage().sessions().stream()
                .noneMatch(session -> session.state() == AccountingSession.State.OVERFLOW)) {
            expiry.setAside(lease.pool().instance(), lease.unit());
        }
    }

    /* --------------- BNG rows --------------- */

    /** Has the rows of the lease's BNGs created, counted again or deleted; see {@link #endCommand}. */
    void touchBngs(PoolState pool, @Nullable UnitRow unitRow) {
        if (row != null && unitRow instanceof AllocationRow lease) {
            for (AccountingSession session : lease.usage().sessions()) {
                if (BngIndex.isIndexed(session)) {
                    long leaseMillis = session.expiresAtMillis() - session.seenAtMillis();
                    bngs(pool).touch(session.bng(), leaseMillis / SessionLiveness.REPORTS_PER_LEASE, nowMillis);
                }
            }
        }
    }

    /** Has the row of a RADIUS BNG deleted if only this withheld address has kept it. */
    void touchWithheld(PoolState pool, @Nullable FormerRow former) {
        Suspicion suspicion = former == null || former.withholding() == null ? null : former.suspicion();
        BngRow bng = suspicion == null || suspicion.isOfClaims()
                ? null
                : pool.bngTable().get(suspicion.bng());
        if (bng != null && bng.leases() == 0) {
            bngs(pool).touch(bng.bng(), 0, nowMillis);
        }
    }

    /** Does the same for the BNGs of the row's claims. The count of a busy one waits, so that an allocation writes no further row. */
    void touchClaimants(PoolState pool, @Nullable UnitRow unitRow) {
        ClaimIndex index = pool.bngs().claims();
        for (Claim claim : (unitRow == null ? Claims.NONE : unitRow.claims()).all()) {
            if (!ClaimIndex.isIndexed(claim)) {
                continue;
            }
            Bng bng = Bng.ofApi(claim.gateway());
            BngRow known = pool.bngTable().get(bng);
            if (known != null
                    && known.leases() > EXACT_LEASES_MAX
                    && index.contains(bng.name())
                    && known.requestedMillis() == index.renewalMillis(bng.name())) {
                poolsWithOldCounts.add(pool.instance());
            } else {
                touched.put(pool.instance(), pool);
                pool.bngTable().touch(bng, 0, nowMillis);
            }
        }
    }

    /** True if a batch at the second time updates the counts that have waited. Any thread may call this method. */
    public boolean updatesCounts(long previousMillis, long clockMillis) {
        return previousMillis / BngRow.PRECISION_MILLIS < clockMillis / BngRow.PRECISION_MILLIS
                && !poolsWithOldCounts.isEmpty();
    }

    private void updateCounts() {
        for (int instance : poolsWithOldCounts) {
            PoolState pool = Objects.requireNonNull(pools.get(instance));
            touched.put(instance, pool);
            filter(pool.bngs().all(), Bng::isOnApi)
                    .forEach(bng -> pool.bngTable().touch(bng, 0, nowMillis));
        }
        poolsWithOldCounts.clear();
        recountBngs();
    }

    /** Records a call of a BNG on the API, and the address conflicts that it has shown. */
    public void called(PoolState pool, Bng bng, int conflicts) {
        long renewalMillis = pool.bngs().claims().shortestRenewalMillis(bng.name());
        if (pool.bngs().claims().contains(bng.name())
                && (conflicts > 0 || !pool.bngTable().hasJustCalled(bng, renewalMillis, nowMillis))) {
            touched.put(pool.instance(), pool);
            pool.bngTable().called(bng, renewalMillis, conflicts, nowMillis);
        }
    }

    /** Records the scope under which a BNG on the API has requested or listed an address; see {@link BngTable#usedBy}. */
    public void usedBy(PoolState pool, Bng bng, long tenant, boolean isOnlyOne) {
        BngRow known = pool.bngTable().get(bng);
        if (known != null && rules().checksTables() && !known.onApi().tenants().equals(List.of(tenant))) {
            touched.put(pool.instance(), pool);
            pool.bngTable().usedBy(bng, tenant, isOnlyOne);
        }
    }

    /** Records the scope and the binding of the credential with which a BNG on the API has requested an address. */
    public void requestedBy(PoolState pool, Bng bng, ClaimCommand.Caller caller) {
        usedBy(pool, bng, caller.tenant(), false);
        BngRow known = pool.bngTable().get(bng);
        boolean isBound = caller.key() == ClaimCommand.Caller.Key.BOUND;
        if (known != null && known.onApi().hasBoundKey() != isBound) {
            touched.put(pool.instance(), pool);
            pool.bngTable().setBoundKey(bng, isBound);
        }
    }

    /** Returns the pool's BNG rows for a change. */
    public BngTable bngs(PoolState pool) {
        hasSeenSessions = true;
        touched.put(pool.instance(), pool);
        return pool.bngTable();
    }

    public void heard(PoolState pool, Bng bng, Heartbeat heartbeat, @Nullable String path) {
        for (Bng proven : bngs(pool).heard(bng, heartbeat, path, rules(), nowMillis)) {
            expiry.resume(pool.instance(), pool.bngs().unitsOf(proven));
        }
    }

    /**
     * Updates the counts in the BNG rows, so that the next command reads the same rows whether or not it shares the batch.
     * Below feature level 3, only the end of a batch updates them.
     */
    public void endCommand() {
        if (rules().tracksPaths()) {
            recountBngs();
        }
    }

    private void recountBngs() {
        touched.forEach((instance, pool) -> pool.bngTable().recount(instance, pool.bngs(), pool.holds(), rules()));
    }

    /** Appends this batch's changes to the guard's row and the BNG rows. */
    public void write(List<RowUpdate> updates) {
        clockSteps.write(updates);
        recountBngs();
        touched.forEach((instance, pool) -> pool.bngTable().write(instance, updates));
        touched.clear();
        ExpiryGuardRow current = row;
        if (current != null && !current.equals(stored)) {
            updates.add(
                    new RowUpdate(RowKeys.expiryGuard(), stored == null ? null : stored.encode(), current.encode()));
            stored = current;
        }
    }
}
