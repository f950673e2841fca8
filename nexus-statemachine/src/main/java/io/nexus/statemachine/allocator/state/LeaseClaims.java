package io.nexus.statemachine.allocator.state;

import static io.nexus.statemachine.allocator.session.Loops.any;

import io.nexus.crdt.CausalLength;
import io.nexus.statemachine.allocator.index.BngIndex;
import io.nexus.statemachine.allocator.index.ClaimIndex;
import io.nexus.statemachine.allocator.session.ClaimDecision;
import io.nexus.statemachine.allocator.session.ClaimLiveness;
import io.nexus.statemachine.allocator.session.EndEvidence;
import io.nexus.statemachine.allocator.session.GrantRule;
import io.nexus.statemachine.allocator.session.ReclaimRule;
import io.nexus.statemachine.allocator.session.ReleaseRule;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.Claim.State;
import io.nexus.statemachine.model.Claims;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.PoolRules;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.Suspicion;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the {@link Claim}s of a unit, and keeps them with its address from lease to lease. A lease that ends with
 * an unsettled claim leaves a suspect address, and the next lease of that address inherits the claim. Lives for one batch.
 */
public record LeaseClaims(BatchTransaction transaction) {
    public ClaimLiveness liveness(PoolState pool) {
        return new ClaimLiveness(
                transaction.clockMillis(),
                transaction.guard().silenceMillis(),
                pool.bngTable()::get,
                this::deadlineMillis);
    }

    /** Tells the metrics, the log and {@code nexus explain} which rule has decided about the subscriber's claim at this BNG. */
    public void announce(Enum<?> rule, UnitState unit, String subscriber, String gateway) {
        Prefix address = unit.pool().plan().prefix(unit.unit());
        transaction.listener().decided(rule, subscriber, "", address);
        // These two say nothing about the row, and must not hide the decision that has made it what it is.
        if (rule != ReleaseRule.OTHER_BNG && rule != ReclaimRule.RENEWAL) {
            transaction
                    .listener()
                    .onClaim(new ClaimDecision(
                            rule, unit.pool().instance(), address, subscriber, gateway, transaction.clockMillis()));
        }
    }

    /** Like a lease, a claim gets back the time that clock steps have skipped since its deadline was set. */
    private long deadlineMillis(Claim claim) {
        long stored = claim.expiresAtMillis();
        if (claim.end() != Claim.End.NONE || stored >= Claim.SYNCHRONIZED) {
            return stored;
        }
        long term = claim.leaseMillis() == 0 ? transaction.guard().silenceMillis() : claim.leaseMillis();
        // The deadline may be the end of a grace period. An estimate that is too early only adds time.
        long setAt = claim.state() == State.OFFERED
                ? claim.grant().atMillis()
                : stored - Math.max(term, transaction.guard().graceMillis());
        return stored + transaction.guard().clockSteps().skippedSince(setAt);
    }

    /** Returns the claim as ended now, unless it has lapsed before. */
    public Claim ended(Claim claim, Claim.End how) {
        return claim.withDeadline(deadlineMillis(claim)).ended(how, transaction.clockMillis());
    }

    /** Returns the claims of a lease. One that has a gateway id from an import or a released feature level has that BNG's claim. */
    public Claims of(UnitState lease) {
        AllocationRow row = lease.row();
        String gateway = row.attachment().gateway();
        if (!row.claims().isNone()) {
            // A restore or a postponed expiry rewrites the lease alone, so its owner's claim takes the deadline from
            // the row.
            return row.stage().isOffer()
                    ? row.claims()
                    : row.claims()
                            .changing(
                                    claim -> claim.isRunningAt(gateway) && !claim.isSynchronized(),
                                    claim -> renewed(claim, row));
        }
        Claims claims = new Claims(List.of(), row.generation(), isProvisioned(lease));
        return gateway.isEmpty() || row.usage().binding() != null
                ? claims
                : claims.plus(claimOf(
                        row, new Claim.Grant(row.generation(), row.generation(), 0, 0, row.attachedAtMillis(), false)));
    }

    /** Returns the claims of a lease or a suspect address, and none for any other unit. */
    public Claims ofAny(UnitState unit) {
        FormerRow former = unit.former();
        return unit.isAllocated() ? of(unit) : former == null ? Claims.NONE : former.claims();
    }

    public void writeAny(UnitState unit, Claims claims) {
        if (unit.isAllocated()) {
            write(unit, claims);
        } else {
            rejudge(unit, claims);
        }
    }

    /** An imported lease stands for a session. If the history does not show who created a permanent allocation, it stays. */
    private boolean isProvisioned(UnitState lease) {
        AllocationRow row = lease.row();
        if (row.attachment().gateway().isEmpty()) {
            return row.type() == AllocType.PERMANENT
                    || (!row.stage().isOffer()
                            && row.usage().isNone()
                            && row.usage().importState() == LeaseUsage.ImportState.UNTRACKED);
        }
        if (!ClaimIndex.mayBeProvisioned(row)) {
            return false;
        }
        HistoryUpdates.Entry first =
                transaction.history().firstAfter(lease.pool(), lease.unit(), row.allocatedAtMillis());
        return first == null
                || first.beganMillis() != row.allocatedAtMillis()
                || row.usage().importState() != LeaseUsage.ImportState.UNTRACKED
                || HistoryRow.decode(first.value()).attachment().gateway().isEmpty();
    }

    /** Returns a new lease with the claim of its BNG, which was granted the address at this time. */
    public static AllocationRow claimed(AllocationRow row, long atMillis) {
        Claim.Grant grant =
                new Claim.Grant(row.generation(), row.generation(), row.incarnation(), row.seq(), atMillis, false);
        return row.withClaims(new Claims(List.of(claimOf(row, grant)), row.generation(), false));
    }

    public static Claim claimOf(AllocationRow row, Claim.Grant grant) {
        return new Claim(
                        row.stage().isOffer() ? State.OFFERED : State.ACTIVE,
                        row.attachment(),
                        Claim.macOf(row.mac()),
                        null,
                        grant,
                        0,
                        0,
                        Claim.End.NONE)
                .renewed(row.leaseMillis(), row.expiresAtMillis());
    }

    /** Returns the claim of a BNG that has been told this row. */
    public static Claim renewed(Claim claim, AllocationRow row) {
        return claim.with(claim.grant().withGeneration(row.generation()))
                .renewed(row.leaseMillis(), row.expiresAtMillis());
    }

    /** Returns the claim of a BNG that no longer owns the lease. Without a lease time, it lapses after {@code silent_bng_max}. */
    public Claim demoted(Claim claim, State state) {
        return claim.expiresAtMillis() == Claim.NEVER
                ? claim.in(state)
                        .ended(
                                Claim.End.NONE,
                                transaction.clockMillis() + transaction.guard().silenceMillis())
                : claim.in(state);
    }

    /** Returns the claims after another BNG has taken the holder's session over. */
    public Claims handedOver(Claims claims) {
        return claims.changing(Claim::mayContinue, claim -> demoted(claim, State.HANDED_OVER));
    }

    /** Returns the claims after the holder has begun a new session elsewhere. */
    public Claims displaced(Claims claims) {
        return claims.changing(
                claim -> claim.otherHolder() == null && claim.state() != State.OFFERED,
                claim -> demoted(
                        claim, claim.isSynchronized() && !claim.hasToEnd() ? State.CONTESTED : State.DISPLACED));
    }

    /** Returns a generation that the lease has not had, so that the renewals of its earlier sessions fail. */
    public int nextGeneration(UnitState lease) {
        coverGenerations(lease.pool(), lease.row().claims(), lease.row().generation());
        lease.pool()
                .raiseFloor(CausalLength.afterAdd(
                        CausalLength.afterRemove(lease.row().generation())));
        transaction.pools().touch(lease.pool());
        return lease.pool().nextCausalLength();
    }

    /** True if the claim's session may know a generation above that of its lease, so that a later session needs a new one. */
    public boolean isAhead(Claim claim, int leaseGeneration) {
        int known = highestGeneration(claim);
        return transaction.rules().exceedsClaimedGenerations()
                && known > leaseGeneration
                && known < Claim.UNEXPLAINED_GENERATION_MAX;
    }

    /** An offer or a renewal can leave the last generation of a claim below its first one. */
    private static int highestGeneration(Claim claim) {
        return Math.max(claim.grant().firstGeneration(), claim.grant().generation());
    }

    /** Makes the pool's next generation exceed those of the claims that are {@linkplain #isAhead ahead} of their lease. */
    public void coverGenerations(PoolState pool, Claims claims, int leaseGeneration) {
        for (Claim claim : claims.all()) {
            if (isAhead(claim, leaseGeneration) && pool.nextCausalLength() <= highestGeneration(claim)) {
                pool.raiseFloor(CausalLength.afterAdd(CausalLength.afterRemove(highestGeneration(claim))));
                transaction.pools().touch(pool);
            }
        }
    }

    public void write(UnitState lease, Claims claims) {
        write(lease, claims, lease.row().generation());
    }

    public void write(UnitState lease, Claims claims, int generation) {
        coverGenerations(lease.pool(), claims, generation);
        AllocationRow row = lease.row();
        AllocationRow next = synchronize(row.with(
                generation,
                row.usage().withClaims(fitted(lease.pool(), claims)),
                transaction.incarnation(),
                transaction.seq()));
        if (!next.claims().equals(row.claims()) || next.expiresAtMillis() != row.expiresAtMillis()) {
            transaction.replace(lease, next);
        }
    }

    /** If the lease contradicts the reservation of its address, records in its row that this is intended. */
    public void noteOverriddenReservation(UnitState lease) {
        if (transaction.rules().leasesReservedAddressesInUse() && lease.isLeasedDespiteReservation()) {
            write(lease, of(lease).overridingReservation());
        }
    }

    /** Takes the deadline from the claim of a caller that synchronizes. A lease has none for as long as its owner's claim has none. */
    public AllocationRow synchronize(AllocationRow lease) {
        ApiCall.Sender sender = transaction.call().sender();
        AllocationRow row = sender == null || !sender.synchronizes()
                ? lease
                : lease.withClaims(lease.claims()
                        .changing(claim -> claim.isRunningAt(sender.bng().name()), Claim::synchronize));
        Claim owner = row.claims()
                .newest(claim -> claim.isAt(row.attachment().gateway())
                        && claim.end() == Claim.End.NONE
                        && !claim.isHolders(State.OFFERED));
        boolean isSynchronized =
                owner != null && owner.isSynchronized() && !row.stage().isOffer();
        if (row.type() == AllocType.PERMANENT || isSynchronized == row.isSynchronized()) {
            return row;
        }
        return row.withDeadline(
                isSynchronized
                        ? Claim.SYNCHRONIZED
                        : transaction.clockMillis()
                                + Math.min(
                                        Math.max(row.leaseMillis(), owner == null ? 1 : owner.leaseMillis()),
                                        PoolRules.TTL_SECONDS_MAX * 1_000));
    }

    /**
     * Drops the settled claims, after noting whether they have shared the lease. If too many remain, a claim without a BNG keeps
     * the latest deadline of the oldest ones.
     */
    private Claims fitted(PoolState pool, Claims claims) {
        Claims noted = transaction.rules().attributesReleasesWithoutId() ? claims.notingSharing() : claims;
        Claims rest = noted.without(liveness(pool)::isSettled);
        if (rest.all().size() <= Claims.MAX) {
            return rest;
        }
        List<Claim> merged = rest.all().stream()
                .sorted(Comparator.comparing((Claim claim) -> claim.isHolders(State.ACTIVE)))
                .limit(rest.all().size() - Claims.MAX + 1)
                .toList();
        Claim longest = Collections.max(merged, Comparator.comparingLong(Claim::expiresAtMillis));
        List<Claim> all = new ArrayList<>(rest.without(merged::contains).all());
        all.add(
                0,
                demoted(
                        new Claim(
                                State.DISPLACED,
                                Attachment.NONE,
                                0,
                                null,
                                longest.grant(),
                                longest.leaseMillis(),
                                longest.isSynchronized() ? Claim.NEVER : longest.expiresAtMillis(),
                                Claim.End.NONE),
                        State.DISPLACED));
        return rest.withAll(all);
    }

    /** Returns a new lease with the claims of its address's former row. A later holder inherits no lasting suspicion from an operator's release. */
    public AllocationRow inheriting(PoolState pool, AllocationRow row, @Nullable UnitRow former) {
        if (former == null || former.claims().all().isEmpty()) {
            return row;
        }
        Claims old = former.claims().changing(claim -> true, claim -> claim.moved(former.holder(), row.holder()));
        String gateway = row.attachment().gateway();
        Claims own = row.claims().isNone()
                ? new Claims(
                        List.of(),
                        row.generation(),
                        gateway.isEmpty() && !row.stage().isOffer())
                : row.claims();
        if (!row.stage().isOffer()) {
            Predicate<Claim> isReleased = claim -> claim.otherHolder() != null && claim.end() == Claim.End.RELEASED;
            if (transaction.rules().attributesReleasesWithoutId()
                    && !row.claims().isNone()) {
                // The released session may still run, so the end of the new lease must not free the address at once.
                old = old.changing(isReleased.and(liveness(pool)::mayPrecedeDeadline), Claim::probablyReleased);
            }
            old = old.without(isReleased);
        }
        if (!row.stage().isOffer() && !row.claims().isNone()) {
            Claim same =
                    old.newest(claim -> claim.isAt(gateway) && claim.isHolders(State.ACTIVE) && claim.mayContinue());
            if (same != null) { // the request may be a late one, while the earlier session goes on
                own = own.changing(
                        claim -> true,
                        claim -> claim.with(claim.grant()
                                .withGeneration(same.grant().firstGeneration())
                                .withGeneration(row.generation())));
            } else if (hasProbableEndAt(old, gateway)) {
                own = own.changing(
                        claim -> true, claim -> claim.with(claim.grant().repeated(row.generation(), row.generation())));
            }
            own = notingReplaced(own, old, gateway);
            old = displaced(old.without(claim -> claim.isAt(gateway)));
        }
        return row.withClaims(fitted(
                pool,
                own.withAll(
                        Stream.concat(old.all().stream(), own.all().stream()).toList())));
    }

    /**
     * Returns the next claims as {@linkplain Claims#isShared shared} if a grant to this BNG replaces the claim of an earlier session.
     * That session may still run on a standby that does not name itself.
     */
    public Claims notingReplaced(Claims next, Claims earlier, String gateway) {
        return transaction.rules().attributesReleasesWithoutId()
                        && earlier.has(claim -> claim.isAt(gateway) && claim.state() != State.OFFERED)
                ? next.shared()
                : next;
    }

    /**
     * True if a release without a gateway id has probably ended the holder's session at this BNG. That session may still run, so the
     * grant that replaces its claim counts as a repeat.
     */
    public boolean hasProbableEndAt(Claims claims, String gateway) {
        return transaction.rules().attributesReleasesWithoutId()
                && claims.has(claim -> claim.isAt(gateway)
                        && claim.isHolders(State.DISCONNECTED)
                        && claim.end() == Claim.End.UNPROVEN_RELEASE);
    }

    /** Keeps the claims of a restored lease as lapsed ones. Lost writes may have taken its address while its BNG was cut off. */
    public void inheritSuperseded(UnitState lease, AllocationRow superseded) {
        Claims own = of(lease);
        Stream<Claim> lapsed = superseded.claims().all().stream()
                .filter(claim -> claim.state() != State.OFFERED)
                .map(claim -> claim.moved(superseded.holder(), lease.row().holder())
                        .in(State.DISPLACED)
                        .ended(Claim.End.NONE, transaction.clockMillis()))
                .filter(claim -> claim.otherHolder() != null)
                .map(this::lapsedDespiteSteps);
        write(lease, own.withAll(Stream.concat(lapsed, own.all().stream()).toList()));
    }

    /** Moves the stored deadline back by the time that the claim would get from clock steps, which would make it live again. */
    private Claim lapsedDespiteSteps(Claim claim) {
        long aheadMillis = deadlineMillis(claim) - transaction.clockMillis();
        if (aheadMillis <= 0
                || aheadMillis >= claim.expiresAtMillis()
                || !transaction.rules().lapsesSupersededClaims()) {
            return claim;
        }
        // The earlier deadline may get the time of a further step.
        return lapsedDespiteSteps(claim.withDeadline(claim.expiresAtMillis() - aheadMillis));
    }

    /**
     * Lets RADIUS take over the claim of a BNG that sends accounting. A later login displaces the claims at other BNGs.
     *
     * @param upSinceMillis when the session that has just reported began; 0 if no report shows a running session
     */
    public void yieldToRadius(UnitState lease, long upSinceMillis) {
        AllocationRow row = lease.row();
        String gateway = row.attachment().gateway();
        if (row.claims().all().isEmpty()
                || !any(
                        row.usage().sessions(),
                        session -> session.isUser()
                                && BngIndex.isIndexed(session)
                                && session.bng().hasLabel(gateway))) {
            return;
        }
        Claims others = row.claims().without(claim -> claim.isAt(gateway));
        long loginAt = row.usage().sessions().stream()
                .mapToLong(AccountingSession::loginAtMillis)
                .max()
                .orElse(0);
        if (hasRepeatedLogin(row.usage().sessions(), loginAt, AccountingSession::isUser)) {
            // A re-authentication gives a running session a new login time, which does not make it newer than a
            // contested one.
            boolean sparesContested = transaction.rules().needsProofOfLaterRadiusSession()
                    && hasRepeatedLogin(
                            row.usage().sessions(),
                            loginAt,
                            earlier -> earlier.state() == AccountingSession.State.OPEN);
            // The later time also keeps the next report from displacing these claims.
            others = others.changing(
                    claim -> claim.mayContinue() || (sparesContested && claim.isHolders(State.CONTESTED)),
                    claim -> claim.with(claim.grant().notBefore(loginAt + 1)));
        }
        GrantRule rule = judgeLogin(row, others, loginAt, upSinceMillis);
        Claims next = switch (rule) {
            case RADIUS_LOGIN -> displaced(others);
            case RADIUS_START -> displaced(others).afterSessionCameUp();
            default -> others;
        };
        // The BNG's table would add a claim without a deadline again, so that one stays.
        Claim kept = row.claims().newest(claim -> claim.isAt(gateway) && claim.isSynchronized());
        boolean moves = rule != GrantRule.RADIUS_LOGIN_IS_EARLIER && others.has(Claim::mayContinue);
        write(lease, kept == null ? next : next.plus(kept), moves ? nextGeneration(lease) : row.generation());
        if (!lease.row().claims().equals(row.claims())) { // each later report of the session comes here too
            announce(rule, lease, row.holder().subscriber(), gateway);
        }
    }

    private GrantRule judgeLogin(AllocationRow lease, Claims others, long loginAtMillis, long upSinceMillis) {
        if (others.has(claim -> claim.mayContinue() && claim.grant().atMillis() > loginAtMillis)) {
            return GrantRule.RADIUS_LOGIN_IS_EARLIER;
        }
        // A session that stayed behind when the subscriber moved to the API says nothing about a later login.
        // A claim that a table has added has the time of that table, which is the latest at which its session can have
        // begun.
        boolean needsProof = transaction.rules().needsProofOfLaterRadiusSession();
        boolean showsNewerSession = upSinceMillis != 0
                && !others.has(claim -> claim.isHolders(State.CONTESTED)
                        && (needsProof || claim.grant().hasLogPosition())
                        && claim.grant().atMillis() > upSinceMillis);
        if (!showsNewerSession && transaction.rules().checksReportsOfMoves()) {
            return GrantRule.RADIUS_LOGIN;
        }
        boolean hasReported = any(
                lease.usage().sessions(),
                session -> session.state() == AccountingSession.State.OPEN
                        && session.bng().hasLabel(lease.attachment().gateway())
                        && session.seenAtMillis() >= lease.attachedAtMillis());
        return hasReported ? GrantRule.RADIUS_START : GrantRule.RADIUS_LOGIN;
    }

    /** True if the login of this time has the id of an earlier entry that passes the test, as a retransmission or a re-authentication has. */
    private static boolean hasRepeatedLogin(
            List<AccountingSession> sessions, long loginAtMillis, Predicate<AccountingSession> test) {
        return any(
                sessions,
                login -> login.isPending()
                        && login.loginAtMillis() == loginAtMillis
                        && !login.id().isEmpty()
                        && any(
                                sessions,
                                earlier -> test.test(earlier)
                                        && earlier.loginAtMillis() < loginAtMillis
                                        && earlier.id().equals(login.id())
                                        && earlier.isAt(login.bng())));
    }

    /** Returns what the end of a lease leaves behind, given what it would leave without claims. This changes nothing. */
    public @Nullable FormerRow protect(
            UnitState lease, @Nullable FormerRow former, EndReason reason, long endedAtMillis) {
        AllocationRow row = lease.row();
        boolean isUnproven = reason == EndReason.EXPIRED || reason == EndReason.GATEWAY_RELEASED;
        boolean isSuspect = former != null && former.suspicion() != null;
        boolean hasUnstoredClaim = isUnproven && !isSuspect && isInUseOnApi(row);
        if (reason == EndReason.SUPERSEDED || (row.claims().isNone() && !hasUnstoredClaim)) {
            return former;
        }
        Claims claims = of(lease);
        if (reason == EndReason.GATEWAY_RELEASED) {
            claims = afterGatewayRelease(claims, row.attachment().gateway());
        }
        return judge(lease.pool(), row.withClaims(claims), former, endedAtMillis);
    }

    /** True if a BNG on the API may use the lease, although an import or an earlier feature level has stored no claim for it. */
    private boolean isInUseOnApi(AllocationRow lease) {
        return transaction.rules().tracksClaims()
                && !lease.attachment().gateway().isEmpty()
                && lease.usage().binding() == null
                && lease.usage().importState() != LeaseUsage.ImportState.UNUSED;
    }

    public Claims afterGatewayRelease(Claims claims, String gateway) {
        return claims.changing(
                claim -> claim.gateway().equals(gateway), claim -> ended(claim, Claim.End.GATEWAY_RELEASED));
    }

    /** Gives a suspect address these claims, and lifts the suspicion if nothing remains of it. */
    public void rejudge(UnitState unit, Claims claims) {
        FormerRow former = Objects.requireNonNull(unit.former());
        Suspicion suspicion = Objects.requireNonNull(former.suspicion());
        coverGenerations(unit.pool(), claims, suspicion.lease().generation());
        FormerRow next = judge(
                unit.pool(),
                suspicion.lease().withClaims(fitted(unit.pool(), claims)),
                suspicion.isOfClaims() ? former.withoutSuspicion() : former,
                former.endedAtMillis());
        if (next == null || next.suspicion() == null) {
            transaction.suspects().lift(unit);
        } else {
            transaction.setFormer(unit, former, next);
        }
    }

    private @Nullable FormerRow judge(
            PoolState pool, AllocationRow lease, @Nullable FormerRow former, long endedAtMillis) {
        ClaimLiveness liveness = liveness(pool);
        Claims claims = lease.claims().without(claim -> EndEvidence.ofClaim(claim, liveness) == EndEvidence.PROOF);
        Suspicion suspicion = former == null ? null : former.suspicion();
        if (claims.all().isEmpty()) {
            return former == null || suspicion == null
                    ? former
                    : former.withSuspicion(suspicion.withClaims(Claims.NONE, 0, 0));
        }
        FormerRow base = former != null
                ? former
                : new FormerRow(
                        FormerRow.Kind.YIELDING,
                        lease.holder(),
                        CausalLength.afterRemove(lease.generation()),
                        transaction.incarnation(),
                        transaction.seq(),
                        endedAtMillis,
                        0,
                        0);
        long elapsed = Math.max(0, transaction.clockMillis() - base.endedAtMillis());
        long suspectMillis = 0;
        long liveMillis = 0;
        for (Claim claim : claims.all()) {
            suspectMillis = Math.max(suspectMillis, elapsed + liveness.remainingSuspectMillis(claim));
            liveMillis = Math.max(
                    liveMillis,
                    liveness.remainingLiveMillis(claim) > 0 ? elapsed + liveness.remainingLiveMillis(claim) : 0);
        }
        if (base.kind().isStrictQuarantine()) {
            return base.withQuarantine(
                    Math.max(base.restMillis(), suspectMillis),
                    base.isDecline() && !claims.has(liveness::keepsOthersOut));
        }
        if (suspicion == null) {
            Claim gravest = Collections.max(
                    claims.all(), Comparator.comparing((Claim claim) -> EndEvidence.ofClaim(claim, liveness)));
            suspicion = new Suspicion(
                    Objects.requireNonNull(
                            EndEvidence.ofClaim(gravest, liveness).cause()),
                    Bng.ofApi(gravest.gateway()),
                    lease,
                    0,
                    0,
                    base.kind() == FormerRow.Kind.KEPT,
                    0);
        } else if (claims.has(claim -> !EndEvidence.ofClaim(claim, liveness).isProbable())) {
            suspicion = suspicion.withOtherSession();
        }
        for (Claim claim : claims.all()) {
            suspicion = suspicion.withheldFor(elapsed, millisUntilReleasedDeadline(pool, lease, claim));
        }
        return base.withSuspicion(suspicion.withClaims(claims, suspectMillis, liveMillis));
    }

    /**
     * Returns how much longer a session may run whose claim a release of its lease or of its whole BNG has ended. A BNG that synchronizes
     * has no deadline. It gets a lease time to send its table, unless it was silent at the release. A permanent lease gets a minute.
     */
    private long millisUntilReleasedDeadline(PoolState pool, AllocationRow lease, Claim claim) {
        boolean isReleased = claim.end() == Claim.End.RELEASED || claim.end() == Claim.End.GATEWAY_RELEASED;
        if (!isReleased || claim.otherHolder() != null || !transaction.rules().withholdsWithoutProof()) {
            return 0;
        }
        long deadline = claim.expiresAtMillis() + claim.leaseMillis();
        // The row of a permanent lease does not show whether its BNG synchronizes.
        boolean synchronizes = lease.isSynchronized()
                || (lease.type() == AllocType.PERMANENT && pool.bngs().claims().synchronizes(claim.gateway()));
        if (claim.isAt(lease.attachment().gateway()) && synchronizes) {
            BngRow bng = pool.bngTable().get(Bng.ofApi(claim.gateway()));
            boolean wasSilent =
                    bng != null && claim.expiresAtMillis() - bng.heard().untilMillis() > 2 * SyncCommand.OUTAGE_MILLIS;
            deadline = wasSilent ? 0 : Math.max(deadline, claim.expiresAtMillis() + 2 * SyncCommand.OUTAGE_MILLIS);
        } else if (claim.leaseMillis() == 0) {
            // No renewal would ever show the session, but a table could. Once a release has ended all claims of a BNG,
            // nothing shows whether that BNG synchronizes.
            deadline += 2 * SyncCommand.OUTAGE_MILLIS;
        } else if (lease.expiresAtMillis() == Claim.SYNCHRONIZED) {
            // The lease has passed to a BNG that synchronizes, so it no longer shows a postponed deadline.
            // An outage postpones a deadline to at most one grace period ahead.
            deadline = Math.max(
                    deadline, claim.expiresAtMillis() + transaction.guard().graceMillis());
        } else if (lease.expiresAtMillis() != 0) {
            // An outage postpones a lease's deadline, so the BNG may have been told one that is more than a lease time
            // away.
            long ofLease = transaction.guard().clockSteps().deadlineMillis(lease);
            deadline = claim.isAt(lease.attachment().gateway()) ? ofLease : Math.max(deadline, ofLease);
        }
        return deadline + 1_000 - transaction.clockMillis(); // the BNG was told its deadline in whole seconds
    }
}
