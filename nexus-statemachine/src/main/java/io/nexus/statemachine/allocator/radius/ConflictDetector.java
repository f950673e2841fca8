package io.nexus.statemachine.allocator.radius;

import io.nexus.statemachine.allocator.session.DisplacedSessions;
import io.nexus.statemachine.allocator.session.SessionList;
import io.nexus.statemachine.allocator.session.SessionTimer;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.AddressConflict;
import io.nexus.statemachine.model.AddressConflict.Party;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds out from a report that two lines use one address. Lives for one command. */
final class ConflictDetector {
    private static final Comparator<AccountingSession> LOGIN_ORDER =
            Comparator.comparingLong(AccountingSession::loginAtMillis).thenComparing(AccountingSession::id);

    private final SessionReport report;
    private final SessionTimer timer;
    private final long nowMillis;
    private final List<AddressConflict> conflicts = new ArrayList<>();

    ConflictDetector(PoolReport input) {
        this.report = input.command.report();
        this.timer = input.timer;
        this.nowMillis = input.transaction.clockMillis();
    }

    List<AddressConflict> found() {
        return conflicts;
    }

    /** Looks for a second line among the sessions of the reporting session's own lease. */
    void check(UnitState lease, SessionList sessions, AccountingSession session, @Nullable AccountingSession previous) {
        if (!detectDisplacedLine(lease, sessions) && previous != null && !detectSecondBng(lease, sessions, previous)) {
            detectTwin(lease, sessions, session, previous);
        }
    }

    /** Both lines of a takeover have come online; see {@link DisplacedSessions}. */
    private boolean detectDisplacedLine(UnitState lease, SessionList sessions) {
        if (!sessions.has(AccountingSession::isDisplaced)) {
            return false;
        }
        List<AccountingSession> online = sessions.matching(other -> other.isDisplaced()
                && other.state() == State.OPEN
                && !other.timing().isSuperseded()
                && !other.hasLapsed(nowMillis));
        if (!online.isEmpty()) {
            add(lease, online.get(0));
        }
        return !online.isEmpty();
    }

    /** Two BNGs take turns reporting the address: the device is online at both, or two devices look alike. */
    private boolean detectSecondBng(UnitState lease, SessionList sessions, AccountingSession previous) {
        List<AccountingSession> atOtherBngs = sessions.matching(other -> other.state() == State.OPEN
                && !other.hasLapsed(nowMillis)
                && !other.isAt(report.bng())
                && !other.id().equals(previous.id())
                && !timer.rulesOutOverlap(previous, other)
                && other.seenAtMillis() >= previous.seenAtMillis());
        if (!atOtherBngs.isEmpty()) {
            add(lease, atOtherBngs.get(0));
        }
        return !atOtherBngs.isEmpty();
    }

    /**
     * A session reports again after the session of a later login has sent an Interim-Update for the same address, so that
     * login was no redial. Both are marked, so that the next login of either device gets another address.
     */
    private void detectTwin(
            UnitState lease, SessionList sessions, AccountingSession session, AccountingSession previous) {
        if (!isOfOwnLogin(session)) {
            return;
        }
        List<AccountingSession> twins = sessions.matching(other -> isOfOwnLogin(other)
                && other.timing().hasUpdated()
                && LOGIN_ORDER.compare(other, session) > 0
                && !timer.rulesOutOverlap(session, other)
                && other.seenAtMillis() >= previous.seenAtMillis());
        if (!twins.isEmpty()) {
            add(lease, twins.get(0));
            Stream.of(session, twins.get(0))
                    .forEach(twin ->
                            sessions.replace(twin, twin.withTiming(twin.timing().withTwin())));
        }
    }

    /** False for a service, a link of a bundle, and the session of another address family. */
    private static boolean isOfOwnLogin(AccountingSession session) {
        return session.timing().loginAtMillis() != 0
                && session.timing().namesAddress()
                && session.related().isEmpty();
    }

    /** Records a conflict between the reporting session and the lease's. */
    void add(UnitState lease, @Nullable AccountingSession holder) {
        AllocationRow row = lease.row();
        conflicts.add(new AddressConflict(
                lease.pool().plan().prefix(lease.unit()),
                Party.holder(row.holder().subscriber(), row.attachment(), holder),
                new Party(report.subscriber(), report.bng().describe(), report.sessionId())));
    }
}
