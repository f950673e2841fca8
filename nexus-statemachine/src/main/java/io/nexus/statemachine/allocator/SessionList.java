package io.nexus.statemachine.allocator;

import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The sessions of one lease while a command changes them. */
final class SessionList {
    private final List<AccountingSession> sessions;
    private final SessionLiveness liveness;

    SessionList(UnitState lease, BatchTransaction transaction) {
        this(lease, lease.row().usage(), transaction);
    }

    SessionList(UnitState lease, LeaseUsage usage, BatchTransaction transaction) {
        this.sessions = new ArrayList<>(usage.sessions());
        this.liveness = transaction.guard().liveness(lease.pool());
    }

    boolean isLive(AccountingSession session) {
        return liveness.isLive(session);
    }

    void replace(AccountingSession session, AccountingSession replacement) {
        sessions.set(sessions.indexOf(session), replacement);
    }

    /** Adds a placeholder if the lease, as it was before this command, may have a session that no row records. */
    void inherit(AllocationRow before) {
        if (LineOccupancy.mayHaveUnrecordedSession(before)) {
            Bng bng = Bng.named(before.attachment().gateway());
            add(AccountingSession.placeholder(
                    State.INHERITED, bng, before.renewedAtMillis(), before.expiresAtMillis()));
        }
    }

    void add(AccountingSession session) {
        sessions.add(session);
    }

    List<AccountingSession> matching(Predicate<AccountingSession> test) {
        List<AccountingSession> found = new ArrayList<>(sessions.size());
        for (AccountingSession session : sessions) {
            if (test.test(session)) {
                found.add(session);
            }
        }
        return found;
    }

    boolean has(Predicate<AccountingSession> test) {
        for (AccountingSession session : sessions) {
            if (test.test(session)) {
                return true;
            }
        }
        return false;
    }

    /** Removes the matching sessions and returns them. */
    List<AccountingSession> take(Predicate<AccountingSession> test) {
        List<AccountingSession> taken = matching(test);
        sessions.removeIf(test);
        return taken;
    }

    /** Removes the oldest matching session and returns it; null if none matches. */
    @Nullable
    AccountingSession takeOldest(Predicate<AccountingSession> test) {
        for (int i = 0; i < sessions.size(); i++) {
            if (test.test(sessions.get(i))) {
                return sessions.remove(i);
            }
        }
        return null;
    }

    void extend(Predicate<AccountingSession> test, long deadlineMillis) {
        sessions.replaceAll(session -> test.test(session) ? session.lastingUntil(deadlineMillis) : session);
    }

    /** Drops the lapsed sessions and fits the rest into a row. */
    LeaseUsage toUsage(LeaseUsage.@Nullable Binding binding) {
        List<AccountingSession> live = matching(liveness::isLive);
        sessions.removeIf(session -> !liveness.isLive(session) && !countsForBundle(session, live));
        while (sessions.size() > LeaseUsage.SESSIONS_MAX) {
            makeRoom();
        }
        return DisplacedSessions.bindByPrecedence(new LeaseUsage(binding, sessions));
    }

    private static boolean countsForBundle(AccountingSession session, List<AccountingSession> live) {
        return session.state() == State.STOPPED
                && live.stream().anyMatch(other -> other.related().equals(session.related()));
    }

    /** A session that may be live is never forgotten: a placeholder keeps its deadline. */
    private void makeRoom() {
        if (takeOldest(session -> session.state() == State.STOPPED) != null) {
            return;
        }
        boolean hasSeveralNonUsers = matching(session -> !session.isUser()).size() > 1;
        if (hasSeveralNonUsers) {
            AccountingSession oldest = takeOldest(session -> !session.isUser());
            extend(session -> !session.isUser(), oldest == null ? 0 : oldest.expiresAtMillis());
            return;
        }
        AccountingSession oldest = takeOldest(session -> session.isUser() && session.state() != State.OVERFLOW);
        if (oldest == null) {
            sessions.remove(0);
        } else if (has(session -> session.state() == State.OVERFLOW)) {
            extend(session -> session.state() == State.OVERFLOW, oldest.expiresAtMillis());
        } else {
            add(AccountingSession.placeholder(
                    State.OVERFLOW, oldest.bng(), oldest.seenAtMillis(), oldest.expiresAtMillis()));
        }
    }
}
