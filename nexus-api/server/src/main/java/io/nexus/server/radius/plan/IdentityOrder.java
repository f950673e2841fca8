package io.nexus.server.radius.plan;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.server.radius.packet.PacketIdentity;
import io.nexus.server.radius.session.LeaseSource;
import io.nexus.server.service.read.StoredUnit;
import io.nexus.statemachine.allocator.session.LineRule;
import io.nexus.statemachine.allocator.session.UnboundLeases;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Orders the identities under which a login asks for its lease. The first line of a user name has the <em>plain</em>
 * identity, which is the name alone, and every further line adds an IAID that is derived from the line.
 *
 * <ol>
 *   <li>The holders of the leases that this line has, or of the requested static address.
 *   <li>The holders of unused imported leases that record this line.
 *   <li>The line's own IAID, if an address is held for it and the plain identity is not vacant.
 *   <li>The plain identity. Unless it has a permanent allocation, the holders of unused imported ones precede it.
 *       The holders of the line's lapsed leases follow it if its lease is unused, and otherwise precede it too.
 *   <li>The holders of other unused imported leases.
 *   <li>The line's own IAID and its successors.
 * </ol>
 *
 * @param has tests a unit of the user name for the rule that decides it, as the local replica shows it
 */
public record IdentityOrder(
        String subscriber,
        PacketIdentity identity,
        LoginAttempt login,
        BiPredicate<Predicate<LineRule>, StoredUnit> has) {
    /** Identities that one line tries beyond the plain one. Two lines share a 31-bit IAID only by chance. */
    public static final int PROBES = 3;

    /**
     * Returns a modifiable set, given the user name's leases and held addresses in the source.
     *
     * @param lapsed the holders of the line's leases that have not expired, although all their sessions have lapsed
     * @param needsPlainFirst skips rule 3 and puts the plain identity before the lapsed leases, so that the one-line policy finds the other line's lease
     */
    public Set<Identity> of(
            LeaseSource source, List<StoredUnit> units, List<Identity> lapsed, boolean needsPlainFirst) {
        Identity plain = Identity.of(subscriber);
        Identity own = identity.line().identity(subscriber, identity.bng(), 0);
        Set<Identity> ordered = new LinkedHashSet<>();
        for (StoredUnit unit : units) {
            boolean isWanted = source.requested() == null
                    ? has.test(LineRule::isSameLine, unit)
                    : unit.prefix().equals(source.requested())
                            && (unit.row().holder().duid().length == 0 || unit.lineLease() != null);
            if (isWanted) {
                ordered.add(unit.row().holder());
            }
        }
        List<AllocationRow> vacant = source.requested() == null ? vacantLeases(units, plain) : List.of();
        filter(vacant, lease -> UnboundLeases.recordsLineOf(lease, login, identity.attachment()))
                .forEach(lease -> ordered.add(lease.holder()));
        boolean isPlainVacant =
                any(units, unit -> unit.row().holder().equals(plain) && has.test(LineRule.UNUSED::equals, unit));
        if (!isPlainVacant
                && !needsPlainFirst
                && any(units, unit -> unit.row().holder().equals(own))) {
            ordered.add(own); // the line returns to its former address
        }
        if (!any(units, unit -> unit.row().holder().equals(plain) && isPermanent(unit.lineLease()))) {
            filter(vacant, lease -> isPermanent(lease) && UnboundLeases.isNumberedLine(lease.holder()))
                    .forEach(lease -> ordered.add(lease.holder()));
        }
        if (isPlainVacant || needsPlainFirst) {
            ordered.add(plain);
        }
        ordered.addAll(lapsed);
        ordered.add(plain);
        filter(
                        vacant,
                        lease -> lease.holder().duid().length == 0
                                && lease.usage().binding() == null)
                .forEach(lease -> ordered.add(lease.holder()));
        for (int probe = 0; probe < PROBES; probe++) {
            ordered.add(identity.line().identity(subscriber, identity.bng(), probe));
        }
        return ordered;
    }

    private boolean hasUnusedFixedAddress(List<StoredUnit> units) {
        return any(units, unit -> isPermanent(unit.lineLease()) && has.test(LineRule.UNUSED::equals, unit));
    }

    private static boolean isPermanent(@Nullable AllocationRow lease) {
        return lease != null && lease.type() == AllocType.PERMANENT;
    }

    /** The unused leases that an import may have created, first those on the login's circuit, then by IAID. */
    private List<AllocationRow> vacantLeases(List<StoredUnit> units, Identity plain) {
        String circuit = identity.attachment().circuit();
        List<AllocationRow> vacant = new ArrayList<>();
        for (StoredUnit unit : filter(units, each -> has.test(LineRule.UNUSED::equals, each))) {
            AllocationRow lease = Objects.requireNonNull(unit.lineLease());
            if (lease.holder().equals(plain)
                    || UnboundLeases.hasImportedIdentity(lease)
                    || (UnboundLeases.isNumberedSession(lease.holder()) && !hasUnusedFixedAddress(units))) {
                vacant.add(lease);
            }
        }
        vacant.sort(Comparator.comparing(
                        (AllocationRow lease) -> !lease.attachment().circuit().equals(circuit))
                .thenComparing(lease -> lease.holder().iaid()));
        return vacant;
    }
}
