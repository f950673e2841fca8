package io.nexus.statemachine.allocator.sync;

import io.nexus.statemachine.allocator.index.UnitBitmap;
import io.nexus.statemachine.allocator.lease.RequestedLease;
import io.nexus.statemachine.allocator.recovery.ClaimReclaims;
import io.nexus.statemachine.allocator.recovery.RecoveryHandler;
import io.nexus.statemachine.allocator.session.ClaimLiveness;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.LeaseClaims;
import io.nexus.statemachine.allocator.state.LostWrites;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.ReleasePolicy;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Reclaim;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claim.State;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.model.TableToken;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.Suspicion;
import io.nexus.statemachine.rows.SyncRow;
import io.nexus.statemachine.rows.TablePageRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Gives each session of a table page a claim. For each session, the first rule that applies decides. Lives for one command.
 *
 * <ol>
 *   <li>If the BNG was granted the address after it got the token, or has released it since, nothing changes.
 *   <li>A session that has to end keeps its claim until it has.
 *   <li>If the lease has the claim, no row changes, unless that completes a move or verifies a restored lease.
 *   <li>If the address has changed since the token, the session may have ended. A claim protects it, and the BNG is asked again.
 *   <li>If the subscriber has the lease at another BNG, the generation tells a standby from an earlier session.
 *   <li>If another subscriber has a verified lease of the address, that is an address conflict. So is the lease of a
 *       second line, unless lost writes can explain it.
 *   <li>The address becomes the subscriber's lease. If the subscriber cannot have it, only a claim protects it.
 * </ol>
 */
final class ListedSessions {
    /** A higher generation in a table cannot be true, and would use up those of the pool. */
    private static final int GENERATION_MAX = 1 << 30;

    private final SyncHandler.Context context;
    private final BatchTransaction transaction;
    private final LeaseClaims leaseClaims;
    private final String gateway;
    private final List<SyncCommand.Ending> conflicts = new ArrayList<>();
    private long nextLeaseId;
    private long added;

    ListedSessions(SyncHandler.Context context, String gateway, long commandId) {
        this.context = context;
        this.transaction = context.transaction();
        this.leaseClaims = transaction.claims();
        this.gateway = gateway;
        this.nextLeaseId = UnitBitmap.mix(commandId + transaction.seq());
    }

    List<SyncCommand.Ending> conflicts() {
        return conflicts;
    }

    SyncRow.Differences differences() {
        return new SyncRow.Differences(added, 0, conflicts.size());
    }

    /** Applies the sessions in these pools, and returns what the page has listed. */
    TablePageRow apply(SyncCommand.Page page, List<PoolState> pools) {
        TablePageRow listed = new TablePageRow(page.digest(), new RoaringBitmap(), new TreeMap<>());
        Map<Integer, PoolState> byInstance = new HashMap<>();
        page.pending().forEach(listed.pending()::add);
        for (PoolState pool : pools) {
            byInstance.put(pool.instance(), pool);
            listed.units().put(pool.instance(), new RoaringBitmap());
        }
        for (Reclaim session : page.sessions()) {
            Command.Allocate use = session.inUse();
            PoolState pool = byInstance.get(use.instance());
            long unit = pool == null
                    ? UnitBitmap.NONE
                    : pool.plan().unit(Objects.requireNonNull(use.requested())).orElse(UnitBitmap.NONE);
            if (pool != null && unit != UnitBitmap.NONE) {
                Identity sharer = null;
                if (use.attachment().gateway().equals(gateway)
                        && Rejections.validateHolder(use.holder(), use.mac(), use.attachment()) == null) {
                    UnitState target = transaction.unit(pool, unit);
                    context.bngReleases().applyCutoff(target);
                    Session each = new Session(session, target, page.token());
                    each.apply(page.asked().isEmpty());
                    sharer = sharesUnit(transaction.unit(pool, unit), each.holder) ? each.holder : null;
                }
                if (sharer == null) {
                    Objects.requireNonNull(listed.units().get(use.instance())).add((int) unit);
                } else {
                    listed.pending().add(sessionKey(sharer, unit));
                }
            }
        }
        return listed;
    }

    /**
     * True if the BNG claims the unit for this holder and for another. For example, a restore brings ann's claim back, and
     * bob has her address by now. The page then spares only bob's claim, and not the whole unit.
     */
    private boolean sharesUnit(UnitState unit, Identity holder) {
        UnitRow row = unit.currentRow();
        if (row == null || row.claims().all().size() < 2) {
            return false;
        }
        Predicate<Claim> isKept =
                claim -> claim.isSynchronized() && claim.gateway().equals(gateway);
        Predicate<Claim> isOwn = claim ->
                Objects.requireNonNullElse(claim.otherHolder(), row.holder()).equals(holder);
        return row.claims().has(isKept.and(isOwn)) && row.claims().has(isKept.and(isOwn.negate()));
    }

    /** Page rows store this hash beside those of the pending subscribers. A collision only spares a claim. */
    static int sessionKey(Identity holder, long unit) {
        return Long.hashCode(UnitBitmap.mix(UnitBitmap.mix(unit)
                + Objects.hash(holder.subscriber(), Arrays.hashCode(holder.duid()), holder.iaid())));
    }

    /** One listed session, and its address. */
    private final class Session {
        private final Reclaim listed;
        private final Command.Allocate use;
        private final UnitState target;
        private final PoolState pool;
        private final TableToken token;
        private final Identity holder;

        /** The claims on the address, as a row of the session's subscriber would have them. */
        private final Claims claims;

        private final @Nullable Claim own;

        Session(Reclaim listed, UnitState target, TableToken token) {
            this.listed = listed;
            this.use = listed.inUse();
            this.target = target;
            this.pool = target.pool();
            this.token = token;
            UnitRow row = target.currentRow();
            Identity stored = row == null ? use.holder() : row.holder();
            this.holder = stored.equals(use.holder()) || isSpellingOf(stored) ? stored : use.holder();
            this.claims = holder.equals(stored)
                    ? leaseClaims.ofAny(target)
                    : leaseClaims.ofAny(target).changing(claim -> true, claim -> claim.moved(stored, holder));
            this.own = claims.newest(this::isOwn);
        }

        private boolean isSpellingOf(Identity stored) {
            return Ids.spellings(use.holder().subscriber()).contains(stored.subscriber())
                    && stored.equals(new Identity(
                            stored.subscriber(),
                            use.holder().duid(),
                            use.holder().iaid()));
        }

        /** True for the claim of the BNG from which a standby has taken the session over. */
        private boolean isOfListedSession(Claim claim) {
            return listed.generation() != 0 && claim.mayKnow(listed.generation());
        }

        private boolean isOwn(Claim claim) {
            return claim.isAt(gateway) && !claim.isHolders(State.OFFERED);
        }

        /** An answer adds no claim, because an older table that is still under way would end it. */
        void apply(boolean mayAdd) {
            if (own == null ? !mayAdd : token.precedes(own)) {
                return;
            }
            boolean isLost = isLostGrant();
            boolean hasLease = target.isAllocated() && target.row().holder().equals(holder);
            Claim owner = claims.newest(claim ->
                    claim.isHolders(State.ACTIVE) && leaseClaims.liveness(pool).isLive(claim));
            boolean isOwned = hasLease
                    && !target.row().stage().isOffer()
                    && (owner != null || (isAtOtherRadiusBng() && (own == null || !own.isHolders(State.ACTIVE))));
            // A standby may still have the claim of an earlier session, whose state says nothing about the listed one.
            boolean isKnown = own != null
                    && !isLost
                    && listed.generation() <= own.grant().generation()
                    && !(own.isHolders(State.DISPLACED) && own.end() == Claim.End.UNLISTED);
            if (own != null && isKnown && (own.hasToEnd() || own.end() == Claim.End.RELEASED)) {
                keep(own.hasToEnd() ? own : own.in(State.DISCONNECTED));
            } else if (own != null
                    && isKnown
                    && isOwned
                    && own.end() == Claim.End.NONE
                    && !target.row().attachment().gateway().isEmpty()) {
                agree(own);
            } else if (transaction
                            .history()
                            .isReleasedSince(
                                    pool,
                                    target.unit(),
                                    holder,
                                    token.atMillis() - 1,
                                    entry -> entry.reason() != EndReason.GATEWAY_RELEASED
                                            && entry.attachment().mayBeAt(gateway))
                    && (own == null
                            ? !claims.has(claim -> claim.otherHolder() == null
                                    && claim.isSynchronized()
                                    && claim.mayKnow(listed.generation()))
                            : isKnown && own.isSynchronized())) {
                return;
            } else if (hasChanged() && !pool.lostWrites().isUnverified(target.currentRow())) {
                if (own == null || !isKnown || !own.isSynchronized()) {
                    protect(claim(State.CONTESTED).inQuestion());
                }
            } else if (!isLost
                    && (isOwned
                            ? owner == null || !owner.mayKnow(listed.generation())
                            : own != null
                                    && own.isHolders(State.CONTESTED)
                                    && claims.without(this::isOfListedSession).mayHaveNewestSession())) {
                protect(claim(State.CONTESTED));
            } else if (hasLease) {
                takeLease(isLost);
            } else if (RecoveryHandler.mayHaveHolder(pool.plan(), target.unit())) {
                createLease(isLost);
            }
        }

        /** True if lost writes have granted the address to this session, after all others that the row knows. */
        private boolean isLostGrant() {
            LostWrites lost = pool.lostWrites();
            return lost.isAvoiding()
                    && listed.generation() < GENERATION_MAX
                    && (lost.isUnverified(target.currentRow()) || !claims.all().isEmpty())
                    && !claims.has(claim -> claim.otherHolder() == null
                            && !claim.isHolders(State.OFFERED)
                            && (claim.grant().generation() >= listed.generation()
                                    || isGrantedAfter(claim, lost.endedMillis())));
        }

        private boolean isAtOtherRadiusBng() {
            return !target.row().attachment().gateway().equals(gateway)
                    && transaction.guard().liveness(pool).isInUse(target.row());
        }

        private boolean hasChanged() {
            return target.currentRow() instanceof AllocationRow lease
                    ? token.precedes(lease.incarnation(), lease.seq())
                    : target.currentRow() instanceof FormerRow former
                            && token.precedes(former.incarnation(), former.seq());
        }

        /** If the claim was granted for another session, the release of that one must not free the listed one's address. */
        private void keep(Claim claim) {
            Claim.Grant grant = claim.grant();
            protect(claim.with(
                            claim.mayKnow(listed.generation())
                                    ? grant
                                    : grant.repeated(grant.firstGeneration(), grant.generation()))
                    .synchronize());
        }

        /** A lease can return to an earlier session, so only the generation shows the order. After lost writes, generations recur. */
        private boolean isEarlier(Claim other, Claim owner) {
            long lostUntil = pool.lostWrites().endedMillis();
            return listed.generation() == 0
                    || other.grant().generation() < listed.generation()
                    || (pool.lostWrites().isAvoiding()
                            && isGrantedAfter(owner, lostUntil)
                            && !isGrantedAfter(other, lostUntil)
                            && !other.mayKnow(listed.generation()));
        }

        private static boolean isGrantedAfter(Claim claim, long millis) {
            return claim.grant().seq() != 0 && claim.grant().atMillis() > millis;
        }

        private void agree(Claim claim) {
            keep(claim);
            if (claim.isHolders(State.ACTIVE)
                    && claim.mayKnow(listed.generation())
                    && claims.has(other -> other.isHolders(State.CONTESTED))) {
                leaseClaims.write(
                        target,
                        leaseClaims
                                .of(target)
                                .changing(
                                        other -> other.isHolders(State.CONTESTED) && isEarlier(other, claim),
                                        other -> other.in(State.DISPLACED)));
            }
            verify();
        }

        private void verify() {
            if (pool.lostWrites().isUnverified(target.row())) {
                context.renewHandler()
                        .extend(
                                target,
                                RequestedLease.ofRenewal(target.row(), 0, pool.ttlSeconds()),
                                Stage.ACTIVE,
                                Attachment.NONE);
                context.renewHandler().renewIfPermanent(target);
            }
        }

        /** Returns the session's claim. One that a table adds counts as a repeat, so no release proves its end. */
        private Claim claim(State state) {
            int generation = listed.generation();
            Claim.Grant grant = own == null
                    ? new Claim.Grant(generation, generation, 0, 0, transaction.clockMillis(), true)
                    : own.mayKnow(generation) ? own.grant() : own.grant().repeated(generation, generation);
            return new Claim(state, use.attachment(), Claim.macOf(use.mac()), null, grant, 0, 0, Claim.End.NONE)
                    .renewed(terms().ttlMillis(), 0)
                    .synchronize();
        }

        /** Stores the session's claim without giving it a lease. */
        private void protect(Claim claim) {
            if (claim.equals(own)) {
                return;
            }
            UnitRow row = target.currentRow();
            Claims next = own == null ? claims.plus(claim) : claims.changing(own::equals, any -> claim);
            if (row != null && (target.isAllocated() || row.suspicion() != null)) {
                leaseClaims.writeAny(
                        target,
                        new Claims(
                                next.changing(any -> true, each -> each.moved(holder, row.holder()))
                                        .all(),
                                Math.max(1, next.firstGeneration()),
                                next.isProvisioned()));
            } else if (pool.hasCausalLengthLeft()
                    && !ReleasePolicy.isStrictQuarantine(
                            target.former())) { // a lease of no duration leaves a suspect address
                AllocationRow lease = lease(transaction.clockMillis());
                UnitState unit = transaction.allocate(
                        pool,
                        target.unit(),
                        lease.withClaims(new Claims(List.of(claim), lease.generation(), false)),
                        false);
                transaction.end(unit, null, EndReason.EXPIRED);
            }
        }

        private void takeLease(boolean isLost) {
            added++;
            context.renewHandler()
                    .extend(
                            target,
                            RequestedLease.ofRenewal(target.row(), 0, pool.ttlSeconds()),
                            Stage.ACTIVE,
                            use.attachment());
            if (isLost) {
                pool.raiseFloor(listed.generation() | 1);
            }
            leaseClaims.write(
                    target,
                    asOwner(claims, isLost),
                    isLost ? leaseClaims.nextGeneration(target) : target.row().generation());
            verify();
        }

        private Claims asOwner(Claims all, boolean isLost) {
            Claims others = all.without(this::isOwn);
            return (isLost
                            ? leaseClaims.displaced(others).afterSessionCameUp()
                            : others.changing(
                                    Claim::mayContinue, claim -> leaseClaims.demoted(claim, State.HANDED_OVER)))
                    .plus(claim(State.ACTIVE));
        }

        private void createLease(boolean isLost) {
            long now = transaction.clockMillis();
            LostWrites lost = pool.lostWrites();
            FormerRow former = target.former();
            boolean isTaken = target.isAllocated()
                    ? !(isOutdated(target)
                            || (target.row().stage().isOffer()
                                    && target.row().usage().sessions().isEmpty()))
                    : pool.widePrefixes().covers(target.unit())
                            || (former != null
                                    && former.kind().isStrictQuarantine()
                                    && former.endedAtMillis() > lost.endedMillis()
                                    && (former.isDecline() || !former.holder().equals(holder)));
            if (isTaken) {
                if (isLearnedAsSecondLine()) {
                    protect(claim(State.CONTESTED));
                } else {
                    conflict();
                }
                return;
            }
            UnitState other = transaction.subscribers().findIncludingHold(pool, holder);
            Claimant claimant = pool.reservations().claimantOf(target.unit());
            if (other != null && other.isAllocated() && isOutdated(other)) {
                end(other, EndReason.SUPERSEDED, transaction.suspects().outlasting(other));
            }
            if ((other != null && other.isAllocated())
                    || (claimant != null && !claimant.is(holder, use.mac()))
                    || !pool.hasCausalLengthLeft()) {
                protect(claim(State.CONTESTED));
                return;
            }
            if (other != null && other.unit() != target.unit() && other.suspicion() == null) {
                transaction.dropRightToReturn(other);
            }
            if (target.isAllocated()) {
                end(target, target.row().stage().isOffer() ? EndReason.UNCONFIRMED : EndReason.SUPERSEDED, null);
            }
            if (isLost) {
                pool.raiseFloor(listed.generation() | 1);
            }
            AllocationRow lease = lease(
                    former != null
                                    && former.suspicion() != null
                                    && former.holder().equals(holder)
                            ? Math.min(now, former.endedAtMillis())
                            : now);
            boolean isProvisioned = lease.type() == AllocType.PERMANENT && pool.ttlSeconds() > 0;
            leaseClaims.write(
                    transaction.allocate(pool, target.unit(), lease, false),
                    asOwner(
                            new Claims(claims.all(), lease.generation(), isProvisioned)
                                    .without(claim -> claim.state() == State.OFFERED),
                            isLost));
            added++;
        }

        /**
         * True if the subscriber's own RADIUS session has the lease, under the identity of a second line. For example, lost writes
         * gave ann a new address and moved her to this BNG. Her earlier session reports that address first, while a restored
         * lease still has her plain identity. The claim keeps the verdict, because a later login may be a re-authentication.
         */
        private boolean isLearnedAsSecondLine() {
            LostWrites lost = pool.lostWrites();
            if (!target.isAllocated()
                    || lost.endedMillis() == 0
                    || target.row().holder().duid().length > 0
                    || !isSpellingOf(Identity.of(target.row().holder().subscriber()))) {
                return false;
            }
            boolean wasSpared = own != null && own.isHolders(State.CONTESTED) && own.end() == Claim.End.NONE;
            return target.row().usage().sessions().stream()
                    .filter(AccountingSession::isUser)
                    .anyMatch(session ->
                            wasSpared || (lost.isAvoiding() && session.loginAtMillis() < lost.endedMillis()));
        }

        private boolean isOutdated(UnitState lease) {
            return pool.lostWrites().isUnverified(lease.row())
                    && lease.row().usage().foreignUseUntilMillis() == 0;
        }

        private void end(UnitState lease, EndReason reason, @Nullable Suspicion suspicion) {
            if (!context.bngReleases().applyCutoff(lease)) {
                context.deduplicator().rememberEnd(lease, transaction.clockMillis());
                transaction.suspects().end(lease, reason, suspicion);
            }
        }

        private void conflict() {
            conflicts.add(new SyncCommand.Ending(
                    pool.instance(), pool.plan().prefix(target.unit()), holder, SyncCommand.Why.CONFLICT));
            protect(claim(State.DISPLACED));
            new ClaimReclaims(transaction, context.deduplicator(), context.renewHandler(), listed, target)
                    .recordConflict();
        }

        private RequestedLease terms() {
            boolean needsTime = use.type() != null && pool.ttlSeconds() == 0;
            return RequestedLease.of(
                    use.type(), needsTime ? ClaimLiveness.DEFAULT_LEASE_MILLIS / 1_000 : 0, pool.ttlSeconds());
        }

        private AllocationRow lease(long sinceMillis) {
            long now = transaction.clockMillis();
            RequestedLease terms = terms();
            return terms.applyTo(transaction.newLease(pool, nextLeaseId++, holder), now)
                    .device(use.mac())
                    .at(use.attachment())
                    .since(sinceMillis)
                    .build();
        }
    }
}
