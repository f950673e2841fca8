package io.nexus.statemachine.allocator.state;

import io.nexus.statemachine.allocator.index.UnitBitmap;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.UnitRange;
import io.nexus.statemachine.model.UserNames;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.ReuseWaitRow;
import io.nexus.statemachine.rows.RowKeys;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an address from other subscribers until {@link SessionTables} have proved that it is unused. In a pool with an opted-in BNG,
 * the end of any lease begins such a <em>wait</em>, because the report that ended it may have been false. Lives for one batch.
 *
 * <p>A wait names the only subscriber who may be using the address, and only that subscriber can be granted it. A report can still
 * create a lease for somebody else, but that changes neither the wait nor its subscriber. For example, Ann's Stop is false, and a
 * replayed report gives Bob the lease. The wait still names Ann, so Bob's next login gets another address. A wait does not end
 * while the address has a lease, which spares the tables from writing to it.
 *
 * <p>A wait has its own row, because some ends leave no row, and accounting may replace any hold with a lease. The session rules are thus
 * irrelevant to the promise. The wait of a leased address is removed when a table shows the holder's name, or when the wait names the
 * holder anyway. If it names nobody, a re-authentication keeps the address, unless only accounting has created the lease. A login that
 * needs exactly this address is refused.
 *
 * <p>A restore ignores the waits of the backup, because every address then waits. No address stops waiting while the pool learns, so that
 * a subscriber who hangs up in that time keeps the hold. If that subscriber's lease was unverified, the two tables that return the
 * address need not follow its end by two minutes, because its last Access-Accept preceded the restore.
 */
public final class ReuseWaits {
    /** The most waits that one batch ends. The first batch of each second continues. */
    private static final int ENDED_PER_BATCH = 4_096;

    /** The most waits of one subscriber in which a request looks for a free address. */
    private static final int OWN_CANDIDATES_MAX = 16;

    /** The subscriber of a wait that keeps everybody out, because anybody may be using the address. */
    private static final String UNKNOWN = "";

    private final BatchTransaction transaction;
    private final RowOverlay rows;
    private int ended;

    ReuseWaits(BatchTransaction transaction, RowOverlay rows) {
        this.transaction = transaction;
        this.rows = rows;
    }

    /** True if the subscriber must not be granted this address, because another may be using it. Every grant has to ask. */
    public boolean keepsOut(UnitState unit, String subscriber) {
        String user = possibleUser(unit);
        return user != null && !user.equals(subscriber);
    }

    /** Like {@link #keepsOut}, for a subscriber who can take no other address. The wait may then have that name with or without its realm. */
    public boolean keepsOutOfStatic(UnitState unit, String subscriber) {
        String user = possibleUser(unit);
        return user != null && (user.equals(UNKNOWN) || !UserNames.areRelated(subscriber, user));
    }

    /**
     * True if only reports, which may be replays, say that the lease's holder has the address. That is so if the wait names another
     * subscriber, or if it names nobody and the lease has no record of a login. Even a re-authentication must then not get the address.
     */
    public boolean namesOtherThanHolder(UnitState lease) {
        return keepsOut(lease, lease.row().holder().subscriber())
                && (!UNKNOWN.equals(possibleUser(lease))
                        || lease.row().usage().sessions().stream().allMatch(session -> session.loginAtMillis() == 0));
    }

    /** Returns whom the unit's wait names, or would name if its lease ended now. No BNG uses an address that was only offered. */
    private static @Nullable String possibleUser(UnitState unit) {
        ReuseWaitRow wait = unit.pool().waits().get(unit.unit());
        if (wait != null) {
            return wait.subscriber();
        }
        return hasOptedInBng(unit.pool()) && unit.isAllocated() && !wasOnlyOffered(unit)
                ? unit.row().holder().subscriber()
                : null;
    }

    private static boolean wasOnlyOffered(UnitState lease) {
        return lease.row().stage().isOffer() && lease.row().usage().binding() == null && lease.isOnlyOffered();
    }

    private static boolean hasOptedInBng(PoolState pool) {
        return pool.optedIn().slowest() != null;
    }

    /** Returns an address that would be free if it did not wait, and that this subscriber may have; or {@link UnitBitmap#NONE}. */
    public long freeFor(PoolState pool, String subscriber) {
        if (pool.waits().units().isEmpty()) {
            return UnitBitmap.NONE;
        }
        return pool.waits().unitsOf(subscriber).stream()
                .limit(OWN_CANDIDATES_MAX)
                .filter(unit -> !pool.isAllocated(unit)
                        && !pool.isFormer(unit)
                        && pool.reservations().claimantOf(unit) == null
                        && !pool.plan().isOffLimits(unit)
                        && !pool.widePrefixes().covers(unit))
                .findFirst()
                .orElse(UnitBitmap.NONE);
    }

    /** Begins the wait of a lease that is about to end. */
    void onEnd(UnitState lease) {
        String user = possibleUser(lease);
        if (user != null) {
            begin(lease, user);
        }
    }

    /** Begins the wait of an address without a lease again, because the listing that lacks the address may have been cut short. */
    void onMarkRemoved(UnitState unit) {
        if (hasOptedInBng(unit.pool())) {
            begin(unit, Objects.requireNonNullElse(possibleUser(unit), UNKNOWN));
        }
    }

    /**
     * Notes that a listing shows the address.
     *
     * @param name the listed user name; empty if the listing has none
     * @param mayBeOfHolder the name is empty, or belongs to the holder of the lease
     * @param begunMillis when the listing was begun
     */
    public void onListed(UnitState unit, String name, boolean mayBeOfHolder, long begunMillis) {
        PoolState pool = unit.pool();
        if (!hasOptedInBng(pool)) {
            return;
        }
        ReuseWaitRow wait = pool.waits().get(unit.unit());
        // An empty name fits any subscriber, unless lost writes may have given the address to anybody.
        boolean mayBeAnybody = name.isEmpty() && transaction.tables().areAwaitedAfterLoss(pool);
        boolean fitsWait = wait != null && !mayBeAnybody && UserNames.areRelated(wait.subscriber(), name);
        if (!unit.isAllocated()) { // the address is in use, so its wait begins again
            if (wait == null) {
                begin(unit, name);
            } else {
                // A table that is older than the end shows the ended session, perhaps by its MAC address.
                boolean showsEndedLease = begunMillis <= wait.sinceMillis()
                        && !transaction.tables().areAwaitedAfterLoss(pool);
                begin(unit, fitsWait || showsEndedLease ? wait.subscriber() : UNKNOWN);
            }
        } else if (mayBeOfHolder && !mayBeAnybody) {
            if (wait != null && confirmsHolder(unit.row(), wait, name, begunMillis)) {
                forget(unit);
            }
        } else if (!fitsWait && unit.row().type() != AllocType.PERMANENT) {
            boolean keepsEverybodyOut = wait != null && wait.subscriber().equals(UNKNOWN);
            if (!keepsEverybodyOut) {
                begin(unit, UNKNOWN); // both the holder and the listed user may be using the address
            }
        }
    }

    /** True if a listing that is newer than the wait shows the holder by name, or shows no name while the wait names the holder anyway. */
    private static boolean confirmsHolder(AllocationRow lease, ReuseWaitRow wait, String name, long begunMillis) {
        return wait.sinceMillis() < begunMillis
                && !lease.stage().isOffer()
                && (!name.isEmpty() || wait.subscriber().equals(lease.holder().subscriber()));
    }

    /** Removes the wait of a lease, which now stands for its holder. */
    public void forget(UnitState lease) {
        if (lease.isAllocated() && lease.pool().waits().contains(lease.unit())) {
            put(lease.pool(), lease.unit(), null);
        }
    }

    /** Ends the oldest waits that the tables have outlasted, or any if no opted-in BNG is left. */
    void endProven(PoolState pool) {
        if (keepsWaitsWhileLearning(pool)) {
            return;
        }
        long first = Long.MAX_VALUE;
        long last = UnitBitmap.NONE;
        for (; ended < ENDED_PER_BATCH && !pool.waits().units().isEmpty(); ended++) {
            long unit = hasOptedInBng(pool)
                    ? pool.waits().oldest(pool::isAllocated)
                    : Integer.toUnsignedLong(pool.waits().units().first());
            ReuseWaitRow wait = unit == UnitBitmap.NONE ? null : pool.waits().get(unit);
            if (wait == null || !transaction.tables().haveSeen(pool, wait.sinceMillis())) {
                break;
            }
            put(pool, unit, null);
            if (pool.holds().suspects().contains((int) unit)) {
                transaction.suspects().liftProven(transaction.unit(pool, unit));
            }
            first = Math.min(first, unit);
            last = Math.max(last, unit);
        }
        if (last != UnitBitmap.NONE) {
            pool.holds().stopSkipping(new UnitRange(first, last));
        }
    }

    /**
     * The end of a wait lifts the address's suspicion. A pool that learns would then have to end the hold too, because it has not heard
     * of all sessions yet. It chooses no address for a newcomer anyway, so its waits last until it resumes.
     */
    private boolean keepsWaitsWhileLearning(PoolState pool) {
        return transaction.rules().returnsUnlistedAddressAfterLoss()
                && pool.lostWrites().isLearning()
                && hasOptedInBng(pool);
    }

    private void begin(UnitState unit, String subscriber) {
        put(unit.pool(), unit.unit(), new ReuseWaitRow(transaction.clockMillis(), subscriber));
    }

    private void put(PoolState pool, long unit, @Nullable ReuseWaitRow wait) {
        pool.putWait(unit, wait);
        rows.put(RowKeys.reuseWait(pool.instance(), unit), wait == null ? null : wait.encode());
        transaction.pools().touch(pool);
    }
}
