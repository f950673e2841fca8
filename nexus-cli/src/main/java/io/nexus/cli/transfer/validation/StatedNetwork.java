package io.nexus.cli.transfer.validation;

import static io.nexus.cli.transfer.validation.InvalidCellException.require;

import io.nexus.cli.transfer.source.NetworkFact;
import io.nexus.cli.transfer.source.NetworkFact.Kind;
import io.nexus.cli.transfer.source.PrefixUse;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.PoolRange;
import io.nexus.statemachine.model.TypedAddresses;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * A {@link NetworkFact} with its addresses parsed.
 *
 * @param space the address space, or empty for any
 * @param name a valid id, or empty
 * @param unitLength the length of each allocation from a range
 */
public record StatedNetwork(
        Kind kind, String space, String name, AddressRange addresses, int unitLength, PrefixUse prefixUse) {
    /** Parses a fact, or throws {@link InvalidCellException}. */
    static StatedNetwork parse(NetworkFact fact, String space) {
        String text = fact.addresses().strip();
        AddressRange addresses = switch (fact.kind()) {
            case SUBNET -> AddressRange.of(require("subnet", TypedAddresses.subnet(text)));
            case GATEWAY, ROUTER -> AddressRange.of(require("gateway", TypedAddresses.address(text)));
            case RANGE, RESTRICTED, ROUTED ->
                require(
                        "range",
                        PoolRange.isRange(text)
                                ? PoolRange.parse(text, fact.unitLength())
                                : TypedAddresses.range(text));
        };
        int bits = addresses.first().length();
        if (fact.unitLength() < 0 || fact.unitLength() > bits) {
            throw new InvalidCellException("range", "/" + fact.unitLength() + " is not a prefix length.");
        }
        return new StatedNetwork(
                fact.kind(),
                space,
                ForeignNames.toId(fact.name()),
                addresses,
                fact.unitLength() == 0 ? bits : fact.unitLength(),
                fact.prefixUse());
    }

    public String targetSpace() {
        return space.isEmpty() ? KnownPool.DEFAULT_SPACE : space;
    }

    /** Returns the candidates for a default gateway, best first: the stated gateways in file order, then the router's addresses. */
    public static List<StatedNetwork> gateways(Collection<StatedNetwork> networks) {
        return Stream.of(Kind.GATEWAY, Kind.ROUTER)
                .flatMap(kind -> networks.stream().filter(network -> network.kind == kind))
                .toList();
    }
}
