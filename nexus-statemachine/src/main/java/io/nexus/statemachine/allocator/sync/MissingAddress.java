package io.nexus.statemachine.allocator.sync;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.rows.OptInRow.LOGIN_MILLIS_MAX;

import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.command.ListingStep.Verdict;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.Suspicion;
import java.util.Objects;

/** Judges an address that a complete listing lacks, and ends the BNG's use of it unless that use may be newer than the listing. */
record MissingAddress(AddressAtBng at) {
    /** True if the lease has an entry of the BNG, or if the address is suspect because the BNG may still use it. */
    boolean mayBeUsedByBng() {
        AllocationRow lease = at.lease;
        if (lease == null) {
            return false;
        }
        if (at.unit.isAllocated()) {
            return !at.entries.isEmpty() || (at.hasImportedSession(lease) && ProbableEnds.mayEnd(lease));
        }
        return at.hasMark() || hasInferredEndAtBng();
    }

    /** True if the address is suspect only because Nexus has inferred the end of a session at this BNG. */
    private boolean hasInferredEndAtBng() {
        Suspicion suspicion = Objects.requireNonNull(at.unit.suspicion());
        return !suspicion.cause().isProbable()
                && suspicion.bng().isCalled(at.step.label())
                && suspicion.lease().claims().all().isEmpty()
                && all(
                        suspicion.lease().usage().sessions(),
                        session -> at.entries.contains(session) || session.isMark());
    }

    /**
     * Returns REPORTED_SINCE or RECENT if the use may go on although the listing lacks it. ON_TIME and OVERDUE both let {@link #end} end
     * the use, and say only whether one of the BNG's sessions still seemed to report on time.
     */
    Verdict judge() {
        AllocationRow lease = Objects.requireNonNull(at.lease);
        if (at.unit.isAllocated() && any(at.entries, this::contradictsListing)) {
            return Verdict.REPORTED_SINCE;
        }
        boolean hasChangedSinceToken = at.step.token().precedes(lease.incarnation(), lease.seq());
        boolean isImportedSince = at.entries.isEmpty() && lease.renewedAtMillis() >= at.begunMillis();
        if (hasChangedSinceToken || isImportedSince || any(at.entries, this::mayFollowListing)) {
            return Verdict.RECENT;
        }
        return at.unit.isAllocated() && any(at.entries, at::isOnTime) ? Verdict.ON_TIME : Verdict.OVERDUE;
    }

    /** True if the session was up before the listing began and has reported the address after it, so that the listing is incomplete. */
    private boolean contradictsListing(AccountingSession session) {
        return session.seenAtMillis() > at.step.token().atMillis()
                && session.timing().hasUpdated()
                && session.timing().namesAddress()
                && session.loginAtMillis() != 0
                && session.loginAtMillis() + LOGIN_MILLIS_MAX < at.begunMillis();
    }

    /**
     * True if the entry was written, or its login may have been under way, after the listing began. A Start without the address may
     * precede the address negotiation, so it does not end the login. The time that a clock step has skipped may never have passed.
     */
    private boolean mayFollowListing(AccountingSession entry) {
        long loginEnd = entry.timing().namesAddress() || entry.loginAtMillis() == 0
                ? 0
                : entry.loginAtMillis() + LOGIN_MILLIS_MAX;
        long skipped = at.transaction.guard().clockSteps().skippedSince(entry.seenAtMillis());
        return Math.max(entry.seenAtMillis(), loginEnd) + skipped >= at.begunMillis();
    }

    /** Applies END_MISSING or END_MARKS. */
    Verdict end(ProbableEnds ends) {
        if (!mayBeUsedByBng()) {
            return Verdict.ENDED; // nothing is left to end, as after a duplicate of this step
        }
        Verdict verdict = judge();
        if (verdict == Verdict.REPORTED_SINCE || verdict == Verdict.RECENT) {
            return verdict;
        }
        at.removeMark();
        if (at.step.action() == ListingStep.Action.END_MARKS && !hasOnlyMarks()) {
            return Verdict.RECENT; // the sessions may be those of another router with this label
        }
        if (at.unit.isAllocated()) {
            ends.endSessions(at.entries);
        } else if (hasInferredEndAtBng()
                || Objects.requireNonNull(at.unit.suspicion()).cause().isProbable()) {
            ends.limitSuspicion(); // the end was inferred at this BNG, or was probable already, as after an earlier
            // listing
        }
        return Verdict.ENDED;
    }

    /** True if only a listing has shown the BNG's use of the address. */
    private boolean hasOnlyMarks() {
        return at.hasMark()
                && all(at.entries, AccountingSession::isMark)
                && !Objects.requireNonNull(at.lease).usage().hasImportedSession();
    }
}
