package io.nexus.statemachine.allocator.sync;

import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.statemachine.allocator.state.CommandDeduplicator;
import io.nexus.statemachine.allocator.state.ListingMarks;
import io.nexus.statemachine.allocator.state.ReleasePolicy;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.Suspicion;
import java.util.List;
import java.util.Objects;

/** Writes the end of a use that a listing has disproved. A listing may be wrong, so the address then stays suspect for a lease time. */
record ProbableEnds(AddressAtBng at, CommandDeduplicator deduplicator) {
    /** A permanent allocation stays, and so does a lease that a BNG keeps on the API. */
    static boolean mayEnd(AllocationRow row) {
        LeaseUsage.Binding binding = row.usage().binding();
        return row.type() != AllocType.PERMANENT
                && !row.claims().has(Claim::mayContinue)
                && (binding == null || binding.isAt(row.attachment().gateway()));
    }

    /**
     * Removes these entries, and ends the lease if they included the holder's last session. The suspect address remembers the sessions,
     * so that a report can resume the lease, and keeps the marks of other BNGs. A mark is no session of the holder, so removing one
     * does not end the lease, and one that remains does not keep it.
     */
    void endSessions(List<AccountingSession> ended) {
        AllocationRow row = at.unit.row();
        boolean endsHoldersUse = at.hasImportedSession(row)
                || any(ended, session -> session.state() != AccountingSession.State.FOREIGN && !session.isMark());
        new ListingMarks(at.transaction).remove(at.unit, ended::contains);
        boolean holderHasSession = at.unit.row().usage().latestUser() != null;
        if (endsHoldersUse && mayEnd(row) && !holderHasSession) {
            deduplicator.rememberEnd(at.unit, at.transaction.clockMillis());
            boolean hasStrictHold = ReleasePolicy.isKept(at.pool.terms(), row)
                    && !at.pool.lostWrites().isUnverified(row);
            at.transaction
                    .suspects()
                    .end(at.unit, EndReason.EXPIRED, unlisted(row, ListingMarks.leaseMillis(at.pool), hasStrictHold));
        }
    }

    /**
     * Lets an address that is already suspect stay so for one lease time from now. Unless a Stop without proof made it suspect, its cause
     * becomes UNLISTED, and {@code afterTable} cuts the time for which it is withheld from other user names to 1.5 report intervals at
     * most. A strict hold, which promises the address to its last holder for the hold time, stays.
     */
    void limitSuspicion() {
        long elapsed = Math.max(
                0,
                at.transaction.clockMillis()
                        - Objects.requireNonNull(at.unit.former()).endedAtMillis());
        long millis = elapsed + ListingMarks.leaseMillis(at.pool);
        at.transaction.suspects().update(at.unit, before -> {
            if (before.isOfClaims()) {
                return before; // a listing says nothing about the BNGs on the API
            }
            return before.isFromUnprovenStop()
                    ? before.lasting(millis)
                    : at.transaction
                            .withholdings()
                            .afterTable(at.unit, unlisted(before.lease(), millis, before.hasStrictHold()));
        });
    }

    private Suspicion unlisted(AllocationRow row, long millis, boolean hasStrictHold) {
        return new Suspicion(Suspicion.Cause.UNLISTED, at.step.bng(), row, millis, 0, hasStrictHold, 0);
    }
}
