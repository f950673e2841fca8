package io.nexus.statemachine.allocator.lease;

import io.nexus.crdt.Internal;
import io.nexus.crdt.Token;
import io.nexus.statemachine.allocator.index.BngIndex;
import io.nexus.statemachine.allocator.index.ClaimIndex;
import io.nexus.statemachine.allocator.index.RecentCommands;
import io.nexus.statemachine.allocator.session.ClaimLiveness;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.ReleasePolicy;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claim.State;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.Suspicion;
import java.util.Comparator;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes the {@link Claim}s of a BNG on the API out of a lease or a suspect address. Lives for one batch.
 *
 * <p>If that BNG owned the lease, the first rule that applies decides:
 *
 * <ol>
 *   <li>The lease passes to another BNG that has an active claim, or returns to one that has not been told to end its session.
 *   <li>A provisioned lease stays, without a BNG.
 *   <li>The lease returns to a RADIUS session at another BNG, because nothing has told that BNG to end it.
 *   <li>The lease becomes the offer of another BNG that has one.
 *   <li>The lease ends, and its other claims leave the address suspect.
 * </ol>
 */
@Internal
public record ClaimReleases(BatchTransaction transaction) {
    /** What a BNG's release has done to a lease. */
    enum Result {
        /** The BNG does not own the lease. Its claim for an earlier session, if any, is gone. */
        NOT_OWNER,
        /** The release is that of an earlier session at this BNG, and has changed nothing. */
        OUTDATED,
        /** The claim is gone, and the lease stays. */
        LEASE_STAYS,
        /** The caller has to end the lease. */
        LEASE_ENDS
    }

    /** Applies the release of a BNG, which has stated this generation or 0. The owner's decline also ends the offers of other BNGs. */
    Result release(UnitState lease, String gateway, int generation, boolean declines) {
        Claims claims = transaction.claims().of(lease);
        AllocationRow row = lease.row();
        boolean isOwner = row.attachment().gateway().equals(gateway);
        if (!claims.has(claim -> claim.isAt(gateway))) {
            // A caller may allocate without its gateway id, and in a pool without a lease time that is permanent too.
            // After lost writes, it is more likely that the claim on billing's allocation is lost.
            boolean isOfOther = claims.isProvisioned()
                    && (!row.claims().isNone()
                            || ClaimIndex.mayBeProvisioned(row)
                            || (row.type() == AllocType.PERMANENT
                                    && (lease.pool().ttlSeconds() > 0
                                            || lease.pool().lostWrites().isUnverified(row))));
            return isOfOther || !row.attachment().mayBeAt(gateway)
                    ? Result.NOT_OWNER
                    : lease.matchesGeneration(generation) ? Result.LEASE_ENDS : Result.OUTDATED;
        }
        Claims rest = afterRelease(lease.pool(), claims, gateway, generation);
        if (rest.equals(claims)) {
            return isOwner ? Result.OUTDATED : Result.NOT_OWNER;
        }
        boolean hadOffer = claims.has(claim -> (claim.isHolders(State.OFFERED) || claim.isHolders(State.ACTIVE))
                && !rest.all().contains(claim));
        boolean mayRecur =
                claims.hasRepeat(row.generation()) || (isOwner && !row.stage().isOffer());
        Claims marked = mayRecur ? withRepeatedOffers(rest) : rest;
        return !stays(
                        lease,
                        declines && isOwner ? marked.without(claim -> claim.isHolders(State.OFFERED)) : marked,
                        gateway)
                ? Result.LEASE_ENDS
                : isOwner || hadOffer ? Result.LEASE_STAYS : Result.NOT_OWNER;
    }

    /** An offer keeps the generation for the next session, while a release with that generation may still be under way. */
    private static Claims withRepeatedOffers(Claims claims) {
        return claims.changing(
                claim -> claim.isHolders(State.OFFERED),
                claim -> claim.with(claim.grant()
                        .repeated(claim.grant().firstGeneration(), claim.grant().generation())));
    }

    /** Applies a release to the holder's suspect addresses. Without a gateway id, it prevents their reclaim. */
    void releaseSuspects(PoolState pool, Identity holder, @Nullable Prefix prefix, String gateway, int generation) {
        if (pool.holds().suspectCount() == 0) {
            return;
        }
        for (UnitState unit : transaction.subscribers().rowsOf(pool, holder.subscriber())) {
            FormerRow former = unit.former();
            if (former == null
                    || !former.holder().equals(holder)
                    || (prefix != null && !prefix.equals(pool.plan().prefix(unit.unit())))) {
                continue;
            }
            Claims rest = gateway.isEmpty()
                    ? afterOrder(former.claims(), generation)
                    : afterRelease(pool, former.claims(), gateway, generation);
            if (rest.equals(former.claims())) {
                continue;
            }
            Suspicion suspicion = Objects.requireNonNull(former.suspicion());
            if (rest.all().isEmpty()
                    && suspicion.isOfClaims()
                    && former.claims()
                            .has(claim -> claim.isHolders(State.ACTIVE))) { // the history then shows the use until now
                transaction.suspects().update(unit, before -> before.withClaims(rest, 0, 0));
                transaction.suspects().confirm(unit, transaction.clockMillis());
            } else {
                transaction.claims().rejudge(unit, rest);
            }
        }
    }

    /** Prepares a decline without a gateway id, which can only come from the owner. */
    void dropOwner(UnitState lease) {
        AllocationRow row = lease.row();
        transaction.replace(
                lease,
                row.withClaims(row.claims()
                        .without(claim -> claim.isAt(row.attachment().gateway()))));
    }

    /** Prepares the end of a lease that somebody other than its BNG releases. */
    void releaseByOrder(UnitState lease) {
        Claims claims = transaction.claims().of(lease);
        if (!claims.all().isEmpty()
                && !(lease.row().claims().isNone() && lease.row().usage().hasImportedSession())) {
            transaction.replace(lease, lease.row().withClaims(afterOrder(claims, 0)));
        }
    }

    private Claims afterOrder(Claims claims, int generation) {
        return claims.changing(
                claim -> claim.otherHolder() == null && claim.mayKnow(generation),
                claim -> transaction.claims().ended(claim, Claim.End.RELEASED));
    }

    /**
     * The generation identifies the session unless its grant was a repeat. The token then decides, or else the age of the first
     * attempt. That age omits the time in the network, so soon after a repeat such a release is no proof. Nor is a release from a
     * period of lost writes, which may have had a repeat.
     */
    private Claims afterRelease(PoolState pool, Claims claims, String gateway, int generation) {
        long now = transaction.clockMillis();
        long sentMillis = now - transaction.call().ageMillis();
        Token quoted = transaction.call().token();
        // A token may be one of the lost log. A BNG that synchronizes has no claim with a position for such a session.
        boolean mayBeLost = pool.lostWrites().isAvoiding()
                && (sentMillis - pool.lostWrites().endedMillis() < RecentCommands.RETENTION_MILLIS
                        || !claims.has(claim -> claim.isAt(gateway) && claim.isSynchronized()));
        Token token = mayBeLost ? null : quoted;
        Predicate<Claim> isMeant = claim -> {
            Claim.Grant grant = claim.grant();
            boolean isNewer = token == null ? grant.atMillis() > sentMillis : grant.isAfter(token);
            if (claim.isSynchronized() && (token != null || grant.seq() == 0)) {
                return claim.isAt(gateway) && !isNewer && (claim.mayKnow(generation) || grant.generation() == 0);
            }
            return claim.isAt(gateway)
                    && (generation == 0
                            ? !isNewer
                            : generation == grant.generation() && !(grant.isRepeat() && isNewer));
        };
        // A BNG that synchronizes may release an unused grant while its earlier session goes on, so it is asked.
        boolean hasOffer = claims.has(claim -> claim.isAt(gateway) && claim.isHolders(State.OFFERED));
        Predicate<Claim> isProved = claim -> claim.isSynchronized()
                ? claim.grant().seq() != 0
                        && !mayBeLost
                        && !claim.grant().isRepeat()
                        && !hasOffer
                        && (token != null || generation != 0)
                : sentMillis >= pool.lostWrites().endedMillis()
                        && (token != null
                                || !(claim.grant().isRepeat() || mayRepeatLostGrant(pool, claim))
                                || sentMillis - claim.grant().atMillis() >= RecentCommands.RETENTION_MILLIS);
        return claims.without(isMeant.and(isProved))
                .changing(isMeant, claim -> transaction.claims().ended(claim, Claim.End.UNPROVEN_RELEASE));
    }

    /** A restored pool repeats generations. A lost session releases within a lease time, and that release may come late. */
    private static boolean mayRepeatLostGrant(PoolState pool, Claim claim) {
        long sinceLoss = claim.grant().atMillis() - pool.lostWrites().endedMillis();
        return pool.lostWrites().isAvoiding()
                && sinceLoss >= 0
                && sinceLoss < claim.leaseMillis() + RecentCommands.RETENTION_MILLIS;
    }

    /** Stores the claims that remain after a release of this BNG. Returns false if the caller has to end the lease. */
    public boolean stays(UnitState lease, Claims remaining, String gateway) {
        Claim earlier = lease.row().stage().isOffer()
                        || !lease.row().attachment().gateway().equals(gateway)
                        || remaining.mayHaveNewestSession()
                ? null
                : remaining.newest(claim -> claim.isHolders(State.CONTESTED) && claim.end() == Claim.End.NONE);
        Claims rest =
                earlier == null ? remaining : remaining.without(earlier::equals).plus(earlier.in(State.ACTIVE));
        AllocationRow row = lease.row();
        ClaimLiveness liveness = transaction.claims().liveness(lease.pool());
        if (row.attachment().gateway().equals(gateway)) {
            Claim active = row.stage().isOffer()
                    ? null
                    : rest.newest(claim -> claim.isHolders(State.ACTIVE) && liveness.isLive(claim));
            Claim offer = rest.newest(claim -> claim.isHolders(State.OFFERED) && liveness.isLive(claim));
            Attachment radius = radiusSessionElsewhere(row);
            if (active != null || rest.isProvisioned()) {
                pass(
                        lease,
                        active == null ? Attachment.NONE : active.attachment(),
                        row.type(),
                        row.stage(),
                        row.expiresAtMillis());
            } else if (radius != null) {
                pass(lease, radius, row.type(), row.stage(), row.expiresAtMillis());
            } else if (offer != null && row.usage().sessions().isEmpty()) {
                Stage again =
                        ReleasePolicy.isKept(lease.pool().terms(), row) ? Stage.OFFERED_KEPT : Stage.OFFERED_AGAIN;
                pass(
                        lease,
                        offer.attachment(),
                        AllocType.SESSION,
                        row.stage().isOffer() ? row.stage() : again,
                        offer.expiresAtMillis());
            } else {
                transaction.replace(lease, row.withClaims(rest));
                return false;
            }
        }
        transaction.claims().write(lease, rest);
        return true;
    }

    /** Returns where the lease was before an API call took it from a RADIUS session that has not stopped; otherwise null. */
    private static @Nullable Attachment radiusSessionElsewhere(AllocationRow lease) {
        LeaseUsage.Binding binding = lease.usage().binding();
        String gateway = lease.attachment().gateway();
        if (binding == null || binding.isAt(gateway)) {
            return null;
        }
        return lease.usage().sessions().stream()
                .filter(session -> session.isUser()
                        && BngIndex.isIndexed(session)
                        && !session.bng().hasLabel(gateway))
                .map(AccountingSession::bng)
                .flatMap(bng -> Stream.of(bng.name(), bng.ipv4(), bng.ipv6()))
                .max(Comparator.comparing(binding::isAt))
                .map(label -> new Attachment(label, ""))
                .orElse(null);
    }

    private void pass(UnitState lease, Attachment to, AllocType type, Stage stage, long deadline) {
        AllocationRow row = lease.row();
        long attachedAt = to.equals(row.attachment())
                ? row.attachedAtMillis()
                : Math.max(row.attachedAtMillis(), transaction.clockMillis());
        transaction.replace(
                lease,
                transaction
                        .edit(row)
                        .type(type)
                        .stage(stage)
                        .expiresAt(deadline == 0 ? 0 : Math.max(deadline, row.renewedAtMillis()))
                        .at(to)
                        .attachedAt(attachedAt)
                        .build());
    }
}
