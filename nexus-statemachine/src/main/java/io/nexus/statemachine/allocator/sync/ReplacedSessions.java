package io.nexus.statemachine.allocator.sync;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.ListingMarks;
import io.nexus.statemachine.command.ListingStep.Verdict;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.LeaseUsage;
import java.util.List;

/**
 * Finds the sessions on a listed address that a later session has replaced. A BNG has one line on an address, so a session has probably
 * ended if an unrelated one reports that address there on time, and it is itself overdue or its line has redialled.
 */
record ReplacedSessions(AddressAtBng at) {
    List<AccountingSession> find() {
        if (!at.unit.isAllocated()) {
            return List.of();
        }
        List<AccountingSession> rivals = filter(
                at.entries,
                session -> session.isReporting() && session.timing().namesAddress() && !isPartOfAnother(session));
        return filter(rivals, earlier -> earlier.isUser() && any(rivals, later -> replaces(later, earlier)));
    }

    /** A child session or a link of a bundle shares its address by design. */
    private static boolean isPartOfAnother(AccountingSession session) {
        return session.isUser() && !session.related().isEmpty();
    }

    private boolean replaces(AccountingSession later, AccountingSession earlier) {
        return at.isOnTime(later)
                && (AddressAtBng.isOverdue(earlier, Math.min(at.begunMillis(), later.seenAtMillis()))
                        || isRedial(later, earlier));
    }

    /** True if the later session logged in between the earlier one's last report and the listing, and nothing shows a second device. */
    private boolean isRedial(AccountingSession later, AccountingSession earlier) {
        return earlier.timing().isSuperseded()
                && !earlier.timing().hasTwin()
                && !earlier.isDisplaced()
                && !at.pool.lostWrites().isUnverified(at.unit.row())
                && earlier.seenAtMillis() < later.loginAtMillis()
                && later.loginAtMillis() < at.begunMillis();
    }

    /** Applies END_REPLACED. Returns RECENT, and changes nothing, if no session is replaced now, as after a duplicate of this step. */
    Verdict end(ProbableEnds ends) {
        List<AccountingSession> replaced = find();
        if (replaced.isEmpty()) {
            return Verdict.RECENT;
        }
        if (any(replaced, session -> !AddressAtBng.isOverdue(session, at.begunMillis()))) {
            doubtForOneLeaseTime(); // only the redial speaks against that session, so it may still report
        }
        ends.endSessions(replaced);
        return Verdict.ENDED;
    }

    /** Makes the lease's last Stop leave the address suspect. A doubt lasts for the silence limit, so this one is backdated. */
    private void doubtForOneLeaseTime() {
        BatchTransaction transaction = at.transaction;
        LeaseUsage usage = at.unit.row().usage();
        long since = transaction.clockMillis()
                - Math.max(0, transaction.guard().silenceMillis() - ListingMarks.leaseMillis(at.pool));
        LeaseUsage inDoubt = usage.inDoubtSince(Math.max(since, usage.doubtSinceMillis()));
        transaction.replace(at.unit, at.unit.row().withUsage(inDoubt, transaction.incarnation(), transaction.seq()));
    }
}
