package io.nexus.statemachine.allocator.lease;

import io.nexus.crdt.Internal;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.CommandDeduplicator;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.Command.Confirm;
import io.nexus.statemachine.command.Command.Renew;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage.ImportState;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.RecentRow;
import org.jspecify.annotations.Nullable;

/**
 * Applies Renew and Confirm, which extend an allocation and may update its attachment. A duplicate can safely extend
 * the deadline again. The attachment is applied only once, because the subscriber may have moved before the duplicate
 * arrives. An instance lives for one batch.
 */
@Internal
public final class RenewHandler {
    private final BatchTransaction transaction;
    private final CommandDeduplicator deduplicator;

    public RenewHandler(BatchTransaction transaction, CommandDeduplicator deduplicator) {
        this.transaction = transaction;
        this.deduplicator = deduplicator;
    }

    public Outcome renew(long commandId, Renew command, @Nullable PoolState pool) {
        Rejected rejection = validate(commandId, command.instance(), command.holder(), command.attachment(), pool);
        if (rejection != null || pool == null) {
            return rejection == null ? Rejections.unknownPool(command.instance()) : rejection;
        }
        if (command.ttlSeconds() < 0) {
            return Rejections.invalid("ttl_seconds", "must not be negative, but is " + command.ttlSeconds());
        }
        UnitState unitState = transaction.subscribers().find(pool, command.holder());
        if (unitState == null) {
            return Rejections.noAllocation(pool, command.holder(), null);
        }
        if (unitState.row().commandId() == commandId) {
            return Rejections.idReused("the allocation");
        }
        if (!unitState.matchesGeneration(command.generation())) {
            return Rejections.generationChanged(pool, command.holder(), command.generation());
        }
        RequestedLease requestedLease =
                RequestedLease.ofRenewal(unitState.row(), command.ttlSeconds(), pool.ttlSeconds());
        return apply(commandId, unitState, requestedLease, command.attachment());
    }

    public Outcome confirm(long commandId, Confirm command, @Nullable PoolState pool) {
        Rejected rejection = validate(commandId, command.instance(), command.holder(), command.attachment(), pool);
        if (rejection != null || pool == null) {
            return rejection == null ? Rejections.unknownPool(command.instance()) : rejection;
        }
        UnitState unitState = transaction.subscribers().find(pool, command.holder());
        Prefix prefix = command.prefix();
        if (unitState == null
                || (prefix != null && !prefix.equals(unitState.allocation().prefix()))) {
            return Rejections.noAllocation(pool, command.holder(), prefix);
        }
        if (unitState.row().commandId() == commandId) {
            return Rejections.idReused("the offer");
        }
        long poolTtl = pool.ttlSeconds();
        String invalid = RequestedLease.validate(command.type(), command.ttlSeconds(), poolTtl);
        if (invalid != null) {
            return Rejections.invalid("ttl_seconds", invalid);
        }
        RequestedLease requestedLease = RequestedLease.of(command.type(), command.ttlSeconds(), poolTtl);
        return apply(commandId, unitState, requestedLease, command.attachment());
    }

    private @Nullable Rejected validate(
            long commandId, int instance, Identity holder, Attachment attachment, @Nullable PoolState pool) {
        if (pool == null) {
            return Rejections.unknownPool(instance);
        }
        if (pool.isSealed()) {
            return Rejections.sealed(pool);
        }
        RecentRow.Entry recorded = deduplicator.find(commandId);
        if (recorded != null && !(recorded instanceof RecentRow.Repeated)) {
            return Rejections.idReused("an allocation or a release");
        }
        return attachment.isPossible() ? null : Rejections.validateHolder(holder, new byte[0], attachment);
    }

    /**
     * Records the command id only if the command has an attachment. Most renewals have none and write only their row.
     */
    private Outcome apply(long commandId, UnitState unitState, RequestedLease requestedLease, Attachment attachment) {
        boolean hasNewAttachment = !attachment.isNone() && deduplicator.find(commandId) == null;
        boolean changed =
                extend(unitState, requestedLease, Stage.ACTIVE, hasNewAttachment ? attachment : Attachment.NONE);
        if (hasNewAttachment) {
            deduplicator.remember(
                    new RecentRow.Repeated(commandId, unitState.row().commandId()));
        }
        return Accepted.of(changed, unitState.allocation());
    }

    /**
     * Extends an allocation, and returns false if nothing changes. A lease past its deadline can still be extended,
     * because it lasts until a log entry ends it.
     */
    public boolean extend(UnitState unitState, RequestedLease requestedLease, Stage stage, Attachment attachment) {
        noteUse(unitState);
        return extendWithoutUse(unitState, requestedLease, stage, attachment);
    }

    /** Records the holder's first request for an imported allocation. */
    void noteUse(UnitState unitState) {
        AllocationRow row = unitState.row();
        if (row.usage().importState() == ImportState.UNUSED) {
            transaction.replace(
                    unitState,
                    row.withUsage(
                            row.usage().withImportState(ImportState.USED),
                            transaction.incarnation(),
                            transaction.seq()));
        }
    }

    /** Like {@link #extend}, for a request that does not come from the holder. */
    boolean extendWithoutUse(UnitState unitState, RequestedLease requestedLease, Stage stage, Attachment attachment) {
        AllocationRow extended = requestedLease.extend(unitState.row(), stage, attachment, transaction);
        if (extended == null) {
            return false;
        }
        transaction.replace(unitState, extended);
        return true;
    }
}
