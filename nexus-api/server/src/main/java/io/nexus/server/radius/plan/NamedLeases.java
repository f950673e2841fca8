package io.nexus.server.radius.plan;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.server.radius.packet.ClassAttribute;
import io.nexus.server.radius.packet.ReportedAddresses;
import io.nexus.server.radius.packet.Subscriber;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.pool.PoolService;
import io.nexus.server.service.read.StoredUnit;
import io.nexus.statemachine.command.SessionCommand.Report;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Finds, in the local catalogue, the units that one report names by address or <em>tags</em> by its Class attribute. */
public final class NamedLeases {
    /** The most units of a pool that a report leases. A /48 in a pool of /56 prefixes has this many. */
    private static final int NAMED_UNITS_MAX = 256;

    private final ReportPlan.Packet packet;
    private final String space;
    private final PoolService pools;
    private final BiConsumer<PoolSpec, Prefix> tooWide;
    private final CallContext context;
    private final Map<String, List<Prefix>> namedByPool = new LinkedHashMap<>();
    private final List<ReportedAddresses.Entry> uncovered = new ArrayList<>();
    private final Map<Integer, Long> classUnitByInstance = new HashMap<>();
    private final Set<RadiusAttribute> classKinds = EnumSet.noneOf(RadiusAttribute.class);
    private final List<String> taggedPoolIds;

    /** @param tooWide receives a reported prefix that has too many units for a lease each */
    public NamedLeases(
            ReportPlan.Packet packet,
            Subscriber subscriber,
            String space,
            PoolService pools,
            BiConsumer<PoolSpec, Prefix> tooWide,
            CallContext context) {
        this.packet = packet;
        this.space = space;
        this.pools = pools;
        this.tooWide = tooWide;
        this.context = context;
        this.taggedPoolIds = locate(subscriber);
    }

    public Map<String, List<Prefix>> byPool() {
        return namedByPool;
    }

    /** Returns the first unit of the pool that the report names by address. */
    public OptionalLong firstUnit(PoolEntry pool) {
        List<Prefix> named = namedByPool.getOrDefault(pool.spec().id(), List.of());
        return named.isEmpty() ? OptionalLong.empty() : AddressPlan.unitContaining(pool.spec(), named.get(0));
    }

    public List<String> taggedPoolIds() {
        return taggedPoolIds;
    }

    /** True if an address had no pool at first. A link-local address needs none. */
    public boolean hadUncovered() {
        return !uncovered.isEmpty();
    }

    /** Looks for new pools of the addresses that had none, and returns those that still have none. */
    public List<ReportedAddresses.Entry> locateAgain() {
        return filter(uncovered, entry -> !addToPools(entry, null, space));
    }

    /** Counts the lease as tagged, unless another of its kind is. */
    public void tag(StoredUnit lease) {
        PoolEntry pool = lease.pool();
        if (classKinds.add(RadiusAttribute.of(pool.spec()))) {
            AddressPlan.unitContaining(pool.spec(), lease.prefix())
                    .ifPresent(unit -> classUnitByInstance.put(pool.instance(), unit));
        }
    }

    boolean tagsKindOf(PoolEntry pool) {
        return classKinds.contains(RadiusAttribute.of(pool.spec()));
    }

    long taggedUnit(PoolEntry pool) {
        return classUnitByInstance.getOrDefault(pool.instance(), Report.NO_UNIT);
    }

    /**
     * Finds the pool of each named address, and returns the pools that the Class names. Address spaces may overlap, so a
     * lease of the subscriber goes before the space.
     */
    private List<String> locate(Subscriber subscriber) {
        Map<Prefix, String> known = new LinkedHashMap<>();
        for (ClassAttribute.Lease lease : packet.classAttribute().leases()) {
            PoolEntry pool = context.directory().byInstance(lease.instance());
            if (pool != null && lease.unit() < AddressPlan.unitCount(pool.spec())) {
                Prefix prefix = AddressPlan.prefix(pool.spec(), lease.unit());
                classUnitByInstance.put(lease.instance(), lease.unit());
                tagInSuccessor(pool, prefix);
                classKinds.add(RadiusAttribute.of(pool.spec()));
                known.put(prefix, pool.spec().id());
            }
        }
        List<String> classPoolIds = List.copyOf(known.values());
        List<StoredUnit> units = filter(
                subscriber.units(),
                unit -> space.isEmpty() || space.equals(unit.pool().spec().space()));
        units.sort(Comparator.comparingInt(this::agreement).reversed());
        units.forEach(
                unit -> known.putIfAbsent(unit.prefix(), unit.pool().spec().id()));
        for (ReportedAddresses.Entry entry : packet.addresses().entries()) {
            if (!addToPools(entry, known.get(entry.prefix()), space) && !entry.isLinkLocal()) {
                uncovered.add(entry);
            }
        }
        // A route lies in the address space of the session's own address.
        String routedSpace = namedByPool.keySet().stream()
                .map(context.directory()::byId)
                .filter(Objects::nonNull)
                .map(pool -> pool.spec().space())
                .findFirst()
                .orElse(space);
        packet.addresses().routes().forEach(route -> addToPools(route, known.get(route.prefix()), routedSpace));
        return classPoolIds;
    }

    /** A deleted pool that is restored or created again has a new instance number, which no earlier Class contains. */
    private void tagInSuccessor(PoolEntry pool, Prefix prefix) {
        PoolEntry successor = context.directory().byId(pool.spec().id());
        if (successor != null
                && successor.instance() != pool.instance()
                && successor.spec().space().equals(pool.spec().space())) {
            AddressPlan.unitContaining(successor.spec(), prefix)
                    .ifPresent(unit -> classUnitByInstance.put(successor.instance(), unit));
        }
    }

    /** Names the address in its pools, and returns false if it has none. */
    private boolean addToPools(ReportedAddresses.Entry entry, @Nullable String knownPoolId, String inSpace) {
        List<PoolEntry> overlapped = Optional.ofNullable(knownPoolId)
                .map(id -> context.directory().byId(id))
                .or(() -> pools.containing(inSpace, entry.prefix(), context))
                .map(List::of)
                .orElseGet(() -> pools.overlapping(inSpace, entry.prefix(), context));
        for (PoolEntry pool : overlapped) {
            if (!entry.isSubnetOf(pool.spec())) {
                name(pool.spec(), entry.prefix());
            }
        }
        return !overlapped.isEmpty();
    }

    /**
     * Names the units that share an address with the reported prefix, so that no other line gets them. In a pool of /56
     * prefixes, a /60 names the /56 around it, and a /52 names sixteen. A /40 names its first 256 and itself, which keeps the
     * rest from other lines without a lease for each.
     */
    private void name(PoolSpec pool, Prefix reported) {
        List<Prefix> named = namedByPool.computeIfAbsent(pool.id(), key -> new ArrayList<>());
        if (reported.length() >= pool.unitLength()) {
            named.add(Prefix.masked(reported.family(), reported.hi(), reported.lo(), pool.unitLength()));
            return;
        }
        AddressPlan plan = AddressPlan.of(pool);
        int room = Math.max(1, NAMED_UNITS_MAX - named.size());
        long[] units = plan.allocatableUnits(AddressRange.of(reported).within(pool.cidr()), room + 1);
        Arrays.stream(units).limit(room).forEach(unit -> named.add(plan.prefix(unit)));
        if (units.length > 0) {
            named.add(reported);
        }
        if (units.length > room) {
            tooWide.accept(pool, reported);
        }
    }

    /**
     * Returns 2 if the lease lists the reporting session, 1 if it lists another at that BNG, and 0 otherwise. Two tenants may
     * lease one address to one user name in different address spaces.
     */
    private int agreement(StoredUnit unit) {
        AllocationRow lease = unit.lineLease();
        List<AccountingSession> atBng = lease == null
                ? List.of()
                : filter(
                        lease.usage().sessions(),
                        session -> session.isAt(packet.report().bng()));
        return any(atBng, session -> session.id().equals(packet.report().sessionId())) ? 2 : atBng.isEmpty() ? 0 : 1;
    }
}
