package io.nexus.statemachine.allocator;

import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AccountingSession.State;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionReport.Flag;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.List;

/** Decides whether the session of an accounting report belongs to the line of a lease. Pure. */
record ReportMatcher(SessionReport report) {
    /** How the packet refers to a lease. */
    enum Reference {
        /** It names the address. */
        NAMED,
        /** Its Class attribute names the address, and it names no other of the same kind. */
        TAGGED,
        /** It names no address of this kind, and the user name has no other lease in the pool. */
        ONLY_LEASE,
        /** It names no address of this kind. */
        UNNAMED,
        /** It names another address of the same kind, so the session does not use this one. */
        REPLACED
    }

    /**
     * Returns REPLACED for a lease that the packet does not name if its Class attribute names another of the same kind. A
     * link with a login of its own is an exception, because it uses the lease of its bundle.
     */
    Reference refine(AllocationRow lease, Reference reference) {
        boolean isReplaced = report.is(Flag.HAS_TAGGED_LEASE)
                && (reference == Reference.UNNAMED || reference == Reference.ONLY_LEASE)
                && lease.usage().sessions().stream().noneMatch(this::isRelative);
        return isReplaced ? Reference.REPLACED : reference;
    }

    boolean matches(AllocationRow lease, Reference reference) {
        boolean isNamed = reference == Reference.NAMED || reference == Reference.TAGGED;
        LeaseUsage.Binding binding = lease.usage().binding();
        if (binding == null) {
            return reference != Reference.REPLACED && matchesUnbound(lease, reference, isNamed);
        }
        List<AccountingSession> own = lease.usage().sessions().stream()
                .filter(session -> session.state() != State.FOREIGN)
                .toList();
        AccessLine line = binding.line();
        if (report.login() != 0 && own.stream().anyMatch(session -> session.login() == report.login())) {
            return true;
        }
        boolean isSameName = isSameName(lease);
        if (!isNamed && !isSameName) {
            return false;
        }
        boolean isContradicted = line.isContradictedBy(report.line());
        boolean hasSessionId = own.stream().anyMatch(this::isSameSession);
        if (hasSessionId && !report.sessionId().isEmpty()) {
            if (isNamed ? !line.hasOtherDevice(report.line()) : !isContradicted) {
                return true;
            }
        }
        if (reference == Reference.REPLACED) {
            return false;
        }
        // The links of a bundle come over different lines, so the line is not compared if the packet names the address.
        if (own.stream().anyMatch(this::isRelative) && (isNamed || !isContradicted)) {
            return true;
        }
        if (isContradicted) {
            return false;
        }
        boolean isAtBng = own.stream().anyMatch(session -> session.isAt(report.bng()))
                || (own.isEmpty() && report.bng().hasLabel(lease.attachment().gateway()));
        if (!isNamed) {
            return (report.is(Flag.RESOLVED) && line.equals(report.line()))
                    ? isAtBng || line.mac() != 0
                    : isAtBng && isOnLine(line, reference);
        }
        if (isAtBng) {
            return isRelatedName(lease) || line.isConfirmedBy(report.line()) || startsAnonymousLogin(line, own);
        }
        // A standby BNG continues a session under the same id, without a login.
        return isSameName
                && (own.isEmpty()
                        || line.hasSameDevice(report.line())
                        || (!report.sessionId().isEmpty()
                                && own.stream().anyMatch(session -> session.id().equals(report.sessionId()))));
    }

    /**
     * True if the packet cannot just as well be about another line of the user name. Otherwise it keeps the lease alive, but
     * must not claim a login, because its Stop would then free the address of that other line.
     *
     * @param isPortShared without an address, the packet would single out another lease of the pool too
     */
    boolean singlesOut(AccessLine line, Reference reference, boolean isPortShared) {
        AccessLine other = report.line();
        if ((reference != Reference.UNNAMED && reference != Reference.ONLY_LEASE)
                || line.hasSameDevice(other)
                || AccessLine.agree(line.agentCircuit(), other.agentCircuit())
                || report.login() != 0) {
            return true;
        }
        boolean differs = AccessLine.differ(line.nasPort(), other.nasPort())
                || AccessLine.differ(line.endpoint(), other.endpoint())
                || AccessLine.differ(line.bearer(), other.bearer());
        return !differs
                && !isPortShared
                && (reference == Reference.ONLY_LEASE
                        || AccessLine.agree(line.nasPort(), other.nasPort())
                        || AccessLine.agree(line.bearer(), other.bearer()));
    }

    /** True if the entry is the reporting session itself, or its login under the same id. */
    boolean isSameSession(AccountingSession session) {
        if (!session.id().equals(report.sessionId()) || !session.bng().mayBe(report.bng())) {
            return false;
        }
        if (report.sessionId().isEmpty()) {
            return session.state() == State.OPEN;
        }
        return session.state() != State.FOREIGN;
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

    /** True if a RADIUS server may have rewritten one name into the other, or the report has none. */
    static boolean areRelated(String holder, String reported) {
        return reported.isEmpty()
                || holder.equalsIgnoreCase(reported)
                || withoutRealm(holder).equalsIgnoreCase(reported)
                || withoutRealm(reported).equalsIgnoreCase(holder);
    }

    private static String withoutRealm(String name) {
        int at = name.lastIndexOf('@');
        return at > 0 ? name.substring(0, at) : name.substring(name.indexOf('\\') + 1);
    }

    /**
     * From feature level 2 on, a session that began after a login without any identity, and that names its address, is that
     * login's session under any user name. From level 3 on, the login may have a number if the report has no Class to compare
     * it with.
     */
    private boolean startsAnonymousLogin(AccessLine line, List<AccountingSession> own) {
        boolean ignoresNumber = report.requiredFeatureLevel() >= FeatureLevel.LEVEL_3 && report.login() == 0;
        return report.timing() != null
                && line.isUnknown()
                && !own.isEmpty()
                && own.stream()
                        .allMatch(session -> session.isPending()
                                && session.id().isEmpty()
                                && (ignoresNumber || session.login() == 0))
                && own.stream()
                        .anyMatch(session ->
                                report.beganAtMillis() + SessionTracker.CLOCK_SLACK_MILLIS >= session.seenAtMillis());
    }

    private boolean isRelative(AccountingSession session) {
        boolean isChild = !report.sessionId().isEmpty()
                && session.related().equals(report.sessionId())
                && session.bng().mayBe(report.bng());
        return isChild || isParent(session) || isSibling(session);
    }

    private boolean isOnLine(AccessLine line, Reference reference) {
        return line.isConfirmedBy(report.line())
                || (reference == Reference.ONLY_LEASE
                        && (line.isUnknown() || (report.line().isUnknown() && !report.is(Flag.RESOLVED))));
    }

    /** Matches a lease that has no line binding, by its holder, gateway id and MAC address. */
    private boolean matchesUnbound(AllocationRow lease, Reference reference, boolean isNamed) {
        boolean isAtGateway = report.bng().hasLabel(lease.attachment().gateway());
        long mac = ImportedLeases.device(lease);
        boolean isSameDevice = mac != 0 && mac == report.line().mac();
        if (isNamed) {
            boolean mayBeAtGateway = isAtGateway || lease.attachment().gateway().isEmpty();
            return isSameName(lease) || (mayBeAtGateway && (isRelatedName(lease) || isSameDevice));
        }
        String circuit = lease.attachment().circuit();
        String reportedCircuit = report.attachment().circuit();
        boolean isOtherLine = !isSameDevice
                && ((mac != 0 && report.line().mac() != 0)
                        || (!circuit.isEmpty() && !reportedCircuit.isEmpty() && !circuit.equals(reportedCircuit)));
        // The row keeps the MAC address of its first login, so a lease that the packet names elsewhere counts for more.
        boolean isConfirmed = report.is(Flag.RESOLVED) && report.login() == 0 && reference == Reference.ONLY_LEASE;
        return isSameName(lease) && isAtGateway && (!isOtherLine || isConfirmed);
    }

    private boolean isSameName(AllocationRow lease) {
        return lease.holder().subscriber().equals(report.subscriber());
    }

    private boolean isRelatedName(AllocationRow lease) {
        return areRelated(lease.holder().subscriber(), report.subscriber());
    }
}
