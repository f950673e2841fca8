package io.nexus.statemachine.model;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Claim}s of a lease. Needs feature level 4.
 *
 * @param all in the order of their grants
 * @param firstGeneration the lease's generation before it moved between BNGs
 * @param isProvisioned somebody other than a BNG has created the lease, so it outlasts its claims
 * @param overridesReservation the lease was created for a session that already used the address, although the address was reserved
 *     for somebody else. No other lease may contradict a reservation. Needs feature level 5.
 * @param isShared the lease's generation may be known to more than one session, because two BNGs have had claims on the lease at
 *     once, or because a grant has replaced the claim of an earlier session. Needs feature level 5.
 */
public record Claims(
        List<Claim> all, int firstGeneration, boolean isProvisioned, boolean overridesReservation, boolean isShared) {
    /** The most claims in a row. One of them stands for any further ones. */
    public static final int MAX = 8;

    /** The claims of a row that stores none. */
    public static final Claims NONE = new Claims(List.of(), 0, false);

    public Claims {
        all = List.copyOf(all);
    }

    public Claims(List<Claim> all, int firstGeneration, boolean isProvisioned) {
        this(all, firstGeneration, isProvisioned, false, false);
    }

    /** True if a row can store these claims only from feature level 5 on. */
    public boolean needLevel5() {
        return overridesReservation || isShared || has(claim -> claim.end() == Claim.End.UNLISTED_ONCE);
    }

    public boolean isNone() {
        return firstGeneration == 0;
    }

    public boolean has(Predicate<Claim> test) {
        return newest(test) != null;
    }

    public @Nullable Claim newest(Predicate<Claim> test) {
        for (int i = all.size() - 1; i >= 0; i--) {
            if (test.test(all.get(i))) {
                return all.get(i);
            }
        }
        return null;
    }

    public Claims plus(Claim claim) {
        List<Claim> next = new ArrayList<>(all);
        next.add(claim);
        return withAll(next);
    }

    public Claims without(Predicate<Claim> test) {
        if (!has(test)) {
            return this;
        }
        List<Claim> next = new ArrayList<>(all);
        next.removeIf(test);
        return withAll(next);
    }

    public Claims changing(Predicate<Claim> test, UnaryOperator<Claim> change) {
        if (!has(test)) {
            return this;
        }
        List<Claim> next = new ArrayList<>(all);
        next.replaceAll(claim -> test.test(claim) ? change.apply(claim) : claim);
        return withAll(next);
    }

    /** Returns the claims after the newest session has shown itself, so that the earlier ones have to end. */
    public Claims afterSessionCameUp() {
        return changing(claim -> claim.isHolders(Claim.State.CONTESTED), claim -> claim.in(Claim.State.DISPLACED));
    }

    public boolean hasRepeat(int generation) {
        return has(claim -> claim.grant().isRepeat() && claim.grant().generation() == generation);
    }

    public boolean mayHaveNewestSession() {
        return has(claim -> claim.isHolders(Claim.State.ACTIVE) && !claim.isUnlisted());
    }

    public Claims withAll(List<Claim> next) {
        return new Claims(next, firstGeneration, isProvisioned, overridesReservation, isShared);
    }

    public Claims provisioned(boolean is) {
        return new Claims(all, firstGeneration, is, overridesReservation, isShared);
    }

    public Claims overridingReservation() {
        return new Claims(all, firstGeneration, isProvisioned, true, isShared);
    }

    public Claims shared() {
        return new Claims(all, firstGeneration, isProvisioned, overridesReservation, true);
    }

    /** Returns the claims as {@linkplain #isShared shared} if the holder has claims at two BNGs that nothing has ended. */
    public Claims notingSharing() {
        Predicate<Claim> isUnended = claim -> claim.otherHolder() == null && claim.end() == Claim.End.NONE;
        Claim newest = newest(isUnended);
        return newest != null && has(isUnended.and(claim -> !claim.isAt(newest.gateway()))) ? shared() : this;
    }

    /** Returns the claims as they come from another log, whose positions mean nothing here. */
    public Claims restored(long nowMillis) {
        return changing(claim -> true, claim -> {
            Claim.Grant old = claim.grant();
            return claim.with(new Claim.Grant(
                    old.firstGeneration(),
                    old.generation(),
                    0,
                    0,
                    Math.min(old.atMillis(), nowMillis),
                    old.isRepeat()));
        });
    }
}
