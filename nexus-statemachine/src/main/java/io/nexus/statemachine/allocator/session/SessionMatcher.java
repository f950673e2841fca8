package io.nexus.statemachine.allocator.session;

import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionReport.Flag;
import java.util.List;

/** Decides by session ids and BNGs whether one entry of a lease is the session of a report, or a relative of it. Pure. */
public class SessionMatcher {
    protected final SessionReport report;

    SessionMatcher(SessionReport report) {
        this.report = report;
    }

    /** True if the entry is the reporting session itself, or its login under the same id. */
    public boolean isSameSession(AccountingSession session) {
        if (!session.id().equals(report.sessionId())
                || !(session.bng().mayBe(report.bng())
                        || hasChangedNasAddress(session)
                        || hasChangedNasIdentifier(session))) {
            return false;
        }
        if (report.sessionId().isEmpty()) {
            return session.state() == State.OPEN;
        }
        return session.state() != State.FOREIGN;
    }

    /**
     * True if the session goes on with its Class at a BNG of the same name, whose address has changed with its route. A Stop
     * does not count, because it may come from a BNG whose standby has taken the session over.
     */
    protected boolean hasChangedNasAddress(AccountingSession session) {
        return goesOnWithClass(session)
                && session.bng().name().equals(report.bng().name());
    }

    /**
     * True if the session's BNG has kept its NAS address under a new name. A standby may share that address, so the packets must come
     * from it, or the session must go on with its Class.
     */
    protected boolean hasChangedNasIdentifier(AccountingSession session) {
        Bng before = session.bng();
        Bng now = report.bng();
        return now.hasAddress()
                && before.ipv4().equals(now.ipv4())
                && before.ipv6().equals(now.ipv6())
                && ((before.isSentFromNasAddress() && now.isSentFromNasAddress()) || goesOnWithClass(session));
    }

    private boolean goesOnWithClass(AccountingSession session) {
        return report.login() != 0 && session.login() == report.login() && !report.is(Flag.STOP);
    }

    boolean hasSameId(AccountingSession session) {
        return !session.id().isEmpty() && session.id().equals(report.sessionId());
    }

    /** True if the entry lists the reporting session as another line's. */
    public boolean isForeignEntry(AccountingSession session) {
        return session.state() == State.FOREIGN
                && session.id().equals(report.sessionId())
                && session.isAt(report.bng());
    }

    /** True for a link of a multilink bundle. */
    public boolean followsBundle() {
        return report.links() > 0;
    }

    /** True if the sessions include a link of the report's multilink bundle, whose addresses all links use, named or not. */
    public boolean isLinkOf(List<AccountingSession> sessions) {
        return followsBundle() && any(sessions, session -> session.links() > 0 && isSibling(session));
    }

    /** True if the entry is the parent, a child or a sibling of the reporting session. */
    boolean isRelative(AccountingSession session) {
        boolean isChild = !report.sessionId().isEmpty()
                && session.related().equals(report.sessionId())
                && session.bng().mayBe(report.bng());
        return isChild || isParent(session) || isSibling(session);
    }

    /** True if the entry is the parent of the reporting session. */
    boolean isParent(AccountingSession session) {
        return !report.parentId().isEmpty()
                && session.state() != State.FOREIGN
                && session.id().equals(report.parentId())
                && session.bng().mayBe(report.bng());
    }

    /** True if the entry has the same parent or bundle as the reporting session. */
    boolean isSibling(AccountingSession session) {
        return !report.parentId().isEmpty()
                && session.state() != State.FOREIGN
                && session.related().equals(report.parentId())
                && session.bng().mayBe(report.bng());
    }
}
