package io.nexus.cli.transfer.validation;

import static io.nexus.cli.transfer.validation.InvalidCellException.require;

import io.nexus.api.v1.PoolSpec;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.PoolExtent;
import io.nexus.statemachine.model.PoolOptions;
import io.nexus.statemachine.model.PoolRange;
import io.nexus.statemachine.model.PoolTerms;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.model.TypedAddresses;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A pool of the cluster or of the file, with its addresses parsed.
 *
 * @param unitLength the length of each allocation
 * @param mark null unless an import created the pool and may change it
 */
public record KnownPool(
        PoolSpec spec,
        AddressRange addresses,
        int unitLength,
        AddressPlan plan,
        RadiusAttribute attribute,
        @Nullable ImportMark mark) {
    public static final String DEFAULT_SPACE = "default";

    /** Parses the addresses of a pool, or throws {@link InvalidCellException}. */
    public static KnownPool of(PoolSpec pool) {
        AddressRange range = pool.getRange().isEmpty()
                ? null
                : require("range", PoolRange.parse(pool.getRange(), pool.getPrefixLength()));
        Prefix cidr = range != null && pool.getCidr().isEmpty()
                ? range.coveringPrefix()
                : require("cidr", TypedAddresses.subnet(pool.getCidr()));
        if (range != null && !range.isInside(cidr)) {
            throw new InvalidCellException("cidr", cidr + " does not contain the range " + pool.getRange() + ".");
        }
        int length = cidr.family() == Family.IPV4 || range != null
                ? PoolRange.unitLength(cidr.family(), pool.getPrefixLength())
                : pool.getPrefixLength();
        RadiusAttribute attribute = pool.getRadiusAttribute().isEmpty()
                ? null
                : require("radius_attribute", RadiusAttribute.parse(pool.getRadiusAttribute()));
        List<AddressRange> exclusions = new ArrayList<>();
        pool.getExclusionsList().forEach(text -> exclusions.add(require("exclusions", TypedAddresses.range(text))));
        List<AddressRange> onRequest = pool.getOnRequestList().stream()
                .map(text -> require("on_request", TypedAddresses.range(text)))
                .toList();
        Prefix gateway =
                pool.getGateway().isEmpty() ? null : require("gateway", TypedAddresses.address(pool.getGateway()));
        try {
            var spec = new io.nexus.statemachine.model.PoolSpec(
                            pool.getId(),
                            DEFAULT_SPACE,
                            cidr,
                            length,
                            gateway,
                            exclusions,
                            List.of(),
                            0,
                            Map.of(),
                            PoolTerms.DEFAULT,
                            cidr,
                            0,
                            PoolExtent.of(cidr),
                            PoolOptions.DEFAULT)
                    .withOptions(new PoolOptions(attribute, pool.getAllAddresses()).withOnRequest(onRequest));
            AddressPlan plan = AddressPlan.of(range == null ? spec : spec.withRange(PoolRange.of(range, cidr)));
            return new KnownPool(
                    pool,
                    range == null ? AddressRange.of(cidr) : range,
                    length,
                    plan,
                    RadiusAttribute.of(spec),
                    ImportMark.of(pool));
        } catch (IllegalArgumentException e) {
            throw new InvalidCellException("cidr", String.valueOf(e.getMessage()));
        }
    }

    public String id() {
        return spec.getId();
    }

    public String space() {
        return spec.getSpace().isEmpty() ? DEFAULT_SPACE : spec.getSpace();
    }

    boolean contains(Prefix address) {
        return addresses.first().compareTo(address) <= 0 && addresses.last().compareTo(address) >= 0;
    }

    /** Returns the address or prefix of this pool that contains an address of the pool. */
    public Prefix unitContaining(Prefix address) {
        return unitLength == address.length()
                ? address
                : Prefix.masked(address.family(), address.hi(), address.lo(), unitLength);
    }

    /** Returns the address or prefix of this pool that a row names, or throws {@link InvalidCellException}. */
    Prefix unit(StatedAddress address) {
        if (!contains(address.first())) {
            throw new InvalidCellException(
                    "ip",
                    address + " is not in pool " + id() + " ("
                            + (spec.getRange().isEmpty() ? spec.getCidr() : spec.getRange())
                            + "). A row that names no pool, in the file or with --pool, goes to the pool that contains"
                            + " its address.");
        }
        if (address.length() != 0 && address.length() != unitLength) {
            throw new InvalidCellException(
                    "ip",
                    address + " is a /" + address.length() + ", but pool " + id() + " allocates /" + unitLength + ".");
        }
        Prefix unit = unitContaining(address.first());
        if (unit.hi() != address.first().hi() || unit.lo() != address.first().lo()) {
            throw new InvalidCellException("ip", address + " is not a /" + unitLength + " of pool " + id() + ".");
        }
        return unit;
    }

    /** Returns whether the pool never allocates the unit. */
    public boolean withholds(Prefix unit) {
        OptionalLong number = plan.unit(unit);
        return number.isEmpty() || plan.isWithheld(number.getAsLong());
    }
}
