package io.nexus.statemachine.allocator.radius;

import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.ClockSteps;
import io.nexus.statemachine.allocator.state.HistoryNotes;
import io.nexus.statemachine.allocator.state.HistoryUpdates;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.UserNames;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.Doubt;
import io.nexus.statemachine.rows.HistoryNoteRow;
import io.nexus.statemachine.rows.HistoryNoteRow.Session;
import io.nexus.statemachine.rows.HistoryRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Adds to the history the time in which a session reported an address without having its lease. Needs feature level 3. Lives
 * for one address of one report.
 *
 * <pre>
 * Report at 12:00, Acct-Session-Time 1 h   The line's leases   Recorded
 * any                                      since 11:00         nothing
 * Interim-Update                           since 12:00         11:00 to 12:00
 * Interim-Update                           none (a conflict)   11:00 to a lease time after 12:00; then suspect
 * Stop                                     none                11:00 to 12:00
 * Stop                                     11:00 to 11:20      11:20 to 12:00
 * </pre>
 */
final class ReportedUseRecorder {
    /** RADIUS counts whole seconds, so a gap beside a lease has to be longer than this. */
    private static final long ROUNDING_MILLIS = 2_000;

    /** If Event-Timestamp is this much older than Acct-Delay-Time says, the packet is replayed or the BNG's clock is wrong. */
    private static final long SKEW_MILLIS_MAX = 30_000;

    private final BatchTransaction transaction;
    private final UnitState unit;
    private final SessionReport report;
    private final ReportTiming timing;
    private final long leaseMillis;
    private final boolean isStop;
    private final PoolReport input;

    /** The holder of a shared lease that the report has matched. Its name counts as the report's, which may be rewritten. */
    private @Nullable Identity sharedHolder;

    private record Period(long from, long to) {}

    /** @param unit the reported unit, after the report has been applied */
    ReportedUseRecorder(PoolReport input, UnitState unit) {
        SessionCommand.Report command = input.command;
        this.input = input;
        this.transaction = input.transaction;
        this.unit = unit;
        this.report = command.report();
        this.timing = Objects.requireNonNull(report.timing());
        this.leaseMillis = TimeUnit.SECONDS.toMillis(command.leaseSeconds());
        this.isStop = report.is(SessionReport.Flag.STOP);
    }

    /** Handles a report that has matched the lease, given as it was before. The usual report reads no row here. */
    void onOwnLease(AllocationRow lease) {
        long since = lease.attachedAtMillis();
        boolean isRecorded = since <= beganMillis() + ROUNDING_MILLIS
                || any(
                        lease.usage().sessions(),
                        session -> session.state() == AccountingSession.State.OPEN
                                && session.seenAtMillis() >= since
                                && session.id().equals(report.sessionId()));
        boolean hasTwin =
                any(lease.usage().sessions(), session -> session.timing().hasTwin());
        if (hasTwin || lease.usage().hasDisplacedSession() || LeaseDevice.showsOtherDevice(lease)) {
            sharedHolder = hasTwin ? null : lease.holder(); // twins may differ in nothing but their names
            record(null); // several lines share the lease, and its entry names only one
        } else if (!isRecorded || wasForeign(lease)) {
            record(lease.holder());
        }
    }

    /** True if the session has an open period to end, as a link of a bundle has whose Start came before the first link's. */
    private boolean wasForeign(AllocationRow lease) {
        return any(
                lease.usage().sessions(),
                session -> session.state() == AccountingSession.State.FOREIGN
                        && session.id().equals(report.sessionId()));
    }

    /** @param holder the identity under which the session has the lease; null if it has none */
    void record(@Nullable Identity holder) {
        long now = transaction.clockMillis();
        long sent = holder == null || isStop ? sentMillis() : now; // a delayed report's lease begins only now
        long began = beganMillis();
        long skew =
                sentMillis() - timing.latestMillis(now, 0) > SKEW_MILLIS_MAX ? sentMillis() - timing.eventMillis() : 0;
        boolean wasOpen = false;
        List<Period> known = new ArrayList<>();
        for (var note : transaction
                .notes()
                .sessionsSince(unit.pool(), unit.unit(), began - skew)
                .entrySet()) {
            Session session = note.getValue();
            if (!session.id().equals(report.sessionId()) || !isOfLine(session.entry(), holder)) {
                continue;
            }
            if (!session.isOpen()) {
                known.add(new Period(session.fromMillis(), session.toMillis()));
            } else if (began <= deadlineMillis(session) && session.fromMillis() <= sent + ROUNDING_MILLIS) {
                wasOpen = true;
                began = Math.min(began, session.fromMillis());
                sent = Math.max(sent, Math.min(now, session.toMillis() - leaseMillis)); // reports may be out of order
                transaction.notes().delete(unit.pool(), unit.unit(), note.getKey());
            }
        }
        addLeases(began - skew, holder, known);
        known.sort(Comparator.comparingLong(Period::from));
        Period use = uncovered(began, sent, known);
        boolean isReplayed =
                (isStop && input.hasStopped) || (skew > 0 && uncovered(began - skew, sent - skew, known) == null);
        // The entry of a shared lease may name the other line by now.
        boolean mayGoOnUnlisted = input.rules.warnsOfUnlistedUse()
                && !isStop
                && unit.isAllocated()
                && unit.row().usage().hasDisplacedSession();
        if (use != null && (wasOpen || !isReplayed || mayGoOnUnlisted)) {
            boolean continues = use.to < sent || (!isStop && any(known, period -> period.to > now));
            write(use, continues ? EndReason.MOVED : isStop ? EndReason.RELEASED : EndReason.EXPIRED, skew, holder);
        }
    }

    /**
     * Returns the end of an open period plus the {@link ClockSteps} since its last report. Acct-Session-Time does not count a
     * step, so the session would otherwise look like a later one with the same id.
     */
    private long deadlineMillis(Session open) {
        return open.toMillis() + transaction.guard().clockSteps().skippedSince(open.toMillis() - leaseMillis);
    }

    private long sentMillis() {
        return Math.max(0, transaction.clockMillis() - timing.ageMillis());
    }

    private long beganMillis() {
        return isStop || timing.isUpdate() ? Math.min(report.beganAtMillis(), sentMillis()) : sentMillis();
    }

    /** Adds the periods since this time in which the line had the lease. */
    private void addLeases(long sinceMillis, @Nullable Identity holder, List<Period> known) {
        HistoryUpdates.Entry entry =
                transaction.history().firstAfter(unit.pool(), unit.unit(), Math.max(0, sinceMillis));
        for (int read = 0; entry != null && read < HistoryNotes.READ_MAX; read++) {
            if (isOfLine(HistoryRow.decode(entry.value()), holder)) {
                known.add(new Period(entry.beganMillis(), entry.endedMillis()));
            }
            entry = transaction.history().firstAfter(unit.pool(), unit.unit(), entry.endedMillis());
        }
        if (unit.currentRow() instanceof AllocationRow lease
                && (holder != null || isOfLine(HistoryRow.of(lease, EndReason.MOVED, Long.MAX_VALUE), null))) {
            known.add(new Period(lease.attachedAtMillis(), Long.MAX_VALUE));
        }
    }

    /** True if the entry names the reporting line. The session's own lease may have been at another BNG. */
    private boolean isOfLine(HistoryRow entry, @Nullable Identity holder) {
        byte[] mac = report.line().macOctets();
        Attachment at = entry.attachment();
        String circuit = report.attachment().circuit();
        boolean isAtBng = at.mayBeAt(report.attachment().gateway());
        boolean isOnCircuit =
                at.circuit().isEmpty() || circuit.isEmpty() || at.circuit().equals(circuit);
        boolean isDevice = mac.length == 0 || entry.mac().length == 0 || Arrays.equals(mac, entry.mac());
        boolean hasName = entry.holder().equals(sharedHolder)
                || UserNames.areRelated(entry.holder().subscriber(), AddressReclaimer.name(report));
        return isDevice
                && (entry.holder().equals(holder) ? isOnCircuit || !isAtBng : isOnCircuit && isAtBng && hasName);
    }

    /** Cuts the known periods off both ends of the session. Returns null if nothing remains. */
    private @Nullable Period uncovered(long began, long sent, List<Period> known) {
        long from = began;
        long to = sent;
        for (Period period : known) {
            from = period.from - ROUNDING_MILLIS <= from ? Math.max(from, period.to) : from;
        }
        for (int i = known.size() - 1; i >= 0; i--) {
            to = known.get(i).to >= to ? Math.min(to, known.get(i).from) : to;
        }
        long shortest = from > began || to < sent ? ROUNDING_MILLIS + 1 : isStop ? 1 : 0;
        return to - from < shortest ? null : new Period(from, to);
    }

    private void write(Period use, EndReason reason, long skew, @Nullable Identity holder) {
        long to = use.to;
        List<Doubt> doubts = new ArrayList<>();
        if (skew > 0) {
            doubts.add(new Doubt(Doubt.Kind.MISDATED, Math.max(0, use.from - skew), to));
        }
        if (reason == EndReason.EXPIRED) {
            to += leaseMillis;
            long silenceMillis = transaction.guard().silenceMillis();
            doubts.add(new Doubt(Doubt.Kind.SUSPECT, to, to + silenceMillis));
        } else if (reason == EndReason.RELEASED
                && input.rules.mayBeSubSession()
                && !unit.isAllocated()
                && input.mayBeForgotten(unit)) {
            doubts.add(new Doubt(Doubt.Kind.SUSPECT, to, to + leaseMillis)); // the forgotten parent may still be up
        }
        if (use.from < to) {
            Identity user = holder == null ? Identity.of(AddressReclaimer.name(report)) : holder;
            HistoryRow entry = new HistoryRow(
                    reason, AllocType.SESSION, user, report.line().macOctets(), report.attachment(), to - use.from);
            transaction
                    .notes()
                    .add(
                            unit.pool(),
                            unit.unit(),
                            new HistoryNoteRow(doubts, new Session(report.sessionId(), entry, to)));
        }
    }

    /** Ends the open period of a session that has taken the lease over, because the lease's entry continues it. */
    static void onHandOver(BatchTransaction transaction, UnitState lease, SessionReport heir) {
        long now = transaction.clockMillis();
        HistoryNotes notes = transaction.notes();
        notes.sessionsSince(lease.pool(), lease.unit(), now).forEach((key, session) -> {
            HistoryRow open = session.entry();
            if (session.isOpen()
                    && session.id().equals(heir.sessionId())
                    && open.holder().subscriber().equals(AddressReclaimer.name(heir))) {
                long millis = Math.max(1, now - session.fromMillis());
                HistoryRow ended = new HistoryRow(
                        EndReason.MOVED, open.type(), open.holder(), open.mac(), open.attachment(), millis);
                notes.delete(lease.pool(), lease.unit(), key);
                notes.add(
                        lease.pool(),
                        lease.unit(),
                        new HistoryNoteRow(List.of(), new Session(session.id(), ended, now)));
            }
        });
    }
}
