package io.nexus.cli.command.pool;

import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.Table;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code pool create} and {@code pool update} for the range, the gateway, PPP, the RADIUS attribute and blocks. */
final class PoolAddressOptions {
    @Option(
            names = "--range",
            paramLabel = "FIRST-LAST",
            description = "Address range, such as 10.0.0.10-10.0.3.200. --cidr may name its subnet.")
    @Nullable
    String range;

    @Option(
            names = "--all-addresses",
            negatable = true,
            description = "For PPP: also allocate the network, broadcast and implied default gateway addresses.")
    @Nullable
    Boolean allAddresses;

    @Option(
            names = "--radius-attribute",
            paramLabel = "NAME",
            description = "RADIUS attribute for the address: Framed-IP-Address, Framed-IPv6-Address,"
                    + " Framed-IPv6-Prefix or Delegated-IPv6-Prefix. '' selects the default, which depends on the"
                    + " prefix length.")
    @Nullable
    String radiusAttribute;

    @Option(names = "--gateway", paramLabel = "ADDRESS", description = "Default gateway, which is never allocated.")
    @Nullable
    String gateway;

    @Option(
            names = "--block-length",
            paramLabel = "BITS",
            description =
                    "Keep each BNG's addresses in prefixes of this length, which it announces instead of host routes. 0: no blocks.")
    @Nullable
    Integer blockLength;

    @Option(
            names = "--on-request",
            paramLabel = "RANGE",
            split = ",",
            description = "Addresses that only a request or a reservation for them gets. '' clears the list.")
    @Nullable
    List<String> onRequest;

    PoolSpec.Builder applyTo(PoolSpec.Builder spec) {
        if (onRequest != null) {
            onRequest.stream().filter(text -> !text.isEmpty()).forEach(spec::addOnRequest);
        }
        if (blockLength != null) {
            spec.setBlockLength(blockLength);
        }
        if (gateway != null) {
            spec.setGateway(gateway);
        }
        if (range != null) {
            spec.setRange(range);
        }
        if (allAddresses != null) {
            spec.setAllAddresses(allAddresses);
        }
        return radiusAttribute == null ? spec : spec.setRadiusAttribute(radiusAttribute);
    }

    /** Returns the API names of the fields that the command line sets. */
    List<String> specifiedFields() {
        List<String> fields = new ArrayList<>();
        if (gateway != null) {
            fields.add("gateway");
        }
        if (range != null) {
            fields.add("range");
        }
        if (allAddresses != null) {
            fields.add("all_addresses");
        }
        if (radiusAttribute != null) {
            fields.add("radius_attribute");
        }
        if (blockLength != null) {
            fields.add("block_length");
        }
        if (onRequest != null) {
            fields.add("on_request");
        }
        return fields;
    }

    /** An older build skips protobuf fields that it does not know, and creates the pool without them. */
    static void requireApplied(PoolSpec requested, PoolSpec created) {
        if ((!requested.getRange().isEmpty() && created.getRange().isEmpty())
                || requested.getBlockLength() != created.getBlockLength()
                || requested.getOnRequestCount() != created.getOnRequestCount()
                || (requested.getAllAddresses() && !created.getAllAddresses())
                || (!requested.getRadiusAttribute().isEmpty()
                        && created.getRadiusAttribute().isEmpty())) {
            throw new CommandException(
                    ExitCode.REFUSED,
                    "The node runs an older version and created pool " + created.getId()
                            + " without one of --range, --on-request, --all-addresses, --radius-attribute and --block-length."
                            + " Delete the pool and finish the upgrade first.");
        }
    }

    /**
     * Returns the default gateway or, for an IPv4 range without one, the address that a BNG derives from the subnet.
     */
    static String gateway(PoolSpec spec) {
        if (!spec.getGateway().isEmpty()) {
            return spec.getGateway();
        }
        Prefix subnet = AddressText.parsePrefix(spec.getCidr()).get();
        if (spec.getRange().isEmpty() || spec.getAllAddresses() || !subnet.hasNetworkAddress()) {
            return "-";
        }
        Prefix firstHost = new Prefix(Family.IPV4, 0, subnet.lo() + 1, Family.IPV4.bits());
        return "- (a BNG that uses the HTTP API assumes " + firstHost.address() + ")";
    }

    static void show(Pool pool, Table table) {
        PoolSpec spec = pool.getSpec();
        if (spec.getBlockLength() != 0) {
            table.row("blocks", "/" + spec.getBlockLength() + ", " + pool.getBoundBlocks() + " bound");
            table.row("host routes", pool.getOutsideBlocks() + " (leases outside their BNG's blocks)");
        }
        if (!spec.getSharedRange().isEmpty()) {
            table.row("old allocator", spec.getSharedRange() + " (see `nexus pool share`)");
        }
        if (spec.getOnRequestCount() > 0) {
            table.row("on request", String.join(", ", spec.getOnRequestList()));
        }
        if (hasPausedBlocks(pool)) {
            table.row("blocks paused", "until " + Texts.time(pool.getBlocksPausedUntil()));
        }
        if (spec.getAllAddresses()) {
            table.row("all addresses", "yes");
        }
        Family family = AddressText.parsePrefix(spec.getCidr()).get().family();
        table.row(
                "radius",
                spec.getRadiusAttribute().isEmpty()
                        ? RadiusAttribute.defaultFor(family, spec.getPrefixLength())
                                        .text() + " (default)"
                        : spec.getRadiusAttribute());
    }

    static boolean hasPausedBlocks(Pool pool) {
        return pool.getBlocksPausedUntil() > Instant.now().getEpochSecond();
    }
}
