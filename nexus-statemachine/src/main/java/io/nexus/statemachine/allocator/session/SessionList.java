package io.nexus.statemachine.allocator.session;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.Suspicion;
import io.nexus.statemachine.rows.Withholding;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The sessions of one lease while a command changes them. */
public final class SessionList {
    private final List<AccountingSession> sessions;
    private final SessionLiveness liveness;
    /** Stays in the row until a login or report binds the lease. */
    private final long importMarker;

    private final LeaseUsage.ImportState importState;
    /** Before this command, the lease was in doubt and had a twin: a second device that may use the address. */
    private final boolean hadTwinInDoubt;

    private long doubtSinceMillis;

    public SessionList(LeaseUsage usage, SessionLiveness liveness) {
        this.sessions = new ArrayList<>(usage.sessions());
        this.liveness = liveness;
        this.importState = usage.importState();
        this.doubtSinceMillis = usage.hasImportedSession() ? 0 : usage.doubtSinceMillis();
        this.importMarker = usage.hasImportedSession() ? usage.inferredAtMillis() : 0;
        this.hadTwinInDoubt = liveness.isInDoubt(usage)
                && any(sessions, session -> session.timing().hasTwin());
    }

    public boolean isLive(AccountingSession session) {
        return liveness.isLive(session);
    }

    public void replace(AccountingSession session, AccountingSession replacement) {
        sessions.set(sessions.indexOf(session), replacement);
    }

    /** Adds a placeholder if the lease, as it was before this command, may have a session that no row records. */
    public void inherit(AllocationRow before) {
        if (UnboundLeases.mayHaveUnrecordedSession(before)) {
            add(SessionStates.inherited(
                    before.attachment().gateway(), before.renewedAtMillis(), before.expiresAtMillis()));
        }
    }

    /**
     * Keeps a new lease of a suspect address {@linkplain SessionLiveness#isInDoubt in doubt} if a further session of the former
     * lease may be up. A login or report replaces only one session that named the address, and not, for example, the line's
     * separate IPv6 session. Another line replaces none. The doubt ends when the suspicion would have ended.
     *
     * @param former the address's row before the new lease; null if it had none
     */
    public void inheritDoubt(@Nullable FormerRow former, boolean isSameLine) {
        if (former == null
                || former.suspicion() == null
                || former.suspicion().isFromRelease()
                || former.suspicion().isFromUnprovenStop()) {
            return;
        }
        LeaseUsage usage = former.suspicion().lease().usage();
        List<AccountingSession> dropped =
                filter(usage.sessions(), session -> liveness.leavesDoubt(session) && !sessions.contains(session));
        boolean hasOneStopped = former.suspicion().cause() == Suspicion.Cause.PARTIAL_STOP;
        if (!isSameLine
                || dropped.size() > 1
                || (!hasOneStopped && any(dropped, session -> !session.timing().namesAddress()))) {
            doubtSinceMillis = liveness.doubtBeganMillis(
                    former.endedAtMillis() + former.suspicion().millis());
        } else if (liveness.isInDoubt(usage)) {
            doubtSinceMillis = usage.doubtSinceMillis();
        }
        Withholding wait = former.withholding();
        limitWait(wait == null ? 0 : Math.max(0, former.endedAtMillis() + wait.untilMillis() - liveness.nowMillis()));
    }

    /** Lets the lease's doubt withhold the address for at most this long from now. */
    public void limitWait(long millis) {
        doubtSinceMillis = liveness.withWaitOf(doubtSinceMillis, millis);
    }

    public void add(AccountingSession session) {
        sessions.add(session);
    }

    public List<AccountingSession> matching(Predicate<AccountingSession> test) {
        return filter(sessions, test);
    }

    public boolean has(Predicate<AccountingSession> test) {
        return any(sessions, test);
    }

    /** Removes the matching sessions and returns them. */
    public List<AccountingSession> take(Predicate<AccountingSession> test) {
        List<AccountingSession> taken = matching(test);
        sessions.removeIf(test);
        return taken;
    }

    /** Like {@link #take}, for sessions that may still be up. The Stop of another one then proves no end of the lease. */
    public List<AccountingSession> takeByInference(Predicate<AccountingSession> test) {
        List<AccountingSession> taken = take(test);
        for (AccountingSession dropped :
                filter(taken, each -> liveness.leavesDoubt(each) && !liveness.isRepeatedLogin(each, sessions))) {
            doubtSinceMillis = liveness.nowMillis();
            if (!has(later -> DisplacedSessions.hasReplaced(later, dropped))) {
                sessions.replaceAll(session -> DisplacedSessions.afterInferredEnd(session, dropped));
            }
        }
        return taken;
    }

    /** Removes the oldest matching session and returns it; null if none matches. */
    public @Nullable AccountingSession takeOldest(Predicate<AccountingSession> test) {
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
    public LeaseUsage toUsage(LeaseUsage.@Nullable Binding binding) {
        List<AccountingSession> live = matching(liveness::isLive);
        takeByInference(session -> !liveness.isLive(session) && !countsForBundle(session, live));
        while (sessions.size() > LeaseUsage.SESSIONS_MAX) {
            makeRoom();
        }
        if (hadTwinInDoubt) {
            sessions.replaceAll(this::inheritTwin);
        }
        return DisplacedSessions.bindByPrecedence(
                binding == null
                        ? new LeaseUsage(null, sessions, importMarker, importState, Claims.NONE)
                        : new LeaseUsage(binding, sessions, doubtSinceMillis));
    }

    /**
     * The twin may outlast the entry that records it. For example, a marked login lapses while the line's IPv6 session keeps
     * the lease. No session leaves doubt below feature level 3.
     */
    private AccountingSession inheritTwin(AccountingSession session) {
        return session.isUser() && liveness.leavesDoubt(session)
                ? session.withTiming(session.timing().withTwin())
                : session;
    }

    private static boolean countsForBundle(AccountingSession session, List<AccountingSession> live) {
        return session.state() == State.STOPPED
                && any(live, other -> other.related().equals(session.related()));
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
            add(SessionStates.overflow(oldest));
        }
    }
}
