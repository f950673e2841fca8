package io.nexus.statemachine.allocator.lease;

import io.nexus.statemachine.allocator.index.UnitBitmap;
import io.nexus.statemachine.allocator.select.AddressSelector;
import io.nexus.statemachine.allocator.select.SuspectSelector;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.CommandDeduplicator;
import io.nexus.statemachine.allocator.state.LeaseClaims;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.Command.Allocate;
import io.nexus.statemachine.command.Command.Offer;
import io.nexus.statemachine.command.ImportAllocation;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Prospect;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.SplitMarks;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.model.StaticOrigin;
import io.nexus.statemachine.rows.AddressChoice;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.LeaseBuilder;
import io.nexus.statemachine.rows.RecentRow;
import io.nexus.statemachine.rows.UnitRow;
import org.jspecify.annotations.Nullable;

/**
 * Applies Allocate and Offer commands. An offer becomes an allocation through any command that shows that the
 * subscriber uses the address: Confirm, Allocate or Renew. An instance lives for one batch.
 */
public final class AllocateHandler {
    private final BatchTransaction transaction;
    private final SuspectSelector suspectSelector;
    private final CommandDeduplicator deduplicator;
    private final BngReleaseHandler bngReleases;
    private final RenewHandler renewHandler;
    private final ReleaseHandler releaseHandler;
    private final AddressSelector selector;
    private final boolean isForReports;

    public AllocateHandler(
            BatchTransaction transaction,
            SuspectSelector suspectSelector,
            CommandDeduplicator deduplicator,
            BngReleaseHandler bngReleases,
            RenewHandler renewHandler,
            ReleaseHandler releaseHandler) {
        this(transaction, suspectSelector, deduplicator, bngReleases, renewHandler, releaseHandler, false);
    }

    private AllocateHandler(
            BatchTransaction transaction,
            SuspectSelector suspectSelector,
            CommandDeduplicator deduplicator,
            BngReleaseHandler bngReleases,
            RenewHandler renewHandler,
            ReleaseHandler releaseHandler,
            boolean isForReports) {
        this.transaction = transaction;
        this.suspectSelector = suspectSelector;
        this.deduplicator = deduplicator;
        this.bngReleases = bngReleases;
        this.renewHandler = renewHandler;
        this.releaseHandler = releaseHandler;
        this.isForReports = isForReports;
        this.selector = new AddressSelector(transaction, suspectSelector, isForReports);
    }

    /** Returns a handler for addresses that accounting shows in use. */
    public AllocateHandler forReports() {
        return new AllocateHandler(
                transaction, suspectSelector, deduplicator, bngReleases, renewHandler, releaseHandler, true);
    }

    /** The common fields of an Allocate or Offer command, with its lease time resolved. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Request(
            int instance,
            Identity holder,
            byte[] mac,
            @Nullable Prefix requested,
            RequestedLease lease,
            boolean isOffer,
            Attachment attachment,
            boolean isImport) {
        Request asImport() {
            return new Request(instance, holder, mac, requested, lease, isOffer, attachment, true);
        }
    }

    /* --------------- allocate and offer --------------- */

    public Outcome allocate(long commandId, Allocate command, @Nullable PoolState pool) {
        return pool == null
                ? Rejections.unknownPool(command.instance())
                : apply(commandId, toRequest(command, pool), ttlProblem(command, pool), pool);
    }

    /** Allocates, and notes a running session unless RADIUS has told the lease more. */
    public Outcome importAllocation(long commandId, ImportAllocation imported, @Nullable PoolState pool) {
        Allocate command = imported.step();
        if (pool == null) {
            return Rejections.unknownPool(command.instance());
        }
        boolean isDuplicate = deduplicator.find(commandId) != null;
        if (imported.isSession()
                && !isDuplicate
                && dryRun(command, pool) instanceof Rejected rejected
                && rejected.reason() == Reason.ADDRESS_RESERVED) {
            followVariant(toRequest(command, pool), pool);
        }
        Outcome outcome = apply(commandId, toRequest(command, pool).asImport(), ttlProblem(command, pool), pool);
        if (!isDuplicate && outcome instanceof Accepted accepted) {
            UnitState lease =
                    transaction.unit(pool, accepted.allocations().get(0).unit());
            LeaseUsage usage = lease.row().usage();
            if (imported.isSession() && usage.isNone()) {
                transaction.replace(
                        lease,
                        lease.row()
                                .withUsage(
                                        LeaseUsage.IMPORTED_SESSION.withImportState(usage.importState()),
                                        transaction.incarnation(),
                                        transaction.seq()));
            }
        }
        return outcome;
    }

    /** The files of one import may spell a user name differently, as jane and jane@isp.example. */
    private void followVariant(Request request, PoolState pool) {
        transaction
                .statics()
                .followVariant(transaction.unit(pool, requestedUnit(request, pool)), request.holder.subscriber());
    }

    private static Request toRequest(Allocate command, PoolState pool) {
        long ttl = ttlProblem(command, pool) == null ? command.ttlSeconds() : 0;
        return new Request(
                command.instance(),
                command.holder(),
                command.mac(),
                command.requested(),
                RequestedLease.of(command.type(), ttl, pool.ttlSeconds()),
                false,
                command.attachment(),
                false);
    }

    private static @Nullable String ttlProblem(Allocate command, PoolState pool) {
        return RequestedLease.validate(command.type(), command.ttlSeconds(), pool.ttlSeconds());
    }

    public Outcome offer(long commandId, Offer command, @Nullable PoolState pool) {
        if (pool == null) {
            return Rejections.unknownPool(command.instance());
        }
        String problem = command.ttlSeconds() < 0 ? "must not be negative, but is " + command.ttlSeconds() : null;
        RequestedLease lease = RequestedLease.ofOffer(command.ttlSeconds(), pool.terms());
        return apply(
                commandId,
                new Request(
                        command.instance(),
                        command.holder(),
                        command.mac(),
                        command.requested(),
                        lease,
                        true,
                        command.attachment(),
                        false),
                problem,
                pool);
    }

    /**
     * Applies a request, or returns the first outcome of a duplicate.
     *
     * @param ttlProblem the error in the lease time, or null if it is valid
     */
    private Outcome apply(long commandId, Request request, @Nullable String ttlProblem, PoolState pool) {
        RecentRow.Entry recorded = deduplicator.find(commandId);
        if (recorded != null) {
            return replay(commandId, recorded, request, pool);
        }
        if (pool.isSealed()) {
            return Rejections.sealed(pool);
        }
        UnitState unitState = transaction.subscribers().findIncludingHold(pool, request.holder);
        if (unitState != null && unitState.isAllocated() && unitState.row().commandId() == commandId) {
            return replayLive(unitState, request); // a duplicate is not validated again: the pool may have changed
        }
        Rejected invalid = validate(request, ttlProblem, pool);
        return invalid != null ? invalid : allocateNew(commandId, request, unitState, pool);
    }

    private static Outcome replayLive(UnitState unitState, Request request) {
        long requestedUnit = requestedUnit(request, unitState.pool());
        return requestedUnit != UnitBitmap.NONE && requestedUnit != unitState.unit()
                ? Rejections.idReused("an allocation of another address")
                : Accepted.of(true, unitState.allocation());
    }

    private Outcome allocateNew(long commandId, Request request, @Nullable UnitState unitState, PoolState pool) {
        if (request.requested != null
                && !request.isImport
                && !isForReports
                && SplitMarks.isClosed(pool.entry().spec())) {
            return Rejections.beingSplit();
        }
        boolean makesClaim = !request.isImport && transaction.call().heardFrom(pool, request.attachment.gateway());
        AddressSelector.Request selectorRequest = toSelectorRequest(request, unitState, pool, commandId);
        if (request.lease.type() == AllocType.PERMANENT
                && pool.reservations().originOf(selectorRequest.requestedUnit()) == StaticOrigin.FILE_ALLOCATION
                && !suspectSelector.isForLogin()) {
            followVariant(request, pool);
        }
        AddressSelector.Selection selection = selector.select(pool, selectorRequest);
        if (selection instanceof AddressSelector.NotSelected notSelected
                && notSelected.isFull()
                && bngReleases.continueCutoffs(pool)) {
            // Units of a released BNG become available as their rows are updated. A full pool updates them early.
            selection = selector.select(pool, selectorRequest);
        }
        if (selection instanceof AddressSelector.NotSelected notSelected) {
            return notSelected.rejection();
        }
        AddressSelector.Selected selected = (AddressSelector.Selected) selection;
        if (unitState != null && unitState.isAllocated()) {
            return extendExisting(commandId, unitState, request);
        }
        UnitRow last = transaction.unit(pool, selected.unit()).currentRow();
        Rejected overtaken =
                makesClaim && !request.isOffer && last != null && last.holder().equals(request.holder)
                        ? renewHandler.grants().overtaken(pool, last, request.attachment)
                        : null;
        if (overtaken != null) {
            return overtaken;
        }
        FormerRow former = unitState == null || unitState.unit() != selected.unit() ? null : unitState.former();
        if (unitState != null && former == null) {
            transaction.dropRightToReturn(unitState);
        }
        UnitState target = transaction.unit(pool, selected.unit());
        if (target.isAllocated()) {
            releaseHandler.expire(target); // the selector chose an expired lease
        }
        if (selected.prospect() == Prospect.YIELDED) {
            transaction.statics().endIfFromReply(target);
        }
        if (!isForReports) {
            suspectSelector.taking(target);
        }
        FormerRow hold = former != null ? former : suspectSelector.releasedHold(target, request.holder);
        AllocationRow row = newRow(pool, commandId, request, request.isOffer ? offerStage(hold) : Stage.ACTIVE);
        if (request.isOffer) {
            row = suspectSelector.rememberingSuspicion(row, target);
        }
        if (request.isImport) {
            row = row.withUsage(
                    row.usage().withImportState(LeaseUsage.ImportState.UNUSED), row.incarnation(), row.seq());
        }
        if (isImportLikeBilling(request)) {
            row = new LeaseBuilder(row).choice(AddressChoice.IMPORTED).build();
        }
        if (makesClaim) {
            row = transaction.claims().synchronize(LeaseClaims.claimed(row, transaction.clockMillis()));
        }
        if (selected.bindsBlock()) {
            pool.blocks().bind(selected.unit(), request.attachment.gateway());
        }
        boolean advancesCursor = selected.prospect() == Prospect.NEXT_FREE;
        return Accepted.of(
                true,
                transaction.allocate(pool, selected.unit(), row, advancesCursor).allocation());
    }

    /** True if the lease has to record that it was imported, because it would look like billing's once a BNG has used it. */
    private boolean isImportLikeBilling(Request request) {
        return request.isImport
                && (request.attachment.gateway().isEmpty() || request.lease.type() == AllocType.PERMANENT)
                && transaction.rules().vouchesAfterLostWrites();
    }

    /** Returns the outcome that the command would have as a new request, without changing anything. */
    public Outcome dryRun(Allocate command, @Nullable PoolState pool) {
        if (pool == null || pool.isSealed()) {
            return pool == null ? Rejections.unknownPool(command.instance()) : Rejections.sealed(pool);
        }
        Request request = toRequest(command, pool);
        Rejected invalid = validate(request, ttlProblem(command, pool), pool);
        if (invalid != null) {
            return invalid;
        }
        AddressSelector.Selection selection = selector.select(
                pool,
                toSelectorRequest(request, transaction.subscribers().findIncludingHold(pool, request.holder), pool, 0));
        return selection instanceof AddressSelector.Selected selected
                ? new Outcome.Predicted(selected.prospect(), pool.plan().prefix(selected.unit()))
                : ((AddressSelector.NotSelected) selection).rejection();
    }

    private static AddressSelector.Request toSelectorRequest(
            Request request, @Nullable UnitState unitState, PoolState pool, long seed) {
        return new AddressSelector.Request(
                request.holder,
                request.mac,
                unitState,
                requestedUnit(request, pool),
                seed,
                request.attachment.gateway(),
                request.isOffer,
                request.isImport);
    }

    /** Returns the unit of the requested address, or {@link UnitBitmap#NONE} if the request names none. */
    private static long requestedUnit(Request request, PoolState pool) {
        return request.requested == null
                ? UnitBitmap.NONE
                : pool.plan().unit(request.requested).orElse(UnitBitmap.NONE);
    }

    private static @Nullable Rejected validate(Request request, @Nullable String ttlProblem, PoolState pool) {
        if (ttlProblem != null) {
            return Rejections.invalid("ttl_seconds", ttlProblem);
        }
        Rejected invalidHolder = Rejections.validateHolder(request.holder, request.mac, request.attachment);
        if (invalidHolder != null || request.requested == null) {
            return invalidHolder;
        }
        return pool.plan().unit(request.requested).isEmpty() ? Rejections.notInPool(pool, request.requested) : null;
    }

    /**
     * Returns the stage of a new offer.
     *
     * @param former the unit's former row if the unit is offered to its last holder, otherwise null
     */
    private static Stage offerStage(@Nullable FormerRow former) {
        if (former == null) {
            return Stage.OFFERED;
        }
        return former.kind() == FormerRow.Kind.KEPT ? Stage.OFFERED_KEPT : Stage.OFFERED_AGAIN;
    }

    private AllocationRow newRow(PoolState pool, long commandId, Request request, Stage stage) {
        long now = transaction.clockMillis();
        long deadline = request.lease.deadlineMillis(now);
        return transaction
                .newLease(pool, commandId, request.holder)
                .type(request.lease.type())
                .device(request.mac)
                .at(request.attachment)
                .stage(stage)
                .expiresAt(deadline)
                .leaseTime(deadline == 0 ? 0 : deadline - now)
                .build();
    }

    /** Handles a new request from a subscriber that already holds the unit. */
    private Outcome extendExisting(long commandId, UnitState unitState, Request request) {
        if (request.isImport) {
            renewHandler.extendWithoutUse(unitState, request.lease, Stage.ACTIVE, request.attachment);
            renewHandler.keepIfPermanent(unitState, request.lease);
        } else {
            Rejected refused =
                    renewHandler.repeat(unitState, request.lease, request.isOffer, request.attachment, request.mac);
            if (refused != null) {
                return refused;
            }
        }
        deduplicator.remember(new RecentRow.Repeated(commandId, unitState.row().commandId()));
        return Accepted.of(false, unitState.allocation());
    }

    /* --------------- duplicate command ids --------------- */

    /** Handles a duplicate whose id is recorded: its allocation has ended, or existed before its first attempt. */
    private Outcome replay(long commandId, RecentRow.Entry recorded, Request command, PoolState pool) {
        if (recorded instanceof RecentRow.Repeated repeated) {
            return replayRepeated(repeated, command, pool);
        }
        RecentRow.Ended ended = endedOf(recorded, commandId);
        return ended == null ? Rejections.idReused("a release") : replayEnded(true, ended, command, pool);
    }

    private Outcome replayRepeated(RecentRow.Repeated recorded, Request command, PoolState pool) {
        UnitState unitState = transaction.subscribers().find(pool, command.holder());
        if (unitState != null && unitState.row().commandId() == recorded.firstCommandId()) {
            return Accepted.of(false, unitState.allocation());
        }
        RecentRow.Entry first = deduplicator.find(recorded.firstCommandId());
        RecentRow.Ended ended = first == null ? null : endedOf(first, recorded.firstCommandId());
        // Only a lease that expired can be forgotten before the last request that repeated it.
        return ended == null
                ? Rejected.because(
                        Reason.NO_SUCH_ALLOCATION, "The allocation that this request returned earlier has ended.")
                : replayEnded(false, ended, command, pool);
    }

    /** Returns the ended allocation that the command created, or null if the entry describes another command. */
    public static RecentRow.@Nullable Ended endedOf(RecentRow.Entry recorded, long commandId) {
        RecentRow.Ended ended = null;
        if (recorded instanceof RecentRow.Released released) {
            ended = released.ended();
        } else if (recorded instanceof RecentRow.Expired expired) {
            ended = expired.ended();
        }
        return ended != null && ended.row().commandId() == commandId ? ended : null;
    }

    private static Outcome replayEnded(boolean changed, RecentRow.Ended ended, Request command, PoolState pool) {
        if (ended.instance() != command.instance() || !ended.row().holder().equals(command.holder())) {
            return Rejections.idReused("another allocation");
        }
        Allocation first = ended.row().toAllocation(pool.entry(), ended.unit());
        boolean isSame = command.requested() == null || command.requested().equals(first.prefix());
        return isSame ? Accepted.of(changed, first) : Rejections.idReused("an allocation of another address");
    }
}
