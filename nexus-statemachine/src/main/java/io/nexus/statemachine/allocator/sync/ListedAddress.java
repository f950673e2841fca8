package io.nexus.statemachine.allocator.sync;

import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.HistoryUpdates;
import io.nexus.statemachine.allocator.state.ListingMarks;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.ListingStep.Verdict;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.ListingMark;
import io.nexus.statemachine.model.UserNames;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.OptInRow;
import java.util.HexFormat;

/**
 * Judges an address that a listing shows, and protects it with a {@link ListingMark}. A listing creates no lease, because it does not
 * identify the line. Each {@code name} is the listed user name, which may be empty. Lives for one step.
 *
 * <p>A lease without a line would go to the next login of its name, which may be a second line. A claim would need a subscriber, and a
 * BNG that will release it.
 *
 * <p>A lease whose accounting is on time gets a mark too, because its next packets may be lost. An opted-in BNG needs no such mark,
 * because the end of the lease would only begin a wait. Its unchanged table therefore writes no lease row.
 */
final class ListedAddress {
    private final AddressAtBng at;
    private final BatchTransaction transaction;
    private final UnitState unit;
    private final PoolState pool;

    ListedAddress(AddressAtBng at) {
        this.at = at;
        this.transaction = at.transaction;
        this.unit = at.unit;
        this.pool = at.pool;
    }

    Verdict compare(String name) {
        Verdict verdict = judge(name);
        boolean showsWait =
                pool.waits().contains(unit.unit()) && transaction.rules().detailsListings();
        return verdict == Verdict.ONLY_BNG && showsWait ? Verdict.ONLY_BNG_WAITING : verdict;
    }

    private Verdict judge(String name) {
        if (unit.isAllocated() && showsHolder(unit.row(), name)) {
            return transaction.rules().qualifiesAgreedAddresses() ? judgeHoldersLease(unit.row()) : Verdict.AGREED;
        }
        if (hasStoppedSinceListing(name)) {
            return Verdict.RECENT;
        }
        if (unit.isAllocated() && !pool.lostWrites().isUnverified(unit.row())) {
            return Verdict.CONFLICT; // an unverified lease is no conflict, because lost writes may have ended it
        }
        return at.hasMark() || pool.widePrefixes().covers(unit.unit()) ? Verdict.PROTECTED : Verdict.ONLY_BNG;
    }

    private Verdict judgeHoldersLease(AllocationRow row) {
        if (any(row.usage().sessions(), session -> session.reportsFromOtherLine() && at.isOnTime(session))) {
            return Verdict.CONFLICT;
        }
        return pool.lostWrites().isLearning() && pool.lostWrites().followsRepair(row.allocatedAtMillis())
                ? Verdict.AGREED_AFTER_LOSS
                : Verdict.AGREED;
    }

    /** Renews the BNG's mark for {@code silent_bng_max}, or for a lease time if that is longer. Returns the verdict from before. */
    Verdict protect(String name) {
        Verdict verdict = judge(name);
        AllocationRow lease = at.lease;
        boolean showsHolder = lease != null && showsHolder(lease, name);
        // An unverified lease may name a former holder, and a suspect address without a line may have no real one.
        boolean provesHolder = lease != null
                && showsHolder
                && !pool.lostWrites().isUnverified(lease)
                && (unit.isAllocated() || lease.usage().binding() != null);
        boolean isSafeWithoutMark = unit.isAllocated()
                ? provesHolder
                        && (unit.row().type() == AllocType.PERMANENT
                                || (verdict != Verdict.CONFLICT && isSafeUntilNextTable()))
                : pool.widePrefixes().covers(unit.unit());
        transaction.waits().onListed(unit, name, name.isEmpty() || showsHolder, at.begunMillis());
        if (verdict != Verdict.RECENT && !isSafeWithoutMark) {
            long now = transaction.clockMillis();
            long until = now + Math.max(transaction.guard().silenceMillis(), ListingMarks.leaseMillis(pool));
            // The session that an earlier listing could not attribute to the holder may still be the listed one.
            boolean wasInDoubt =
                    at.entries.stream().map(ListingMark::decode).anyMatch(mark -> mark != null && !mark.isOfHolder());
            at.removeMark();
            new ListingMarks(transaction)
                    .add(unit, new ListingMark(at.step.bng(), provesHolder && !wasInDoubt, now, until), name);
        }
        return verdict;
    }

    /** True if {@link #protect} with the holder's name would agree with this lease, and change nothing. */
    boolean needsNoProtection() {
        OptInRow optIn = pool.optedIn().get(at.step.label());
        return optIn != null
                && optIn.usesPool()
                && !pool.lostWrites().isLearning()
                && !pool.lostWrites().isUnverified(unit.row())
                && !pool.waits().contains(unit.unit())
                && judge(unit.row().holder().subscriber()) == Verdict.AGREED
                && isSafeUntilNextTable();
    }

    /** If the reports of an opted-in BNG stop, its next table still comes in time to protect the address. An existing mark is renewed. */
    private boolean isSafeUntilNextTable() {
        return pool.optedIn().get(at.step.label()) != null
                && any(at.entries, session -> session.isUser() && at.isOnTime(session))
                && !at.hasMark();
    }

    /** True if the lease may be at this BNG, and the name is empty, the holder's, its MAC address, or one under which it reports. */
    private boolean showsHolder(AllocationRow row, String name) {
        boolean isAtBng = row.usage().latestUser() == null
                ? row.attachment().gateway().isEmpty() || at.isThisBng(row.attachment())
                : any(at.entries, session -> session.isUser() && !session.isMark());
        return isAtBng
                && (UserNames.areRelated(row.holder().subscriber(), name)
                        || isMac(name, row.mac())
                        || any(
                                at.entries,
                                session -> session.isUser()
                                        && UserNames.areRelated(
                                                session.timing().names().userName(), name)));
    }

    /** True if a Stop has proved the end of the listed session since the listing began. */
    private boolean hasStoppedSinceListing(String name) {
        boolean isEndInDoubt = unit.suspicion() != null && !pool.holds().isStopped(unit.unit());
        if (isEndInDoubt || pool.lostWrites().isLearning() || pool.plan().isOffLimits(unit.unit())) {
            return false; // the history may not show every use of such an address
        }
        HistoryUpdates.Entry ended = transaction.history().firstAfter(pool, unit.unit(), at.begunMillis());
        HistoryRow entry = ended == null ? null : HistoryRow.decode(ended.value());
        return entry != null
                && entry.reason() == EndReason.RELEASED
                && at.isThisBng(entry.attachment())
                && (UserNames.areRelated(entry.holder().subscriber(), name)
                        || (transaction.rules().qualifiesAgreedAddresses() && isMac(name, entry.mac())));
    }

    private static boolean isMac(String name, byte[] mac) {
        return name.equalsIgnoreCase(HexFormat.ofDelimiter(":").formatHex(mac));
    }
}
