package io.nexus.statemachine.allocator.lease;

import io.nexus.statemachine.allocator.index.BngIndex;
import io.nexus.statemachine.allocator.session.ClaimLiveness;
import io.nexus.statemachine.allocator.session.ReleaseRule;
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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes the {@link Claim}s of a BNG on the API out of a lease or a suspect address. Lives for one batch.
 *
 * <p>A {@link ReleaseRule} says which claims a release means. If that BNG owned the lease, the first of these that applies follows:
 *
 * <ol>
 *   <li>The lease passes to another BNG that has an active claim, or returns to one that has not been told to end its session.
 *   <li>A provisioned lease stays, without a BNG.
 *   <li>The lease returns to a RADIUS session at another BNG, because nothing has told that BNG to end it.
 *   <li>The lease becomes the offer of another BNG that has one.
 *   <li>The lease ends, and its other claims leave the address suspect.
 * </ol>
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
            ReleaseRule rule = BngRelease.of(transaction, lease, claims, gateway, generation)
                    .judgeUnclaimed(lease, claims);
            transaction.claims().announce(rule, lease, row.holder().subscriber(), gateway);
            return switch (rule) {
                case UNCLAIMED_LEASE -> Result.LEASE_ENDS;
                case OTHER_GENERATION -> Result.OUTDATED;
                default -> Result.NOT_OWNER;
            };
        }
        Claims rest = afterRelease(lease, row.holder(), claims, gateway, generation);
        if (rest.equals(claims)) {
            return isOwner ? Result.OUTDATED : Result.NOT_OWNER;
        }
        boolean endsOfferOrSession = claims.without(rest.all()::contains)
                .has(claim -> claim.isHolders(State.OFFERED) || claim.isHolders(State.ACTIVE));
        boolean mayRecur =
                claims.hasRepeat(row.generation()) || (isOwner && !row.stage().isOffer());
        if (mayRecur) {
            rest = withRepeatedOffers(rest);
        }
        if (declines && isOwner) {
            rest = rest.without(claim -> claim.isHolders(State.OFFERED));
        }
        if (!stays(lease, rest, gateway)) {
            return Result.LEASE_ENDS;
        }
        return isOwner || endsOfferOrSession ? Result.LEASE_STAYS : Result.NOT_OWNER;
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
            Suspicion suspicion = former.suspicion();
            if (suspicion == null) {
                continue;
            }
            Claims rest = gateway.isEmpty()
                    ? new ReleasesWithoutId(transaction)
                            .afterSuspect(unit, suspicion.lease(), former.claims(), generation)
                    : afterRelease(unit, holder, former.claims(), gateway, generation);
            if (rest.equals(former.claims())) {
                continue;
            }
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

    /** Prepares the end of a lease by a release that has no gateway id, and has stated this generation or 0. */
    void releaseWithoutId(UnitState lease, int generation) {
        Claims claims = transaction.claims().of(lease);
        if (!claims.all().isEmpty()
                && !(lease.row().claims().isNone() && lease.row().usage().hasImportedSession())) {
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

    /** If the owner's session ends before it has come up, the lease returns to the newest session that was not told to end. */
    private static Claims withEarlierSessionResumed(AllocationRow lease, Claims remaining, String gateway) {
        if (lease.stage().isOffer()
                || !lease.attachment().gateway().equals(gateway)
                || remaining.mayHaveNewestSession()) {
            return remaining;
        }
        Claim earlier = remaining.newest(claim -> claim.isHolders(State.CONTESTED) && claim.end() == Claim.End.NONE);
        return earlier == null ? remaining : remaining.without(earlier::equals).plus(earlier.in(State.ACTIVE));
    }

    /** Stores the claims that remain after a release of this BNG. Returns false if the caller has to end the lease. */
    public boolean stays(UnitState lease, Claims remaining, String gateway) {
        Claims rest = withEarlierSessionResumed(lease.row(), remaining, gateway);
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
