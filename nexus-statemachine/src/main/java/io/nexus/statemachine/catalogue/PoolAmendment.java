package io.nexus.statemachine.catalogue;

import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Reason;
import org.jspecify.annotations.Nullable;

/** Whether a pool may become another one while it is in use. Pure. */
final class PoolAmendment {
    private PoolAmendment() {}

    /** Null: it may. */
    static @Nullable Rejected problem(PoolSpec now, PoolSpec wanted) {
        if (!wanted.id().equals(now.id())) {
            return invalid("id", "the id of a pool stays");
        }
        if (!wanted.space().equals(now.space())) {
            return invalid("space", "pool " + now.id() + " stays in space " + now.space());
        }
        if (wanted.unitLength() != now.unitLength()) {
            return invalid("prefix_length", "pool " + now.id() + " hands out /" + now.unitLength() + " for good");
        }
        if (wanted.replicas() != now.replicas()) {
            return invalid("replicas", "pool " + now.id() + " keeps the replicas that it was created with");
        }
        AddressRange addresses = wanted.addresses();
        if (!addresses.contains(now.addresses())) {
            return invalid(
                    wanted.addressesField(),
                    wanted.addressesText() + " neither contains " + now.addressesText()
                            + " nor lies inside of it: a pool grows around what it has,"
                            + " or shrinks to a part of that");
        }
        AddressRange part = wanted.stayingAddresses();
        return wanted.extent().shrinksTo() == null || (addresses.contains(part) && !part.equals(addresses))
                ? null
                : invalid(
                        wanted.addressesField(), wanted.stayingText() + " is not a part of " + wanted.addressesText());
    }

    private static Rejected invalid(String field, String detail) {
        return new Rejected(Reason.INVALID_FIELD, field, detail);
    }
}
