package io.nexus.statemachine.allocator.state;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.statemachine.allocator.index.UnitBitmap;
import io.nexus.statemachine.allocator.session.EndEvidence;
import io.nexus.statemachine.allocator.session.RuleListener;
import io.nexus.statemachine.allocator.session.RuleListener.SuspectEvent;
import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.ReuseWaitRow;
import io.nexus.statemachine.rows.Suspicion;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Ends leases by inference, and settles those inferences. Such a lease leaves a <em>suspect</em> address, which a session
 * may still use. Lives for one batch.
 *
 * <pre>
 * Event                               Method        The address is then
 * a lease ends by inference           end           suspect; below feature level 3, as after a Stop
 * a lease in use is released          end           the same; see {@link Suspicion#isFromRelease}
 * its session reports                 resume        leased, without a gap in the history
 * its session's Stop names it         confirm       as after a Stop
 * a report disproves the restart      doubtRestart  suspect, and reserved for its line
 * the operator lifts the suspicion    release       as after a Stop
 * its wait is checked                 see {@link Withholdings}
 * a login selects it                  see {@code SuspectSelector}
 * silent_bng_max passes               see {@code ReleaseHandler}
 * </pre>
 *
 * <p>A new lease of the address does not show that the earlier sessions have ended. While one of them may be active, the Stop of
 * the new lease counts as PARTIAL_STOP, and the address is suspect again until the first suspicion would have ended. For example,
 * Ann's address becomes suspect on Monday, a full pool gives it to Bob on Wednesday, and his session stops on Thursday. It is then
 * suspect until the next Monday. A suspicion also outlasts an unconfirmed offer and a reservation.
 *
 * <p>The cause RELEASED differs, because the caller expects the lease to be gone. A new lease ends that suspicion, and so does
 * shrinking the pool once the address is no longer withheld, at 1,024 addresses every two seconds. If an offer of the address is
 * not confirmed, or a login takes it and then fails in another pool, the cause becomes NO_START. Only an offer to the last holder
 * during the hold or quarantine begins the suspicion and the hold again instead.
 */
public final class SuspectAddresses {
    /** Bounds the size of a batch's change set. */
    private static final int ROWS_PER_BATCH = 1_024;

    private final BatchTransaction transaction;
    private final RuleListener listener;
    private int rows;

    SuspectAddresses(BatchTransaction transaction, RuleListener listener) {
        this.transaction = transaction;
        this.listener = listener;
    }

    /** Describes an inference about the sessions of this row. Returns null if the segment keeps no suspect addresses. */
    public @Nullable Suspicion infer(Suspicion.Cause cause, Bng bng, PoolState pool, AllocationRow lease) {

        return !transaction.rules().keepsSuspects()
                ? null
                : new Suspicion(
                        cause,
                        bng,
                        lease,
                        transaction.guard().silenceMillis(),
                        0,
                        ReleasePolicy.isKept(pool.terms(), lease),
                        0);
    }

    /** Returns the suspicion that this evidence leaves; null for proof. */
    public @Nullable Suspicion infer(EndEvidence evidence, Bng bng, PoolState pool, AllocationRow lease) {
        Suspicion.Cause cause = evidence.cause();
        return cause == null ? null : infer(cause, bng, pool, lease);
    }

    /** Returns the suspicion that an expiry leaves; null for proof. */
    public @Nullable Suspicion inferExpiry(UnitState lease) {
        AllocationRow row = lease.row();
        SessionLiveness liveness = transaction.guard().liveness(lease.pool());
        List<AccountingSession> own = liveness.withoutInference().ownSessions(row);
        AccountingSession last = own.isEmpty() || row.usage().hasImportedSession() ? null : own.get(own.size() - 1);
        return infer(EndEvidence.ofExpiry(row, liveness), bngOf(last, row), lease.pool(), row);
    }

    /** Returns the suspicion that a release adds; null for proof, or if the address is suspect anyway. */
    public @Nullable Suspicion inferRelease(UnitState lease) {
        AllocationRow row = lease.row();
        EndEvidence evidence = EndEvidence.ofRelease(row, transaction.guard().liveness(lease.pool()));
        return evidence == EndEvidence.PROOF || outlasting(lease) != null
                ? null
                : infer(evidence, bngOf(row.usage().latestUser(), row), lease.pool(), row);
    }

    private static Bng bngOf(@Nullable AccountingSession session, AllocationRow lease) {
        return session == null ? Bng.named(lease.attachment().gateway()) : session.bng();
    }

    /** Returns the suspicion that remains however the lease ends, because it concerns an earlier lease or another holder; usually null. */
    public @Nullable Suspicion outlasting(UnitState lease) {
        AllocationRow row = lease.row();
        boolean wasSuspect = row.stage().isOffer()
                && transaction.guard().liveness(lease.pool()).isInDoubt(row.usage());
        // A release shows that the holder still had the lease, unless it clears a restored one away while the pool
        // learns.
        LostWrites lost = lease.pool().lostWrites();
        boolean mayBeOutdated = lost.isUnverified(row) && (lost.isLearning() || row.endedBy(transaction.clockMillis()));
        if (wasSuspect
                && !mayBeOutdated
                && row.stage() != Stage.OFFERED
                && row.usage().binding() == null) {
            // Only a released address is both suspect and offered again to its API holder, whose hold now restarts.
            return infer(Suspicion.Cause.RELEASED, Bng.named(row.attachment().gateway()), lease.pool(), row);
        }
        Suspicion.Cause cause = wasSuspect ? Suspicion.Cause.NO_START : Suspicion.Cause.LOST_WRITES;
        Suspicion suspicion = wasSuspect || mayBeOutdated
                ? infer(cause, Bng.named(row.attachment().gateway()), lease.pool(), row)
                : null;
        return suspicion != null && (wasSuspect || lost.isLearning()) ? suspicion.withoutStrictHold() : suspicion;
    }

    /** Returns the suspect units that a shrink removes. */
    public static RoaringBitmap leaving(PoolState pool) {
        RoaringBitmap units = pool.holds().suspects().clone();
        pool.plan().stayingUnits().forEach(range -> units.remove(range.first(), range.last() + 1));
        return units;
    }

    /** Lifts the next suspicions on the operator's word, and returns their number. Strict holds and quarantines stay. */
    public int release(PoolState pool, boolean onlyOutside) {
        RoaringBitmap suspects = onlyOutside ? leaving(pool) : pool.holds().suspects();
        RoaringBitmap units =
                pool.isSealed() ? new RoaringBitmap() : suspects.limit(Math.max(1, ROWS_PER_BATCH - rows));
        for (int bit : units) {
            UnitState unit = transaction.unit(pool, Integer.toUnsignedLong(bit));
            lift(unit);
            rows++;
        }
        return units.getCardinality();
    }

    /** Lifts the suspicion of an address that two tables of each BNG have lacked, unless a BNG without tables may be using it. */
    void liftProven(UnitState unit) {
        Suspicion suspicion = unit.suspicion();
        if (suspicion != null && transaction.rules().withholdsWithoutProof() && canTablesLift(unit.pool(), suspicion)) {
            lift(unit);
        }
    }

    /**
     * True if two tables of each BNG have shown that nobody uses this suspect address, which no login has been granted since the pool
     * lost writes. Its wait lasts up to two minutes longer, for an Access-Accept that was on its way when the lease ended. Here the last
     * Access-Accept was sent before the loss, so the two minutes count from the loss. A learning pool does accept the
     * re-authentication of a running session, so the login time of each session must show that.
     */
    public boolean isUnlistedSinceLoss(UnitState unit) {
        PoolState pool = unit.pool();
        Suspicion suspicion = Objects.requireNonNull(unit.suspicion());
        LostWrites lost = pool.lostWrites();
        ReuseWaitRow wait = pool.waits().get(unit.unit());
        return transaction.rules().returnsUnlistedAddressAfterLoss()
                && wait != null
                && !lost.isLearning()
                && lost.isUnverified(suspicion.lease())
                && all(suspicion.lease().usage().sessions(), session -> lost.precedesRepair(session.loginAtMillis()))
                && canTablesLift(pool, suspicion)
                && transaction.tables().haveSeen(pool, lost.tablesCountAfterMillis())
                && transaction.tables().haveBegunAfter(pool, wait.sinceMillis());
    }

    /** True if only RADIUS BNGs that send tables may be using the address, and none of their tables still shows it. */
    private static boolean canTablesLift(PoolState pool, Suspicion suspicion) {
        return suspicion.lease().claims().all().isEmpty()
                && suspicion.listedUntilMillis() == 0
                && sendsTables(pool, suspicion.bng())
                && all(suspicion.lease().usage().sessions(), session -> sendsTables(pool, session.bng()));
    }

    private static boolean sendsTables(PoolState pool, Bng bng) {
        return any(pool.optedIn().all(), row -> row.usesPool() && row.mayBe(bng));
    }

    void lift(UnitState unit) {
        FormerRow former = Objects.requireNonNull(unit.former());
        FormerRow hold = ReleasePolicy.restricted(unit, former.withoutSuspicion(), transaction);
        // A pool that learns would take the hold for verified, although an unknown session may have the address.
        boolean endsHold = hold != null
                && hold.kind().isForItsOwner()
                && unit.pool().lostWrites().isLearning();
        transaction.setFormer(unit, former, endsHold ? ReleasePolicy.withoutRightToReturn(former, transaction) : hold);
    }

    /** Ends a lease by this inference, or with null by proof. */
    public void end(UnitState lease, EndReason reason, @Nullable Suspicion suspicion) {
        FormerRow former = left(lease, suspicion);
        if (suspicion != null && former != null && suspicion.equals(former.suspicion())) {
            announce(SuspectEvent.INFERRED, suspicion, lease);
        }
        transaction.end(lease, former, reason);
    }

    /** Returns the row that {@link #end} leaves if the lease has no claims. This changes nothing. */
    @Nullable
    FormerRow left(UnitState lease, @Nullable Suspicion suspicion) {
        FormerRow former = ReleasePolicy.released(lease, transaction.clockMillis(), transaction);
        return overrides(suspicion, former)
                ? ReleasePolicy.suspect(lease, Objects.requireNonNull(suspicion), transaction)
                : former;
    }

    /** A strict quarantine protects better than any suspicion, and one that outlasts the lease better than a probable end. */
    private static boolean overrides(@Nullable Suspicion suspicion, @Nullable FormerRow former) {
        return suspicion != null
                && !ReleasePolicy.isStrictQuarantine(former)
                && !(suspicion.cause().isProbable() && former != null && former.suspicion() != null);
    }

    /** Makes the lease that a report has just created continue the one that had ended. */
    public void resume(UnitState lease, FormerRow ended) {
        Suspicion suspicion = Objects.requireNonNull(ended.suspicion());
        boolean haveStopped = suspicion.cause().isStop();
        LeaseUsage usage = suspicion.lease().usage();
        LeaseUsage.Binding binding = usage.binding();
        usage = haveStopped || binding == null
                ? LeaseUsage.NONE
                : new LeaseUsage(
                        binding.at(lease.row().attachment().gateway()), usage.sessions(), usage.inferredAtMillis());
        transaction.replace(
                lease,
                continuing(
                        lease.row(),
                        lease.row().generation(),
                        ended,
                        usage.withClaims(lease.row().claims())));
    }

    /** Records that the session of a resumed lease was up after the inference. */
    public void disproved(UnitState lease, Suspicion suspicion) {
        announce(SuspectEvent.DISPROVED, suspicion.withOtherSession(), lease);
        if (suspicion.isFromRelease()) {
            return; // the BNG's accounting was not at fault
        }
        for (AccountingSession session : lease.row().usage().sessions()) {
            transaction.guard().bngs(lease.pool()).disproved(session.bng(), transaction.clockMillis());
        }
        if (suspicion.trustsRestart()) {
            doubtRestart(lease.pool(), suspicion.bng());
        }
    }

    /** Reserves the next addresses that a restart of the BNG has made suspect. Returns false if none was left. */
    public boolean doubtRestart(PoolState pool, Bng bng) {
        long unit = pool.isSealed() ? UnitBitmap.NONE : pool.holds().firstOfRestart(bng);
        boolean hasAny = unit != UnitBitmap.NONE;
        while (unit != UnitBitmap.NONE && rows++ < ROWS_PER_BATCH) {
            update(transaction.unit(pool, unit), Suspicion::reserved);
            unit = pool.holds().firstOfRestart(bng);
        }
        return hasAny;
    }

    public void update(UnitState unit, UnaryOperator<Suspicion> change) {
        FormerRow former = Objects.requireNonNull(unit.former());
        transaction.setFormer(
                unit, former, former.withSuspicion(change.apply(Objects.requireNonNull(former.suspicion()))));
    }

    /** True if less than half of the silence limit remains of the suspicion. A renewal at every report would cost a write each. */
    public boolean isHalfOver(UnitState unit) {
        return missingMillis(unit) > transaction.guard().silenceMillis() / 2
                || transaction.withholdings().isHalfOver(unit);
    }

    /**
     * Settles the probable end of a Stop whose time is over. It lasts longer if an unknown session could not have reported, and
     * otherwise gives way to the rest of the hold. Returns false if the address is due to become free.
     */
    public boolean settleStop(UnitState unit, FormerRow former) {
        Suspicion suspicion = Objects.requireNonNull(former.suspicion());
        long elapsedMillis = transaction.clockMillis() - former.endedAtMillis();
        long waitMillis = Math.min(
                transaction.guard().silenceMillis() - elapsedMillis,
                transaction
                        .guard()
                        .liveness(unit.pool())
                        .millisUntilHeard(suspicion.bng(), suspicion.lease().leaseMillis()));
        if (waitMillis > 0) {
            update(unit, before -> before.lasting(elapsedMillis + waitMillis));
        } else if (former.isHeldOrQuarantined(transaction.clockMillis())) {
            lift(unit);
        } else {
            return false;
        }
        return true;
    }

    /** Lets the suspicion last for the silence limit from now. */
    public void renew(UnitState unit) {
        long missingMillis = missingMillis(unit);
        update(
                unit,
                suspicion -> transaction
                        .withholdings()
                        .renewed(unit, suspicion.withOtherSession().lasting(suspicion.millis() + missingMillis)));
    }

    private long missingMillis(UnitState unit) {
        long elapsedMillis = transaction.clockMillis()
                - Objects.requireNonNull(unit.former()).endedAtMillis();
        return transaction.guard().silenceMillis()
                + elapsedMillis
                - Objects.requireNonNull(unit.suspicion()).millis();
    }

    /** Lifts the suspicion, and adds the time until the Stop to the history. */
    public void confirm(UnitState unit, long stoppedAtMillis) {
        confirm(unit, stoppedAtMillis, null);
    }

    /** Like {@link #confirm(UnitState, long)}, for a Stop that leaves this probable end, or with null is proof. */
    public void confirm(UnitState unit, long stoppedAtMillis, @Nullable Suspicion probable) {
        PoolState pool = unit.pool();
        FormerRow ended = Objects.requireNonNull(unit.former());
        if (!pool.hasCausalLengthLeft() || pool.lostWrites().isLearning()) {
            return;
        }
        boolean hasOtherUnit = transaction.subscribers().findIncludingHold(pool, ended.holder()) != null;
        AllocationRow row = continuing(
                Objects.requireNonNull(ended.suspicion()).lease(), pool.nextCausalLength(), ended, LeaseUsage.NONE);
        UnitState lease = transaction.allocate(pool, unit.unit(), row, false);
        long endedAt = Math.max(stoppedAtMillis, ended.endedAtMillis());
        FormerRow hold = ReleasePolicy.released(lease, endedAt, transaction);
        if (overrides(probable, hold)) {
            hold = ReleasePolicy.suspect(lease, Objects.requireNonNull(probable), transaction);
        } else if (hold != null && hasOtherUnit) {
            hold = ReleasePolicy.withoutRightToReturn(hold, transaction);
        }
        transaction.end(lease, hold, EndReason.RELEASED, endedAt);
    }

    /** Returns the row as a lease that began when the former one ended. */
    private AllocationRow continuing(AllocationRow row, int generation, FormerRow ended, LeaseUsage usage) {
        long began = transaction.rules().resumesAtMillis(ended.endedAtMillis(), transaction.clockMillis());
        long now = Math.max(began, transaction.clockMillis());
        AllocType type = Objects.requireNonNull(ended.suspicion()).lease().type();
        return transaction
                .edit(row)
                .type(type == AllocType.PERMANENT ? AllocType.SESSION : type) // a report grants only a lease
                .generation(generation)
                .stage(Stage.ACTIVE)
                .since(began)
                .renewedAt(now)
                .expiresAt(Math.max(now, row.expiresAtMillis()))
                .usage(usage)
                .build();
    }

    public void announce(SuspectEvent event, Suspicion suspicion, UnitState unit) {
        if (!suspicion.cause().isProbable()) {
            listener.onSuspect(
                    event,
                    suspicion,
                    unit.pool().entry().spec().id(),
                    unit.pool().plan().prefix(unit.unit()));
        }
    }
}
