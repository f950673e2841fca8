package io.nexus.statemachine.allocator.sync;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;
import static io.nexus.statemachine.rows.OptInRow.LOGIN_MILLIS_MAX;

import io.nexus.statemachine.allocator.index.UnitBitmap;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.HistoryUpdates;
import io.nexus.statemachine.allocator.state.ListingMarks;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.ReleasePolicy;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.command.ListingStep.Finding;
import io.nexus.statemachine.command.ListingStep.Verdict;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.ListingMark;
import io.nexus.statemachine.model.UserNames;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.OptInRow;
import io.nexus.statemachine.rows.Suspicion;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Compares one address with a RADIUS BNG's listing. A listed address gets a {@link ListingMark}, unless it is the listed user's
 * permanent allocation, or the BNG is opted in and the session reports on time. A missing one gets a probable end, unless its use may have begun after the listing. Lives for one step.
 */
final class ListedAddress {
    private final SyncHandler.Context context;
    private final BatchTransaction transaction;
    private final ListingMarks marks;
    private final ListingStep step;
    private final UnitState unit;
    private final PoolState pool;

    /** The earliest time at which the BNG may have begun the listing. */
    private final long asOfMillis;

    /** The lease before this step, or the one that a suspect address remembers. */
    private final @Nullable AllocationRow lease;

    /** The BNG's sessions, logins and mark in that lease. */
    private final List<AccountingSession> own;

    ListedAddress(SyncHandler.Context context, ListingStep step, UnitState unit) {
        this.context = context;
        this.transaction = context.transaction();
        this.marks = new ListingMarks(transaction);
        this.step = step;
        this.unit = unit;
        this.pool = unit.pool();
        this.asOfMillis = Math.max(0, step.token().atMillis() - step.ageMillis());
        this.lease = ListingMarks.leaseOf(unit);
        this.own = lease == null
                ? List.of()
                : filter(lease.usage().sessions(), session -> session.bng().isCalled(step.label()));
    }

    Finding finding(Verdict verdict) {
        LeaseUsage.Binding binding = lease == null ? null : lease.usage().binding();
        return new Finding(
                pool.plan().prefix(unit.unit()),
                verdict,
                lease == null ? "" : lease.holder().subscriber(),
                lease == null ? "" : lease.attachment().gateway(),
                lastId(own),
                binding == null ? 0 : lineKey(binding.line()),
                any(own, session -> session.timing().namesAddress()),
                lastId(replaced()));
    }

    /** A foreign session may be another tenant's. */
    private static String lastId(List<AccountingSession> sessions) {
        return sessions.stream()
                .filter(AccountingSession::isUser)
                .map(AccountingSession::id)
                .reduce("", (earlier, later) -> later);
    }

    /** Omits the attributes that a re-authentication may have changed in only one of the line's pools. */
    private static long lineKey(AccessLine line) {
        return UnitBitmap.mix(UnitBitmap.mix(line.mac()) + line.agentCircuit() + line.imsi()) | 1;
    }

    /* --------------- a listed address --------------- */

    Verdict compare(String name) {
        Verdict verdict = judgeListed(name);
        return verdict == Verdict.ONLY_BNG
                        && pool.waits().contains(unit.unit())
                        && transaction.rules().detailsListings()
                ? Verdict.ONLY_BNG_WAITING
                : verdict;
    }

    private Verdict judgeListed(String name) {
        if (unit.isAllocated() && isOfHolder(unit.row(), name)) {
            return transaction.rules().qualifiesAgreedAddresses() ? judgeHolders(unit.row()) : Verdict.AGREED;
        }
        if (hasStoppedSince(name)) {
            return Verdict.RECENT;
        }
        if (unit.isAllocated() && !pool.lostWrites().isUnverified(unit.row())) {
            return Verdict.CONFLICT;
        }
        return any(own, AccountingSession::isMark) || pool.widePrefixes().covers(unit.unit())
                ? Verdict.PROTECTED
                : Verdict.ONLY_BNG;
    }

    private Verdict judgeHolders(AllocationRow row) {
        if (any(row.usage().sessions(), session -> session.reportsFromOtherLine() && isOnTime(session))) {
            return Verdict.CONFLICT;
        }
        return pool.lostWrites().isLearning() && pool.lostWrites().followsRepair(row.allocatedAtMillis())
                ? Verdict.AGREED_AFTER_LOSS
                : Verdict.AGREED;
    }

    Verdict protect(String name) {
        Verdict verdict = judgeListed(name);
        boolean isOfHolder = lease != null
                && isOfHolder(lease, name)
                && !pool.lostWrites().isUnverified(lease)
                && (unit.isAllocated() || lease.usage().binding() != null);
        boolean isKept = unit.isAllocated()
                ? isOfHolder && (unit.row().type() == AllocType.PERMANENT || needsNoMark(verdict))
                : pool.widePrefixes().covers(unit.unit());
        transaction
                .waits()
                .onListed(unit, name, name.isEmpty() || (lease != null && isOfHolder(lease, name)), asOfMillis);
        if (verdict != Verdict.RECENT && !isKept) {
            long now = transaction.clockMillis();
            long millis = Math.max(transaction.guard().silenceMillis(), ListingMarks.leaseMillis(pool));
            boolean wasInDoubt =
                    own.stream().map(ListingMark::decode).anyMatch(mark -> mark != null && !mark.isOfHolder());
            removeOwnMark();
            marks.add(unit, new ListingMark(step.bng(), isOfHolder && !wasInDoubt, now, now + millis), name);
        }
        return verdict;
    }

    /** If the reports of an opted-in BNG stop, its next table still comes in time to protect the address. */
    private boolean needsNoMark(Verdict verdict) {
        return pool.optedIn().get(step.label()) != null
                && verdict != Verdict.CONFLICT
                && any(own, session -> session.isUser() && isOnTime(session))
                && !any(own, AccountingSession::isMark);
    }

    private void removeOwnMark() {
        if (any(own, AccountingSession::isMark)) {
            transaction.notes().marksEnded(pool, unit.unit(), Objects.requireNonNull(unit.currentRow()));
            marks.remove(unit, entry -> entry.isMark() && own.contains(entry));
        }
    }

    private boolean isOfHolder(AllocationRow row, String name) {
        String gateway = row.attachment().gateway();
        boolean isAtBng = row.usage().latestUser() == null
                ? gateway.isEmpty() || isAttached(row)
                : any(own, session -> session.isUser() && !session.isMark());
        return isAtBng
                && (UserNames.areRelated(row.holder().subscriber(), name)
                        || isMac(name, row.mac())
                        || any(
                                own,
                                session -> session.isUser()
                                        && UserNames.areRelated(
                                                session.timing().names().userName(), name)));
    }

    private boolean isAttached(AllocationRow row) {
        return isBng(row.attachment().gateway());
    }

    private boolean isBng(String gateway) {
        return gateway.equals(step.label()) || step.bng().isCalled(gateway);
    }

    /** True if a Stop has proved the end of the listed session since the listing began. */
    private boolean hasStoppedSince(String name) {
        if ((unit.suspicion() != null && !pool.holds().isStopped(unit.unit()))
                || pool.lostWrites().isLearning()
                || pool.plan().isOffLimits(unit.unit())) {
            return false;
        }
        HistoryUpdates.Entry ended = transaction.history().firstAfter(pool, unit.unit(), asOfMillis);
        HistoryRow entry = ended == null ? null : HistoryRow.decode(ended.value());
        return entry != null
                && entry.reason() == EndReason.RELEASED
                && isBng(entry.attachment().gateway())
                && (UserNames.areRelated(entry.holder().subscriber(), name)
                        || (transaction.rules().qualifiesAgreedAddresses() && isMac(name, entry.mac())));
    }

    private static boolean isMac(String name, byte[] mac) {
        return name.equalsIgnoreCase(HexFormat.ofDelimiter(":").formatHex(mac));
    }

    private boolean isOnTime(AccountingSession session) {
        return session.isReporting()
                && pool.lostWrites().followsRepair(session.seenAtMillis())
                && !isOverdue(session, transaction.clockMillis());
    }

    /** Half of a session's lease time is 1.5 report intervals. */
    private static boolean isOverdue(AccountingSession session, long atMillis) {
        return atMillis - session.seenAtMillis() > (session.expiresAtMillis() - session.seenAtMillis()) / 2;
    }

    /**
     * A BNG has one line on an address. A session has thus probably ended if an unrelated one reports that address there, and it
     * is overdue or its line has redialled.
     */
    private List<AccountingSession> replaced() {
        List<AccountingSession> naming = filter(
                own,
                session -> unit.isAllocated()
                        && session.isReporting()
                        && session.timing().namesAddress()
                        && (!session.isUser() || session.related().isEmpty()));
        return filter(
                naming,
                session -> session.isUser()
                        && any(
                                naming,
                                later -> isOnTime(later)
                                        && (isOverdue(session, Math.min(asOfMillis, later.seenAtMillis()))
                                                || isRedial(later, session))));
    }

    /** True if the later session logged in between the earlier one's last report and the listing, and nothing shows a second device. */
    private boolean isRedial(AccountingSession later, AccountingSession earlier) {
        return earlier.timing().isSuperseded()
                && !earlier.timing().hasTwin()
                && !earlier.isDisplaced()
                && !pool.lostWrites().isUnverified(unit.row())
                && earlier.seenAtMillis() < later.loginAtMillis()
                && later.loginAtMillis() < asOfMillis;
    }

    Verdict endReplaced() {
        List<AccountingSession> replaced = replaced();
        if (replaced.isEmpty()) {
            return Verdict.RECENT;
        }
        if (any(replaced, session -> !isOverdue(session, asOfMillis))) {
            doubtForOneLeaseTime();
        }
        endSessions(replaced);
        return Verdict.ENDED;
    }

    /** Makes the lease's last Stop leave the address suspect. A doubt lasts for the silence limit, so this one is backdated. */
    private void doubtForOneLeaseTime() {
        LeaseUsage usage = unit.row().usage();
        long since = transaction.clockMillis()
                - Math.max(0, transaction.guard().silenceMillis() - ListingMarks.leaseMillis(pool));
        LeaseUsage inDoubt = usage.inDoubtSince(Math.max(since, usage.doubtSinceMillis()));
        transaction.replace(unit, unit.row().withUsage(inDoubt, transaction.incarnation(), transaction.seq()));
    }

    /* --------------- an address that the listing lacks --------------- */

    boolean hasReportedSince(long millis) {
        return any(own, session -> session.isReporting() && session.seenAtMillis() >= millis);
    }

    boolean mayBeUsedByBng() {
        if (lease == null) {
            return false;
        }
        if (unit.isAllocated()) {
            return !own.isEmpty() || (isAttached(lease) && lease.usage().hasImportedSession() && mayEnd(lease));
        }
        return any(own, AccountingSession::isMark) || hasInferredEndAtBng();
    }

    private boolean hasInferredEndAtBng() {
        Suspicion suspicion = Objects.requireNonNull(unit.suspicion());
        return !suspicion.cause().isProbable()
                && suspicion.bng().isCalled(step.label())
                && suspicion.lease().claims().all().isEmpty()
                && !any(suspicion.lease().usage().sessions(), session -> !own.contains(session) && !session.isMark());
    }

    /** Most addresses of a regular table are unchanged. Saying so in the scan spares them two further reads. */
    Verdict judgeScanned() {
        Verdict verdict = judgeMissing();
        if (verdict != Verdict.ON_TIME || !transaction.rules().detailsListings()) {
            return verdict;
        }
        OptInRow optIn = pool.optedIn().get(step.label());
        boolean isUnchanged = optIn != null
                && optIn.usesPool()
                && !pool.lostWrites().isLearning()
                && !pool.lostWrites().isUnverified(unit.row())
                && !pool.waits().contains(unit.unit())
                && judgeListed(unit.row().holder().subscriber()) == Verdict.AGREED
                && needsNoMark(Verdict.AGREED)
                && replaced().isEmpty();
        return isUnchanged ? Verdict.ON_TIME_UNCHANGED : verdict;
    }

    private Verdict judgeMissing() {
        AllocationRow row = Objects.requireNonNull(lease);
        if (unit.isAllocated()
                && any(
                        own,
                        session -> session.seenAtMillis() > step.token().atMillis()
                                && session.timing().hasUpdated()
                                && session.timing().namesAddress()
                                && session.loginAtMillis() != 0
                                && session.loginAtMillis() + LOGIN_MILLIS_MAX < asOfMillis)) {
            return Verdict.REPORTED_SINCE;
        }
        if (step.token().precedes(row.incarnation(), row.seq())
                || (own.isEmpty() && row.renewedAtMillis() >= asOfMillis)
                || any(own, this::mayFollowListing)) {
            return Verdict.RECENT;
        }
        return unit.isAllocated() && any(own, this::isOnTime) ? Verdict.ON_TIME : Verdict.OVERDUE;
    }

    /** A Start without the address may precede the address negotiation, so its login counts as under way. */
    private boolean mayFollowListing(AccountingSession session) {
        long loginEnd = session.timing().namesAddress() || session.loginAtMillis() == 0
                ? 0
                : session.loginAtMillis() + LOGIN_MILLIS_MAX;
        return Math.max(session.seenAtMillis(), loginEnd)
                        + transaction.guard().clockSteps().skippedSince(session.seenAtMillis())
                >= asOfMillis;
    }

    Verdict endMissing() {
        if (!mayBeUsedByBng()) {
            return Verdict.ENDED;
        }
        Verdict verdict = judgeMissing();
        if (verdict != Verdict.ON_TIME && verdict != Verdict.OVERDUE) {
            return verdict;
        }
        removeOwnMark();
        if (step.action() == ListingStep.Action.END_MARKS && !hasOnlyMarks()) {
            return Verdict.RECENT;
        }
        if (unit.isAllocated()) {
            endSessions(own);
        } else if (hasInferredEndAtBng()
                || Objects.requireNonNull(unit.suspicion()).cause().isProbable()) {
            long elapsed = Math.max(
                    0,
                    transaction.clockMillis()
                            - Objects.requireNonNull(unit.former()).endedAtMillis());
            transaction
                    .suspects()
                    .update(
                            unit,
                            before -> before.isOfClaims()
                                    ? before
                                    : before.isFromUnprovenStop()
                                            ? before.lasting(elapsed + ListingMarks.leaseMillis(pool))
                                            : transaction
                                                    .withholdings()
                                                    .afterTable(
                                                            unit,
                                                            probableEnd(
                                                                    before.lease(), elapsed, before.hasStrictHold())));
        }
        return Verdict.ENDED;
    }

    /** True if only a listing has shown the BNG's use of the address. */
    private boolean hasOnlyMarks() {
        return !own.isEmpty()
                && own.stream().allMatch(AccountingSession::isMark)
                && !Objects.requireNonNull(lease).usage().hasImportedSession();
    }

    /** The suspect address remembers the sessions, so that a report can resume the lease, and keeps the marks of other BNGs. */
    private void endSessions(List<AccountingSession> ended) {
        AllocationRow row = unit.row();
        boolean isOfBng = any(ended, session -> session.state() != AccountingSession.State.FOREIGN && !session.isMark())
                || (isAttached(row) && row.usage().hasImportedSession());
        marks.remove(unit, ended::contains);
        if (isOfBng && mayEnd(row) && unit.row().usage().latestUser() == null) {
            context.deduplicator().rememberEnd(unit, transaction.clockMillis());
            boolean hasStrictHold = ReleasePolicy.isKept(pool.terms(), row)
                    && !pool.lostWrites().isUnverified(row);
            transaction.suspects().end(unit, EndReason.EXPIRED, probableEnd(row, 0, hasStrictHold));
        }
    }

    /** A permanent allocation stays, and so does a lease that a BNG keeps on the API. */
    private static boolean mayEnd(AllocationRow row) {
        LeaseUsage.Binding binding = row.usage().binding();
        return row.type() != AllocType.PERMANENT
                && !row.claims().has(Claim::mayContinue)
                && (binding == null || binding.isAt(row.attachment().gateway()));
    }

    private Suspicion probableEnd(AllocationRow row, long elapsedMillis, boolean hasStrictHold) {
        return new Suspicion(
                Suspicion.Cause.UNLISTED,
                step.bng(),
                row,
                elapsedMillis + ListingMarks.leaseMillis(pool),
                0,
                hasStrictHold,
                0);
    }
}
