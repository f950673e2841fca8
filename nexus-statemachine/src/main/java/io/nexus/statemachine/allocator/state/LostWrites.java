package io.nexus.statemachine.allocator.state;

import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.statemachine.allocator.session.LostMoveMatcher;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LossCause;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.LearningRow.Loss;
import io.nexus.statemachine.rows.LearningRow.Phase;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.RowUpdate;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tells which rows of one pool are trustworthy after a restore or a forced recovery. A row is <em>unverified</em> if a lost
 * write may have replaced it: ann's restored lease may have ended, and bob may have her address now. A report or a renewal
 * since the loss verifies a lease. {@code LearningPhases} changes the phases. Single-threaded.
 *
 * <p>A learning pool accepts what it is told about running sessions, and refuses what could give an address in use to a second
 * subscriber. Bob's accounting, a reclaim or an import of open sessions replaces ann's unverified lease. A permanent or reserved address
 * stays hers, and bob's use of it is a conflict. A BNG's request for a specific address is refused, because the BNG only passes on its
 * client's wish. So are offers and the deletion of the pool. A pool group skips a learning pool only if that pool is full, and may choose
 * a subscriber's unverified lease although another pool has a verified one.
 *
 * <p>A known session that authenticates again keeps its address. It is refused if the request shares no MAC address or circuit id with
 * the session, and either has another NAS-Port-Id or the session never had the address, because the BNG may have restarted and reused the
 * id. A request that names its address gets no answer until the session's first accounting packet after the loss.
 *
 * <p>A packet whose Acct-Delay-Time dates it before the repair verifies nothing, even after the pool has resumed. If ann's Stop is
 * replayed an hour later, her lease ends, but the address becomes suspect, because bob may have it. The same happens when an unverified
 * lease expires.
 */
public final class LostWrites {
    private static final LearningRow NONE =
            new LearningRow(new Loss(0, 0, 0, 0, 0, 0, 0, 0, LossCause.UNSTATED), Phase.OVER, 0, List.of());

    static final Comparator<LostWrites> LATEST_REPAIR_FIRST = Comparator.comparingLong(lost -> -lost.endedMillis());

    private LearningRow stored = NONE;
    private LearningRow row = NONE;

    private final Runnable onChange;

    LostWrites(Runnable onChange) {
        this.onChange = onChange;
    }

    void load(LearningRow loaded) {
        stored = loaded;
        set(loaded);
    }

    /** Only the package {@code recovery} may read the row or {@link #endedMillis}. The others ask the questions of this class. */
    public LearningRow row() {
        return row;
    }

    public void set(LearningRow next) {
        row = next;
        onChange.run();
    }

    public boolean isLearning() {
        return row.phase() == Phase.LEARNING;
    }

    /** True while the pool is WATCHING or LEARNING. */
    public boolean collectsEvidence() {
        return row.phase() == Phase.WATCHING || isLearning();
    }

    /** True while the pool takes its free addresses in an order that the lost writes did not use. */
    public boolean isAvoiding() {
        return row.phase() != Phase.OVER;
    }

    public long endedMillis() {
        return row.loss().endedMillis();
    }

    /** True if the pool has ever lost writes. */
    public boolean hasOccurred() {
        return endedMillis() != 0;
    }

    /** True if this time is before the end of the last restore or recovery, so that a write of that time may be lost. */
    public boolean precedesRepair(long millis) {
        return millis < endedMillis();
    }

    public boolean followsRepair(long millis) {
        return millis > endedMillis();
    }

    /** True if the current log has made this grant, after the last restore or recovery. */
    public boolean isGrantedSinceLoss(Claim.Grant grant) {
        return grant.hasLogPosition() && followsRepair(grant.atMillis());
    }

    /** Returns the number of earlier losses whose choices the pool was still avoiding when this one came. */
    public int earlierLosses() {
        return row.loss().earlier();
    }

    /** Returns the time up to which no write is lost. */
    public long intactUntilMillis() {
        return row.loss().beganMillis();
    }

    /** Returns the time after which a session table must have begun, so that it shows the sessions of all lost writes. */
    public long tablesCountAfterMillis() {
        return endedMillis();
    }

    /** True if the pool awaits one of these BNGs, or has done so in its current phase. */
    public boolean follows(Predicate<Bng> isMeant) {
        return any(row.bngs(), each -> isMeant.test(each.bng()));
    }

    public boolean awaitsFirstTables(long nowMillis) {
        return row.awaitsFirstTables(nowMillis);
    }

    public boolean delaysOwnGrowth(long nowMillis) {
        return row.delaysOwnGrowth(nowMillis);
    }

    public boolean delaysAllGrowth(long nowMillis) {
        return row.delaysAllGrowth(nowMillis);
    }

    /** Pairs a lease with a session on the API, between which the lost writes may have moved the address. */
    public LostMoveMatcher.Sessions possibleMove(AllocationRow lease, Command.Allocate onApi) {
        return new LostMoveMatcher.Sessions(lease, onApi, endedMillis());
    }

    /** Returns the sessions of a lease for a change of its row that must not verify it. */
    public LeaseUsage withoutVerifying(AllocationRow lease) {
        return isUnverified(lease) ? lease.usage().markedUnverified(endedMillis()) : lease.usage();
    }

    /** True if a lost write may have replaced this row, which is null for a free unit. */
    public boolean isUnverified(@Nullable UnitRow unitRow) {
        if (!isAvoiding()) {
            return false;
        }
        if (unitRow instanceof AllocationRow lease) {
            return isUnusedSinceLoss(lease);
        }
        return !(unitRow instanceof FormerRow former
                && (former.kind().isForItsOwner() || former.awaitsUnknownSession())
                && isAfterLoss(former.incarnation(), former.seq()));
    }

    /** True if nothing has verified the lease since the last loss, even if the pool has returned to its usual order. */
    boolean isUnusedSinceLoss(AllocationRow lease) {
        return !isAfterLoss(lease.incarnation(), lease.seq())
                || isKeptUnverified(lease.usage())
                || lastUseMillis(lease) < endedMillis();
    }

    /** Returns the sessions of a lease after a report. A buffered report from the lost period verifies nothing. */
    public LeaseUsage afterReport(LeaseUsage usage, boolean verifies) {
        return !isAvoiding() || verifies != isKeptUnverified(usage)
                ? usage
                : verifies ? usage.verified() : usage.markedUnverified(endedMillis());
    }

    /**
     * True if the lease has taken a report or another change that verifies nothing, so it may list a session that has another address.
     * The lease stores this as a flag, which is not a listing's mark.
     */
    public boolean isKeptUnverified(LeaseUsage usage) {
        return usage.isMarkedUnverified(endedMillis());
    }

    /** True for an unverified hold, which stays beyond its time because its last holder may have returned. */
    public boolean keepsHold(FormerRow former) {
        return former.kind().isForItsOwner() && isUnverified(former);
    }

    private boolean isAfterLoss(int incarnation, long seq) {
        Loss loss = row.loss();
        return incarnation == loss.incarnation() ? seq > loss.seq() : incarnation > loss.incarnation();
    }

    /** A permanent allocation is never renewed, so only its sessions show its use. */
    private static long lastUseMillis(AllocationRow lease) {
        AccountingSession latest = lease.usage().latestUser();
        return latest == null ? lease.renewedAtMillis() : latest.seenAtMillis();
    }

    void write(int instance, List<RowUpdate> updates) {
        if (!row.equals(stored)) {
            updates.add(new RowUpdate(
                    RowKeys.learning(instance), stored.equals(NONE) ? null : stored.encode(), row.encode()));
            stored = row;
        }
    }
}
