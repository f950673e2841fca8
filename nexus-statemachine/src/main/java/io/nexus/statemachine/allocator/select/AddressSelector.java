package io.nexus.statemachine.allocator.select;

import io.nexus.statemachine.allocator.index.ExpiryIndex;
import io.nexus.statemachine.allocator.index.UnitBitmap;
import io.nexus.statemachine.allocator.index.WidePrefixIndex;
import io.nexus.statemachine.allocator.state.BatchTransaction;
import io.nexus.statemachine.allocator.state.ExpiryGuard;
import io.nexus.statemachine.allocator.state.LostWrites;
import io.nexus.statemachine.allocator.state.PoolState;
import io.nexus.statemachine.allocator.state.Rejections;
import io.nexus.statemachine.allocator.state.ReleasePolicy;
import io.nexus.statemachine.allocator.state.ReuseWaits;
import io.nexus.statemachine.allocator.state.StaticReservations;
import io.nexus.statemachine.allocator.state.UnitState;
import io.nexus.statemachine.allocator.state.Withholdings;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.ListingMark;
import io.nexus.statemachine.model.Prospect;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.UserNames;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.Suspicion;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Selects the unit that a subscriber gets from a pool, or the reason why it gets none. It changes no state and lives
 * for one batch. A <em>unit</em> is an address or prefix. After a release, a <em>hold</em> keeps it for its last holder, and
 * a <em>quarantine</em> then keeps it from all others. The first rule that applies decides:
 *
 * <ol>
 *   <li>A subscriber that holds a unit keeps it, so a repeated request never takes a second one.
 *   <li>A draining pool, or the pool's limits for one subscriber's allocations and declines, refuses the request.
 *   <li>A requested unit is granted or refused, and no other is offered in its place.
 *   <li>The subscriber's reserved unit, unless it is quarantined or another client uses it.
 *   <li>The suspect unit of a login's line, or the unit that the subscriber had before, so that a redial keeps its address.
 *   <li>The next free unit by the pool's policy.
 *   <li>The unit whose soft hold is oldest, once its quarantine is over; then one whose strict hold has ended.
 *   <li>An expired lease that the {@link ExpiryGuard} does not keep, so that late expiry refuses nobody.
 *   <li>A {@linkplain StaticReservations#surplus surplus static address}; then a suspect unit, which a session may still use ({@link SuspectSelector}).
 * </ol>
 *
 * <p>In a pool with {@linkplain io.nexus.statemachine.model.BlockLayout blocks}, a request with a gateway id first tries
 * {@linkplain BlockSelector its BNG's blocks} before rule 5. It falls back to the other rules, so blocks refuse nobody.
 *
 * <p>A pool that has {@linkplain LostWrites lost writes} reverses the order within rules 6 and 7. While it learns, it grants
 * only a verified unit, or one that a report or a caller other than a BNG names as in use. Further units wait
 * until {@linkplain UnvouchedAddresses somebody vouches for them}.
 *
 * <p>A unit in a {@linkplain WidePrefixIndex wide prefix} of a session is in use, so no rule selects it. Rules 5 to 9
 * also skip the <em>shared range</em>, whose addresses another allocator hands out, and the addresses that are available only on request.
 * A unit that {@linkplain ReuseWaits waits for session tables} or is {@linkplain Withholdings withheld} goes to no other subscriber, whichever rule has selected it.
 *
 * <p>The reason for the reversed order is that the lost writes took free units in ascending order and the oldest holds first, so the pool
 * now reaches their choices last. After a second loss during that time, both ends may be in use, so the pool starts in the middle of its
 * free units.
 */
public final class AddressSelector {
    /** The number of expired leases that are examined when the pool has no other unit. Expire commands end the rest. */
    public static final int EXPIRED_CANDIDATES_MAX = 8;

    /** The most addresses of a pool that one subscriber can block by declining them in turn. */
    private static final int DECLINES_MAX = 8;

    private final BatchTransaction transaction;
    private final SuspectSelector suspects;

    private final BlockSelector blockSelector;
    private final UnvouchedAddresses unvouched;
    private final boolean isForReports;

    /** @param isForReports the requested units are in use already, so no wide prefix, drain or limit for one subscriber refuses them */
    public AddressSelector(BatchTransaction transaction, SuspectSelector suspects, boolean isForReports) {
        this.transaction = transaction;
        this.suspects = suspects;
        this.blockSelector = new BlockSelector(transaction, suspects);
        this.unvouched = new UnvouchedAddresses(transaction, suspects);
        this.isForReports = isForReports;
    }

    /** The result of a selection. */
    public sealed interface Selection {}

    /** The selected unit. With {@code bindsBlock}, its block has to be bound to the request's BNG. */
    public record Selected(Prospect prospect, long unit, boolean bindsBlock) implements Selection {
        Selected(Prospect prospect, long unit) {
            this(prospect, unit, false);
        }
    }

    /**
     * No unit was selected.
     *
     * @param isFull the reason is that the pool has no unit that it may allocate
     */
    public record NotSelected(Rejected rejection, boolean isFull) implements Selection {}

    /**
     * The input of a selection.
     *
     * @param current the subscriber's allocation in the pool, or the unit that it may return to; null if neither exists
     * @param requestedUnit the requested unit, or {@link UnitBitmap#NONE} for any
     * @param seed the seed for policy RANDOM
     * @param gateway the gateway id of the BNG; empty if unknown
     * @param isImport the request records an allocation that exists already
     */
    @SuppressWarnings("ArrayRecordComponent")
    public record Request(
            Identity holder,
            byte[] mac,
            @Nullable UnitState current,
            long requestedUnit,
            long seed,
            String gateway,
            boolean isOffer,
            boolean isImport) {}

    public Selection select(PoolState pool, Request request) {
        Selection selection = selectByRules(pool, request);
        if (isForReports || !(selection instanceof Selected selected)) {
            return selection;
        }
        if (awaitsLearning(pool, request, selected)) {
            return notSelected(Rejections.learning(pool));
        }
        UnitState unit = transaction.unit(pool, selected.unit);
        boolean skipsWaits = request.isImport
                && (selected.prospect == Prospect.HELD_ALREADY
                        || !transaction.rules().withholdsWithoutProof());
        if (!skipsWaits && awaitsProof(unit, request, selected.prospect)) {
            return notSelected(
                    pool.waits().contains(selected.unit) || !isWithheld(unit, request, selected.prospect)
                            ? Rejections.awaitsProof(pool, selected.unit)
                            : Rejections.mayBeInUse(pool, selected.unit));
        }
        Rejected unvouchedFor = unvouched.rejection(pool, request, selected);
        return unvouchedFor == null ? selection : notSelected(unvouchedFor);
    }

    /**
     * True if another subscriber may be using the selected unit. A holder keeps its lease, unless only a report has created it. A login
     * for any address has evaded such a lease already, so only one for a static address is refused here.
     */
    private boolean awaitsProof(UnitState unit, Request request, Prospect prospect) {
        String subscriber = request.holder.subscriber();
        if (prospect == Prospect.HELD_ALREADY) {
            return (!suspects.isForLogin() || transaction.waits().namesOtherThanHolder(unit))
                    && unit.row().usage().binding() != null
                    && unit.row().type() != AllocType.PERMANENT
                    && transaction.waits().keepsOutOfStatic(unit, subscriber);
        }
        return isWithheld(unit, request, prospect)
                || (isStatic(request, prospect)
                        ? transaction.waits().keepsOutOfStatic(unit, subscriber)
                        : transaction.waits().keepsOut(unit, subscriber));
    }

    private boolean isWithheld(UnitState unit, Request request, Prospect prospect) {
        return prospect != Prospect.HELD_ALREADY
                && transaction.withholdings().keepsOut(unit, request.holder.subscriber(), isStatic(request, prospect));
    }

    private boolean isStatic(Request request, Prospect prospect) {
        return prospect == Prospect.RESERVED || (suspects.isForLogin() && request.requestedUnit != UnitBitmap.NONE);
    }

    /** True if lost writes may have given the selected unit to somebody else, and the pool has yet to find that out. */
    private boolean awaitsLearning(PoolState pool, Request request, Selected selected) {
        LostWrites lost = pool.lostWrites();
        boolean isFromBng = transaction.call().sender() != null;
        if (!lost.isLearning() && !(isFromBng && lost.awaitsFirstTables(transaction.clockMillis()))) {
            return false;
        }
        // A BNG passes on what its client wishes for, as in a DHCPDISCOVER. It has other ways to state a running
        // session.
        boolean isWish = request.isOffer || (isFromBng && transaction.rules().delaysNamedAddresses());
        // The LoginHandler has checked the lease that a login finds.
        boolean isInUse = suspects.isForLogin()
                ? selected.prospect == Prospect.HELD_ALREADY
                : request.requestedUnit != UnitBitmap.NONE && !isWish;
        return !isInUse
                && (lost.isUnverified(transaction.unit(pool, selected.unit).currentRow())
                        || (selected.prospect != Prospect.HELD_ALREADY
                                && transaction.tables().areAwaitedAfterLoss(pool)));
    }

    private Selection selectByRules(PoolState pool, Request request) {
        UnitState current = request.current;
        boolean holds = current != null && current.isAllocated();
        boolean isOwn = holds && current != null && current.unit() == request.requestedUnit;
        if (request.requestedUnit != UnitBitmap.NONE && !isOwn && isRefusedByPlan(pool, request)) {
            return notSelected(Rejections.withheld(pool, pool.plan().prefix(request.requestedUnit)));
        }
        if (holds && current != null) {
            return isOwn || request.requestedUnit == UnitBitmap.NONE
                    ? new Selected(Prospect.HELD_ALREADY, current.unit())
                    : notSelected(Rejections.holdsAnother(current));
        }
        if (pool.terms().draining() && !isForReports) {
            return notSelected(Rejections.draining(pool));
        }
        int limit = pool.terms().subscriberLimit();
        if (limit > 0 && !isForReports && transaction.subscribers().count(pool, request.holder.subscriber()) >= limit) {
            return notSelected(Rejections.subscriberLimit(pool, request.holder));
        }
        if (!isForReports && !suspects.isForLogin() && hasDeclinedTooOften(pool, request.holder)) {
            return notSelected(Rejections.declineLimit(pool, request.holder));
        }
        Selection selection = choose(pool, request);
        return selection instanceof NotSelected || pool.hasCausalLengthLeft() ? selection : poolFull(pool, 0);
    }

    /**
     * True while a subscriber has to wait because it blocks several addresses. The wait grows fourfold with each, and reaches the
     * pool's decline time at the last. With a day, the fifth address comes after 6 minutes and the eighth after 6 hours.
     */
    private boolean hasDeclinedTooOften(PoolState pool, Identity holder) {
        List<Long> times = pool.holds().declineTimes(holder.subscriber());
        return times.size() >= DECLINES_MAX
                || (times.size() >= DECLINES_MAX / 2
                        && transaction.clockMillis() - Collections.max(times)
                                < TimeUnit.SECONDS.toMillis(pool.terms().declineSeconds())
                                        >> (2 * (DECLINES_MAX - times.size())));
    }

    /** An offer names only a wish. Other requests name an address that is static or in use, which a shared range must record. */
    private boolean isRefusedByPlan(PoolState pool, Request request) {
        boolean isWish = request.isOffer
                && request.requestedUnit != pool.reservedFor(request.holder, request.mac, transaction.rules());
        return isWish
                ? pool.plan().isOffLimits(request.requestedUnit)
                : pool.plan().isWithheld(request.requestedUnit);
    }

    private Selection choose(PoolState pool, Request request) {
        long reserved = pool.reservedFor(request.holder, request.mac, transaction.rules());
        long preferred = hasOtherClient(pool, reserved, request.holder) ? UnitBitmap.NONE : reserved;
        long unit = request.requestedUnit == UnitBitmap.NONE ? preferred : request.requestedUnit;
        if (unit == UnitBitmap.NONE) {
            return selectAny(pool, request);
        }
        Rejected rejection = rejection(pool, unit, request);
        if (rejection == null
                && request.requestedUnit == UnitBitmap.NONE
                && awaitsProof(transaction.unit(pool, unit), request, Prospect.RESERVED)) {
            return selectAny(pool, request); // as during a quarantine
        }
        if (rejection != null) {
            boolean takesAnother = request.requestedUnit == UnitBitmap.NONE
                    && (rejection.reason() != Reason.ADDRESS_TAKEN
                            || pool.widePrefixes().covers(unit));
            return takesAnother ? selectAny(pool, request) : notSelected(rejection);
        }
        boolean isReturn = request.current != null && request.current.unit() == unit;
        Prospect prospect = isReturn ? Prospect.RETURNED : Prospect.REQUESTED;
        return new Selected(unit == reserved ? Prospect.RESERVED : prospect, unit);
    }

    /**
     * Returns true if the unit is reserved for the subscriber, and another of its DHCPv6 clients or a session that has
     * overridden the reservation uses it. The requesting client then gets an ordinary unit.
     */
    private boolean hasOtherClient(PoolState pool, long reserved, Identity holder) {
        UnitState unitState = reserved == UnitBitmap.NONE ? null : transaction.unit(pool, reserved);
        return unitState != null
                && unitState.isAllocated()
                && !isExpired(unitState)
                && (transaction
                                .rules()
                                .isClaimant(
                                        Claimant.subscriber(
                                                unitState.row().holder().subscriber()),
                                        holder,
                                        new byte[0])
                        || unitState.isLeasedDespiteReservation());
    }

    private static NotSelected notSelected(Rejected rejection) {
        return new NotSelected(rejection, false);
    }

    /**
     * Rejects a request to a full pool.
     *
     * @param waitMillis the time until a held or quarantined unit becomes available; 0 if unknown
     */
    private static NotSelected poolFull(PoolState pool, long waitMillis) {
        return new NotSelected(
                pool.gatewayIds().hasCutoffs()
                        ? Rejections.beingReleased(pool)
                        : Rejections.exhausted(pool, waitMillis),
                true);
    }

    /**
     * Selects a unit for a request that names none. The order of preference is the subscriber's previous unit, the next
     * free unit by policy, a unit whose hold may be overridden or has ended, and an expired lease.
     */
    private Selection selectAny(PoolState pool, Request request) {

        long own = suspects.own(pool, request.holder);
        if (own != UnitBitmap.NONE) {
            UnitState suspect = transaction.unit(pool, own);
            Selected renumbered = Objects.requireNonNull(suspect.former()).awaitsUnknownSession()
                    ? blockSelector.select(pool, request, suspect)
                    : null;
            return renumbered != null ? renumbered : new Selected(Prospect.RETURNED, own);
        }
        UnitState previous = request.current;
        if (previous != null
                && (pool.plan().isOffLimits(previous.unit())
                        || pool.widePrefixes().covers(previous.unit())
                        || transaction.waits().keepsOut(previous, request.holder.subscriber()))) {
            previous = null;
        }
        FormerRow hold = previous == null ? null : previous.former();
        if (hold != null
                && pool.lostWrites().isUnverified(hold)
                && !pool.lostWrites().followsRepair(hold.freeAtMillis())) {
            previous = null; // the hold ran out in the lost period
        }
        // The subscriber takes its own waiting address, or each redial would make a further one wait.
        long waiting = transaction.waits().freeFor(pool, request.holder.subscriber());
        boolean waitsInBlock =
                previous == null && waiting != UnitBitmap.NONE && pool.blocks().isBoundTo(waiting, request.gateway);
        Selected inBlock = waitsInBlock ? null : blockSelector.select(pool, request, previous);
        if (inBlock != null && !unvouched.isClosed(pool, request, inBlock.unit)) {
            return inBlock;
        }
        if (previous != null) {
            return new Selected(Prospect.RETURNED, previous.unit());
        }
        if (waiting != UnitBitmap.NONE) {
            return new Selected(Prospect.RETURNED, waiting);
        }
        long next = pool.nextFree(request.seed, unvouched.closedTo(pool, request));
        if (next != UnitBitmap.NONE && !unvouched.isClosed(pool, request, next)) {
            return new Selected(Prospect.NEXT_FREE, next);
        }
        long yieldingUnit = pool.lostWrites().isAvoiding()
                ? blockSelector.safestHold(pool)
                : pool.holds().firstYielding(pool::mayBeInUse);
        FormerRow yielding = formerRow(pool, yieldingUnit);
        if (yielding != null && yielding.restedAtMillis() <= transaction.clockMillis()) {
            return new Selected(Prospect.YIELDED, yieldingUnit);
        }
        long keptUnit = pool.holds().firstKept(pool::mayBeInUse);
        FormerRow kept = formerRow(pool, keptUnit);
        if (kept != null && freeAtMillis(pool, keptUnit, kept) <= transaction.clockMillis()) {
            return new Selected(Prospect.YIELDED, keptUnit);
        }
        long expiredUnit = firstExpired(pool, request.holder, false);
        if (expiredUnit != UnitBitmap.NONE) {
            return new Selected(Prospect.YIELDED, expiredUnit);
        }
        if (next != UnitBitmap.NONE) { // a short wait is better than an address that may be in use
            return notSelected(UnvouchedAddresses.refusal(pool, next));
        }
        long surplus = transaction.statics().surplus(pool);
        if (surplus != UnitBitmap.NONE) {
            return suspects.reuse(surplus, 0); // a pool group tries its other pools first
        }
        Selection suspect = suspects.last(pool, request.gateway);
        if (suspect != null) {
            return suspect;
        }
        expiredUnit = firstExpired(pool, request.holder, true);
        if (expiredUnit != UnitBitmap.NONE) {
            return suspects.reuse(expiredUnit, transaction.clockMillis());
        }
        long availableAtMillis = Math.min(
                yielding == null ? Long.MAX_VALUE : yielding.restedAtMillis(),
                kept == null ? Long.MAX_VALUE : freeAtMillis(pool, keptUnit, kept));
        availableAtMillis = Math.min(availableAtMillis, suspects.reusableAtMillis(pool));
        return poolFull(pool, availableAtMillis == Long.MAX_VALUE ? 0 : availableAtMillis - transaction.clockMillis());
    }

    /** Returns one of the earliest expired leases whose unit would be available to the subscriber if it ended now. */
    private long firstExpired(PoolState pool, Identity holder, boolean acceptsSuspect) {
        for (UnitState lease : transaction.expiredLeases(pool, EXPIRED_CANDIDATES_MAX)) {
            long unit = lease.unit();
            boolean isOnlyExpired = pool.gatewayIds().cutoffOf(lease.row()) == null; // false if a BNG release ended it
            boolean isUnrestricted =
                    !pool.plan().isOffLimits(unit) && pool.reservations().claimantOf(unit) == null;
            FormerRow former = afterExpiry(lease);
            if (isOnlyExpired
                    && isUnrestricted
                    && !isKept(lease)
                    && !transaction.waits().keepsOut(lease, holder.subscriber())
                    && !transaction.withholdings().keepsOut(lease, "", false)
                    && !isClaimedForOther(pool, former, holder, !acceptsSuspect)
                    && (acceptsSuspect
                            || (transaction.suspects().inferExpiry(lease) == null
                                    && transaction.suspects().outlasting(lease) == null))
                    && rejection(pool, unit, former, holder) == null) {
                return unit;
            }
        }
        return UnitBitmap.NONE;
    }

    private @Nullable FormerRow formerRow(PoolState pool, long unit) {
        return unit == UnitBitmap.NONE ? null : transaction.unit(pool, unit).former();
    }

    /** Returns why the subscriber may not have this unit, or null. The unit is in the pool and is not withheld. */
    private @Nullable Rejected rejection(PoolState pool, long unit, Request request) {
        Identity holder = request.holder;
        Claimant claimant = pool.reservations().claimantOf(unit);
        if (claimant != null && !transaction.rules().isClaimant(claimant, holder, request.mac)) {
            return pool.reservations().originOf(unit) != null && pool.isAllocated(unit)
                    ? Rejections.taken(pool, unit)
                    : Rejections.reserved(pool, unit);
        }
        if (!isForReports && pool.widePrefixes().covers(unit)) {
            return Rejections.inWidePrefix(pool, unit);
        }
        UnitState unitState = transaction.unit(pool, unit);
        if (unitState.isAllocated() && !isExpired(unitState)) {
            return Rejections.taken(pool, unit);
        }
        FormerRow former = unitState.isAllocated() ? afterExpiry(unitState) : unitState.former();
        // A BNG passes on what its client wishes for. Any other caller names an address on an operator's order.
        boolean isWish =
                claimant == null && (request.isOffer || (!request.gateway.isEmpty() && !suspects.isForLogin()));
        Rejected held = rejection(pool, unit, former, holder);
        return held == null
                        && !isForReports
                        && (isClaimedForOther(pool, former, holder, isWish)
                                || isListedForOther(unitState, holder, claimant != null || suspects.isForLogin()))
                ? Rejections.claimed(pool, unit)
                : held;
    }

    /** A static address that a listing shows without a name counts as in use by its own subscriber. */
    private boolean isListedForOther(UnitState unit, Identity holder, boolean isStatic) {
        Suspicion suspicion = unit.suspicion();
        if (suspicion == null || suspicion.listedUntilMillis() <= transaction.clockMillis()) {
            return false;
        }
        String user = suspicion.lease().holder().subscriber();
        return !UserNames.areRelated(holder.subscriber(), user)
                && !(isStatic
                        && user.equals(
                                ListingMark.unknownUser(unit.pool().plan().prefix(unit.unit()))));
    }

    private @Nullable FormerRow afterExpiry(UnitState lease) {
        long now = transaction.clockMillis();
        return transaction
                .claims()
                .protect(lease, ReleasePolicy.released(lease, now, transaction), EndReason.EXPIRED, now);
    }

    /** True if a BNG has a live claim on the address for another holder or, if lapsed ones count, any claim. */
    private boolean isClaimedForOther(
            PoolState pool, @Nullable FormerRow former, Identity holder, boolean countsLapsed) {
        return former != null
                && former.claims()
                        .has(claim -> claim.moved(former.holder(), holder).otherHolder() != null
                                && (countsLapsed
                                        || transaction.claims().liveness(pool).keepsOthersOut(claim)));
    }

    /**
     * Returns true if the lease has expired. Its holder was given the deadline rounded up to a whole second, so no
     * other subscriber may get the address before that second.
     */
    private boolean isExpired(UnitState unitState) {
        long clockMillis = transaction.clockMillis();
        return unitState.row().endedBy(clockMillis - clockMillis % ExpiryIndex.BUCKET_MILLIS) && !isKept(unitState);
    }

    /** Returns true if the address of a lease that has passed its deadline may still be in use. */
    private boolean isKept(UnitState lease) {
        ExpiryGuard guard = transaction.guard();
        return guard.keeps(lease.pool(), lease.row())
                || !guard.foreignSessions(lease.pool(), lease.row()).isEmpty();
    }

    /**
     * Checks the hold and quarantine of a unit.
     *
     * @param former the row that the last allocation left behind, or null
     */
    private @Nullable Rejected rejection(PoolState pool, long unit, @Nullable FormerRow former, Identity holder) {
        long now = transaction.clockMillis();
        if (former == null || freeAtMillis(pool, unit, former) <= now) {
            return null;
        }
        if (former.suspicion() != null) {
            // Another line of the user name may have taken the former identity.
            return former.holder().subscriber().equals(holder.subscriber())
                    ? null
                    : rejection(pool, unit, former.withoutSuspicion(), holder);
        }
        return switch (former.kind()) {
            case DECLINED -> Rejections.declined(pool, unit);
            case RESTING -> Rejections.quarantined(pool, unit);
            case YIELDING ->
                former.holder().equals(holder) || former.restedAtMillis() <= now
                        ? null
                        : Rejections.quarantined(pool, unit);
            case KEPT -> {
                if (former.holder().equals(holder)) {
                    yield null;
                }
                yield former.heldUntilMillis() <= now
                        ? Rejections.quarantined(pool, unit)
                        : Rejections.onHold(pool, unit);
            }
        };
    }

    /** An Expire command renews the quarantine of a collision, but may come late. */
    private long freeAtMillis(PoolState pool, long unit, FormerRow former) {
        return ReleasePolicy.isStrictQuarantine(former) && pool.hasCollision(unit)
                ? Long.MAX_VALUE
                : transaction.guard().freeAtMillis(former);
    }
}
