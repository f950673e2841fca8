package io.nexus.statemachine.allocator;

import io.nexus.statemachine.allocator.session.LoginRules;
import io.nexus.statemachine.allocator.session.UnboundLeases;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.rows.AllocationRow;

/** Decides how RADIUS sessions take over leases that an import or a provisioning system created. Pure. */
public final class ImportedLeases {
    private ImportedLeases() {}

    /** See {@link UnboundLeases#isOpenToRadius}. */
    public static boolean isOpenToRadius(AllocationRow lease) {
        return UnboundLeases.isOpenToRadius(lease);
    }

    /** See {@link UnboundLeases#hasImportedIdentity}. */
    public static boolean hasImportedIdentity(AllocationRow lease) {
        return UnboundLeases.hasImportedIdentity(lease);
    }

    /** See {@link UnboundLeases#isNumberedLine}. */
    public static boolean isNumberedLine(Identity holder) {
        return UnboundLeases.isNumberedLine(holder);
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
        long device = UnboundLeases.device(lease);
        String circuit = lease.attachment().circuit();
        return device != 0 ? device == login.line().mac() : !circuit.isEmpty() && circuit.equals(attachment.circuit());
    }
}
