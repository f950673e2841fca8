package io.nexus.server.service.pool;

import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.Requests;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.PoolRange;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.TypedAddresses;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Works out a pool's addresses from the {@code cidr} and {@code range} fields of a request. A range may stand in either
 * field; next to a range, {@code cidr} names the subnet. Invalid input throws a {@code ProblemException}. Pure.
 */
final class PoolAddressParser {
    private PoolAddressParser() {}

    /**
     * The addresses of a pool.
     *
     * @param cidr all of a CIDR pool, or the subnet of a range pool
     * @param range null for a CIDR pool
     * @param shrinksTo the part that a CIDR pool shrinks to, if any; a range holds its own
     */
    record Addresses(
            Prefix cidr,
            @Nullable PoolRange range,
            @Nullable Prefix shrinksTo) {
        static Addresses of(PoolRange range) {
            return new Addresses(range.subnet(), range, null);
        }

        PoolSpec applyTo(PoolSpec spec) {
            return range != null ? spec.withRange(range) : spec.shrinkingTo(shrinksTo);
        }
    }

    static Addresses ofNewPool(io.nexus.api.v1.PoolSpec pool) {
        AddressRange range = range(pool.getCidr(), pool.getRange(), pool.getPrefixLength());
        if (range == null) {
            return new Addresses(prefix(pool.getCidr()), null, null);
        }
        Parsed<Prefix> gateway = TypedAddresses.address(pool.getGateway());
        Prefix subnet = namedSubnet(pool.getCidr(), range);
        return Addresses.of(PoolRange.of(
                range,
                subnet != null ? subnet : PoolRange.defaultSubnet(range, gateway.isOk() ? gateway.get() : null)));
    }

    /**
     * The addresses after an update. On a range pool, a CIDR alone changes only the subnet, so a client that knows no ranges
     * can write back what it has read. An empty {@code range} makes the pool own its whole subnet.
     */
    static Addresses ofChangedPool(PoolSpec current, Requests.PoolChange change) {
        Set<String> fields = change.fields();
        boolean hasCidr = fields.contains("cidr");
        boolean hasRange = fields.contains("range");
        String cidr = hasCidr ? change.body().getCidr() : "";
        AddressRange wanted = range(cidr, hasRange ? change.body().getRange() : "", current.unitLength());
        if (wanted != null) {
            return resized(current, wanted, cidr);
        }
        PoolRange range = current.range();
        if (range == null) {
            return hasCidr
                    ? resized(current, prefix(cidr))
                    : new Addresses(current.cidr(), null, current.extent().shrinksTo());
        }
        Prefix subnet = hasCidr ? prefix(cidr) : range.subnet();
        requireInside(range.addresses(), subnet);
        return hasRange
                ? new Addresses(subnet, null, null)
                : Addresses.of(new PoolRange(range.addresses(), subnet, range.addresses(), range.shrinksTo()));
    }

    private static Addresses resized(PoolSpec current, Prefix wanted) {
        boolean shrinks = current.cidr().contains(wanted) && !current.cidr().equals(wanted);
        return shrinks ? new Addresses(current.cidr(), null, wanted) : new Addresses(wanted, null, null);
    }

    /** Unless the request names a subnet, the pool keeps its own and widens it as far as the range needs. */
    private static Addresses resized(PoolSpec current, AddressRange wanted, String cidr) {
        if (wanted.first().family() != current.cidr().family()) {
            throw RequestValidator.invalid("range", "%s is not in the pool's address family.", wanted.firstToLast());
        }
        boolean shrinks =
                current.addresses().contains(wanted) && !current.addresses().equals(wanted);
        AddressRange owned = shrinks ? current.addresses() : wanted;
        Prefix named = namedSubnet(cidr, owned);
        Prefix subnet = named != null ? named : current.subnet().commonPrefix(owned.coveringPrefix());
        return Addresses.of(new PoolRange(owned, subnet, owned, shrinks ? wanted : null));
    }

    /** Null if neither field holds a range. */
    private static @Nullable AddressRange range(String cidr, String range, int prefixLength) {
        requireOneRange("cidr", cidr);
        requireOneRange("range", range);
        if (!PoolRange.isRange(cidr)) {
            return range.isEmpty() ? null : RequestValidator.value("range", PoolRange.parse(range, prefixLength));
        }
        AddressRange inCidr = RequestValidator.value("cidr", PoolRange.parse(cidr, prefixLength));
        if (!range.isEmpty()) {
            throw RequestValidator.invalid("cidr", "If range is set, cidr must be the subnet, such as 10.0.0.0/24.");
        }
        return inCidr;
    }

    private static void requireOneRange(String field, String text) {
        if (TypedAddresses.hasSeveralRanges(text)) {
            throw RequestValidator.invalid(field, "%s.", PoolRequestValidator.ONE_RANGE_ADVICE);
        }
    }

    private static @Nullable Prefix namedSubnet(String cidr, AddressRange range) {
        if (cidr.isEmpty() || PoolRange.isRange(cidr)) {
            return null;
        }
        Prefix subnet = prefix(cidr);
        requireInside(range, subnet);
        return subnet;
    }

    private static void requireInside(AddressRange range, Prefix subnet) {
        if (!range.isInside(subnet)) {
            throw RequestValidator.invalid(
                    "cidr",
                    "%s does not contain the pool's range %s. In a range pool, cidr is the subnet and range"
                            + " selects the addresses.",
                    subnet,
                    range.firstToLast());
        }
    }

    private static Prefix prefix(String cidr) {
        return RequestValidator.value("cidr", TypedAddresses.subnet(cidr));
    }
}
