package io.nexus.statemachine.allocator.select;

import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.statemachine.allocator.index.UnitBitmap;
import io.nexus.statemachine.allocator.session.ClaimLiveness;
import io.nexus.statemachine.allocator.session.RuleListener;
import io.nexus.statemachine.allocator.session.SuspectMatch;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.LostWrites;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.SuspectAddresses;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.Prospect;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.Suspicion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells the {@link AddressSelector} which {@linkplain SuspectAddresses suspect addresses} the current command may take.
 *
 * <p>A request that has to take a suspect address gets, in this order: one of its own user name that did not visibly belong to
 * another line, the oldest probable end, the oldest inferred end, and one that is withheld for its user name although the line
 * seems to be another. An address that the pool holds for the user name from a later lease goes before all of these.
 */
public final class SuspectSelector {
    /** The number of the oldest probable ends among which a request looks for one in its BNG's blocks. */
    private static final int BLOCK_CANDIDATES_MAX = 256;

    private final BatchTransaction transaction;
    private boolean mayReuse = true;
    private List<UnitState> ofName = List.of();
    private Function<UnitState, SuspectMatch> matches = unit -> SuspectMatch.OTHER_LINE;
    private boolean isForLogin;
    private @Nullable FormerRow taken;
    private long takenWaitMillis;
    private boolean hasTakenOwn;

    public SuspectSelector(BatchTransaction transaction) {
        this.transaction = transaction;
    }

    /** Forgets the previous command. A {@code LastResort} is a command that no other pool could serve. */
    public void beginCommand(boolean isLastResort) {
        mayReuse = isLastResort;
        ofName = List.of();
        matches = unit -> SuspectMatch.OTHER_LINE;
        isForLogin = false;
        taken = null;
        takenWaitMillis = 0;
        hasTakenOwn = false;
    }

    /** Says how a login matches the suspect units, of which its user name has these. */
    public void forLogin(List<UnitState> units, Function<UnitState, SuspectMatch> matchOf) {
        ofName = new ArrayList<>(units);
        ofName.sort(Comparator.comparingLong(unit -> former(unit).endedAtMillis()));
        matches = matchOf;
        isForLogin = true;
    }

    /** Returns the latest suspect unit of the login's line or of the API's holder, or {@link UnitBitmap#NONE}. */
    public long own(PoolState pool, Identity holder) {
        if (!isForLogin && pool.holds().suspectCount() > 0) {
            ofName = filter(
                    transaction.subscribers().rowsOf(pool, holder.subscriber()), unit -> unit.suspicion() != null);
            matches = unit -> returnsTo(unit, holder) ? SuspectMatch.OWN_LINE : SuspectMatch.OTHER_LINE;
        }
        List<UnitState> own = matching(pool, SuspectMatch.OWN_LINE);
        return own.isEmpty() ? UnitBitmap.NONE : own.get(own.size() - 1).unit();
    }

    /** True if an API request of this holder gets the suspect unit back. */
    public boolean returnsTo(UnitState unit, Identity holder) {
        Suspicion suspicion = Objects.requireNonNull(unit.suspicion());
        AllocationRow lease = suspicion.lease();
        if (!lease.holder().equals(holder) || suspicion.listedUntilMillis() != 0) {
            return false;
        }
        ClaimLiveness liveness = transaction.claims().liveness(unit.pool());
        if (lease.claims().has(claim -> claim.otherHolder() != null && liveness.keepsOthersOut(claim))) {
            return false;
        }
        if (suspicion.isFromRelease()
                || former(unit).awaitsUnknownSession()
                || lease.claims().has(claim -> claim.otherHolder() != null)) {
            return former(unit).isHeldOrQuarantined(transaction.clockMillis());
        }
        // A lease that ran out in the lost period may have gone to somebody else.
        LostWrites lost = unit.pool().lostWrites();
        if (!lease.claims().all().isEmpty() && !lost.isUnverified(lease)) {
            return true;
        }
        return lost.isAvoiding() && lease.usage().isNone() && lost.followsRepair(lease.expiresAtMillis());
    }

    /** Selects in a pool without another address: one that may be the line's, or else the oldest, and a
     * probable end before any inferred one. Null if there is none. */
    AddressSelector.@Nullable Selection last(PoolState pool, String gateway) {
        List<UnitState> possible = matching(pool, SuspectMatch.POSSIBLY_OWN);
        if (!possible.isEmpty()) {
            return reuse(possible.get(0).unit(), 0);
        }
        UnitState probable = firstProbable(pool, gateway);
        if (probable != null && reusableAtMillis(probable) <= transaction.clockMillis()) {
            return reuse(probable.unit(), Math.max(1, former(probable).endedAtMillis() - ExpiryLimits.MILLIS_MAX));
        }
        UnitState first = first(pool, false);
        if (first != null
                && (reusableAtMillis(first) <= transaction.clockMillis()
                        || matches.apply(first) != SuspectMatch.OTHER_LINE)) {
            return reuse(first.unit(), former(first).endedAtMillis());
        }
        return withheldForName(pool);
    }

    /** A user name without a lease gets its withheld address although the line seems to be another, as it does with a new router. */
    private AddressSelector.@Nullable Selection withheldForName(PoolState pool) {
        for (UnitState unit : matching(pool, SuspectMatch.OTHER_LINE)) {
            FormerRow former = former(unit);
            if (former.withholding() != null && othersUseEndsMillis(unit) <= transaction.clockMillis()) {
                return transaction.subscribers().count(pool, former.holder().subscriber()) == 0
                        ? reuse(unit.unit(), transaction.clockMillis())
                        : null;
            }
        }
        return null;
    }

    /** Returns until when a claim, a listing or a disproved restart keeps the address even from its user name's other lines. */
    private long othersUseEndsMillis(UnitState unit) {
        Suspicion suspicion = Objects.requireNonNull(unit.suspicion());
        return reusableAtMillis(
                unit,
                former(unit)
                        .withSuspicion(suspicion.with(null).withoutStrictHold())
                        .withQuarantine(0, false));
    }

    AddressSelector.Selection reuse(long unit, long sinceMillis) {
        return mayReuse
                ? new AddressSelector.Selected(Prospect.YIELDED, unit)
                : new AddressSelector.NotSelected(
                        new Outcome.Rejected(
                                Reason.POOL_EXHAUSTED,
                                Long.toString(sinceMillis),
                                "The pool has only suspect addresses left."),
                        true);
    }

    long reusableAtMillis(PoolState pool) {
        return Stream.of(first(pool, true), first(pool, false))
                .filter(Objects::nonNull)
                .mapToLong(this::reusableAtMillis)
                .filter(millis -> millis != Claim.SYNCHRONIZED)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** A wait may end before or after the time that its last check has stored. */
    private long reusableAtMillis(UnitState unit) {
        long waitMillis = transaction.withholdings().remainingMillis(unit);
        FormerRow former = former(unit);
        long reusableAt = reusableAtMillis(
                unit,
                former.withSuspicion(Objects.requireNonNull(former.suspicion()).with(null)));
        return waitMillis == 0 ? reusableAt : Math.max(reusableAt, transaction.clockMillis() + waitMillis);
    }

    /** After a clock step, a claim can outlast the time that the row has stored for it. */
    private long reusableAtMillis(UnitState unit, FormerRow former) {
        long reusableAt = former.reusableAtMillis();
        ClaimLiveness liveness = transaction.claims().liveness(unit.pool());
        for (Claim claim : former(unit).claims().all()) {
            long remaining = liveness.remainingLiveMillis(claim);
            if (remaining > 0 && liveness.deadlines().applyAsLong(claim) > claim.expiresAtMillis()) {
                reusableAt = Math.max(reusableAt, transaction.clockMillis() + remaining);
            }
        }
        return reusableAt;
    }

    /** Notes that the command is about to allocate this unit. */
    public void taking(UnitState unit) {
        Suspicion suspicion = unit.suspicion();
        if (suspicion == null) {
            return;
        }
        taken = former(unit);
        takenWaitMillis = transaction.withholdings().remainingMillis(unit);
        hasTakenOwn = matches.apply(unit) == SuspectMatch.OWN_LINE;
        if (!hasTakenOwn) {
            transaction.suspects().announce(RuleListener.SuspectEvent.REUSED, suspicion, unit);
        }
    }

    /** Returns the hold to which an API request returns if a release or a claim has made the holder's unit suspect; otherwise null. */
    public @Nullable FormerRow releasedHold(UnitState unit, Identity holder) {
        Suspicion suspicion = unit.suspicion();
        return !isForLogin
                        && suspicion != null
                        && (suspicion.isFromRelease() || suspicion.isFromUnprovenStop() || suspicion.isOfClaims())
                        && returnsTo(unit, holder)
                ? former(unit).withoutSuspicion()
                : null;
    }

    /** Marks an offer of a suspect unit, which is suspect again unless the offer is confirmed. A login marks its own entry. */
    public AllocationRow rememberingSuspicion(AllocationRow offer, UnitState unit) {
        Suspicion suspicion = unit.suspicion();
        return isForLogin || suspicion == null || suspicion.isOfClaims()
                ? offer
                : offer.withUsage(
                        LeaseUsage.NONE.inDoubtSince(former(unit).endedAtMillis()),
                        transaction.incarnation(),
                        transaction.seq());
    }

    public boolean isForLogin() {
        return isForLogin;
    }

    /** Returns the former row of the suspect unit that the command has allocated; null if it has allocated none. */
    public @Nullable FormerRow taken() {
        return taken;
    }

    /** Returns how much longer the {@link #taken} unit would have been withheld. */
    public long takenWaitMillis() {
        return takenWaitMillis;
    }

    /** True if the command has proved to come from the line of the {@link #taken} unit. */
    public boolean hasTakenOwn() {
        return hasTakenOwn;
    }

    private List<UnitState> matching(PoolState pool, SuspectMatch match) {
        return filter(
                ofName,
                unit -> unit.pool() == pool
                        && !pool.plan().isOffLimits(unit.unit())
                        && !isBlocked(pool, unit.unit())
                        && !transaction
                                .waits()
                                .keepsOut(unit, former(unit).holder().subscriber())
                        && matches.apply(unit) == match);
    }

    /** Prefers a stopped session's unit in the BNG's blocks, which needs no host route. */
    private @Nullable UnitState firstProbable(PoolState pool, String gateway) {
        if (pool.blocks().index() != null && !gateway.isEmpty()) {
            long unit = pool.holds()
                    .firstProbableAmong(
                            BLOCK_CANDIDATES_MAX,
                            each -> isBlocked(pool, each) || pool.mayBeInUse(each),
                            each -> pool.blocks().isBoundTo(each, gateway));
            UnitState inBlock = unit == UnitBitmap.NONE ? null : transaction.unit(pool, unit);
            if (inBlock != null
                    && former(inBlock).awaitsUnknownSession()
                    && reusableAtMillis(inBlock) <= transaction.clockMillis()) {
                return inBlock;
            }
        }
        return first(pool, true);
    }

    private @Nullable UnitState first(PoolState pool, boolean isProbable) {
        long unit = pool.holds().firstSuspect(isProbable, each -> isBlocked(pool, each) || pool.mayBeInUse(each));
        return unit == UnitBitmap.NONE ? null : transaction.unit(pool, unit);
    }

    private static FormerRow former(UnitState unit) {
        return Objects.requireNonNull(unit.former());
    }

    private static boolean isBlocked(PoolState pool, long unit) {
        return pool.widePrefixes().covers(unit) || pool.reservations().claimantOf(unit) != null;
    }
}
