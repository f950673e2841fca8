package io.nexus.server.service.pool;

import io.nexus.cluster.error.Problem;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.Grants;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a limited credential from giving a pool addresses or a placement that the operator did not grant. Pure.
 *
 * <p>The credential may use its ranges, and all of an address space that it names and for which it has no range. For
 * example, {@code --pool green} alone can change and shrink that pool, but can neither grow it nor create it again.
 */
final class PoolGrants {
    private PoolGrants() {}

    /**
     * Throws PERMISSION_DENIED unless the limits permit the pool to become {@code wanted}.
     *
     * @param current the pool with this id, whose addresses and placement need no grant; null if there is none
     */
    static void require(Credential.Limits limits, @Nullable PoolSpec current, PoolSpec wanted) {
        if (limits.isUnlimited()) {
            return;
        }
        List<AddressRange> permitted = rangesIn(wanted.space(), limits);
        boolean hasWholeSpace = permitted.isEmpty() && limits.spaces().contains(wanted.space());
        if (current != null && current.space().equals(wanted.space())) {
            permitted.add(current.addresses());
        }
        if (!hasWholeSpace && !covers(permitted, wanted.addresses())) {
            throw Problem.of(
                            Reason.PERMISSION_DENIED,
                            "This credential cannot give pool %s the addresses %s in address space %s."
                                    + " An admin grants them with `nexus key create --range %s`.",
                            wanted.id(),
                            wanted.addressesText(),
                            wanted.space(),
                            new Grants.Range(wanted.space(), wanted.addresses()))
                    .exception();
        }
        boolean wasSingleReplica = current != null && current.isSingleReplica();
        if (wanted.isSingleReplica() && !wasSingleReplica && !limits.grants().singleReplica()) {
            throw Problem.of(
                            Reason.PERMISSION_DENIED,
                            "This credential cannot create pool %s with a single replica."
                                    + " An admin grants that with `nexus key create --allow-single-replica`.",
                            wanted.id())
                    .exception();
        }
    }

    private static List<AddressRange> rangesIn(String space, Credential.Limits limits) {
        boolean isImplied = limits.spaces().isEmpty()
                ? space.equals(PoolSpec.DEFAULT_SPACE)
                : limits.spaces().contains(space);
        List<AddressRange> ranges = new ArrayList<>();
        for (String text : limits.grants().ranges()) {
            Grants.Range range = Grants.Range.parse(text).get();
            if (range.space().isEmpty() ? isImplied : range.space().equals(space)) {
                ranges.add(range.addresses());
            }
        }
        return ranges;
    }

    /** Returns whether the ranges together contain every wanted address. */
    private static boolean covers(List<AddressRange> ranges, AddressRange wanted) {
        Prefix uncovered = wanted.first();
        for (AddressRange range : ranges.stream()
                .sorted(Comparator.comparing(AddressRange::first))
                .toList()) {
            if (range.overlaps(uncovered)) {
                Prefix last = range.last();
                if (last.compareTo(wanted.last()) >= 0) {
                    return true;
                }
                long carry = last.lo() == -1 ? 1 : 0;
                uncovered = new Prefix(last.family(), last.hi() + carry, last.lo() + 1, last.length());
            }
        }
        return false;
    }
}
