package io.nexus.statemachine.allocator;

import io.nexus.statemachine.command.Command.Confirm;
import io.nexus.statemachine.command.Command.Renew;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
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
final class Renewals {
    private final BatchTransaction draft;
    private final CommandDeduplicator replays;

    Renewals(BatchTransaction draft, CommandDeduplicator replays) {
        this.draft = draft;
        this.replays = replays;
    }

    Outcome renew(long commandId, Renew command, @Nullable PoolState pool) {
        Rejected unusable = problem(commandId, command.instance(), command.owner(), command.attachment(), pool);
        if (unusable != null || pool == null) {
            return unusable == null ? Refusals.unknownPool(command.instance()) : unusable;
        }
        if (command.ttlSeconds() < 0) {
            return Refusals.invalid("ttl_seconds", "must not be negative, but is " + command.ttlSeconds());
        }
        UnitChange held = draft.find(pool, command.owner());
        if (held == null) {
            return Refusals.nothingHeld(pool, command.owner(), null);
        }
        if (held.row().commandId() == commandId) {
            return Refusals.idReused("the allocation");
        }
        if (!held.isOf(command.generation())) {
            return Refusals.generationChanged(pool, command.owner(), command.generation());
        }
        LeaseTerms terms = LeaseTerms.ofRenewal(held.row(), command.ttlSeconds(), AllocateHandler.poolTtl(pool));
        return goOn(commandId, held, terms, command.attachment());
    }

    Outcome confirm(long commandId, Confirm command, @Nullable PoolState pool) {
        Rejected unusable = problem(commandId, command.instance(), command.owner(), command.attachment(), pool);
        if (unusable != null || pool == null) {
            return unusable == null ? Refusals.unknownPool(command.instance()) : unusable;
        }
        UnitChange held = draft.find(pool, command.owner());
        Prefix prefix = command.prefix();
        if (held == null || (prefix != null && !prefix.equals(held.allocation().prefix()))) {
            return Refusals.nothingHeld(pool, command.owner(), prefix);
        }
        if (held.row().commandId() == commandId) {
            return Refusals.idReused("the offer");
        }
        long poolTtl = AllocateHandler.poolTtl(pool);
        String invalid = LeaseTerms.problem(command.type(), command.ttlSeconds(), poolTtl);
        if (invalid != null) {
            return Refusals.invalid("ttl_seconds", invalid);
        }
        LeaseTerms terms = LeaseTerms.of(command.type(), command.ttlSeconds(), poolTtl);
        return goOn(commandId, held, terms, command.attachment());
    }

    private @Nullable Rejected problem(
            long commandId, int instance, Identity owner, Attachment attachment, @Nullable PoolState pool) {
        if (pool == null) {
            return Refusals.unknownPool(instance);
        }
        if (pool.isSealed()) {
            return Refusals.sealed(pool);
        }
        RecentRow.Entry known = replays.find(commandId);
        if (known != null && !(known instanceof RecentRow.Repeated)) {
            return Refusals.idReused("an allocation or a release");
        }
        return attachment.isPossible() ? null : Refusals.ofOwner(owner, new byte[0], attachment);
    }

    /**
     * Records the command id only if the command has an attachment. Most renewals have none and write only their row.
     */
    private Outcome goOn(long commandId, UnitChange held, LeaseTerms terms, Attachment told) {
        boolean isNews = !told.isNone() && replays.find(commandId) == null;
        boolean changed = extend(held, terms, Stage.ACTIVE, isNews ? told : Attachment.NONE);
        if (isNews) {
            replays.remember(new RecentRow.Repeated(commandId, held.row().commandId()));
        }
        return Accepted.of(changed, held.allocation());
    }

    /**
     * Extends an allocation, and returns false if nothing changes. A lease past its deadline can still be extended,
     * because it lasts until a log entry ends it.
     */
    boolean extend(UnitChange held, LeaseTerms terms, Stage stage, Attachment attachment) {
        AllocationRow extended = terms.extend(held.row(), stage, attachment, draft);
        if (extended == null) {
            return false;
        }
        draft.replace(held, extended);
        return true;
    }
}
