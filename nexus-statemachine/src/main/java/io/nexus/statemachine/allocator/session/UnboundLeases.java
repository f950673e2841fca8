package io.nexus.statemachine.allocator.session;

import io.nexus.statemachine.allocator.session.ReportMatcher.Reference;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.Macs;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionReport.Flag;
import io.nexus.statemachine.model.UserNames;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.Arrays;

/**
 * Compares packets with <em>unbound</em> leases, which no login or report has tied to a line yet. An import or the API
 * created them, so they record at most a MAC address, a gateway id and a circuit id. Pure.
 */
public final class UnboundLeases {
    /** The DUID types with an Ethernet address, and that hardware type (RFC 8415, sections 11.2 and 11.4). */
    private static final byte[] DUID_LLT = {0, 1, 0, 1};

    private static final byte[] DUID_LL = {0, 3, 0, 1};
    private static final int DUID_LLT_OCTETS = 14;
    private static final int DUID_LL_OCTETS = 10;
    private static final int MAC_OCTETS = 6;

    private UnboundLeases() {}

    /** False for a lease with a DUID that a BNG obtained through the API. Only its DHCPv6 client may renew that. */
    public static boolean isOpenToRadius(AllocationRow lease) {
        return lease.holder().duid().length == 0
                || lease.usage().binding() != null
                || lease.attachment().gateway().isEmpty();
    }

    /**
     * True if the identity has a DUID, or one of the small IAIDs with which an import numbers the lines of a name. A login
     * cannot derive such an identity, so it finds the address only while the lease exists.
     */
    public static boolean hasImportedIdentity(AllocationRow lease) {
        return lease.holder().duid().length > 0 || isNumberedLine(lease.holder());
    }

    /** True if the identity has no DUID, and an IAID with which an import numbers a subscriber's further leases. */
    public static boolean isNumberedLine(Identity holder) {
        return holder.duid().length == 0 && holder.iaid() > 0 && holder.iaid() <= LoginRules.LINES_MAX;
    }

    /** True if the identity has an IAID with which an import numbers further running sessions. A Stop releases such a lease. */
    public static boolean isNumberedSession(Identity holder) {
        return holder.duid().length == 0
                && holder.iaid() > LoginRules.LINES_MAX
                && holder.iaid() <= 2 * LoginRules.LINES_MAX;
    }

    /** True if the lease records the login's device or circuit. It does not show whether the lease is in use. */
    public static boolean recordsLineOf(AllocationRow lease, LoginAttempt login, Attachment attachment) {
        LeaseUsage.Binding binding = lease.usage().binding();
        if (binding != null) {
            return binding.line()
                    .isRedialledBy(
                            login.line(),
                            login.bng().hasLabel(lease.attachment().gateway()),
                            false);
        }
        long device = device(lease);
        String circuit = lease.attachment().circuit();
        return device != 0 ? device == login.line().mac() : !circuit.isEmpty() && circuit.equals(attachment.circuit());
    }

    static LineRule match(AllocationRow lease, LoginAttempt login, Attachment attachment, boolean isNameShared) {
        if (mayHaveUnrecordedSession(lease)) {
            return isUnboundLine(lease, login, attachment, isNameShared)
                    ? LineRule.IMPORTED_SAME_LINE
                    : LineRule.IMPORTED_OTHER_LINE;
        }
        return isOfOtherDevice(lease, login, isNameShared) ? LineRule.IMPORTED_OTHER_LINE : LineRule.UNUSED;
    }

    /** True for a lease that a BNG obtained at feature level 0 or through the API. */
    public static boolean mayHaveUnrecordedSession(AllocationRow lease) {
        return lease.usage().binding() == null
                && lease.type() != AllocType.PERMANENT
                && !lease.attachment().gateway().isEmpty();
    }

    /**
     * A lease without a BNG goes to any line of its name. Another device does not get it if the name has several leases, or if an
     * imported session runs on it.
     */
    private static boolean isOfOtherDevice(AllocationRow lease, LoginAttempt login, boolean isNameShared) {
        long device = device(lease);
        return (isNameShared || lease.usage().hasImportedSession())
                && lease.type() != AllocType.PERMANENT
                && lease.holder().duid().length == 0
                && device != 0
                && login.line().mac() != 0
                && device != login.line().mac();
    }

    /** Compares a lease that has no line binding with a login, by MAC address, gateway id and circuit id. */
    private static boolean isUnboundLine(
            AllocationRow lease, LoginAttempt login, Attachment attachment, boolean isNameShared) {
        String circuit = lease.attachment().circuit();
        boolean isSameCircuit = circuit.equals(attachment.circuit());
        long device = device(lease);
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

    /** Matches a lease that has no line binding, by its holder, gateway id and MAC address. */
    static boolean matches(AllocationRow lease, SessionReport report, Reference reference) {
        String holder = lease.holder().subscriber();
        boolean isSameName = holder.equals(report.subscriber());
        boolean isAtGateway = report.bng().hasLabel(lease.attachment().gateway());
        long mac = device(lease);
        boolean isSameDevice = mac != 0 && mac == report.line().mac();
        if (reference.isNamed()) {
            boolean mayBeAtGateway = isAtGateway || lease.attachment().gateway().isEmpty();
            return isSameName
                    || (mayBeAtGateway && (UserNames.areRelated(holder, report.subscriber()) || isSameDevice));
        }
        String circuit = lease.attachment().circuit();
        String reportedCircuit = report.attachment().circuit();
        boolean isOtherLine = !isSameDevice
                && ((mac != 0 && report.line().mac() != 0)
                        || (!circuit.isEmpty() && !reportedCircuit.isEmpty() && !circuit.equals(reportedCircuit)));
        // The row keeps the MAC address of its first login, so a lease that the packet names elsewhere counts for more.
        boolean isConfirmed = report.is(Flag.RESOLVED) && report.login() == 0 && reference == Reference.ONLY_LEASE;
        return isSameName && isAtGateway && (!isOtherLine || isConfirmed);
    }

    /** Returns the MAC address of the lease, or else the one in its DUID or its DHCPv6 client's name; 0 if unknown. */
    public static long device(AllocationRow lease) {
        byte[] duid = lease.holder().duid();
        if (lease.mac().length > 0 || duid.length == 0) {
            return number(lease.mac());
        }
        if (Ids.isMac(lease.holder().subscriber())) {
            return number(Macs.parse(lease.holder().subscriber()).get());
        }
        boolean hasMac = isOfType(duid, DUID_LLT, DUID_LLT_OCTETS) || isOfType(duid, DUID_LL, DUID_LL_OCTETS);
        return hasMac ? number(Arrays.copyOfRange(duid, duid.length - MAC_OCTETS, duid.length)) : 0;
    }

    private static boolean isOfType(byte[] duid, byte[] start, int length) {
        return duid.length == length && Arrays.equals(duid, 0, start.length, start, 0, start.length);
    }

    private static long number(byte[] mac) {
        long number = 0;
        for (byte octet : mac) {
            number = number << Byte.SIZE | (octet & 0xff);
        }
        return number;
    }
}
