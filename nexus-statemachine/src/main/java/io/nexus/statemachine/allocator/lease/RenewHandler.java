package io.nexus.statemachine.allocator.lease;

import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.CommandDeduplicator;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.RestoredPermanentLeases;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.Command.Confirm;
import io.nexus.statemachine.command.Command.Renew;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage.ImportState;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.RecentRow;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies Renew and Confirm, which extend an allocation and may update its attachment. A duplicate can safely extend
 * the deadline again. The attachment is applied only once, because the subscriber may have moved before the duplicate
 * arrives. An instance lives for one batch.
 */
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
        if (!transaction.call().matches(unitState, command.generation())) {
            return Rejections.generationChanged(pool, command.holder(), command.generation());
        }
        RequestedLease requestedLease =
                RequestedLease.ofRenewal(unitState.row(), command.ttlSeconds(), pool.ttlSeconds());
        return apply(
                commandId,
                unitState,
                requestedLease,
                command.attachment(),
                at -> grants().renew(
                                unitState,
                                requestedLease,
                                at,
                                transaction.call().stated(command.generation())));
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
        return apply(
                commandId,
                unitState,
                requestedLease,
                command.attachment(),
                at -> isUnverified(unitState) && prefix == null
                        ? Rejections.learning(pool)
                        : grants().confirm(unitState, requestedLease, at));
    }

    private @Nullable Rejected validate(
            long commandId, int instance, Identity holder, Attachment attachment, @Nullable PoolState pool) {
        if (pool == null) {
            return Rejections.unknownPool(instance);
        }
        if (pool.isSealed()) {
            return Rejections.sealed(pool);
        }
        transaction.call().heardFrom(pool, attachment.gateway());
        RecentRow.Entry recorded = deduplicator.find(commandId);
        if (recorded != null && !(recorded instanceof RecentRow.Repeated)) {
            return Rejections.idReused("an allocation or a release");
        }
        return attachment.isPossible() ? null : Rejections.validateHolder(holder, new byte[0], attachment);
    }

    /**
     * Records the command id only if the command has an attachment. Most renewals have none and write only their row.
     */
    private Outcome apply(
            long commandId,
            UnitState unitState,
            RequestedLease requestedLease,
            Attachment attachment,
            Function<Attachment, @Nullable Rejected> grant) {
        boolean hasNewAttachment = !attachment.isNone() && deduplicator.find(commandId) == null;
        Attachment at = hasNewAttachment ? attachment : Attachment.NONE;
        boolean changed;
        if (concernsClaims(unitState, at)) {
            AllocationRow before = unitState.row();
            Rejected refused = grant.apply(at);
            if (refused != null) {
                return refused;
            }
            changed = !before.equals(unitState.row());
        } else {
            changed = extend(unitState, requestedLease, Stage.ACTIVE, at);
        }
        if (hasNewAttachment) {
            deduplicator.remember(
                    new RecentRow.Repeated(commandId, unitState.row().commandId()));
        }
        return Accepted.of(changed, unitState.allocation());
    }

    public ClaimGrants grants() {
        return new ClaimGrants(transaction, this);
    }

    /** True if the request or the lease names a BNG, and the command makes claims. */
    boolean concernsClaims(UnitState lease, Attachment at) {
        return transaction.call().tracksClaims()
                && !(at.gateway().isEmpty()
                        && lease.row().attachment().gateway().isEmpty()
                        && lease.row().claims().isNone());
    }

    /** True if the pool learns, and lost writes may have given the address to another subscriber. */
    static boolean isUnverified(UnitState lease) {
        return lease.pool().lostWrites().isLearning()
                && lease.pool().lostWrites().isUnverified(lease.row());
    }

    /** Serves an Allocate or Offer of a subscriber that has the lease already. Returns the rejection, or null. */
    @Nullable
    Rejected repeat(UnitState lease, RequestedLease terms, boolean isOffer, Attachment at, byte[] mac) {
        if (transaction.call().heardFrom(lease.pool(), at.gateway())) {
            return isOffer
                    ? grants().offer(lease, terms, at, Claim.macOf(mac))
                    : grants().allocate(lease, terms, at, Claim.macOf(mac));
        } else if (transaction.call().tracksClaims()
                && transaction.rules().vouchesAfterLostWrites()
                && RestoredPermanentLeases.isUsedByOtherLine(transaction, lease)) {
            return Rejections.reportedByOtherLine(lease.pool(), lease.unit());
        } else if (!isOffer && lease.row().stage().isOffer() && concernsClaims(lease, at)) {
            return grants().confirm(lease, terms, at);
        } else if (!isOffer) {
            extend(lease, terms, Stage.ACTIVE, at);
            keepIfPermanent(lease, terms);
        } else if (lease.row().stage().isOffer()) {
            extend(lease, terms, lease.row().stage(), at);
        } else {
            noteUse(lease);
        }
        return null;
    }

    /** An address that billing or an import makes permanent outlasts the session that got it first. */
    void keepIfPermanent(UnitState lease, RequestedLease terms) {
        if (terms.type() == AllocType.PERMANENT && !terms.isByDefault() && concernsClaims(lease, Attachment.NONE)) {
            transaction.claims().write(lease, transaction.claims().of(lease).provisioned(true));
        }
    }

    /**
     * Extends an allocation, and returns false if nothing changes. A lease past its deadline can still be extended,
     * because it lasts until a log entry ends it.
     */
    public boolean extend(UnitState unitState, RequestedLease requestedLease, Stage stage, Attachment attachment) {
        noteUse(unitState);
        return extendWithoutUse(unitState, requestedLease, stage, attachment);
    }

    /** Sets the renewal time of a permanent allocation, which {@link #extend} leaves alone. After lost writes, that time orders the reclaims. */
    public void renewIfPermanent(UnitState lease) {
        AllocationRow permanent = lease.row();
        if (permanent.type() == AllocType.PERMANENT) {
            transaction.replace(
                    lease,
                    transaction
                            .edit(permanent)
                            .type(AllocType.PERMANENT)
                            .stage(Stage.ACTIVE)
                            .renewedAt(Math.max(permanent.renewedAtMillis(), transaction.clockMillis()))
                            .expiresAt(0)
                            .leaseTime(0)
                            .build());
        }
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
