package io.nexus.statemachine.allocator;

import io.nexus.statemachine.allocator.lease.AllocateHandler;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.CommandDeduplicator;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.BindingCommand.KeepBinding;
import io.nexus.statemachine.command.BindingCommand.TakeBinding;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.DedupCommand;
import io.nexus.statemachine.command.DedupCommand.Once;
import io.nexus.statemachine.command.DedupCommand.Retry;
import io.nexus.statemachine.command.ImportAllocation;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.Outcome.Replayed;
import io.nexus.statemachine.command.SessionCommand;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.Receipt;
import io.nexus.statemachine.rows.RecentRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link Once} and {@link Retry} in a segment. Lives for one batch.
 *
 * <p>Outcomes go into the RECENT rows as receipts. Two frequent commands cost less: an allocation already carries the
 * id of the command that made it, and a renewal stores only which allocation it extended.
 */
final class SegmentDeduplicator {
    private final Map<Integer, PoolState> pools;
    private final BatchTransaction transaction;
    private final CommandDeduplicator deduplicator;
    private final long windowMillis;

    SegmentDeduplicator(
            Map<Integer, PoolState> pools,
            BatchTransaction transaction,
            CommandDeduplicator deduplicator,
            long windowMillis) {
        this.pools = pools;
        this.transaction = transaction;
        this.deduplicator = deduplicator;
        this.windowMillis = windowMillis;
    }

    /**
     * Applies a command that may be wrapped.
     *
     * @param engine applies a command that is not a wrapper
     */
    Outcome apply(long commandId, Command command, Function<Command, Outcome> engine) {
        Command inner = DedupCommand.unwrap(command);
        boolean allocates = inner instanceof Command.Allocate
                || inner instanceof Command.Offer
                || inner instanceof TakeBinding
                || inner instanceof ImportAllocation;
        Outcome outcome =
                allocates ? allocateUnlessOvertaken(commandId, command, engine) : unwrap(commandId, command, engine);
        return transaction.call().tracksClaims() ? withoutLaterMove(commandId, inner, outcome) : outcome;
    }

    /** A duplicate gets the lease as it is now. It must not learn the generation of a session that has begun elsewhere since. */
    private Outcome withoutLaterMove(long commandId, Command command, Outcome outcome) {
        if (!((outcome instanceof Replayed replayed ? replayed.first() : outcome) instanceof Accepted accepted)
                || accepted.allocations().size() != 1
                || accepted.count() != 0) {
            return outcome;
        }
        Allocation now = accepted.allocations().get(0);
        PoolState pool = pools.get(now.instance());
        if (pool != null
                && command instanceof Command.Renew renew
                && transaction.call().stated(renew.generation()) != 0
                && renew.generation() != now.generation()) {
            return Rejections.generationChanged(pool, renew.holder(), renew.generation());
        }
        Attachment at = sessionOf(command);
        if (pool == null
                || at.gateway().isEmpty()
                || at.gateway().equals(now.attachment().gateway())
                || (now.commandId() != commandId && deduplicator.find(commandId) == null)) {
            return outcome;
        }
        UnitRow row = transaction.unit(pool, now.unit()).currentRow();
        Claim claim = row == null
                ? null
                : row.claims()
                        .newest(each -> each.moved(row.holder(), now.holder()).isAt(at.gateway()));
        if (claim == null) {
            return outcome;
        }
        // The lease has no deadline if its new BNG synchronizes, but the caller's claim may still lapse.
        long deadline = now.expiresAtMillis() == 0
                        && now.type() != AllocType.PERMANENT
                        && claim.expiresAtMillis() < Claim.SYNCHRONIZED
                ? claim.expiresAtMillis()
                : Math.min(now.expiresAtMillis(), claim.expiresAtMillis());
        long renewedAt = deadline == 0
                ? now.renewedAtMillis()
                : Math.max(now.allocatedAtMillis(), deadline - claim.leaseMillis());
        Outcome first = Accepted.of(
                accepted.changed(),
                new Allocation(
                        now.poolId(),
                        now.space(),
                        now.instance(),
                        now.unit(),
                        now.prefix(),
                        now.holder(),
                        Claim.octetsOf(claim.mac()),
                        now.type(),
                        now.allocatedAtMillis(),
                        renewedAt,
                        deadline == 0 ? 0 : Math.max(deadline, renewedAt),
                        claim.grant().generation(),
                        now.incarnation(),
                        now.seq(),
                        now.commandId(),
                        Stage.ACTIVE,
                        claim.attachment()));
        return outcome instanceof Replayed ? new Replayed(first) : first;
    }

    /** Returns where the session is for which a command asks for a lease. */
    private static Attachment sessionOf(Command command) {
        if (command instanceof Command.Allocate allocate) {
            return allocate.attachment();
        } else if (command instanceof Command.Renew renew) {
            return renew.attachment();
        } else if (command instanceof Command.Confirm confirm) {
            return confirm.attachment();
        } else if (command instanceof TakeBinding take && !take.isOffer()) {
            return take.attachment();
        }
        return command instanceof KeepBinding keep && !keep.isOffer() ? keep.attachment() : Attachment.NONE;
    }

    /**
     * A retry can overtake an attempt that waits in a paused node. Once the caller has the retry's refusal, that attempt
     * must not allocate an address that nobody would release. The refused retry's age is therefore stored, under the
     * complement of the command id. A later retry is decided anew.
     */
    private Outcome allocateUnlessOvertaken(long commandId, Command command, Function<Command, Outcome> engine) {
        int age = command instanceof Retry retry ? (int) Math.min(retry.callerAgeMillis(), Integer.MAX_VALUE) : 0;
        int refusedAge = deduplicator.find(~commandId) instanceof RecentRow.Refused refused ? refused.body() : 0;
        if (age < refusedAge && !isKnown(commandId, SessionCommand.Login.unwrap(DedupCommand.unwrap(command)))) {
            return Rejected.because(
                    Reason.RETRY_EXPIRED,
                    "A later attempt of this request has been refused. Send a higher retry age or a new request id.");
        }
        Outcome outcome = unwrap(commandId, command, engine);
        if (age > refusedAge && outcome instanceof Rejected) {
            deduplicator.remember(new RecentRow.Refused(~commandId, age));
        }
        return outcome;
    }

    private Outcome unwrap(long commandId, Command command, Function<Command, Outcome> engine) {
        if (command instanceof Retry retry) {
            return retry.ageMillis() < windowMillis
                            || isKnown(commandId, SessionCommand.Login.unwrap(DedupCommand.unwrap(retry)))
                    ? unwrap(commandId, retry.command(), engine)
                    : Receipt.expired(retry.ageMillis(), windowMillis);
        }
        return command instanceof Once once ? once(commandId, once, engine) : engine.apply(command);
    }

    private boolean isKnown(long commandId, Command command) {
        if (deduplicator.find(commandId) != null) {
            return true;
        } else if (command instanceof Command.Allocate allocate) {
            return createdBy(commandId, allocate.holder(), allocate.instance()) != null;
        } else if (command instanceof Command.Offer offer) {
            return createdBy(commandId, offer.holder(), offer.instance()) != null;
        }
        return command instanceof TakeBinding take && createdBy(commandId, take.holder()) != null;
    }

    private Outcome once(long commandId, Once once, Function<Command, Outcome> engine) {
        Command command = DedupCommand.unwrap(once);
        RecentRow.Entry recorded = deduplicator.find(commandId);
        if (recorded instanceof RecentRow.Answered answered) {
            return answered.receipt().replay(once);
        }
        if (command instanceof TakeBinding take) {
            return take(commandId, once, take, recorded, engine);
        }
        Identity renewer = renewer(command);
        if (renewer != null && recorded instanceof RecentRow.Repeated renewal) {
            return replayRenewal(renewal, renewer, command instanceof KeepBinding);
        }
        Outcome outcome = engine.apply(command);
        if (recorded == null) {
            remember(commandId, once, outcome);
        }
        return outcome;
    }

    private void remember(long commandId, Once once, Outcome outcome) {
        Command command = DedupCommand.unwrap(once);
        // The caller opens a pool that the segment does not know, and then sends the same id again.
        boolean isUnopened = outcome instanceof Rejected rejected && rejected.reason() == Reason.NO_SUCH_POOL;
        if (command instanceof Command.Tick || isUnopened || !Receipt.isFinal(outcome)) {
            return;
        }
        if (renewer(command) != null && deduplicator.find(commandId) != null) {
            return; // the command has stored which allocation it extended
        }
        if (outcome instanceof Accepted accepted
                && (command instanceof Command.Renew || command instanceof Command.Confirm)) {
            deduplicator.remember(new RecentRow.Repeated(
                    commandId, accepted.allocations().get(0).commandId()));
            return;
        }
        // A pool entry can be large, and the callers of a segment's commands have it already.
        Outcome stored = outcome instanceof Accepted accepted
                ? new Accepted(accepted.changed(), accepted.allocations(), null, accepted.count())
                : outcome;
        deduplicator.remember(new RecentRow.Answered(commandId, new Receipt(once.fingerprint(), stored)));
    }

    /** The holder whose lease the command extends; null for any other command. */
    private static @Nullable Identity renewer(Command command) {
        if (command instanceof Command.Renew renew) {
            return renew.holder();
        } else if (command instanceof Command.Confirm confirm) {
            return confirm.holder();
        }
        return command instanceof KeepBinding keep ? keep.holder() : null;
    }

    /**
     * Returns the allocation as it is now. {@link KeepBinding} completes an allocate, which gets its address even if that
     * has ended.
     */
    private Outcome replayRenewal(RecentRow.Repeated renewal, Identity holder, boolean isKeep) {
        Allocation allocation = createdBy(renewal.firstCommandId(), holder);
        if (allocation == null && isKeep) {
            allocation = ended(renewal.firstCommandId());
        }
        if (allocation != null) {
            return new Replayed(Accepted.of(false, allocation));
        }
        // NO_SUCH_ALLOCATION would make the caller of KeepBinding go on and allocate another address.
        return isKeep
                ? endedSince()
                : Rejected.because(Reason.NO_SUCH_ALLOCATION, "The allocation that this request renewed has ended.");
    }

    /**
     * The home of a pool group recognises every request that it has served or sent to another segment. It stores a
     * receipt only for the latter, so a retry is sent to the same allocation.
     */
    private Outcome take(
            long commandId,
            Once once,
            TakeBinding take,
            RecentRow.@Nullable Entry recorded,
            Function<Command, Outcome> engine) {
        Allocation first = firstAllocation(commandId, recorded, take.holder());
        if (first != null) {
            return take.requested() == null || take.requested().equals(first.prefix())
                    ? new Replayed(Accepted.of(first.commandId() == commandId, first))
                    : Rejections.idReused("an allocation of another address");
        }
        if (recorded != null) {
            return endedSince();
        }
        Outcome outcome = engine.apply(take);
        if (outcome instanceof Accepted accepted
                && !pools.containsKey(accepted.allocations().get(0).instance())) {
            remember(commandId, once, outcome);
        }
        return outcome;
    }

    /** The allocation that the command first returned, whether or not it has ended; null if none is known. */
    private @Nullable Allocation firstAllocation(long commandId, RecentRow.@Nullable Entry recorded, Identity holder) {
        long creatorId = recorded instanceof RecentRow.Repeated repeated ? repeated.firstCommandId() : commandId;
        Allocation live = createdBy(creatorId, holder);
        return live != null || recorded == null ? live : ended(creatorId);
    }

    private static Rejected endedSince() {
        return Rejections.idReused("an allocation that has ended");
    }

    /** The live allocation that the command made for the holder in any pool of the segment. */
    private @Nullable Allocation createdBy(long commandId, Identity holder) {
        for (int instance : transaction.subscribers().instancesOf(holder.subscriber())) {
            Allocation allocation = createdBy(commandId, holder, instance);
            if (allocation != null) {
                return allocation;
            }
        }
        return null;
    }

    private @Nullable Allocation createdBy(long commandId, Identity holder, int instance) {
        PoolState pool = pools.get(instance);
        UnitState unitState = pool == null ? null : transaction.subscribers().find(pool, holder);
        return unitState != null && unitState.row().commandId() == commandId ? unitState.allocation() : null;
    }

    /** The allocation that the command made, if its end is still remembered. */
    private @Nullable Allocation ended(long commandId) {
        RecentRow.Entry entry = deduplicator.find(commandId);
        RecentRow.Ended ended = entry == null ? null : AllocateHandler.endedOf(entry, commandId);
        PoolState pool = ended == null ? null : pools.get(ended.instance());
        return ended == null || pool == null ? null : ended.row().toAllocation(pool.entry(), ended.unit());
    }
}
