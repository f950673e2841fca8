package io.nexus.statemachine.allocator.sync;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.index.UnitBitmap;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.ListingMarks;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.command.ListingStep.Finding;
import io.nexus.statemachine.command.ListingStep.Verdict;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What Nexus knows of one address at the RADIUS BNG that has sent a listing. Lives for one step. */
final class AddressAtBng {
    final BatchTransaction transaction;
    final ListingStep step;
    final UnitState unit;
    final PoolState pool;
    /** The lease before this step, or the one that a suspect address remembers. */
    final @Nullable AllocationRow lease;
    /** The BNG's sessions, logins and mark in that lease, before this step. */
    final List<AccountingSession> entries;

    AddressAtBng(BatchTransaction transaction, ListingStep step, UnitState unit) {
        this.transaction = transaction;
        this.step = step;
        this.unit = unit;
        this.pool = unit.pool();
        this.lease = ListingMarks.leaseOf(unit);
        this.entries = lease == null
                ? List.of()
                : filter(lease.usage().sessions(), session -> session.bng().isCalled(step.label()));
    }

    /** Returns the earliest time at which the BNG may have begun the listing. */
    long begunMillis() {
        return Math.max(0, step.token().atMillis() - step.ageMillis());
    }

    boolean hasMark() {
        return any(entries, AccountingSession::isMark);
    }

    void removeMark() {
        if (hasMark()) {
            transaction.notes().marksEnded(pool, unit.unit(), Objects.requireNonNull(unit.currentRow()));
            new ListingMarks(transaction).remove(unit, entry -> entry.isMark() && entries.contains(entry));
        }
    }

    /** True if the gateway id of a lease means this BNG. */
    boolean isThisBng(Attachment attachment) {
        return attachment.gateway().equals(step.label()) || step.bng().isCalled(attachment.gateway());
    }

    /** True if an import has put a session of this BNG on the lease, and no report has identified it yet. */
    boolean hasImportedSession(AllocationRow row) {
        return isThisBng(row.attachment()) && row.usage().hasImportedSession();
    }

    /** True if the session has reported since any lost writes, and is not overdue. */
    boolean isOnTime(AccountingSession session) {
        return session.isReporting()
                && pool.lostWrites().followsRepair(session.seenAtMillis())
                && !isOverdue(session, transaction.clockMillis());
    }

    /** True after half of the session's lease time, which is 1.5 report intervals, without a report. */
    static boolean isOverdue(AccountingSession session, long atMillis) {
        return atMillis - session.seenAtMillis() > (session.expiresAtMillis() - session.seenAtMillis()) / 2;
    }

    Finding finding(Verdict verdict, List<AccountingSession> replaced) {
        LeaseUsage.Binding binding = lease == null ? null : lease.usage().binding();
        return new Finding(
                pool.plan().prefix(unit.unit()),
                verdict,
                lease == null ? "" : lease.holder().subscriber(),
                lease == null ? "" : lease.attachment().gateway(),
                lastId(entries),
                binding == null ? 0 : lineKey(binding.line()),
                any(entries, session -> session.timing().namesAddress()),
                lastId(replaced));
    }

    /** Leaves out the foreign sessions, which may be another tenant's. */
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
}
