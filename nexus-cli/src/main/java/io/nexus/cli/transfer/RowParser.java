package io.nexus.cli.transfer;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.PoolSpecOrBuilder;
import io.nexus.api.v1.ReserveRequest;
import io.nexus.cli.transfer.source.Position;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.Duids;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Macs;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.PoolOptions;
import io.nexus.statemachine.model.PoolRange;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Parses the cells of a line into a pool, reservation or allocation, with every check that needs no call to the
 * cluster.
 */
public final class RowParser {
    private static final String TTL_COLUMN = "ttl_seconds";
    private static final String EXPIRY_COLUMN = "expires_at";
    /** PostgreSQL's notation for a time that never comes. */
    private static final String NEVER = "infinity";

    /** Columns that an export writes but an import cannot set. */
    private static final Set<String> IGNORED = Set.of("generation", "allocated_at", "last_renewed", "state", "dns");

    private final Map<String, PoolSpec> pools;
    private final @Nullable ZoneId zone;
    private final long nowSeconds = Instant.now().getEpochSecond();
    private final Map<String, AddressPlan> plans = new HashMap<>();
    private final Map<ImportRow.Unit, ImportRow> byUnit = new HashMap<>();
    private final Map<ImportRow.Holder, ImportRow> byHolder = new HashMap<>();

    /** Reports an invalid cell. */
    static final class InvalidCellException extends RuntimeException {
        private final String column;

        InvalidCellException(String column, String message) {
            super(message, null, false, false);
            this.column = column;
        }

        String column() {
            return column;
        }
    }

    /**
     * Creates a parser for one file.
     *
     * @param known the cluster's pools by id
     * @param zone the zone for times without an offset, or null to reject them
     */
    RowParser(Map<String, PoolSpec> known, @Nullable ZoneId zone) {
        this.pools = new HashMap<>(known);
        this.zone = zone;
    }

    PoolSpec pool(Map<String, String> cells) {
        PoolSpec.Builder pool = PoolSpec.newBuilder();
        fill(pool, cells);
        PoolSpec spec = withCanonicalRange(pool);
        reject("id", Ids.poolProblem(spec.getId()));
        plan(spec);
        pools.putIfAbsent(spec.getId(), spec);
        return spec;
    }

    /** Parses an allocation. Returns null if it duplicates an earlier line. */
    @Nullable
    ImportRow allocation(long line, Map<String, String> cells) {
        Allocation.Builder row = Allocation.newBuilder();
        if (NEVER.equals(cells.get(EXPIRY_COLUMN))) {
            cells.put(EXPIRY_COLUMN, "");
            cells.put("alloc_type", "permanent");
        }
        fill(row, cells);
        row.setSubscriberId(Ids.subscriber(row.getSubscriberId()))
                .setMac(mac(row.getMac()))
                .setDuid(duid(row.getDuid()));
        check(row);
        Prefix prefix = prefix(row);
        row.clearIp().clearPrefixLength();
        ImportRow parsed =
                new ImportRow(Position.ofLine(line), row.build(), prefix, ttl(row, cells.getOrDefault(TTL_COLUMN, "")));
        if (parsed.ttl(nowSeconds) == null) { // Its last holder may have another address in another line.
            parsed.setState(ImportRow.State.ENDED);
            return parsed;
        }
        if (isDuplicate(parsed)) {
            return null;
        }
        AddressPlan plan = plan(Objects.requireNonNull(pools.get(row.getPoolId()), "prefix() has checked the pool"));
        if (plan.isWithheld(plan.unit(prefix).orElseThrow())) { // A holder from before the exclusion may still have it.
            parsed.markConflict(
                    "NOT_ALLOCATABLE", "the address is a network, broadcast, default gateway or excluded address");
        }
        return parsed;
    }

    /** Parses a reservation. */
    ReservedRow reservation(long line, Map<String, String> cells) {
        ReserveRequest.Builder request = ReserveRequest.newBuilder();
        fill(request, cells);
        Allocation.Builder location =
                Allocation.newBuilder().setPoolId(request.getPoolId()).setIp(request.getIp());
        return new ReservedRow(
                Position.ofLine(line),
                new ImportRow.Unit(request.getPoolId(), prefix(location)),
                ReservedRow.claimant(request));
    }

    /** Frees the indexes for duplicate detection after the last row. */
    void clearIndexes() {
        byUnit.clear();
        byHolder.clear();
    }

    private void fill(Message.Builder builder, Map<String, String> cells) {
        Descriptor type = builder.getDescriptorForType();
        cells.forEach((name, text) -> {
            FieldDescriptor field =
                    IGNORED.contains(name) && builder instanceof Allocation.Builder ? null : type.findFieldByName(name);
            if (field != null) {
                try {
                    FieldText.put(builder, field, text, zone);
                } catch (IllegalArgumentException e) {
                    throw new InvalidCellException(name, String.valueOf(e.getMessage()));
                }
            }
        });
    }

    private static void check(Allocation.Builder row) {
        reject("subscriber_id", Ids.subscriberProblem(row.getSubscriberId()));
        reject("gateway_id", Ids.attachmentProblem(row.getGatewayId(), Attachment.GATEWAY_BYTES_MAX));
        reject("circuit_id", Ids.attachmentProblem(row.getCircuitId(), Attachment.CIRCUIT_BYTES_MAX));
    }

    private static String mac(String text) {
        return text.isEmpty() ? "" : Macs.format(value("mac", Macs.parse(text)));
    }

    /** Returns the DUID in the cluster's notation, so that rows can be compared with its allocations. */
    private static String duid(String text) {
        return text.isEmpty() ? "" : HexFormat.of().formatHex(value("duid", Duids.parse(text)));
    }

    private static long ttl(Allocation.Builder row, String text) {
        if (!text.matches("[0-9]{0,9}")) {
            throw new InvalidCellException(TTL_COLUMN, "'" + text + "' is not a number of seconds.");
        }
        long seconds = text.isEmpty() ? 0 : Long.parseLong(text);
        boolean isPermanent = row.getAllocType() == AllocType.ALLOC_TYPE_PERMANENT;
        if (isPermanent && (seconds > 0 || row.getExpiresAt() > 0)) {
            throw new InvalidCellException(
                    seconds > 0 ? TTL_COLUMN : EXPIRY_COLUMN,
                    "A permanent allocation cannot have an expiry. Remove one of the two.");
        }
        return seconds;
    }

    private Prefix prefix(Allocation.Builder row) {
        PoolSpec pool = pools.get(row.getPoolId());
        if (row.getPoolId().isEmpty()) {
            throw new InvalidCellException("pool_id", "The pool is missing. Set one for all rows with --pool.");
        }
        if (pool == null) {
            throw new InvalidCellException(
                    "pool_id", "There is no pool " + row.getPoolId() + " in the cluster or in an earlier line.");
        }
        AddressPlan plan = plan(pool);
        Prefix address = value("ip", AddressText.parseAddressOrPrefix(row.getIp()));
        int length = plan.prefix(0).length();
        boolean isBare = row.getIp().indexOf('/') < 0;
        int statedLength = isBare ? row.getPrefixLength() : address.length();
        if (statedLength != 0 && statedLength != length) {
            throw new InvalidCellException(
                    "ip", row.getIp() + " is a /" + statedLength + ", but the pool allocates /" + length + ".");
        }
        Prefix unit = Prefix.masked(address.family(), address.hi(), address.lo(), Math.min(length, address.length()));
        OptionalLong number = plan.unit(unit);
        if (number.isEmpty() || unit.hi() != address.hi() || unit.lo() != address.lo()) {
            throw new InvalidCellException(
                    "ip",
                    row.getIp() + " is not a /" + length + " of "
                            + (pool.getRange().isEmpty() ? pool.getCidr() : pool.getRange()) + ".");
        }
        return unit;
    }

    private boolean isDuplicate(ImportRow row) {
        ImportRow sameUnit = byUnit.putIfAbsent(row.unit(), row);
        if (sameUnit != null && !sameUnit.holder().equals(row.holder())) {
            throw new InvalidCellException(
                    "ip", row.address() + " is in line " + sameUnit.line() + " for another subscriber.");
        }
        if (sameUnit != null) {
            return true;
        }
        ImportRow sameHolder = byHolder.putIfAbsent(row.holder(), row);
        if (sameHolder != null) {
            byUnit.remove(row.unit());
            throw new InvalidCellException(
                    "subscriber_id",
                    row.holder().subscriber() + " is in line " + sameHolder.line() + " with " + sameHolder.address()
                            + ". A subscriber can have only one address per pool for each duid and iaid.");
        }
        return false;
    }

    private AddressPlan plan(PoolSpec pool) {
        AddressPlan known = plans.get(pool.getId());
        if (known == null) {
            known = planOf(pool);
            plans.put(pool.getId(), known);
        }
        return known;
    }

    /** Writes the range as the cluster reports it, so that a repeated import finds the pool unchanged. */
    private static PoolSpec withCanonicalRange(PoolSpec.Builder pool) {
        if (pool.getRange().isEmpty() && PoolRange.isRange(pool.getCidr())) {
            pool.setRange(pool.getCidr()).clearCidr();
        }
        if (!pool.getRange().isEmpty()) {
            pool.setRange(range(pool).firstToLast());
        }
        return pool.build();
    }

    private static AddressRange range(PoolSpecOrBuilder pool) {
        return value("range", PoolRange.parse(pool.getRange(), pool.getPrefixLength()));
    }

    public static AddressPlan planOf(PoolSpec pool) {
        AddressRange range = pool.getRange().isEmpty() ? null : range(pool);
        Prefix cidr = range != null && pool.getCidr().isEmpty()
                ? range.coveringPrefix()
                : value("cidr", AddressText.parsePrefix(pool.getCidr()));
        if (range != null && !range.isInside(cidr)) {
            throw new InvalidCellException("cidr", cidr + " does not contain the range " + pool.getRange() + ".");
        }
        int length = cidr.family() == Family.IPV4 || range != null
                ? PoolRange.unitLength(cidr.family(), pool.getPrefixLength())
                : pool.getPrefixLength();
        RadiusAttribute attribute = pool.getRadiusAttribute().isEmpty()
                ? null
                : value("radius_attribute", RadiusAttribute.parse(pool.getRadiusAttribute()));
        List<AddressRange> exclusions = new ArrayList<>();
        pool.getExclusionsList().forEach(text -> exclusions.add(value("exclusions", AddressRange.parse(text))));
        Prefix gateway =
                pool.getGateway().isEmpty() ? null : value("gateway", AddressText.parseAddress(pool.getGateway()));
        try {
            var spec = new io.nexus.statemachine.model.PoolSpec(
                            pool.getId(), "default", cidr, length, gateway, exclusions, List.of(), 0, Map.of())
                    .withOptions(new PoolOptions(attribute, pool.getAllAddresses()));
            return AddressPlan.of(range == null ? spec : spec.withRange(PoolRange.of(range, cidr)));
        } catch (IllegalArgumentException e) {
            throw new InvalidCellException("cidr", String.valueOf(e.getMessage()));
        }
    }

    private static <T> T value(String column, Parsed<T> parsed) {
        String problem = parsed.problem();
        reject(column, problem);
        return parsed.get();
    }

    /** Throws {@link InvalidCellException} if the problem is not null. */
    static void reject(String column, @Nullable String problem) {
        if (problem != null) {
            throw new InvalidCellException(column, problem);
        }
    }
}
