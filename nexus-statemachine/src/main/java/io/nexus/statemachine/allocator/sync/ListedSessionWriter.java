package io.nexus.statemachine.allocator.sync;

import io.nexus.crdt.CausalLength;
import io.nexus.statemachine.allocator.lease.RequestedLease;
import io.nexus.statemachine.allocator.recovery.ClaimReclaims;
import io.nexus.statemachine.allocator.session.ClaimLiveness;
import io.nexus.statemachine.allocator.session.TableRule;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.LeaseClaims;
import io.nexus.statemachine.allocator.state.LostWrites;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.ReleasePolicy;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claim.State;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.Suspicion;
import io.nexus.statemachine.rows.UnitRow;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Applies the {@link TableRule} of one {@link ListedSession} to the rows. Lives for one session of one command. */
final class ListedSessionWriter {
    private final SyncHandler.Context context;
    private final BatchTransaction transaction;
    private final LeaseClaims leaseClaims;
    private final ListedSession session;
    private final LongSupplier leaseIds;
    private final Command.Allocate use;
    private final UnitState target;
    private final PoolState pool;
    private final int generation;

    ListedSessionWriter(SyncHandler.Context context, ListedSession session, LongSupplier leaseIds) {
        this.context = context;
        this.session = session;
        this.leaseIds = leaseIds;
        transaction = context.transaction();
        leaseClaims = transaction.claims();
        use = session.listed.inUse();
        target = session.target;
        pool = target.pool();
        generation = session.listed.generation();
    }

    /** Returns the rule that it has applied. */
    TableRule apply(boolean isAnswer) {
        TableRule rule = session.judge(isAnswer);
        UnitState other = null;
        if (rule == TableRule.NEW_LEASE) {
            other = transaction.subscribers().findIncludingHold(pool, session.holder);
            if (other != null && other.isAllocated() && session.isOutdated(other)) {
                end(other, EndReason.SUPERSEDED, transaction.suspects().outlasting(other));
            }
            rule = session.judgeNewLease(other);
        }
        switch (rule) {
            case ANSWER_WITHOUT_CLAIM, GRANTED_AFTER_TOKEN, RELEASED_AFTER_TOKEN -> {}
            case EXCLUDED_ADDRESS -> {
                if (isOrderedToEnd(session.own)
                        && !session.isTaken()
                        && transaction.rules().replacesClaimsOnExcludedAddresses()) {
                    protect(claim(State.CONTESTED));
                }
            }
            case CHANGED_WITH_CLAIM -> {
                if (own().isUnlisted()) { // only two denials in a row free an address
                    protect(own().inQuestion());
                }
            }
            case HAS_TO_END -> keep(own().hasToEnd() ? own() : own().in(State.DISCONNECTED));
            case AGREED -> agree(own());
            case CHANGED_AFTER_TOKEN -> protect(claim(State.CONTESTED).inQuestion());
            case EARLIER_SESSION, SECOND_LINE_AFTER_LOSS, LEASE_ELSEWHERE, UNAVAILABLE ->
                protect(claim(State.CONTESTED));
            case TAKES_LEASE -> takeLease();
            case OTHER_LINE_AFTER_LOSS, CONFLICT -> conflict();
            case RESERVED_ADDRESS, NEW_LEASE -> createLease(other);
        }
        return rule;
    }

    private Claim own() {
        return Objects.requireNonNull(session.own);
    }

    /** An order names only the address and the subscriber, so the BNG would apply that of an earlier session to the listed one. */
    private static boolean isOrderedToEnd(@Nullable Claim claim) {
        return claim != null && claim.hasToEnd() && !claim.isUnlisted();
    }

    /** If the claim was granted for another session, the release of that one must not free the listed one's address. */
    private void keep(Claim claim) {
        Claim.Grant grant = claim.grant();
        protect(claim.with(
                        claim.mayKnow(generation) ? grant : grant.repeated(grant.firstGeneration(), grant.generation()))
                .synchronize());
    }

    /** The table shows that the newest session has come up, so the contested sessions that preceded it have to end. */
    private void agree(Claim claim) {
        keep(claim);
        Predicate<Claim> isContested = other -> other.isHolders(State.CONTESTED);
        if (claim.isHolders(State.ACTIVE) && claim.mayKnow(generation) && session.claims.has(isContested)) {
            leaseClaims.write(
                    target,
                    leaseClaims
                            .of(target)
                            .changing(
                                    isContested.and(other -> isEarlier(other, claim)),
                                    other -> other.in(State.DISPLACED)));
        }
        verify();
    }

    /** A lease can return to an earlier session, so only the generation shows the order. After lost writes, generations recur. */
    private boolean isEarlier(Claim other, Claim owner) {
        if (generation == 0 || other.grant().generation() < generation) {
            return true;
        }
        LostWrites lost = pool.lostWrites();
        boolean isOnlyOwnerNew = lost.isGrantedSinceLoss(owner.grant()) && !lost.isGrantedSinceLoss(other.grant());
        return lost.isAvoiding() && isOnlyOwnerNew && !other.mayKnow(generation);
    }

    /** Renews a restored lease, so that it no longer counts as unverified. */
    private void verify() {
        if (pool.lostWrites().isUnverified(target.row())) {
            renew(Attachment.NONE);
            context.renewHandler().renewIfPermanent(target);
        }
    }

    private void renew(Attachment at) {
        context.renewHandler()
                .extend(target, RequestedLease.ofRenewal(target.row(), 0, pool.ttlSeconds()), Stage.ACTIVE, at);
    }

    /** Returns the session's claim. One that a table adds counts as a repeat, so no release proves its end. */
    private Claim claim(State state) {
        Claim own = session.own;
        Claim.Grant grant = own == null
                ? new Claim.Grant(generation, generation, 0, 0, transaction.clockMillis(), true)
                : own.mayKnow(generation) ? own.grant() : own.grant().repeated(generation, generation);
        return new Claim(state, use.attachment(), Claim.macOf(use.mac()), null, grant, 0, 0, Claim.End.NONE)
                .renewed(terms().ttlMillis(), 0)
                .synchronize();
    }

    /** Stores the session's claim without giving it a lease. */
    private void protect(Claim claim) {
        Claim own = session.own;
        if (claim.equals(own)) {
            return;
        }
        UnitRow row = target.currentRow();
        Claims next = own == null ? session.claims.plus(claim) : session.claims.changing(own::equals, any -> claim);
        if (row != null && (target.isAllocated() || row.suspicion() != null)) {
            Claims ofRow = next.changing(any -> true, each -> each.moved(session.holder, row.holder()));
            leaseClaims.writeAny(
                    target,
                    new Claims(
                            ofRow.all(),
                            Math.max(1, next.firstGeneration()),
                            next.isProvisioned(),
                            next.overridesReservation(),
                            next.isShared()));
        } else if (pool.hasCausalLengthLeft() && !ReleasePolicy.isStrictQuarantine(target.former())) {
            coverListedGeneration();
            // Only the end of a lease makes an address suspect, so the session gets a lease of no duration.
            AllocationRow lease = lease(transaction.clockMillis());
            UnitState unit = transaction.allocate(
                    pool,
                    target.unit(),
                    lease.withClaims(new Claims(List.of(claim), lease.generation(), false)),
                    false);
            transaction.end(unit, null, EndReason.EXPIRED);
        }
    }

    private void takeLease() {
        renew(use.attachment());
        coverLostGeneration();
        leaseClaims.write(
                target,
                asOwner(session.claims),
                session.isLostGrant
                        ? leaseClaims.nextGeneration(target)
                        : target.row().generation());
        verify();
    }

    /** Keeps the pool from issuing a generation below the one that lost writes have given to the session. */
    private void coverLostGeneration() {
        if (session.isLostGrant) {
            pool.raiseFloor(CausalLength.afterAdd(generation));
        }
    }

    /** Keeps a new lease from getting a generation below that of its session, which an earlier pool of the address may have issued. */
    private void coverListedGeneration() {
        if (transaction.rules().exceedsClaimedGenerations() && generation < Claim.UNEXPLAINED_GENERATION_MAX) {
            pool.raiseFloor(CausalLength.afterAdd(generation));
        }
    }

    /** A lost grant began a new session, which displaces the others. Otherwise the BNG has taken the same session over. */
    private Claims asOwner(Claims all) {
        Claims others = all.without(session::isOwn);
        Claims demoted = session.isLostGrant
                ? leaseClaims.displaced(others).afterSessionCameUp()
                : leaseClaims.handedOver(others);
        return demoted.plus(claim(State.ACTIVE));
    }

    /** @param hold the subscriber's earlier address in this pool, if any */
    private void createLease(@Nullable UnitState hold) {
        long now = transaction.clockMillis();
        FormerRow former = target.former();
        if (hold != null && hold.unit() != target.unit() && hold.suspicion() == null) {
            transaction.dropRightToReturn(hold);
        }
        if (target.isAllocated()) {
            end(target, target.row().stage().isOffer() ? EndReason.UNCONFIRMED : EndReason.SUPERSEDED, null);
        }
        coverLostGeneration();
        coverListedGeneration();
        long since = now;
        if (former != null && former.suspicion() != null && former.holder().equals(session.holder)) {
            since = Math.min(
                    now, former.endedAtMillis()); // the session has outlived its lease, so the history gets no gap
        }
        AllocationRow lease = lease(since);
        boolean isProvisioned = lease.type() == AllocType.PERMANENT && pool.ttlSeconds() > 0;
        Claims inherited = new Claims(session.claims.all(), lease.generation(), isProvisioned)
                .without(claim -> claim.state() == State.OFFERED);
        UnitState created = transaction.allocate(pool, target.unit(), lease, false);
        leaseClaims.write(created, asOwner(inherited));
        leaseClaims.noteOverriddenReservation(created);
    }

    private void end(UnitState lease, EndReason reason, @Nullable Suspicion suspicion) {
        if (!context.bngReleases().applyCutoff(lease)) {
            context.deduplicator().rememberEnd(lease, transaction.clockMillis());
            transaction.suspects().end(lease, reason, suspicion);
        }
    }

    private void conflict() {
        protect(claim(State.DISPLACED));
        new ClaimReclaims(transaction, context.deduplicator(), context.renewHandler(), session.listed, target)
                .recordConflict();
    }

    private RequestedLease terms() {
        boolean needsTime = use.type() != null && pool.ttlSeconds() == 0;
        return RequestedLease.of(
                use.type(), needsTime ? ClaimLiveness.DEFAULT_LEASE_MILLIS / 1_000 : 0, pool.ttlSeconds());
    }

    private AllocationRow lease(long sinceMillis) {
        return terms().applyTo(
                        transaction.newLease(pool, leaseIds.getAsLong(), session.holder), transaction.clockMillis())
                .device(use.mac())
                .at(use.attachment())
                .since(sinceMillis)
                .build();
    }
}
