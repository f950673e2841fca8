package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Reason;
import org.jspecify.annotations.Nullable;

/** Checks whether an existing pool may be changed to a new specification. Pure. */
final class PoolAmendment {
    private PoolAmendment() {}

    /** Returns a rejection, or null if the change is allowed. */
    static @Nullable Rejected problem(PoolSpec now, PoolSpec wanted) {
        if (!wanted.id().equals(now.id())) {
            return invalid("id", "The id of a pool cannot be changed.");
        }
        if (!wanted.space().equals(now.space())) {
            return invalid("space", "Pool " + now.id() + " is in space " + now.space() + ", which cannot be changed.");
        }
        if (wanted.unitLength() != now.unitLength()) {
            return invalid(
                    "prefix_length",
                    "Pool " + now.id() + " has prefix length /" + now.unitLength() + ", which cannot be changed.");
        }
        if (wanted.replicas() != now.replicas()) {
            return invalid("replicas", "The replica count of pool " + now.id() + " cannot be changed.");
        }
        AddressRange addresses = wanted.addresses();
        if (!addresses.contains(now.addresses())) {
            return invalid(
                    wanted.addressesField(),
                    wanted.addressesText() + " neither contains " + now.addressesText()
                            + " nor lies inside it. A pool can only grow around its addresses or shrink to a part of them.");
        }
        AddressRange part = wanted.stayingAddresses();
        return wanted.extent().shrinksTo() == null || (addresses.contains(part) && !part.equals(addresses))
                ? null
                : invalid(
                        wanted.addressesField(),
                        wanted.stayingText() + " is not a smaller part of " + wanted.addressesText() + ".");
    }

    private static Rejected invalid(String field, String detail) {
        return new Rejected(Reason.INVALID_FIELD, field, detail);
    }
}
