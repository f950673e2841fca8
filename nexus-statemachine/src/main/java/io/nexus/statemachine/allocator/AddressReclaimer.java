package io.nexus.statemachine.allocator;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.rows.FormerRow;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Allocates an address that accounting shows in use although it has no lease. Lives for one batch. */
record AddressReclaimer(BatchTransaction transaction, AllocateHandler allocateHandler) {
    /** The rejections that reported use overrides: the address is in use already, so its hold or quarantine ends. */
    private static final Set<Reason> OVERRIDDEN =
            Set.of(Reason.ADDRESS_HELD, Reason.ADDRESS_QUARANTINED, Reason.ADDRESS_DECLINED);

    private static final int MAC_OFFSET = 2;

    /** Allocates the unit to the reporting subscriber. Returns the rejection, or null if the unit has a lease now. */
    @Nullable
    Rejected reclaim(long commandId, UnitState unit, SessionReport report, long leaseSeconds) {
        PoolState pool = unit.pool();
        Command.Allocate allocate = new Command.Allocate(
                pool.instance(),
                identity(unit, report),
                mac(report),
                pool.plan().prefix(unit.unit()),
                AllocType.SESSION,
                leaseSeconds,
                report.attachment());
        FormerRow former = unit.former();
        if (former != null
                && allocateHandler.dryRun(allocate, pool) instanceof Rejected rejected
                && OVERRIDDEN.contains(rejected.reason())) {
            transaction.setFormer(unit, former, null);
        }
        // One report may name several units, and each lease needs a command id of its own.
        Outcome outcome =
                allocateHandler.allocate(Long.rotateLeft(commandId, Integer.SIZE) + unit.unit(), allocate, pool);
        if (outcome instanceof Rejected rejected) {
            return rejected;
        }
        return transaction.unit(pool, unit.unit()).isAllocated()
                ? null
                : Rejected.because(Reason.NO_SUCH_ALLOCATION, "The lease that this report created earlier has ended.");
    }

    /** The last holder if the report may be its own; otherwise the first identity of the user name without a lease. */
    private Identity identity(UnitState unit, SessionReport report) {
        FormerRow former = unit.former();
        if (former != null
                && former.owner().duid().length == 0
                && (former.kind().isForItsOwner() || !report.subscriber().isEmpty())
                && ReportMatcher.areRelated(former.owner().subscriber(), report.subscriber())
                && transaction.find(unit.pool(), former.owner()) == null) {
            return former.owner();
        }
        String name = report.subscriber().isEmpty() ? "session:" + report.sessionId() : report.subscriber();
        Identity identity = Identity.of(name);
        for (int probe = 0; transaction.find(unit.pool(), identity) != null; probe++) {
            identity = report.line().identity(name, report.bng(), probe);
        }
        return identity;
    }

    private static byte[] mac(SessionReport report) {
        byte[] octets =
                ByteBuffer.allocate(Long.BYTES).putLong(report.line().mac()).array();
        return report.line().mac() == 0 ? new byte[0] : Arrays.copyOfRange(octets, MAC_OFFSET, Long.BYTES);
    }
}
