package io.nexus.statemachine.allocator.state;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.rows.Withholding.DAY_MILLIS;

import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.UserNames;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.ExpiryGuardRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.Suspicion;
import io.nexus.statemachine.rows.Withholding;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Begins, checks and ends the {@link Withholding} of suspect addresses. A refused login is visible and the router tries again, whereas
 * a duplicate is silent, so an address stays with its user name for as long as its session may be running. Lives for one batch.
 *
 * <pre>
 * The lease has ended because                       The address is withheld for
 * its session was not heard                         a day in which the BNG's other accounting arrives
 * its BNG has sent Accounting-On                    1.5 accounting intervals in which the BNG's accounting arrives
 * an operator has released it, or a table lacks it  1.5 accounting intervals; on the API, until the deadline ({@link LeaseClaims})
 * an operator has released its silent BNG           no time, because nothing further will be heard
 * its session has sent a Stop                       no time, because withholding after everyday Stops would fill the pool
 * </pre>
 *
 * <p>If the pool has no other session of the BNG, its Interim-Updates for other pools count. Without any, the first two waits end
 * after one day. Late accounting packets look like a longer interval, so they lengthen a wait of 1.5 intervals to at most half of
 * the lease time.
 */
public record Withholdings(BatchTransaction transaction) {
    /** The most addresses without a Start that one user name withholds, so that one router cannot block a pool. */
    private static final int UNSTARTED_MAX = 4;

    /** Returns the row that the end of a lease leaves, with the wait that its suspicion needs. */
    public @Nullable FormerRow begin(PoolState pool, @Nullable FormerRow former, EndReason reason) {
        Suspicion suspicion = former == null ? null : former.suspicion();
        if (former == null || suspicion == null || !transaction.rules().withholdsWithoutProof()) {
            return former;
        }
        long owedMillis = switch (suspicion.cause()) {
            case NO_START ->
                isRollback(suspicion.lease(), reason)
                                || pool.holds().countUnstarted(former.holder().subscriber()) >= UNSTARTED_MAX
                        ? 0
                        : restOfDay(pool, suspicion);
            case MISSING_REPORTS, PARTIAL_STOP -> restOfDay(pool, suspicion);
            case SILENCE_LIMIT -> transaction.guard().keepsSilentBngs() ? DAY_MILLIS : 0;
            case RELEASED ->
                suspicion.isOfClaims() || (reason == EndReason.GATEWAY_RELEASED && isSilent(pool, suspicion.bng()))
                        ? 0
                        : suspicion.withholdingMillis();
            case UNLISTED -> suspicion.isOfClaims() ? 0 : suspicion.withholdingMillis();
            default -> 0;
        };
        return former.withSuspicion(suspicion.withheldFor(elapsedMillis(former), owedMillis));
    }

    /**
     * True if nothing but a refused login had the lease. No BNG was given the address, so the rollback brings only the wait that the
     * address had before the login.
     */
    private static boolean isRollback(AllocationRow lease, EndReason reason) {
        return !lease.stage().isOffer()
                && (reason == EndReason.UNCONFIRMED
                        || (reason == EndReason.RELEASED
                                && lease.usage().sessions().size() == 1
                                && lease.usage().doubtSinceMillis() == 0));
    }

    /** The day runs from the first doubt, which an offer or a later session of the address may have inherited. */
    private long restOfDay(PoolState pool, Suspicion suspicion) {
        long suspectMillis = suspicion.lease().stage().isOffer()
                ? transaction
                        .guard()
                        .liveness(pool)
                        .remainingDoubtMillis(suspicion.lease().usage())
                : suspicion.millis();
        return suspectMillis - Math.max(0, transaction.guard().silenceMillis() - DAY_MILLIS);
    }

    /** True if the BNG sends neither accounting nor tables. */
    private boolean isSilent(PoolState pool, Bng bng) {
        BngRow row = rowOf(pool, bng);
        return row != null
                && row.isSilent(transaction.clockMillis())
                && !any(
                        pool.optedIn().all(),
                        each -> each.mayBe(bng) && each.hasRecentTable(transaction.clockMillis()));
    }

    /** Lets a day begin again, because a further session that may use the address has just reported. */
    public Suspicion renewed(UnitState unit, Suspicion suspicion) {
        return transaction.rules().withholdsWithoutProof()
                ? suspicion.withheldFor(elapsedMillis(former(unit)), dayMillis())
                : suspicion;
    }

    /** True if a report of a further session has to renew the wait. A renewal at every report would cost a write each. */
    public boolean isHalfOver(UnitState unit) {
        return transaction.rules().withholdsWithoutProof() && remainingMillis(unit) < dayMillis() / 2;
    }

    private long dayMillis() {
        return Math.min(DAY_MILLIS, transaction.guard().silenceMillis());
    }

    /** Returns the suspicion that a single table leaves on an address that was suspect already. */
    public Suspicion afterTable(UnitState unit, Suspicion unlisted) {
        return unlisted.withheldFor(
                elapsedMillis(former(unit)), Math.min(remainingMillis(unit), unlisted.withholdingMillis()));
    }

    /** Shortens the wait of an address to that after an Accounting-On, unless its session was heard after the restart. */
    public void onRestart(UnitState unit, long restartedAtMillis) {
        Suspicion before = Objects.requireNonNull(unit.suspicion());
        long answerMillis = before.withholdingMillis();
        if (answerMillis < remainingMillis(unit)
                && !any(before.lease().usage().sessions(), session -> session.seenAtMillis() > restartedAtMillis)) {
            Withholding shorter = Withholding.starting(elapsedMillis(former(unit)), answerMillis);
            transaction.suspects().update(unit, suspicion -> suspicion.with(shorter));
        }
    }

    /**
     * True if the subscriber must not be granted this address, because the session of another user name may be using it.
     *
     * @param unit has no lease, or one that has expired
     * @param isStatic the subscriber can take no other address, so the name may also differ by its realm
     */
    public boolean keepsOut(UnitState unit, String subscriber, boolean isStatic) {
        FormerRow former = unit.isAllocated() ? afterExpiry(unit) : unit.former();
        if (former == null || remainingMillis(unit.pool(), former) == 0) {
            return false;
        }
        String user = former.holder().subscriber();
        return !(isStatic ? UserNames.areRelated(subscriber, user) : subscriber.equals(user));
    }

    /** Records the progress of a wait that is due for its check. The address stays suspect for as much longer as the wait lasts longer. */
    public void check(UnitState unit) {
        Withholding before = Objects.requireNonNull(former(unit).withholding());
        Withholding next = progress(unit.pool(), former(unit));
        long delayMillis = (next == null ? elapsedMillis(former(unit)) : next.untilMillis()) - before.untilMillis();
        transaction
                .suspects()
                .update(unit, suspicion -> suspicion.with(next).lasting(suspicion.millis() + Math.max(0, delayMillis)));
    }

    /** Returns the row that the expiry of a lease would leave now. */
    public @Nullable FormerRow afterExpiry(UnitState lease) {
        if (!transaction.rules().withholdsWithoutProof()) {
            return null;
        }
        FormerRow former =
                transaction.suspects().left(lease, transaction.suspects().inferExpiry(lease));
        return begin(
                lease.pool(),
                transaction.claims().protect(lease, former, EndReason.EXPIRED, transaction.clockMillis()),
                EndReason.EXPIRED);
    }

    /** Returns how much time has yet to count; 0 if the address is not withheld. */
    public long remainingMillis(UnitState unit) {
        return remainingMillis(unit.pool(), unit.former());
    }

    private long remainingMillis(PoolState pool, @Nullable FormerRow former) {
        Withholding rest = former == null || former.withholding() == null ? null : progress(pool, former);
        return rest == null ? 0 : rest.owedMillis();
    }

    /** Returns what remains of the wait now, or null if it is over. */
    private @Nullable Withholding progress(PoolState pool, FormerRow former) {
        Suspicion suspicion = Objects.requireNonNull(former.suspicion());
        Withholding wait = Objects.requireNonNull(former.withholding());
        ExpiryGuardRow guard = Objects.requireNonNull(transaction.guard().row());
        long now = transaction.clockMillis();
        long from = former.endedAtMillis() + wait.countedMillis();
        long until = now;
        if (suspicion.isOfClaims()) { // a deadline passes on the BNG whether or not Nexus is reachable
            from += transaction.guard().clockSteps().skippedSince(from);
        } else {
            from = Math.max(from, guard.unheardUntilMillis(now));
        }
        if (suspicion.cause().needsAccounting()) {
            BngRow bng = rowOf(pool, suspicion.bng());
            // Without a session that sends Interim-Updates, the pool cannot see whether the accounting works.
            boolean cannotBeHeard =
                    bng == null || bng.leases() == 0 || (bng.observedMillis() == 0 && !bng.isSilent(now));
            if ((cannotBeHeard && now - Math.max(former.endedAtMillis(), guard.unheardUntilMillis(now)) >= DAY_MILLIS)
                    || (!guard.limits().keepsSilentBngs()
                            && elapsedMillis(former) >= guard.limits().silenceMillis())) {
                return null;
            }
            from = Math.max(from, bng == null ? 0 : bng.heard().sinceMillis());
            until = bng == null ? 0 : bng.heard().untilMillis();
        }
        long owedMillis = wait.owedMillis() - Math.max(0, until - from);
        if (owedMillis <= 0) {
            return null;
        }
        long countedMillis = Math.max(wait.countedMillis(), until - former.endedAtMillis());
        // The longer nothing has counted, the later the next check comes, so that a dead BNG causes few writes.
        long idleMillis = elapsedMillis(former) - countedMillis;
        long pauseMillis = Math.max(Math.max(owedMillis, idleMillis / 4), BngRow.PRECISION_MILLIS);
        return new Withholding(
                owedMillis, countedMillis, elapsedMillis(former) + Math.min(pauseMillis, Withholding.CHECK_MILLIS_MAX));
    }

    /** An imported lease knows its BNG only by a label. */
    private static @Nullable BngRow rowOf(PoolState pool, Bng bng) {
        BngRow exact = pool.bngTable().get(bng);
        return exact != null || bng.hasAddress()
                ? exact
                : pool.bngs().all().stream()
                        .filter(each -> !each.isOnApi() && each.hasLabel(bng.name()))
                        .min(Comparator.naturalOrder())
                        .map(pool.bngTable()::get)
                        .orElse(null);
    }

    /** Returns the time since the end of the lease. */
    long elapsedMillis(FormerRow former) {
        return Math.max(0, transaction.clockMillis() - former.endedAtMillis());
    }

    private static FormerRow former(UnitState unit) {
        return Objects.requireNonNull(unit.former());
    }
}
