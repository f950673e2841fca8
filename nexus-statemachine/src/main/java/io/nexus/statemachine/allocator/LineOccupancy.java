package io.nexus.statemachine.allocator;

import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.List;

/**
 * Classifies a subscriber's lease relative to a new login: unused, used by the login's own access line, or used by
 * another line. The engine decides by this value; a node uses it only as a hint.
 */
public enum LineOccupancy {
    /** No session uses the lease, so any line may take it. */
    VACANT,
    SAME_LINE,
    OTHER_LINE;

    /**
     * Compares the lease with a login and its attachment by the rules of feature level 1. {@link LineMatcher} has those of
     * level 2.
     *
     * @param isNameShared the user name has further leases in the pool
     */
    public static LineOccupancy of(
            AllocationRow lease, LoginAttempt login, Attachment attachment, boolean isNameShared, long nowMillis) {
        return of(lease, login, attachment, isNameShared, SessionLiveness.byClock(nowMillis));
    }

    static LineOccupancy of(
            AllocationRow lease,
            LoginAttempt login,
            Attachment attachment,
            boolean isNameShared,
            SessionLiveness liveness) {
        LeaseUsage usage = lease.usage();
        LeaseUsage.Binding binding = usage.binding();
        if (binding == null) {
            if (!mayHaveUnrecordedSession(lease)) {
                return isOfOtherDevice(lease, login, isNameShared) ? OTHER_LINE : VACANT;
            }
            return isUnboundLine(lease, login, attachment, isNameShared) ? SAME_LINE : OTHER_LINE;
        }
        if (!liveness.isInUse(lease)) {
            return VACANT;
        }
        List<AccountingSession> users = usage.sessions().stream()
                .filter(session -> session.state() != State.FOREIGN && liveness.isLive(session))
                .toList();
        boolean isSameBng = users.stream()
                .anyMatch(session -> session.state() == State.INHERITED
                        ? session.isAt(login.bng())
                        : session.bng().mayBeSenderOf(login.bng()));
        boolean isSame = binding.line().isRedialledBy(login.line(), isSameBng, isNameShared)
                || (isSameBng && isBareRepetition(login, users));
        return isSame ? SAME_LINE : OTHER_LINE;
    }

    /** True for a lease that a BNG obtained at feature level 0 or through the API. */
    static boolean mayHaveUnrecordedSession(AllocationRow lease) {
        return lease.usage().binding() == null
                && lease.type() != AllocType.PERMANENT
                && !lease.attachment().gateway().isEmpty();
    }

    /** A lease without a BNG goes to any line of its name, unless the name has several and this is another device's. */
    private static boolean isOfOtherDevice(AllocationRow lease, LoginAttempt login, boolean isNameShared) {
        long device = ImportedLeases.device(lease);
        return isNameShared
                && lease.type() != AllocType.PERMANENT
                && lease.holder().duid().length == 0
                && device != 0
                && login.line().mac() != 0
                && device != login.line().mac();
    }

    /** A request that identifies neither line nor session counts as a repetition until a session has started. */
    private static boolean isBareRepetition(LoginAttempt login, List<AccountingSession> users) {
        return login.line().isUnknown() && login.login() == 0 && users.stream().allMatch(AccountingSession::isPending);
    }

    /** Compares a lease that has no line binding with a login, by MAC address, gateway id and circuit id. */
    private static boolean isUnboundLine(
            AllocationRow lease, LoginAttempt login, Attachment attachment, boolean isNameShared) {
        String circuit = lease.attachment().circuit();
        boolean isSameCircuit = circuit.equals(attachment.circuit());
        long device = ImportedLeases.device(lease);
        if (device != 0) {
            return device == login.line().mac()
                    && (isSameCircuit
                            || circuit.isEmpty()
                            || attachment.circuit().isEmpty());
        }
        // A pool table may record only the name and the BNG. Then the name's only lease goes to its next login there.
        return login.bng().hasLabel(lease.attachment().gateway())
                && (circuit.isEmpty()
                        ? !isNameShared || (isSameCircuit && login.line().isUnknown())
                        : isSameCircuit);
    }
}
