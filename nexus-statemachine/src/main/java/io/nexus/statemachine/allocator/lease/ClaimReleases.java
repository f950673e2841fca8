package io.nexus.statemachine.allocator.lease;

import io.nexus.statemachine.allocator.session.ReleaseRule;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claim.State;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.Suspicion;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Takes the {@link Claim}s of a BNG on the API out of a lease or a suspect address. Lives for one batch.
 *
 * <p>A {@link ReleaseRule} says which claims a release means. {@link LeaseSuccession} then decides what becomes of the lease.
 */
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
            return releaseWithoutClaim(lease, claims, gateway, generation);
        }
        Claims rest = afterRelease(lease, row.holder(), claims, gateway, generation);
        if (rest.equals(claims)) {
            return isOwner ? Result.OUTDATED : Result.NOT_OWNER; // the release means none of the claims
        }
        boolean endsOfferOrSession = claims.without(rest.all()::contains)
                .has(claim -> claim.isHolders(State.OFFERED) || claim.isHolders(State.ACTIVE));
        boolean mayReleaseAgain =
                claims.hasRepeat(row.generation()) || (isOwner && !row.stage().isOffer());
        if (mayReleaseAgain) {
            rest = withRepeatedOffers(rest);
        }
        if (declines && isOwner) {
            rest = rest.without(claim -> claim.isHolders(State.OFFERED));
        }
        if (!new LeaseSuccession(transaction).stays(lease, rest, gateway)) {
            return Result.LEASE_ENDS;
        }
        return isOwner || endsOfferOrSession ? Result.LEASE_STAYS : Result.NOT_OWNER;
    }

    /** The lease may be the BNG's nevertheless, if it is from before feature level 4 or was allocated without a gateway id. */
    private Result releaseWithoutClaim(UnitState lease, Claims claims, String gateway, int generation) {
        ReleaseRule rule =
                BngRelease.of(transaction, lease, claims, gateway, generation).judgeUnclaimed(lease, claims);
        transaction.claims().announce(rule, lease, lease.row().holder().subscriber(), gateway);
        return switch (rule) {
            case UNCLAIMED_LEASE -> Result.LEASE_ENDS;
            case OTHER_GENERATION -> Result.OUTDATED;
            default -> Result.NOT_OWNER;
        };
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
            Suspicion suspicion = unit.suspicion();
            boolean isOtherAddress =
                    prefix != null && !prefix.equals(pool.plan().prefix(unit.unit()));
            if (former == null || suspicion == null || !former.holder().equals(holder) || isOtherAddress) {
                continue;
            }
            Claims rest = gateway.isEmpty()
                    ? new ReleasesWithoutId(transaction)
                            .afterSuspect(unit, suspicion.lease(), former.claims(), generation)
                    : afterRelease(unit, holder, former.claims(), gateway, generation);
            if (rest.equals(former.claims())) {
                continue;
            }
            boolean endsLastUse = rest.all().isEmpty()
                    && suspicion.isOfClaims()
                    && former.claims().has(claim -> claim.isHolders(State.ACTIVE));
            if (endsLastUse) { // the history then shows the use until now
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

    /** Prepares the end of a lease by a release that has no gateway id, and has stated this generation or 0. */
    void releaseWithoutId(UnitState lease, int generation) {
        Claims claims = transaction.claims().of(lease);
        boolean isOnlyImported =
                lease.row().claims().isNone() && lease.row().usage().hasImportedSession();
        if (!claims.all().isEmpty() && !isOnlyImported) {
            Claims rest = new ReleasesWithoutId(transaction).afterLease(lease, claims, generation);
            transaction.replace(lease, lease.row().withClaims(rest));
        }
    }

    /** Removes the claims whose end the release proves, and marks those that it may have ended. */
    private Claims afterRelease(UnitState unit, Identity holder, Claims claims, String gateway, int generation) {
        BngRelease release = BngRelease.of(transaction, unit, claims, gateway, generation);
        List<Claim> rest = new ArrayList<>();
        for (Claim claim : claims.all()) {
            ReleaseRule rule = release.judge(claim);
            if (rule != ReleaseRule.OTHER_BNG) {
                transaction.claims().announce(rule, unit, holder.subscriber(), gateway);
            }
            switch (rule.effect()) {
                case NONE -> rest.add(claim);
                case DOUBT -> rest.add(transaction.claims().ended(claim, Claim.End.UNPROVEN_RELEASE));
                case DOUBT_UNTIL_DEADLINE ->
                    rest.add(transaction
                            .claims()
                            .demoted(claim, claim.mayContinue() ? State.HANDED_OVER : State.DISPLACED));
                case PROOF -> {}
                case ORDER -> throw new AssertionError(rule); // only a release without a gateway id has this effect
            }
        }
        return claims.withAll(rest);
    }
}
