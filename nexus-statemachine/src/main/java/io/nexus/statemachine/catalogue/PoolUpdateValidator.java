package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Reason;
import org.jspecify.annotations.Nullable;

/** Checks whether an existing pool may be changed to a new specification. Pure. */
final class PoolUpdateValidator {
    private PoolUpdateValidator() {}

    /** Returns a rejection, or null if the change is allowed. */
    static @Nullable Rejected validate(PoolSpec current, PoolSpec requested) {
        if (!requested.id().equals(current.id())) {
            return invalid("id", "The id of a pool cannot be changed.");
        }
        if (!requested.space().equals(current.space())) {
            return invalid(
                    "space", "Pool " + current.id() + " is in space " + current.space() + ", which cannot be changed.");
        }
        if (requested.unitLength() != current.unitLength()) {
            return invalid(
                    "prefix_length",
                    "Pool " + current.id() + " has prefix length /" + current.unitLength()
                            + ", which cannot be changed.");
        }
        if (requested.replicas() != current.replicas()) {
            return invalid("replicas", "The replica count of pool " + current.id() + " cannot be changed.");
        }
        AddressRange addresses = requested.addresses();
        if (!addresses.contains(current.addresses())) {
            return invalid(
                    requested.addressesField(),
                    requested.addressesText() + " neither contains " + current.addressesText()
                            + " nor lies inside it. A pool can only grow around its addresses or shrink to a part of them.");
        }
        AddressRange retained = requested.stayingAddresses();
        return requested.extent().shrinksTo() == null || (addresses.contains(retained) && !retained.equals(addresses))
                ? null
                : invalid(
                        requested.addressesField(),
                        requested.stayingText() + " is not a smaller part of " + requested.addressesText() + ".");
    }

    private static Rejected invalid(String field, String detail) {
        return new Rejected(Reason.INVALID_FIELD, field, detail);
    }
}
