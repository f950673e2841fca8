package io.nexus.statemachine.allocator.lease;

import io.nexus.crdt.Digest;
import io.nexus.statemachine.allocator.session.ClaimLiveness;
import io.nexus.statemachine.allocator.session.EndEvidence;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.CommandDeduplicator;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.ReleasePolicy;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.codec.ByteWriter;
import io.nexus.statemachine.command.BindingCommand;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Command.Decline;
import io.nexus.statemachine.command.Command.Expire;
import io.nexus.statemachine.command.Command.Release;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.ReleaseUnused;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AllocPolicy;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.Receipt;
import io.nexus.statemachine.rows.RecentRow;
import io.nexus.statemachine.rows.Suspicion;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Applies Release, Decline and Expire. The id of every release is recorded, even if it found no allocation, so that a
 * late duplicate cannot free an address that the subscriber got afterwards. An instance lives for one batch.
 */
public final class ReleaseHandler {
    private static final byte[] NOTHING = new byte[0];
    /** Fingerprint suffixes for a command that was rejected for its generation, and for a decline. */
    private static final int TAG_GENERATION_CHANGED = 1;

    private static final int TAG_DECLINE = 2;
    /** The fingerprint tag that precedes a gateway id. */
    private static final int TAG_GATEWAY = 3;

    private final BatchTransaction transaction;
    private final CommandDeduplicator deduplicator;
    private final ClaimReleases claims;
    private int liftedDeclines;

    public ReleaseHandler(BatchTransaction transaction, CommandDeduplicator deduplicator) {
        this.transaction = transaction;
        this.deduplicator = deduplicator;
        this.claims = new ClaimReleases(transaction);
    }

    /* --------------- release and decline --------------- */

    public Outcome release(long commandId, Release command, @Nullable PoolState pool) {
        return end(
                commandId,
                toRequest(command),
                pool,
                lease -> {
                    if (transaction.call().tracksClaims() && command.gateway().isEmpty()) {
                        claims.releaseWithoutId(lease, transaction.call().stated(command.generation()));
                    }
                    return transaction.suspects().inferRelease(lease);
                },
                row -> true);
    }

    public Outcome releaseUnused(long commandId, ReleaseUnused command, @Nullable PoolState pool) {
        return end(
                commandId,
                toRequest(command.step()),
                pool,
                lease -> null, // a corrected import withdraws the session that the earlier one showed
                row -> row.renewedAtMillis() / 1_000 == command.renewedAtSeconds()
                        && row.usage().importState() != LeaseUsage.ImportState.USED
                        && !row.claims().has(Claim::isSynchronized)
                        && row.usage().binding() == null
                        && row.usage().sessions().stream().noneMatch(AccountingSession::isUser));
    }

    public Outcome decline(long commandId, Decline command, @Nullable PoolState pool) {
        return end(commandId, toRequest(command), pool, lease -> null, row -> true);
    }

    private static Request toRequest(Release command) {
        return new Request(
                command.instance(), command.holder(), command.prefix(), command.generation(), command.gateway(), false);
    }

    private static Request toRequest(Decline command) {
        return new Request(
                command.instance(), command.holder(), command.prefix(), command.generation(), command.gateway(), true);
    }

    /** The common fields of a Release or Decline command. */
    private record Request(
            int instance, Identity holder, @Nullable Prefix prefix, int generation, String gateway, boolean declines) {
        boolean names(Allocation allocation) {
            return prefix == null || prefix.equals(allocation.prefix());
        }

        Outcome noAllocation(PoolState pool) {
            return gateway.isEmpty()
                    ? Rejections.noAllocation(pool, holder, prefix)
                    : Rejections.noAllocationAt(pool, holder, gateway);
        }

        int fingerprint() {
            return digest(bytes());
        }

        int generationChangedFingerprint() {
            return digest(bytes().u8(TAG_GENERATION_CHANGED));
        }

        private static int digest(ByteWriter bytes) {
            return (int) Digest.of(bytes.toByteArray(), NOTHING).lo();
        }

        private ByteWriter bytes() {
            ByteWriter bytes = new ByteWriter(128);
            bytes.u32(instance & 0xffff_ffffL)
                    .string(holder.subscriber())
                    .bytes(holder.duid())
                    .u32(holder.iaid() & 0xffff_ffffL);
            if (prefix != null) {
                bytes.u64(prefix.hi()).u64(prefix.lo()).u8(prefix.length());
            }
            if (generation != 0) {
                bytes.u32(generation);
            }
            if (!gateway.isEmpty()) {
                bytes.u8(TAG_GATEWAY).string(gateway);
            }
            return declines ? bytes.u8(TAG_DECLINE) : bytes;
        }
    }

    /** True for billing's lease without a session. Its generation changes after each session, which billing does not learn. */
    private boolean isIdleAndProvisioned(AllocationRow lease) {
        return transaction.rules().endsGenerationWithItsSessions()
                && lease.claims().isProvisioned()
                && lease.claims().all().isEmpty()
                && !lease.usage().isInUse(session -> true);
    }

    /** @param suspicionOf returns the suspicion that the release of a lease leaves, or null */
    private Outcome end(
            long commandId,
            Request request,
            @Nullable PoolState pool,
            Function<UnitState, @Nullable Suspicion> suspicionOf,
            Predicate<AllocationRow> isExpected) {
        if (pool == null) {
            return Rejections.unknownPool(request.instance);
        }
        RecentRow.Entry recorded = deduplicator.find(commandId);
        if (recorded != null) {
            return replay(commandId, recorded, request, pool);
        }
        if (pool.isSealed()) {
            return Rejections.sealed(pool);
        }
        if (request.prefix != null && pool.plan().unit(request.prefix).isEmpty()) {
            return Rejections.notInPool(pool, request.prefix);
        }
        UnitState unitState = transaction.subscribers().find(pool, request.holder);
        boolean isFromBng = transaction.call().heardFrom(pool, request.gateway);
        int stated = transaction.call().stated(request.generation);
        if (transaction.call().tracksClaims() && !request.declines) {
            claims.releaseSuspects(pool, request.holder, request.prefix, request.gateway, stated);
        }
        Allocation allocation = unitState == null ? null : unitState.allocation();
        if (unitState == null
                || allocation == null
                || !request.names(allocation)
                || !(isFromBng || allocation.attachment().mayBeAt(request.gateway))) {
            return refuse(commandId, request.fingerprint(), request.noAllocation(pool));
        }
        if (unitState.row().commandId() == commandId) {
            return Rejections.idReused("the allocation");
        }
        boolean isOtherLease = !(isFromBng && stated != 0)
                && !transaction.call().matches(unitState, request.generation)
                && !(isIdleAndProvisioned(unitState.row()) && unitState.hasHadGeneration(request.generation));
        ClaimReleases.Result result = isOtherLease || !isExpected.test(unitState.row())
                ? ClaimReleases.Result.OUTDATED
                : isFromBng
                        ? claims.release(unitState, request.gateway, stated, request.declines)
                        : ClaimReleases.Result.LEASE_ENDS;
        return switch (result) {
            case NOT_OWNER -> refuse(commandId, request.fingerprint(), request.noAllocation(pool));
            case OUTDATED ->
                refuse(
                        commandId,
                        request.generationChangedFingerprint(),
                        Rejections.generationChanged(pool, request.holder, request.generation));
            case LEASE_STAYS -> {
                // A client's cache ignores a generation that a response has listed as ended, even in the next session.
                Outcome outcome = Accepted.CHANGED;
                deduplicator.remember(new RecentRow.Answered(commandId, new Receipt(request.fingerprint(), outcome)));
                yield outcome;
            }
            case LEASE_ENDS -> {
                endLease(commandId, request, unitState, isFromBng, suspicionOf);
                yield Accepted.of(true, allocation);
            }
        };
    }

    private Outcome refuse(long commandId, int fingerprint, Outcome rejection) {
        deduplicator.remember(new RecentRow.Refused(commandId, fingerprint));
        return rejection;
    }

    private void endLease(
            long commandId,
            Request request,
            UnitState unitState,
            boolean isFromBng,
            Function<UnitState, @Nullable Suspicion> suspicionOf) {
        deduplicator.remember(new RecentRow.Released(commandId, request.fingerprint(), unitState.ended()));
        if (request.declines) {
            if (!isFromBng) {
                claims.dropOwner(unitState);
            }
            transaction.end(unitState, ReleasePolicy.declined(unitState, transaction), EndReason.DECLINED);
        } else {
            if (!isFromBng) {
                transaction.statics().onRelease(unitState);
            }
            transaction.suspects().end(unitState, EndReason.RELEASED, suspicionOf.apply(unitState));
        }
    }

    private Outcome replay(long commandId, RecentRow.Entry recorded, Request request, PoolState pool) {
        if (recorded instanceof RecentRow.Answered answered
                && answered.receipt().fingerprint() == request.fingerprint()
                && transaction.call().tracksClaims()) {
            return answered.receipt().outcome();
        }
        if (recorded instanceof RecentRow.Released released
                && released.commandId() == commandId
                && released.body() == request.fingerprint()
                && released.ended().instance() == request.instance) {
            RecentRow.Ended ended = released.ended();
            return Accepted.of(true, ended.row().toAllocation(pool.entry(), ended.unit()));
        }
        if (recorded instanceof RecentRow.Refused refused && refused.body() == request.fingerprint()) {
            return request.noAllocation(pool);
        }
        if (recorded instanceof RecentRow.Refused refused && refused.body() == request.generationChangedFingerprint()) {
            return Rejections.generationChanged(pool, request.holder, request.generation);
        }
        return Rejections.idReused("another request");
    }

    /** Returns the fingerprint of a release. It is part of the stored format, so its test vectors must never change. */
    static int fingerprint(Release command) {
        return toRequest(command).fingerprint();
    }

    /** Lifts the next declines on the operator's word. */
    public Outcome releaseDeclines(ClaimCommand.ReleaseDeclines command, @Nullable PoolState pool) {
        if (pool == null) {
            return Rejections.unknownPool(command.instance());
        }
        RoaringBitmap units =
                pool.holds().declined().limit(Math.max(1, BngReleaseHandler.ROWS_PER_BATCH - liftedDeclines));
        for (int bit : units) {
            UnitState unit = transaction.unit(pool, Integer.toUnsignedLong(bit));
            FormerRow former = Objects.requireNonNull(unit.former());
            transaction.setFormer(unit, former, ReleasePolicy.collided(unit, former, transaction));
            liftedDeclines++;
        }
        return Accepted.counted(units.getCardinality());
    }

    /** Ends an offer early, with the same effect as its expiry. Any other allocation stays. */
    Outcome withdraw(BindingCommand.WithdrawOffer command, @Nullable PoolState pool) {
        UnitState unitState = pool == null || pool.isSealed()
                ? null
                : transaction.subscribers().find(pool, command.holder());
        if (unitState == null
                || !unitState.row().stage().isOffer()
                || unitState.row().generation() != command.generation()) {
            return Accepted.UNCHANGED;
        }
        Allocation allocation = unitState.allocation();
        expire(unitState);
        return Accepted.of(true, allocation);
    }

    /* --------------- expire --------------- */

    /** Checks each unit again, because it may have been renewed, released or reallocated since the proposal. */
    public Outcome expire(Expire command, @Nullable PoolState pool) {
        if (pool == null) {
            return Accepted.UNCHANGED;
        }
        List<Allocation> ended = new ArrayList<>();
        boolean changed = false;
        for (long unit : command.units()) {
            UnitState unitState = transaction.unit(pool, unit);
            FormerRow former = unitState.former();
            if (former != null) {
                changed |= expireHold(unitState, former);
            } else if (unitState.isAllocated() && unitState.row().endedBy(transaction.clockMillis())) {
                if (transaction.guard().isShortenedByStep(unitState.row())) {
                    postpone(unitState);
                    changed = true;
                } else if (transaction.guard().awaitsHolder(pool, unitState.row())) {
                    transaction.guard().setAside(unitState);
                } else {
                    ended.add(unitState.allocation());
                    expire(unitState);
                    changed = true;
                }
            }
        }
        return changed ? new Accepted(true, ended, null) : Accepted.UNCHANGED;
    }

    /** Gives a lease back the time that clock steps took from it. That does not verify a lease from before lost writes. */
    private void postpone(UnitState lease) {
        AllocationRow row = lease.row();
        LeaseUsage usage = lease.pool().lostWrites().withoutVerifying(row);
        long renewedAtMillis = transaction.rules().datesPostponedLeasesByStep()
                ? transaction.guard().clockSteps().postponementMillis(transaction.clockMillis())
                : transaction.clockMillis();
        transaction.replace(
                lease,
                transaction
                        .edit(row)
                        .renewedAt(renewedAtMillis)
                        .expiresAt(transaction.guard().deadlineAfterSteps(row))
                        .usage(usage)
                        .build());
    }

    /** Ends an expired lease or offer. */
    public void expire(UnitState unitState) {
        deduplicator.rememberEnd(unitState, transaction.clockMillis());
        EndReason reason = unitState.row().stage().isOffer() ? EndReason.UNCONFIRMED : EndReason.EXPIRED;
        transaction.suspects().end(unitState, reason, transaction.suspects().inferExpiry(unitState));
    }

    /**
     * Frees a unit whose hold and quarantine are over, and returns true if its row changes. A pool with policy LRU
     * keeps the row, which gives the order of reuse.
     */
    private boolean expireHold(UnitState unitState, FormerRow former) {
        PoolState pool = unitState.pool();
        if (!pool.isSealed() && former.dueAtMillis() > transaction.clockMillis()) {
            return false;
        }
        if (!pool.isSealed() && former.withholding() != null) {
            transaction.withholdings().check(unitState);
            return true;
        }
        if (!pool.isSealed()
                && former.awaitsUnknownSession()
                && transaction.suspects().settleStop(unitState, former)) {
            return true;
        }
        ClaimLiveness liveness = transaction.claims().liveness(pool);
        if (!pool.isSealed()
                && former.claims().has(claim -> EndEvidence.ofClaim(claim, liveness) != EndEvidence.PROOF)) {
            transaction.claims().rejudge(unitState, former.claims());
            return true;
        }
        FormerRow collided = ReleasePolicy.collided(unitState, former, transaction);
        if (collided != null) {
            transaction.setFormer(unitState, former, collided);
            return true;
        }
        long now = transaction.clockMillis();
        long remaining = transaction.guard().freeAtMillis(former) - now;
        if (!pool.isSealed() && former.kind().isStrictQuarantine() && remaining > 0) {
            transaction.setFormer(unitState, former, former.restartedAt(now, remaining));
            return true;
        }
        boolean keepsLruOrder =
                (pool.terms().policy() == AllocPolicy.LRU || pool.lostWrites().keepsHold(former))
                        && pool.reservations().claimantOf(unitState.unit()) == null
                        && !pool.plan().isGivenUp(unitState.unit());
        if (!keepsLruOrder || pool.isSealed()) {
            transaction.setFormer(unitState, former, null);
            return true;
        }
        boolean joinsLruOrder = former.kind().isStrictQuarantine() || former.suspicion() != null;
        FormerRow last = joinsLruOrder ? ReleasePolicy.quarantineOnly(former, transaction) : former;
        if (joinsLruOrder) {
            transaction.setFormer(unitState, former, last);
        }
        transaction.stopTrackingHold(unitState, last); // the row records the last use
        return joinsLruOrder;
    }
}
