package io.nexus.statemachine.allocator.recovery;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.session.LoginRules;
import io.nexus.statemachine.allocator.session.ReportInterval;
import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.allocator.state.ApiCall;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.LostWrites;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.SegmentState;
import io.nexus.statemachine.allocator.state.SessionTables;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.LearningCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.LossCause;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.Doubt;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.LearningRow.BngProgress;
import io.nexus.statemachine.rows.LearningRow.Loss;
import io.nexus.statemachine.rows.LearningRow.Phase;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes the pools that may have lost writes through their {@linkplain Phase phases}. Lives for one batch.
 *
 * <pre>
 * From       Event                                                     To
 * any        Begin, and each further step of the restore or recovery   WATCHING
 * WATCHING   the pool has sessions, gets a RADIUS packet, or must wait LEARNING
 *            no RADIUS packet comes for a day; if empty, for an hour   AVOIDING
 * LEARNING   each BNG with sessions has completed its period           AVOIDING
 *            no BNG has a session 2.5 intervals after the first packet AVOIDING
 * AVOIDING   a lease time and silent_bng_max pass                      OVER
 * any        End                                                       AVOIDING or OVER
 * </pre>
 *
 * <p>{@link ReportingPeriods} defines the period.
 *
 * <p>For a BNG on the API, a claim counts as a session, any call as a report, and half a lease time as the interval.
 * For one that synchronizes, the pool waits for two complete tables instead, or for one at level 4. It cannot know who began to use it in the
 * lost period, so it awaits every such BNG that calls. While WATCHING, only the requests of BNGs wait for those tables.
 *
 * <p>A pool whose RADIUS BNGs send {@linkplain SessionTables tables} also stays LEARNING until it has two from each.
 *
 * <p>A pool of the API without a lease time stays AVOIDING, because its lost allocations never end. A pool with a shared range
 * stays LEARNING until End, because a lost write may have given further addresses to the other allocator.
 */
public final class LearningHandler {
    private static final long MINUTE_MILLIS = TimeUnit.MINUTES.toMillis(1);
    private static final long HOUR_MILLIS = TimeUnit.HOURS.toMillis(1);
    private static final long DAY_MILLIS = TimeUnit.DAYS.toMillis(1);

    private final SegmentState state;
    private final BatchTransaction transaction;
    private final long now;

    public LearningHandler(SegmentState state, BatchTransaction transaction) {
        this.state = state;
        this.transaction = transaction;
        this.now = transaction.clockMillis();
    }

    public Outcome apply(LearningCommand command, @Nullable PoolState pool) {
        if (pool == null || pool.isSealed()) {
            return pool == null ? Rejections.unknownPool(command.instance()) : Outcome.Accepted.UNCHANGED;
        }
        LearningRow before = pool.lostWrites().row();
        if (command instanceof LearningCommand.Begin begin) {
            begin(pool, begin);
        } else if (command instanceof LearningCommand.CheckLease lease) {
            ForgottenLeases forgotten = new ForgottenLeases(transaction);
            if (state.recovery.rejectionForPool(pool.instance()) == null && forgotten.isForgotten(pool, lease)) {
                long lostSince = forgotten.lostSinceMillis(lease.grantedMillis());
                begin(pool, new LearningCommand.Begin(pool.instance(), now, 0, 0, lostSince, LossCause.CLASS));
            }
        } else {
            Outcome.Rejected incomplete = state.recovery.rejectionForPool(pool.instance());
            if (incomplete != null) {
                return incomplete;
            } else if (((LearningCommand.End) command).isComplete()) {
                finish(pool);
            } else if (isListening(pool)) {
                resume(pool);
            }
        }
        return before.equals(pool.lostWrites().row()) ? Outcome.Accepted.UNCHANGED : Outcome.Accepted.CHANGED;
    }

    private void begin(PoolState pool, LearningCommand.Begin command) {
        LearningRow before = pool.lostWrites().row();
        Loss known = before.loss();
        // A token has no date, so clients may go on showing the tokens of a loss that the pool knows of.
        if (command.cause() == LossCause.TOKEN
                && pool.lostWrites().hasOccurred()
                && now - known.endedMillis() < transaction.guard().silenceMillis()) {
            return;
        }
        if (known.endedMillis() == 0 || known.id() != command.loss()) {
            long lostSince = Math.min(now, command.lostSinceMillis());
            transaction.notes().doubt(pool, Doubt.Kind.LOST_WRITES, lostSince, Doubt.OPEN);
            int earlier = Math.max(command.earlierLosses(), before.avoidedLosses());
            begin(pool, command.loss(), command.waitMillis(), earlier, lostSince, command.cause());
        } else if (isListening(pool) && command.waitMillis() > known.waitMillis()) {
            begin(pool, known.id(), command.waitMillis(), known.earlier(), known.beganMillis(), known.cause());
        }
    }

    private void begin(PoolState pool, long id, long waitMillis, int earlier, long beganMillis, LossCause cause) {
        // A BNG that the pool has stopped awaiting is not listed again, so the wait for its lost leases has to carry
        // over.
        long leasesEndMillis =
                pool.lostWrites().isLearning() ? pool.lostWrites().row().loss().leasesEndMillis() : 0;
        Loss loss = new Loss(
                id,
                transaction.incarnation(),
                transaction.seq(),
                now,
                waitMillis,
                earlier,
                beganMillis,
                leasesEndMillis,
                cause);
        state.poolsWithLosses.add(pool.instance());
        // A backup of feature level 0 has no sessions, so any of its leases may be one of RADIUS.
        long watchMillis = pool.allocated() + pool.holds().count() > 0 ? DAY_MILLIS : HOUR_MILLIS;
        boolean waits = waitMillis > 0
                || leasesEndMillis > now
                || !pool.bngs().all().isEmpty()
                || isShared(pool)
                || pool.optedIn().slowest() != null;
        set(
                pool,
                new LearningRow(
                        loss,
                        waits ? Phase.LEARNING : Phase.WATCHING,
                        Math.max(now + (waits ? waitMillis : watchMillis), leasesEndMillis),
                        List.of()));
        if (waits && state.recovery.rejectionForPool(pool.instance()) == null) {
            listBngs(pool);
        }
    }

    /** Applies a step of a restore or recovery, whose rows are as old as the others of their pools. */
    public Outcome addingOldRows(Supplier<Outcome> step, IntPredicate concerns) {
        List<PoolState> incomplete = filter(
                pools(),
                pool -> concerns.test(pool.instance())
                        && isListening(pool)
                        && state.recovery.rejectionForPool(pool.instance()) != null);
        Outcome outcome = step.get();
        for (PoolState pool : incomplete) {
            Loss loss = pool.lostWrites().row().loss();
            begin(pool, loss.id(), loss.waitMillis(), loss.earlier(), loss.beganMillis(), loss.cause());
        }
        return outcome;
    }

    /** Ends the phases whose time has come. Only the first batch of each second looks, and the leader ticks each minute. */
    public void advance(long previousMillis) {
        if (previousMillis / 1_000 != now / 1_000) {
            for (PoolState pool : pools()) {
                if (pool.lostWrites().isLearning()) {
                    adjustWait(pool, previousMillis);
                }
                advance(pool);
            }
        }
    }

    /** Adds an outage to the wait for unknown sessions. Once a minute, replaces the intervals that have proved too long. */
    private void adjustWait(PoolState pool, long previousMillis) {
        LearningRow row = pool.lostWrites().row();
        boolean wasInterrupted =
                outageEndedMillis() == now && row.untilMillis() > Math.max(previousMillis, earliestEnd(row));
        List<BngProgress> bngs = new ArrayList<>(row.bngs());
        if (previousMillis / MINUTE_MILLIS != now / MINUTE_MILLIS) {
            bngs.replaceAll(each -> remeasured(pool, each));
        }
        long until = row.untilMillis() + (wasInterrupted ? now - previousMillis : 0);
        // The wait for unknown BNGs assumed the same interval. It shrinks too, but lasts for one more at least.
        long excess = SessionLiveness.evidenceMillis(longestInterval(row.bngs()) - longestInterval(bngs));
        long earliest = Math.max(shortestWaitEnd(row), now + longestInterval(bngs));
        learn(pool, Math.min(until, Math.max(earliest, until - excess)), bngs);
    }

    private static long longestInterval(List<BngProgress> bngs) {
        return bngs.stream().mapToLong(BngProgress::intervalMillis).max().orElse(0);
    }

    private BngProgress remeasured(PoolState pool, BngProgress progress) {
        if (progress.isDone() || progress.firstMillis() == 0 || !pool.bngs().hasReports(progress.bng())) {
            return progress;
        }
        long interval = intervalOf(pool, progress.bng());
        return ReportInterval.exceeds(progress.intervalMillis(), interval)
                ? new BngProgress(progress.bng(), interval, progress.firstMillis(), progress.lastMillis())
                : progress;
    }

    private long outageEndedMillis() {
        return Objects.requireNonNull(transaction.guard().row()).outageEndedMillis();
    }

    private void advance(PoolState pool) {
        if (state.recovery.rejectionForPool(pool.instance()) != null) {
            return;
        }
        if (pool.lostWrites().isLearning()) {
            listBngs(pool);
        }
        LearningRow row = pool.lostWrites().row();
        boolean isDue = row.untilMillis() <= now
                && !row.isFull()
                && !transaction.tables().areAwaitedAfterLoss(pool)
                && (row.phase() == Phase.WATCHING
                        || all(row.decidingBngs(now), each -> periods().isComplete(each, now)));
        if (pool.isSealed() || (isDue && row.phase() == Phase.AVOIDING)) {
            finish(pool);
        } else if (isDue && !(row.phase() == Phase.LEARNING && isShared(pool))) {
            resume(pool);
        }
    }

    /** True if lost writes may have given the lease's address away. A rebuilt segment takes logins before Begin reaches it. */
    public boolean distrusts(UnitState lease, LoginRules rules) {
        LostWrites lost = lease.pool().lostWrites();
        return (lost.isLearning() && lost.isUnverified(lease.row()))
                || transaction.tables().areAwaitedAfterLoss(lease.pool()) // the report that verified it may be a replay
                || (rules.awaitsRecovery()
                        && state.recovery.rejectionForPool(lease.pool().instance()) != null);
    }

    /** Returns the time up to which the pool may have lost reports with its writes; 0 if it has lost none. */
    public long lostUntilMillis(PoolState pool) {
        return state.recovery.rejectionForPool(pool.instance()) != null
                ? now
                : pool.lostWrites().endedMillis();
    }

    /** Notes a call of a BNG on the API. Leases from before feature level 4 name BNGs without claims, so a time has to do. */
    public void beforeCall(@Nullable PoolState pool) {
        if (pool != null
                && pool.lostWrites().row().phase() == Phase.WATCHING
                && pool.ttlSeconds() > 0
                && !pool.gatewayIds().isEmpty()
                && pool.bngs().all().isEmpty()) {
            long renewalsMillis = TimeUnit.SECONDS.toMillis(pool.ttlSeconds()) * 3 / 4;
            learn(
                    pool,
                    now + Math.max(renewalsMillis, SyncCommand.OUTAGE_MILLIS),
                    awaited(pool.lostWrites().row()));
        }
    }

    /**
     * Notes a call of a BNG that synchronizes, whose table the pool then awaits. If the pool is one of the API, the first call
     * also gives the BNGs that it does not know three call intervals.
     */
    public void onSync(PoolState pool, String gateway, boolean usesPool) {
        if (!isListening(pool)) {
            return;
        }
        LearningRow row = pool.lostWrites().row();
        boolean isOfApi = usesPool || any(pool.bngs().all(), Bng::isOnApi);
        if (isOfApi && row.phase() == Phase.WATCHING) {
            learn(pool, now + SyncCommand.OUTAGE_MILLIS, awaited(row));
        } else if (isOfApi
                && !any(row.bngs(), each -> each.bng().isOnApi() && each.awaitsTable() && each.firstMillis() != 0)) {
            learn(pool, Math.max(row.untilMillis(), now + SyncCommand.OUTAGE_MILLIS), row.bngs());
        }
        noteFirstCaller(pool);
        Bng bng = Bng.ofApi(gateway);
        List<BngProgress> bngs = new ArrayList<>(pool.lostWrites().row().bngs());
        bngs.removeIf(each -> each.bng().equals(bng)
                && !(each.awaitsTable() && (each.isDone() || now - each.firstMillis() < BngRow.PRECISION_MILLIS)));
        if (!any(bngs, each -> each.bng().equals(bng)) && bngs.size() < bngsMax()) {
            bngs.add(new BngProgress(bng, 0, now, 0));
            bngs.sort(Comparator.comparing(BngProgress::bng));
            setBngs(pool, bngs);
        }
    }

    /** Notes a request of a BNG that does not synchronize. The first shows that BNGs reach the cluster, so the others get time to call. */
    public void onRequest(PoolState pool) {
        LearningRow row = pool.lostWrites().row();
        noteFirstCaller(pool);
        if (row.phase() == Phase.LEARNING
                && !row.decidingBngs(now).isEmpty()
                && all(row.decidingBngs(now), each -> each.firstMillis() == 0 && !each.isDone())) {
            learn(pool, Math.max(row.untilMillis(), now + SyncCommand.OUTAGE_MILLIS), row.bngs());
        }
    }

    private void noteFirstCaller(PoolState pool) {
        LearningRow row = pool.lostWrites().row();
        if (row.phase() == Phase.WATCHING && row.bngs().isEmpty()) {
            setBngs(pool, List.of(new BngProgress(LearningRow.FIRST_CALLER, 0, now, now)));
        }
    }

    /** Returns the BNGs that a pool takes from WATCHING to LEARNING. */
    private static List<BngProgress> awaited(LearningRow row) {
        return filter(row.bngs(), each -> !each.bng().equals(LearningRow.FIRST_CALLER));
    }

    public boolean awaitsTable(PoolState pool, String gateway) {
        return any(
                pool.lostWrites().row().bngs(),
                each -> each.awaitsTable() && !each.isDone() && each.bng().equals(Bng.ofApi(gateway)));
    }

    /** Forgets the tables of this gateway id, because a further caller has it. The next {@link #onSync} awaits it again. */
    public void awaitAgain(PoolState pool, String gateway) {
        List<BngProgress> bngs = pool.lostWrites().row().bngs();
        Predicate<BngProgress> isMeant = each -> each.isDone() && each.bng().equals(Bng.ofApi(gateway));
        if (any(bngs, isMeant)) {
            setBngs(pool, filter(bngs, isMeant.negate()));
        }
    }

    /** Notes a complete listing of a RADIUS BNG. It also ends the wait that this BNG's reports or logins have begun, but no longer one. */
    public void onListing(PoolState pool, Predicate<Bng> isMeant) {
        LearningRow row = pool.lostWrites().row();
        if (row.phase() != Phase.LEARNING) {
            return;
        }
        Map<Bng, BngProgress> bngs = new TreeMap<>();
        long ownWait = 0;
        long otherWait = shortestWaitEnd(row);
        for (BngProgress each : row.bngs()) {
            if (isMeant.test(each.bng())) {
                ownWait = Math.max(ownWait, ReportingPeriods.latestEnd(each));
                bngs.put(each.bng(), new BngProgress(each.bng(), 0, 0, now));
            } else {
                otherWait = Math.max(otherWait, ReportingPeriods.latestEnd(each));
                bngs.put(each.bng(), each);
            }
        }
        for (Bng bng : filter(pool.bngs().all(), isMeant)) {
            if (bngs.size() < bngsMax()
                    && (bngs.putIfAbsent(bng, new BngProgress(bng, 0, 0, now)) == null
                            || !pool.bngs().hasReports(bng))) { // it has only logins
                ownWait = Math.max(
                        ownWait, row.loss().endedMillis() + SessionLiveness.evidenceMillis(intervalOf(pool, bng)));
            }
        }
        learn(
                pool,
                row.untilMillis() > ownWait ? row.untilMillis() : Math.min(row.untilMillis(), otherWait),
                List.copyOf(bngs.values()));
        advance(pool);
    }

    /** Notes a complete table of these BNGs, or the operator's waiver. Returns false if the pool awaits none of them. */
    public boolean stopAwaiting(PoolState pool, Predicate<Bng> isMeant) {
        LearningRow row = pool.lostWrites().row();
        List<BngProgress> bngs = new ArrayList<>(row.bngs());
        bngs.replaceAll(each -> !each.isDone() && isMeant.test(each.bng())
                ? new BngProgress(each.bng(), 0, each.awaitsTable() ? each.firstMillis() : 0, now)
                : each);
        if (bngs.equals(row.bngs())) {
            return false;
        }
        setBngs(pool, bngs);
        advance(pool);
        return true;
    }

    /**
     * Notes a login or report, which shows that RADIUS uses the pool.
     *
     * @param leaseSecondsMin three times the interval that the operator has set; 0 if unknown
     */
    public void onPacket(PoolState pool, Bng bng, long leaseSeconds, long leaseSecondsMin) {
        if (!isListening(pool)) {
            return;
        }
        LearningRow row = pool.lostWrites().row();
        boolean isWatching = row.phase() == Phase.WATCHING;
        // An outage can prolong a wait for lost leases, so its end does not show whether a packet has come before.
        // The newcomer shows that instead, provided that the row has room for it.
        boolean awaitsNoReports = row.untilMillis() == shortestWaitEnd(row)
                || (row.loss().leasesEndMillis() != 0 && hasRoomForNewcomer(pool));
        boolean isFirst = isWatching || (hasNoOwnBng(pool) && awaitsNoReports);
        long heardAtMillis = now + SessionLiveness.evidenceMillis(assumedIntervalMillis(leaseSeconds, leaseSecondsMin));
        if (isFirst) {
            learn(pool, Math.max((isWatching ? earliestEnd(row) : row.untilMillis()) + 1, heardAtMillis), awaited(row));
        }
        if (transaction.rules().learnsOnlyFromReports()) {
            noteNewcomer(pool, bng, heardAtMillis);
        }
    }

    /**
     * Below feature level 6, newcomers take at most half of the row, which leaves room for the BNGs with sessions. During a wait for
     * lost leases, the first one may take any free place, because its entry records that its packet has prolonged the wait.
     */
    private boolean hasRoomForNewcomer(PoolState pool) {
        LearningRow row = pool.lostWrites().row();
        boolean takesAnyPlace = transaction.rules().vouchesAfterLostWrites()
                || (row.loss().leasesEndMillis() != 0 && hasNoOwnBng(pool));
        return row.bngs().size() < (takesAnyPlace ? bngsMax() : LearningRow.BNGS_MAX / 2);
    }

    private int bngsMax() {
        return transaction.rules().vouchesAfterLostWrites() ? LearningRow.FOLLOWED_MAX : LearningRow.BNGS_MAX;
    }

    private void noteNewcomer(PoolState pool, Bng bng, long heardAtMillis) {
        List<BngProgress> bngs = new ArrayList<>(pool.lostWrites().row().bngs());
        if (!bng.isOnApi() && hasRoomForNewcomer(pool) && !any(bngs, each -> isSameRadiusBng(each.bng(), bng))) {
            bngs.add(new BngProgress(bng, 0, heardAtMillis, 0));
            bngs.sort(Comparator.comparing(BngProgress::bng));
            setBngs(pool, bngs);
        }
    }

    private static boolean isSameRadiusBng(Bng known, Bng sender) {
        return !known.isOnApi() && known.mayBe(sender);
    }

    /**
     * Notes an Interim-Update of the BNG.
     *
     * @param intervalMillis the session's interval if the report was on time; otherwise 0
     * @param isUnheard the report is the first since the loss to show that its address is in use
     */
    public void onUpdate(PoolState pool, Bng bng, long sentAtMillis, long intervalMillis, boolean isUnheard) {
        update(pool, bng, sentAtMillis, intervalMillis, isUnheard, false);
    }

    public void onCall(ApiCall.Sender sender) {
        update(sender.pool(), sender.bng(), now, 0, false, sender.isInferred());
    }

    private void update(
            PoolState pool, Bng bng, long sentAtMillis, long intervalMillis, boolean isUnheard, boolean isInferred) {
        if (!pool.lostWrites().isLearning()
                || sentAtMillis < pool.lostWrites().endedMillis()
                || state.recovery.rejectionForPool(pool.instance()) != null) {
            return;
        }
        List<Bng> identities =
                pool.bngTable().identitiesOf(bng).stream().map(BngRow::bng).toList();
        if (!any(pool.lostWrites().row().bngs(), each -> each.bng().equals(bng) && !each.isNewcomer())) {
            listBngs(pool);
        }
        List<BngProgress> bngs = new ArrayList<>(pool.lostWrites().row().bngs());
        long until = pool.lostWrites().row().untilMillis();
        // The time since a restored report is the age of the backup, and no interval.
        long interval = sentAtMillis - intervalMillis < pool.lostWrites().endedMillis() ? 0 : intervalMillis;
        for (int i = 0; i < bngs.size(); i++) {
            BngProgress each = bngs.get(i);
            if (!each.awaitsTable()
                    && (identities.contains(each.bng()) || each.bng().mayBeSenderOf(bng))) {
                LongSupplier leases = () -> pool.bngs().unitsOf(each.bng()).getLongCardinality();
                BngProgress next = periods().afterReport(each, sentAtMillis, interval, isUnheard, leases);
                until = Math.max(until, periods().earliestEnd(each, next, sentAtMillis, leases));
                bngs.set(
                        i,
                        isInferred && !each.isDone()
                                ? ReportingPeriods.outlastingLostLeases(
                                        next, pool.lostWrites().endedMillis())
                                : next);
            }
        }
        learn(pool, until, bngs);
        if (all(bngs, each -> each.isDone() || each.isNewcomer())) {
            advance(pool);
        }
    }

    /** A BNG whose few sessions in this pool have all ended is heard through its other pools. */
    public void onRelay(ExpiryCommand.RelayHeartbeat relay, @Nullable PoolState pool) {
        BngRow bng = pool == null ? null : pool.bngTable().get(relay.bng());
        if (pool != null && bng != null && bng.acceptsRelays()) {
            long sentAt = now - relay.heartbeat().ageMillis();
            long interval = relay.heartbeat().intervalMillis();
            onUpdate(
                    pool,
                    relay.bng(),
                    sentAt - interval,
                    0,
                    false); // a session's first report after the loss is late, so no node relays it
            onUpdate(pool, relay.bng(), sentAt, interval, false);
        }
    }

    private ReportingPeriods periods() {
        return new ReportingPeriods(transaction.rules(), outageEndedMillis());
    }

    private long intervalOf(PoolState pool, Bng bng) {
        return pool.bngs().longestIntervalMillis(bng, transaction.rules().assumedIntervalMillisMax());
    }

    /** Adds the BNGs that have got a session in the pool, and removes those that have none left. */
    private void listBngs(PoolState pool) {
        LearningRow row = pool.lostWrites().row();
        Map<Bng, BngProgress> bngs = new TreeMap<>();
        Loss loss = row.loss();
        long until = row.untilMillis();
        for (BngProgress each : row.bngs()) {
            // A BNG whose restored sessions have all moved may be cut off with others that the pool has lost.
            boolean isUnheard = each.firstMillis() == 0
                    && each.bng().isOnApi()
                    && pool.bngs().claims().contains(each.bng().name());
            if (each.isNewcomer()) {
                if (!any(
                        pool.bngs().all(),
                        bng -> isSameRadiusBng(bng, each.bng()) && pool.bngs().hasReports(bng))) {
                    bngs.put(each.bng(), each);
                }
            } else if (each.isDone()
                    || pool.bngs().hasReports(each.bng())
                    || isUnheard
                    || (each.awaitsTable() && !each.isSilent(now))) {
                bngs.put(each.bng(), each);
            } else { // its unknown sessions still need time to report
                long from = each.isSilent(now) ? now : each.firstMillis();
                until = Math.max(until, from + each.neededMillis());
                if (each.bng().isOnApi() && transaction.rules().outlastsLostLeases()) {
                    loss = loss.withLeasesUntil(ReportingPeriods.lostLeasesEndMillis(each, loss.endedMillis()));
                    until = Math.max(until, loss.leasesEndMillis());
                }
            }
        }
        for (Bng bng : pool.bngs().all()) {
            if (!bngs.containsKey(bng) && bngs.size() < bngsMax()) {
                long interval = intervalOf(pool, bng);
                if (bng.isOnApi()
                        && (!pool.bngs().hasReports(bng) || pool.bngs().claims().synchronizes(bng.name()))) {
                    // An offer does not show whether its BNG synchronizes.
                    until = Math.max(until, row.loss().endedMillis() + SyncCommand.OUTAGE_MILLIS);
                }
                if (bng.isOnApi() && pool.bngs().claims().synchronizes(bng.name())) {
                    bngs.put(bng, new BngProgress(bng, 0, 0, 0));
                } else if (pool.bngs().hasReports(bng)) {
                    bngs.put(bng, new BngProgress(bng, interval, 0, 0));
                } else if (!bng.isOnApi()
                        || pool.ttlSeconds() == 0) { // only logins, which may have come by another path than reports do
                    until = Math.max(until, row.loss().endedMillis() + SessionLiveness.evidenceMillis(interval));
                }
            }
        }
        set(pool, new LearningRow(loss, Phase.LEARNING, until, List.copyOf(bngs.values())));
    }

    private void learn(PoolState pool, long untilMillis, List<BngProgress> bngs) {
        set(pool, new LearningRow(pool.lostWrites().row().loss(), Phase.LEARNING, untilMillis, bngs));
    }

    private void setBngs(PoolState pool, List<BngProgress> bngs) {
        LearningRow row = pool.lostWrites().row();
        set(pool, new LearningRow(row.loss(), row.phase(), row.untilMillis(), bngs));
    }

    /** True if the row lists at most the BNGs that have called for the sake of other pools. */
    private static boolean hasNoOwnBng(PoolState pool) {
        return all(
                pool.lostWrites().row().bngs(),
                each -> each.bng().isOnApi()
                        && each.awaitsTable()
                        && !pool.bngs().hasReports(each.bng()));
    }

    private void resume(PoolState pool) {
        LearningRow row = pool.lostWrites().row();
        long leaseMillis = TimeUnit.SECONDS.toMillis(pool.ttlSeconds());
        long silenceMillis = transaction.guard().silenceMillis();
        boolean isWithoutBngs = row.bngs().isEmpty()
                || (hasNoOwnBng(pool)
                        && (row.phase() == Phase.WATCHING || row.loss().waitMillis() > 0));
        long until = leaseMillis == 0 && isWithoutBngs ? Long.MAX_VALUE : now + leaseMillis + silenceMillis;
        set(pool, new LearningRow(row.loss(), Phase.AVOIDING, until, List.of()));
    }

    public void finishIfSealed(@Nullable PoolState pool) {
        if (pool != null && pool.isSealed()) {
            finish(pool);
        }
    }

    private void finish(PoolState pool) {
        if (state.poolsWithLosses.remove(pool.instance())) {
            set(pool, new LearningRow(pool.lostWrites().row().loss(), Phase.OVER, now, List.of()));
            transaction.trackHolds(pool, pool.holds().units());
        }
    }

    private void set(PoolState pool, LearningRow row) {
        pool.lostWrites().set(row);
        if (!isListening(pool)) {
            transaction.notes().endDoubt(pool, Doubt.Kind.LOST_WRITES, now);
        }
        transaction.pools().touch(pool);
    }

    private List<PoolState> pools() {
        return state.poolsWithLosses.stream().map(state.pools::get).toList();
    }

    /** Returns the accounting interval of a session that the pool does not know; see {@link #onPacket} for the parameters. */
    public long assumedIntervalMillis(long leaseSeconds, long leaseSecondsMin) {
        return Math.min(
                intervalForLease(leaseSeconds),
                Math.max(intervalForLease(leaseSecondsMin), transaction.rules().assumedIntervalMillisMax()));
    }

    private static long intervalForLease(long leaseSeconds) {
        return TimeUnit.SECONDS.toMillis(leaseSeconds) / SessionLiveness.REPORTS_PER_LEASE;
    }

    private static long earliestEnd(LearningRow row) {
        return row.loss().endedMillis() + row.loss().waitMillis();
    }

    /** Returns the part of the wait that no report or table can shorten: the operator's, and that for lost leases. */
    private static long shortestWaitEnd(LearningRow row) {
        return Math.max(earliestEnd(row), row.loss().leasesEndMillis());
    }

    private static boolean isShared(PoolState pool) {
        return pool.entry().spec().options().sharedRange() != null;
    }

    private static boolean isListening(PoolState pool) {
        return pool.lostWrites().row().phase().compareTo(Phase.LEARNING) <= 0;
    }
}
