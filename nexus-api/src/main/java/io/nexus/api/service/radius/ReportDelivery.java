package io.nexus.api.service.radius;

import io.nexus.api.common.concurrent.Futures;
import io.nexus.api.service.Requests;
import io.nexus.api.service.access.CallContext;
import io.nexus.api.service.allocation.LineLeaseService;
import io.nexus.api.service.lookup.LookupService;
import io.nexus.api.service.pool.PoolService;
import io.nexus.api.service.radius.packet.ClassAttribute;
import io.nexus.api.service.radius.packet.ReportedAddresses;
import io.nexus.api.service.radius.packet.Subscriber;
import io.nexus.api.service.radius.report.ReportObserver;
import io.nexus.api.service.radius.session.RadiusLease;
import io.nexus.api.service.radius.session.RadiusSessions;
import io.nexus.api.service.read.ReplicaFreshness;
import io.nexus.api.service.read.StoredUnit;
import io.nexus.statemachine.command.Outcome.Reported;
import io.nexus.statemachine.command.SessionCommand.Report;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.Heartbeat;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.LeaseMatch;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.model.ReportTiming;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionReport.Flag;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.LineKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Takes one accounting report to every pool in which its line has a lease, and to no other, so that an unavailable Raft
 * group holds up only its own subscribers. Only a new session with an address outside the known pools waits for the meta group.
 *
 * <p>The pools that the packet names, by address or Class, come first. The leases that they match, called anchors,
 * identify the holder and the line, even under a rewritten name. The local replica then shows the line's other pools.
 * If it shows fewer than the login asked for, a linearizable lookup finds the rest. One round is in flight at a time,
 * so the fields need no lock.
 */
final class ReportDelivery {
    private static final Reported NOTHING = new Reported(List.of(), List.of(), false, null);

    /** The local replicas may lack the leases and the pools of a session this new. */
    private static final long NEW_SESSION_SECONDS = 60;

    /** The most units of a pool that a report leases. A /48 in a pool of /56 prefixes has this many. */
    private static final int NAMED_UNITS_MAX = 256;

    private final LineLeaseService leases;
    private final LookupService lookups;
    private final PoolService pools;
    private final RadiusSessions records;
    private final Packet packet;
    private final ReportObserver observer;
    private final CallContext context;
    private final Map<String, List<Prefix>> namedByPool = new LinkedHashMap<>();
    /** The packet's addresses that had no pool before the read barrier. A link-local address needs none. */
    private final List<ReportedAddresses.Entry> uncovered = new ArrayList<>();

    private final Map<Integer, Long> classUnitByInstance = new HashMap<>();
    private final Set<RadiusAttribute> classKinds = EnumSet.noneOf(RadiusAttribute.class);
    private final Map<String, CompletableFuture<Reported>> sent = new LinkedHashMap<>();

    /** A pool that the packet names remembers the Stop of its session, or did not respond. */
    private boolean mayBeLate;

    /** @param isOwnLogin tests whether the login that the report has matched had the report's session id */
    record Packet(
            SessionReport report,
            Predicate<LeaseMatch> isOwnLogin,
            ReportedAddresses addresses,
            ClassAttribute classAttribute,
            long delaySeconds,
            long sessionSeconds) {}

    ReportDelivery(
            LineLeaseService leases,
            LookupService lookups,
            PoolService pools,
            RadiusSessions records,
            Packet packet,
            ReportObserver observer,
            CallContext context) {
        this.leases = leases;
        this.lookups = lookups;
        this.pools = pools;
        this.records = records;
        this.packet = packet;
        this.observer = observer;
        this.context = context;
    }

    /** Fails if the read barrier fails or a pool cannot be reached, after all the other pools have the report. */
    CompletableFuture<List<Reported>> deliver(Subscriber subscriber, String space) {
        List<String> classPoolIds = locate(subscriber, space);
        // A stale catalogue is not awaited, because its leader is probably unreachable.
        boolean wasStale = !uncovered.isEmpty() && isCatalogueStale();
        CompletableFuture<?> caughtUp = wasStale ? CompletableFuture.completedFuture(null) : awaitNewPools();
        return caughtUp.exceptionally(thrown -> null)
                .thenCompose(done -> {
                    for (ReportedAddresses.Entry entry : uncovered) {
                        if (!addToPools(entry, null, space)) {
                            observer.uncovered(space, entry);
                        }
                    }
                    return sendToPools(subscriber, classPoolIds);
                })
                .thenCompose(done -> {
                    if (sent.isEmpty() && (wasStale || isCatalogueStale())) {
                        // The address may be in a pool that only other nodes know.
                        throw ReplicaFreshness.staleCatalogue();
                    }
                    return Futures.all(List.copyOf(sent.values()))
                            .thenCombine(caughtUp, (outcomes, current) -> outcomes);
                })
                .thenApply(outcomes -> {
                    observer.delivered(outcomes);
                    return outcomes;
                });
    }

    private boolean isCatalogueStale() {
        return ReplicaFreshness.isCatalogueStale(pools.replicaFreshness().cluster());
    }

    /**
     * Runs a read barrier on the catalogue if a new session uses an address outside the known pools. A pool that was created
     * just before the session could otherwise allocate that address.
     */
    private CompletableFuture<?> awaitNewPools() {
        if (uncovered.isEmpty() || packet.report.is(Flag.STOP) || packet.sessionSeconds >= NEW_SESSION_SECONDS) {
            return CompletableFuture.completedFuture(null);
        }
        return pools.replicaFreshness()
                .awaitCatalogue(Requests.Freshness.LINEARIZABLE, Futures.partialDeadline(context.deadlineNanos(), 4));
    }

    private CompletableFuture<?> sendToPools(Subscriber subscriber, List<String> classPoolIds) {
        // A pool leases a free address that the packet names, because it is in use. A user of a foreign realm must not
        // hold it.
        SessionReport naming =
                context.scope().allowsRealm(Ids.realm(subscriber.id())) ? packet.report : packet.report.unnamed();
        namedByPool.keySet().forEach(poolId -> send(poolId, naming));
        classPoolIds.forEach(poolId -> send(poolId, packet.report));
        return matches()
                .thenCompose(anchors -> holder(subscriber, anchors)
                        .thenCompose(holder -> awaitLeasesOfLogin(holder, anchors))
                        .thenCompose(holder -> {
                            mayBeLate = sent.values().stream()
                                    .anyMatch(result -> result.isCompletedExceptionally()
                                            || result.join().isLate());
                            tagLeasesOfLogin(holder, anchors);
                            sendToOtherLeases(holder, anchors);
                            return matches();
                        }))
                .thenCompose(found -> sendToUnseenPools(subscriber, found));
    }

    /**
     * Finds the pool of each named address, and returns the pools that the Class names. Address spaces may overlap, so a
     * lease of the subscriber goes before the space.
     */
    private List<String> locate(Subscriber subscriber, String space) {
        Map<Prefix, String> known = new LinkedHashMap<>();
        for (ClassAttribute.Lease lease : packet.classAttribute.leases()) {
            PoolEntry pool = context.directory().byInstance(lease.instance());
            if (pool != null && lease.unit() < AddressPlan.of(pool.spec()).unitCount()) {
                classUnitByInstance.put(lease.instance(), lease.unit());
                classKinds.add(RadiusAttribute.of(pool.spec()));
                known.put(
                        AddressPlan.prefix(pool.spec(), lease.unit()),
                        pool.spec().id());
            }
        }
        List<String> classPoolIds = List.copyOf(known.values());
        subscriber.units().stream()
                .filter(unit ->
                        space.isEmpty() || space.equals(unit.pool().spec().space()))
                .sorted(Comparator.comparingInt(this::agreement).reversed())
                .forEachOrdered(unit ->
                        known.putIfAbsent(unit.prefix(), unit.pool().spec().id()));
        for (ReportedAddresses.Entry entry : packet.addresses.entries()) {
            if (!addToPools(entry, known.get(entry.prefix()), space) && !entry.isLinkLocal()) {
                uncovered.add(entry);
            }
        }
        return classPoolIds;
    }

    /** Names the address in its pools, and returns false if it has none. */
    private boolean addToPools(ReportedAddresses.Entry entry, @Nullable String knownPoolId, String space) {
        List<PoolEntry> overlapped = Optional.ofNullable(knownPoolId)
                .map(id -> context.directory().byId(id))
                .or(() -> pools.containing(space, entry.prefix(), context))
                .map(List::of)
                .orElseGet(() -> pools.overlapping(space, entry.prefix(), context));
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
            observer.tooWide(pool, reported);
        }
    }

    /**
     * Returns 2 if the lease lists the reporting session, 1 if it lists another at that BNG, and 0 otherwise. Two tenants may
     * lease one address to one user name in different address spaces.
     */
    private int agreement(StoredUnit unit) {
        AllocationRow lease = unit.lineLease();
        return lease == null
                ? 0
                : lease.usage().sessions().stream()
                        .filter(session -> session.isAt(packet.report.bng()))
                        .mapToInt(session -> session.id().equals(packet.report.sessionId()) ? 2 : 1)
                        .max()
                        .orElse(0);
    }

    private CompletableFuture<Subscriber> holder(Subscriber reported, List<LeaseMatch> anchors) {
        if (anchors.isEmpty() || (anchors.get(0).subscriber().equals(reported.id()) && !reported.isCrowded())) {
            return CompletableFuture.completedFuture(reported);
        }
        return readHolder(anchors.get(0));
    }

    private CompletableFuture<Subscriber> readHolder(LeaseMatch anchor) {
        return Subscriber.read(leases, anchor.subscriber(), LineKeys.of(resolved(anchor)), context);
    }

    /**
     * Runs a read barrier if the replica lacks a lease of a Start's login, and no MAC address or circuit id tells that lease
     * from those of the name's other lines. A failed barrier is ignored, because the Start then only keeps them all.
     */
    private CompletableFuture<Subscriber> awaitLeasesOfLogin(Subscriber holder, List<LeaseMatch> anchors) {
        ReportTiming timing = packet.report.timing();
        boolean isStart = timing != null && !timing.isUpdate() && !packet.report.is(Flag.STOP);
        if (!isStart || anchors.isEmpty() || !lacksAmbiguousLease(holder, anchors)) {
            return CompletableFuture.completedFuture(holder);
        }
        return pools.replicaFreshness()
                .await(
                        Requests.Freshness.LINEARIZABLE,
                        true,
                        () -> ReplicaFreshness.segmentsOf(context.directory().all().stream()),
                        Futures.partialDeadline(context.deadlineNanos(), 4))
                .handle((caughtUp, thrown) -> anchors.get(0))
                .thenCompose(this::readHolder);
    }

    private boolean lacksAmbiguousLease(Subscriber holder, List<LeaseMatch> anchors) {
        LeaseMatch anchor = anchors.get(0);
        AccessLine line = anchor.binding().line();
        int unreached = anchor.binding().leases() - anchors.size();
        return unreached > 0
                && line.mac() == 0
                && line.agentCircuit() == 0
                && packet.isOwnLogin.test(anchor)
                && holder.leases().stream()
                                .filter(unit ->
                                        !sent.containsKey(unit.pool().spec().id())
                                                && hasLogin(unit.lineLease(), anchor.login()))
                                .count()
                        < unreached;
    }

    /**
     * An anchor shows the session's login, so the login's lease of another kind counts as if a Class attribute named it.
     * The report would otherwise keep the leases of all lines that look the same. A login without a session id does not
     * count, because the session may have claimed an earlier login of its line, which got other leases.
     */
    private void tagLeasesOfLogin(Subscriber holder, List<LeaseMatch> anchors) {
        long login = anchors.isEmpty() ? 0 : anchors.get(0).login();
        if (login == 0 || packet.report.timing() == null || !packet.isOwnLogin.test(anchors.get(0))) {
            return;
        }
        Map<RadiusAttribute, List<StoredUnit>> byKind = holder.leases().stream()
                .filter(unit -> hasLogin(unit.lineLease(), login))
                .collect(Collectors.groupingBy(
                        unit -> RadiusAttribute.of(unit.pool().spec())));
        byKind.forEach((kind, units) -> {
            PoolEntry pool = units.get(0).pool();
            if (units.size() == 1 && classKinds.add(kind)) {
                AddressPlan.unitContaining(pool.spec(), units.get(0).prefix())
                        .ifPresent(unit -> classUnitByInstance.put(pool.instance(), unit));
            }
        });
    }

    /** False if only a report has listed the session in the lease. */
    private static boolean hasLogin(@Nullable AllocationRow lease, long login) {
        return lease != null
                && lease.usage().sessions().stream()
                        .anyMatch(session -> session.loginAtMillis() != 0 && session.login() == login);
    }

    private void sendToOtherLeases(Subscriber holder, List<LeaseMatch> anchors) {
        Map<String, SessionReport> reportsByPool = new LinkedHashMap<>();
        Set<String> poolsOfLine = new HashSet<>();
        AccessLine reported = packet.report.line();
        for (StoredUnit unit : holder.leases()) {
            for (AccessLine line :
                    Objects.requireNonNull(unit.lineLease()).usage().lines()) {
                SessionReport report = reportFor(line, anchors);
                if (report != null) {
                    reportsByPool.putIfAbsent(unit.pool().spec().id(), report);
                    // A cloned MAC address on another port does not make the lease the line's.
                    if ((line.hasSameDevice(reported) && line.isConfirmedBy(report.line()))
                            || AccessLine.agree(line.agentCircuit(), reported.agentCircuit())) {
                        poolsOfLine.add(unit.pool().spec().id());
                    }
                }
            }
        }
        sendAll(reportsByPool, poolId -> poolsOfLine.contains(poolId) && isOnlyOfItsKind(poolId, poolsOfLine));
    }

    /**
     * A session has one lease of a kind. If the report fits leases of one kind in several pools, it keeps them all, but
     * claims none of their waiting logins, because its Stop would then free another session's address.
     *
     * @param isOfLine tests whether a MAC address or circuit id singles out the line's lease in a pool
     */
    private void sendAll(Map<String, SessionReport> reportsByPool, Predicate<String> isOfLine) {
        reportsByPool.forEach((poolId, report) -> {
            boolean mayClaim =
                    report.timing() == null || isOfLine.test(poolId) || isOnlyOfItsKind(poolId, reportsByPool.keySet());
            send(poolId, mayClaim ? report : report.continued());
        });
    }

    private boolean isOnlyOfItsKind(String poolId, Set<String> poolIds) {
        return poolIds.stream().noneMatch(other -> !other.equals(poolId) && mayBeOfOneKind(poolId, other));
    }

    private boolean mayBeOfOneKind(String poolId, String otherId) {
        PoolEntry pool = context.directory().byId(poolId);
        PoolEntry other = context.directory().byId(otherId);
        return pool == null || other == null || RadiusAttribute.of(pool.spec()) == RadiusAttribute.of(other.spec());
    }

    /** The report for a lease of this line; null if the lease is another line's. */
    private @Nullable SessionReport reportFor(AccessLine line, List<LeaseMatch> anchors) {
        for (LeaseMatch anchor : anchors) {
            if (anchor.binding().line().equals(line)) {
                return resolved(anchor);
            }
        }
        if (anchors.isEmpty()) {
            return line.isContradictedBy(packet.report.line()) ? null : packet.report;
        }
        LeaseMatch first = anchors.get(0);
        if (line.isConfirmedBy(packet.report.line())) {
            return packet.report.resolved(first.subscriber(), packet.report.line(), 0, first.isFirstReport());
        }
        return line.isContradictedBy(first.binding().line()) ? null : resolved(first);
    }

    /** A failed lookup is ignored: the lease keeps its login until a later report reaches it. */
    private CompletableFuture<?> sendToUnseenPools(Subscriber subscriber, List<LeaseMatch> found) {
        LeaseMatch anchor = found.isEmpty() ? null : found.get(0);
        boolean mayLag = anchor == null
                ? sent.isEmpty()
                        && (packet.addresses.entries().isEmpty() || packet.sessionSeconds < NEW_SESSION_SECONDS)
                        && !subscriber.id().isEmpty()
                : (found.size() < anchor.binding().leases() && (anchor.isFirstReport() || packet.report.is(Flag.STOP)))
                        || (anchor.isFirstReport() && mayHaveMatchedALeftover());
        if (!mayLag) {
            return CompletableFuture.completedFuture(null);
        }
        SessionReport report = anchor == null ? packet.report : resolved(anchor);
        return lookups.bySubscriber(
                        report.subscriber(),
                        null,
                        Requests.Freshness.LINEARIZABLE,
                        context.withDeadline(Futures.partialDeadline(context.deadlineNanos(), 4)))
                .thenAccept(result -> {
                    Map<String, SessionReport> reportsByPool = new LinkedHashMap<>();
                    result.allocations()
                            .forEach(view -> reportsByPool.put(view.allocation().poolId(), report));
                    sendAll(
                            reportsByPool,
                            poolId -> report.line().mac() != 0 || report.line().agentCircuit() != 0);
                })
                .exceptionally(thrown -> null);
    }

    /**
     * A report that names no lease may match one that the line has left behind, while the replica lacks the lease of its
     * login. That login would then look as if it had never started.
     */
    private boolean mayHaveMatchedALeftover() {
        return packet.report.timing() != null
                && !packet.report.is(Flag.SERVICE)
                && packet.addresses.entries().isEmpty()
                && packet.classAttribute.leases().isEmpty();
    }

    private SessionReport resolved(LeaseMatch anchor) {
        return packet.report.resolved(
                anchor.subscriber(), anchor.binding().line(), anchor.login(), anchor.isFirstReport());
    }

    private void send(String poolId, SessionReport original) {
        if (sent.containsKey(poolId)) {
            return;
        }
        SessionReport report = mayBeLate ? original.continued() : original;
        List<Prefix> named = namedByPool.getOrDefault(poolId, List.of());
        sent.put(
                poolId,
                leases.submit(poolId, pool -> command(pool, report, named), context)
                        .thenApply(outcome -> {
                            Reported reported = (Reported) outcome.orElse(NOTHING);
                            reported.conflicts().forEach(conflict -> leases.reportConflict(poolId, conflict));
                            Heartbeat heartbeat = reported.heartbeat();
                            PoolEntry pool = context.directory().byId(poolId);
                            if (pool != null) {
                                observer.applied(pool.spec(), named, isOutdated(pool), reported);
                            }
                            if (heartbeat != null && pool != null) {
                                records.heartbeats()
                                        .relay(
                                                leases,
                                                pool.instance(),
                                                report.bng(),
                                                heartbeat,
                                                records.nowMillis(),
                                                context);
                            }
                            return reported;
                        }));
    }

    private Report command(PoolEntry pool, SessionReport report, List<Prefix> named) {
        long leaseSeconds = RadiusLease.seconds(pool.spec());
        boolean hasTaggedLease = report.timing() != null && classKinds.contains(RadiusAttribute.of(pool.spec()));
        return new Report(
                pool.instance(),
                hasTaggedLease ? report.with(Flag.HAS_TAGGED_LEASE) : report,
                named,
                classUnitByInstance.getOrDefault(pool.instance(), Report.NO_UNIT),
                named.isEmpty() && packet.addresses.namesKindOf(pool.spec()),
                isOutdated(pool),
                leaseSeconds);
    }

    private boolean isOutdated(PoolEntry pool) {
        return packet.delaySeconds > RadiusLease.seconds(pool.spec());
    }

    /** The leases that the report has reached, once every pool has answered or failed. */
    private CompletableFuture<List<LeaseMatch>> matches() {
        return Futures.successes(List.copyOf(sent.values()))
                .thenApply(outcomes -> outcomes.stream()
                        .flatMap(outcome -> outcome.matches().stream())
                        .toList());
    }
}
