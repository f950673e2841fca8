package io.nexus.statemachine.allocator.lease;

import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.session.GrantRule;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.LeaseClaims;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.RestoredPermanentLeases;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.ClaimCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claim.State;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Stage;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Grants an existing lease to a BNG on the API, and records that BNG's {@link Claim}. No grant removes another BNG's claim.
 * Lives for one batch.
 *
 * <p>An Offer changes no other claim. An Allocate or Confirm begins a new session, for which a {@link GrantRule} decides. A Renew
 * continues the newest session and keeps the generation, even at another BNG, which is then a standby that takes the session over.
 *
 * <p>A BNG with a displaced or disconnected claim gets the lease only for a new session, by Offer or Allocate.
 */
public record ClaimGrants(BatchTransaction transaction, RenewHandler renewHandler) {
    /** Offers the holder's lease. An active lease does not change. Returns the rejection, or null. */
    @Nullable
    Rejected offer(UnitState lease, RequestedLease terms, Attachment at, long mac) {
        if (RestoredPermanentLeases.isUsedByOtherLine(transaction, lease)) {
            return Rejections.reportedByOtherLine(lease.pool(), lease.unit());
        }
        Claims claims = claims().of(lease);
        boolean isOffer = lease.row().stage().isOffer();
        Claim earlier = claims.newest(claim -> claim.isAt(at.gateway())
                && isLive(lease, claim)
                && (claim.isHolders(State.OFFERED) || (claim.isHolders(State.ACTIVE) && !isOffer)));
        if (isOffer) {
            renewHandler.extend(lease, terms, lease.row().stage(), at);
        } else {
            renewHandler.noteUse(lease);
        }
        Claim.Grant grant = grant(lease.row().generation(), earlier, earlier != null || mayHaveReleased(lease));
        Claim next = earlier != null
                ? earlier.on(at, mac).with(grant)
                : new Claim(State.OFFERED, at, mac, null, grant, 0, 0, Claim.End.NONE);
        if (next.isHolders(State.OFFERED)) {
            next = next.renewed(
                    0, isOffer ? lease.row().expiresAtMillis() : terms.deadlineMillis(transaction.clockMillis()));
        }
        claims().write(lease, claims.without(claim -> claim.equals(earlier)).plus(next));
        return null;
    }

    /** Grants the lease to a new session, unless the request was sent before another BNG's. Returns the rejection, or null. */
    @Nullable
    Rejected allocate(UnitState lease, RequestedLease terms, Attachment at, long mac) {
        if (RestoredPermanentLeases.isUsedByOtherLine(transaction, lease)) {
            return Rejections.reportedByOtherLine(lease.pool(), lease.unit());
        }
        Rejected overtaken = overtaken(lease.pool(), lease.row(), at);
        if (overtaken == null) {
            begin(lease, terms, at, mac, transaction.clockMillis());
        }
        return overtaken;
    }

    /** Returns a rejection if another BNG was granted the row after the first attempt of this request. */
    @Nullable
    Rejected overtaken(PoolState pool, UnitRow row, Attachment at) {
        long sentMillis = transaction.clockMillis() - transaction.call().ageMillis();
        return row.claims()
                        .has(claim -> claim.isHolders(State.ACTIVE)
                                && !claim.isAt(at.gateway())
                                && claim.grant().atMillis() > sentMillis)
                ? Rejections.newerSession(Reason.RETRY_EXPIRED, pool, row.holder())
                : null;
    }

    /** Makes the BNG the owner of the lease, for a session that was granted it at this time. */
    public void begin(UnitState lease, RequestedLease terms, Attachment at, long mac, long grantedMillis) {
        Claims claims = claims().of(lease);
        String gateway = at.gateway();
        Claims others = replacingAt(claims, gateway);
        Claim latest = claims.newest(claim -> claim.isAt(gateway));
        Claim session = claims.newest(claim -> claim.isAt(gateway)
                && claim.isHolders(State.ACTIVE)
                && claim.mayContinue()
                && !hasLostLease(claim, claims));
        GrantRule rule = judge(session, others);
        claims().announce(rule, lease, lease.row().holder().subscriber(), gateway);
        int generation = lease.row().generation();
        if (rule == GrantRule.MOVE) {
            generation = claims().nextGeneration(lease);
            others = claims().displaced(others);
        } else if (isBehindClaims(lease, claims, session)) {
            generation = claims().nextGeneration(lease);
        }
        boolean isRepeat = latest == null
                ? rule != GrantRule.MOVE && mayHaveReleased(lease)
                : hasHadGeneration(claims, gateway, generation) || claims().hasProbableEndAt(claims, gateway);
        int firstGeneration = session == null ? generation : session.grant().firstGeneration();
        Claim.Grant grant = new Claim.Grant(
                firstGeneration, generation, transaction.incarnation(), transaction.seq(), grantedMillis, isRepeat);
        // A Confirm or a redial may omit the circuit and the device that the BNG has named before.
        Claim sameLine =
                latest != null && (latest.isHolders(State.OFFERED) || latest.isHolders(State.ACTIVE)) ? latest : null;
        renewHandler.extend(
                lease,
                terms,
                Stage.ACTIVE,
                sameLine == null ? at : sameLine.attachment().after(at));
        renewHandler.renewIfPermanent(lease);
        followDevice(lease, mac == 0 && sameLine != null ? sameLine.mac() : mac);
        claims().write(lease, others.plus(LeaseClaims.claimOf(lease.row(), grant)), generation);
    }

    /**
     * True if the lease's generation would make the new session look earlier than a claimed one. A redial considers only its own claim,
     * because that claim would otherwise span the generation of another BNG's session, which could then pass for a standby's.
     */
    private boolean isBehindClaims(UnitState lease, Claims claims, @Nullable Claim session) {
        Predicate<Claim> isAhead = claim -> claims().isAhead(claim, lease.row().generation());
        return session == null ? claims.has(isAhead) : isAhead.test(session);
    }

    /** True if the claim has ended without proof, and another BNG's session has the lease now. The claim keeps its state then. */
    private boolean hasLostLease(Claim claim, Claims claims) {
        return transaction.rules().movesAfterEndedClaim()
                && claim.end() != Claim.End.NONE
                && claims.has(other ->
                        !other.isAt(claim.gateway()) && other.isHolders(State.ACTIVE) && other.end() == Claim.End.NONE);
    }

    /**
     * Chooses the rule for a new session on the API.
     *
     * @param session the calling BNG's claim, if that is the claim of the subscriber's newest session
     */
    private static GrantRule judge(@Nullable Claim session, Claims others) {
        if (session != null) {
            return GrantRule.REDIAL;
        }
        boolean hasSessionElsewhere = others.has(claim ->
                claim.mayContinue() || claim.isHolders(State.DISCONNECTED) || claim.isHolders(State.CONTESTED));
        return hasSessionElsewhere ? GrantRule.MOVE : GrantRule.ONLY_SESSION;
    }

    /** True if an earlier session at this BNG may have had the generation. A first offer has no session yet. */
    private static boolean hasHadGeneration(Claims claims, String gateway, int generation) {
        return claims.has(claim -> claim.isAt(gateway)
                && claim.grant().generation() == generation
                && (claim.grant().isRepeat() || !claim.isHolders(State.OFFERED)));
    }

    /**
     * True if a BNG without a claim may have had this generation twice, while an offer or a RADIUS session has kept the lease. It
     * may also have had it as the standby of a failed BNG, if it has not named itself.
     */
    private boolean mayHaveReleased(UnitState lease) {
        AllocationRow row = lease.row();
        boolean mayBeStandby = transaction.rules().repeatsGrantsOfReleasedBngs()
                && row.claims()
                        .has(claim -> claim.mayContinue()
                                && claim.end() == Claim.End.GATEWAY_RELEASED
                                && claim.grant().generation() == row.generation());
        return mayBeStandby
                || row.claims().hasRepeat(row.generation())
                || (row.usage().binding() != null && !row.claims().isNone());
    }

    /** Ends the history entry of the earlier device. The lease keeps a MAC address for which its address is reserved. */
    private void followDevice(UnitState lease, long mac) {
        AllocationRow row = lease.row();
        if (mac != 0 && mac != Claim.macOf(row.mac()) && !lease.isReservedForItsMac()) {
            transaction.history().add(lease, EndReason.MOVED, transaction.clockMillis());
            transaction.replace(lease, row.withDevice(Claim.octetsOf(mac), transaction.clockMillis()));
        }
    }

    /** Confirms an offer. A request without a gateway id counts for every BNG that may have sent it. */
    @Nullable
    Rejected confirm(UnitState lease, RequestedLease terms, Attachment at) {
        Claims claims = claims().of(lease);
        if (transaction.call().heardFrom(lease.pool(), at.gateway())) {
            Claim latest = claims.newest(
                    claim -> claim.isAt(at.gateway()) && (!claim.isHolders(State.OFFERED) || isLive(lease, claim)));
            Rejected refused = latest == null ? null : refusal(lease, latest);
            return refused != null ? refused : allocate(lease, terms, at, 0);
        }
        long offeredSince = transaction.clockMillis()
                - TimeUnit.SECONDS.toMillis(lease.pool().terms().offerSeconds());
        Predicate<Claim> isOffer = claim -> claim.isHolders(State.OFFERED)
                && (isLive(lease, claim) || lease.row().stage().isOffer());
        List<Claim> senders = filter(
                claims.all(),
                isOffer.or(claim -> claim.isHolders(State.ACTIVE)
                        && claim.grant().isRepeat()
                        && claim.grant().atMillis() > offeredSince));
        if (senders.size() == 1
                && claims.has(isOffer)
                && !senders.get(0).gateway().isEmpty()) {
            return confirm(lease, terms, new Attachment(senders.get(0).gateway(), at.circuit()));
        }
        return extend(lease, claims.changing(isOffer, claim -> claim.in(State.ACTIVE)), terms, at);
    }

    /** Renews the lease, which has the generation that the caller has stated, if any. */
    @Nullable
    Rejected renew(UnitState lease, RequestedLease terms, Attachment at, int generation) {
        Claims claims = claims().of(lease);
        // The renewal of a session confirms no unused offer, neither a standby's own nor another BNG's.
        boolean namesSession = generation != 0 && claims.has(claim -> claim.mayContinue() && claim.mayKnow(generation));
        boolean isOffer = lease.row().stage().isOffer();
        if (at.gateway().isEmpty()
                && ((namesSession && isOffer) || (generation != 0 && mayHideLostMove(lease, claims)))) {
            // The reclaim that follows names the session's BNG.
            return Rejections.noAllocation(lease.pool(), lease.row().holder(), null);
        }
        Claim latest = at.gateway().isEmpty()
                ? null
                : claims.newest(claim -> claim.isAt(at.gateway()) && !(namesSession && claim.isHolders(State.OFFERED)));
        boolean hasOwnOffer = latest != null && latest.isHolders(State.OFFERED) && isLive(lease, latest);
        if (hasOwnOffer || (isOffer && !namesSession)) {
            return confirm(lease, terms, at);
        }
        // With the current generation, the BNG of an earlier session is the standby of the newest.
        Rejected refused = latest == null
                        || (generation != 0 && generation != latest.grant().generation())
                ? null
                : refusal(lease, latest);
        return refused != null ? refused : extend(lease, claims, terms, at);
    }

    /** True if the lease is that of a BNG which never renews, and may have reached the generation of a session that moved in lost writes. */
    private boolean mayHideLostMove(UnitState lease, Claims claims) {
        return transaction.rules().makesUnnamedRenewalsReclaim()
                && transaction.call().sender() == null // the retry of a renewal with an id has no attachment either
                && lease.pool().lostWrites().isAvoiding()
                && claims.has(claim -> claim.mayContinue()
                        && claim.isSynchronized()
                        && claim.isAt(lease.row().attachment().gateway()));
    }

    /** Extends the lease for its newest session, which a BNG that names itself takes over. */
    public @Nullable Rejected extend(UnitState lease, Claims claims, RequestedLease terms, Attachment at) {
        String gateway = at.gateway();
        Claim session = claims.newest(Claim::mayContinue);
        if (session == null
                && claims.has(claim -> claim.isHolders(State.DISCONNECTED)
                        && claim.isAt(lease.row().attachment().gateway()))) {
            return Rejections.disconnected(lease.row().holder());
        }
        String owner =
                gateway.isEmpty() && session != null ? lease.row().attachment().gateway() : gateway;
        transaction.call().heardFrom(lease.pool(), owner, gateway.isEmpty());
        renewHandler.extend(lease, terms, Stage.ACTIVE, new Attachment(owner, at.circuit()));
        AllocationRow row = lease.row();
        Predicate<Claim> isSender = claim -> claim.mayContinue()
                && (gateway.isEmpty()
                        ? claim.end() == Claim.End.NONE
                        : claim.isAt(gateway) && claim.isHolders(State.ACTIVE));
        if (claims.has(isSender)) {
            claims().write(
                            lease,
                            claims.afterSessionCameUp()
                                    .changing(
                                            isSender,
                                            claim -> LeaseClaims.renewed(
                                                    claim.isAt(owner) ? claim.on(row.attachment(), 0) : claim, row)));
        } else if (!gateway.isEmpty()) {
            // The release of the standby's unused offer has the same generation, and may still be under way.
            boolean hadOffer = claims.has(claim -> claim.isAt(gateway) && claim.isHolders(State.OFFERED));
            Claim.Grant grant = grant(
                    row.generation(),
                    session,
                    hadOffer
                            || (session != null && session.grant().isRepeat())
                            || claims().hasProbableEndAt(claims, gateway));
            boolean isOwnLease =
                    row.claims().isNone() && row.type() != AllocType.PERMANENT; // the BNG has allocated without its id
            claims().write(
                            lease,
                            claims().handedOver(replacingAt(claims, gateway))
                                    .plus(LeaseClaims.claimOf(row, grant))
                                    .provisioned(claims.isProvisioned() && !isOwnLease));
        }
        return null;
    }

    /** Marks the newest session, so that its next renewal is refused. */
    public Outcome disconnect(ClaimCommand.Disconnect command, @Nullable PoolState pool) {
        if (pool == null) {
            return Rejections.unknownPool(command.instance());
        }
        UnitState lease = transaction.subscribers().find(pool, command.holder());
        if (lease == null || !lease.matchesGeneration(command.generation())) {
            return Rejections.noAllocation(pool, command.holder(), null);
        }
        Claims claims = claims().of(lease);
        boolean hasSession = claims.has(Claim::mayContinue);
        if (hasSession) {
            claims().write(lease, claims.changing(Claim::mayContinue, claim -> claim.in(State.DISCONNECTED)));
        }
        return Outcome.Accepted.of(hasSession, lease.allocation());
    }

    private static @Nullable Rejected refusal(UnitState lease, Claim claim) {
        return switch (claim.state()) {
            case DISPLACED, CONTESTED ->
                Rejections.newerSession(
                        Reason.GENERATION_CHANGED, lease.pool(), lease.row().holder());
            case DISCONNECTED -> Rejections.disconnected(lease.row().holder());
            case OFFERED, ACTIVE, HANDED_OVER -> null;
        };
    }

    /** Returns the claims without those of this BNG, which is about to get a new one. */
    private Claims replacingAt(Claims claims, String gateway) {
        return claims().notingReplaced(claims.without(claim -> claim.isAt(gateway)), claims, gateway);
    }

    private Claim.Grant grant(int generation, @Nullable Claim continued, boolean isRepeat) {
        return new Claim.Grant(
                continued == null ? generation : continued.grant().firstGeneration(),
                generation,
                transaction.incarnation(),
                transaction.seq(),
                transaction.clockMillis(),
                isRepeat);
    }

    private boolean isLive(UnitState lease, Claim claim) {
        return claims().liveness(lease.pool()).isLive(claim);
    }

    private LeaseClaims claims() {
        return transaction.claims();
    }
}
