package io.nexus.statemachine.allocator.radius;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.Arrays;

/**
 * Decides which MAC address and circuit a lease shows, and thus which device the history names. From feature level 3 on, they
 * follow the access line to which the lease is bound. For example, two lines of one user name may use a static address in
 * turns without the lease ending. Pure.
 */
final class LeaseDevice {
    private LeaseDevice() {}

    /** Returns the lease's MAC address under its new usage. The lease keeps one for which its address is reserved. */
    static byte[] macAfter(UnitState lease, LeaseUsage next) {
        AllocationRow row = lease.row();
        AccessLine before = lineOf(row.usage());
        AccessLine line = lineOf(next);
        boolean followsLine = line.mac() == 0
                ? before.mac() != 0 && before.isContradictedBy(line)
                : row.mac().length > 0 || before.isContradictedBy(line);
        if (!followsLine || hasSecondLineOnline(next)) {
            return row.mac();
        }
        return lease.isReservedForItsMac() ? row.mac() : line.macOctets();
    }

    /** True if the lease shows another MAC address than its line has. */
    static boolean showsOtherDevice(AllocationRow lease) {
        AccessLine line = lineOf(lease.usage());
        return line.mac() != 0 && lease.mac().length > 0 && !Arrays.equals(lease.mac(), line.macOctets());
    }

    /**
     * True if another line's login has left its circuit in the attachment: the report returns the lease to a displaced line, or
     * is the first since a rollback did. Later reports do not count, because a line's sessions may differ in NAS-Port-Id.
     */
    static boolean showsOtherCircuit(AllocationRow lease, LeaseUsage next, SessionReport report) {
        LeaseUsage before = lease.usage();
        boolean returns = before.hasDisplacedSession() && !lineOf(before).equals(lineOf(next));
        boolean hasReturned = !before.sessions().isEmpty()
                && all(
                        before.sessions(),
                        session -> session.isPending() && session.loginAtMillis() < lease.attachedAtMillis());
        return (returns || hasReturned)
                && lease.attachment().gateway().equals(report.attachment().gateway())
                && !hasSecondLineOnline(next);
    }

    /** Two lines that report in turns would move the lease each time. {@link ReportedUseRecorder} names the second. */
    private static boolean hasSecondLineOnline(LeaseUsage usage) {
        return any(
                usage.sessions(), session -> session.isDisplaced() && session.state() == AccountingSession.State.OPEN);
    }

    private static AccessLine lineOf(LeaseUsage usage) {
        LeaseUsage.Binding binding = usage.binding();
        return binding == null ? AccessLine.UNKNOWN : binding.line();
    }
}
