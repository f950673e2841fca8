package io.nexus.statemachine.allocator;

import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.Macs;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.Arrays;

/** Decides how RADIUS sessions take over leases that an import or a provisioning system created. Pure. */
public final class ImportedLeases {
    /** The DUID types with an Ethernet address, and that hardware type (RFC 8415, sections 11.2 and 11.4). */
    private static final byte[] DUID_LLT = {0, 1, 0, 1};

    private static final byte[] DUID_LL = {0, 3, 0, 1};
    private static final int DUID_LLT_OCTETS = 14;
    private static final int DUID_LL_OCTETS = 10;
    private static final int MAC_OCTETS = 6;

    private ImportedLeases() {}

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
        return holder.duid().length == 0 && holder.iaid() > 0 && holder.iaid() <= LoginHandler.LINES_MAX;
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

    /** Returns the MAC address of the lease, or else the one in its DUID or its DHCPv6 client's name; 0 if unknown. */
    static long device(AllocationRow lease) {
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
