package io.nexus.api.service.radius;

import io.nexus.api.common.concurrent.Futures;
import io.nexus.api.error.Problem;
import io.nexus.api.service.access.CallContext;
import io.nexus.api.service.allocation.AllocationService.Granted;
import io.nexus.api.service.allocation.LineLeaseService;
import io.nexus.api.service.directory.IspPools;
import io.nexus.api.service.radius.level1.IdentityOrder;
import io.nexus.api.service.radius.packet.ClassAttribute;
import io.nexus.api.service.radius.packet.PacketIdentity;
import io.nexus.api.service.radius.packet.RadiusPacket;
import io.nexus.api.service.radius.packet.Subscriber;
import io.nexus.api.service.radius.session.GrantedLease;
import io.nexus.api.service.radius.session.LeaseSource;
import io.nexus.api.service.radius.session.LoginTransaction;
import io.nexus.api.service.radius.session.RadiusSessions;
import io.nexus.api.service.radius.session.SessionLogic.Policy;
import io.nexus.api.service.read.StoredUnit;
import io.nexus.statemachine.allocator.LineMatcher;
import io.nexus.statemachine.allocator.LineOccupancy;
import io.nexus.statemachine.allocator.SessionLiveness;
import io.nexus.statemachine.command.SessionCommand.RollBackLogin;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.LeaseMatch;
import io.nexus.statemachine.model.LeaseUsage.Binding;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.LineKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A login whose leases belong to its access line. The first line of a user name holds them under the plain subscriber id,
 * so that provisioning and imports find the same lease. Every further line adds an IAID.
 */
final class LineLogin implements LoginTransaction {
    /** Added to a time, puts it after every other. */
    private static final long SAME_SESSION_RANK = Long.MAX_VALUE / 2;

    /** Of the leases that a request and its retransmissions got within this time, the BNG uses the one that it reports. */
    private static final long RETRANSMISSION_MILLIS_MAX = 30_000;

    private final LineLeaseService leases;
    private final RadiusSessions sessions;
    private final CallContext loginContext;
    private final RadiusPacket packet;
    private final PacketIdentity identity;
    private final Subscriber subscriber;
    private final Binding binding;
    private final boolean rejectsSecondLine;
    private final boolean isNameShared;
    private final int featureLevel;
    private final long nowMillis;
    private final long login;
    private final long attempt;

    private LineLogin(
            LineLeaseService leases,
            RadiusSessions sessions,
            RadiusPacket packet,
            PacketIdentity identity,
            int featureLevel,
            Subscriber subscriber,
            Policy policy,
            CallContext context) {
        this.loginContext = context;
        this.leases = leases;
        this.sessions = sessions;
        this.packet = packet;
        this.featureLevel = featureLevel;
        this.identity = identity;
        this.subscriber = subscriber;
        boolean hasIpv4 =
                policy.sources().stream().anyMatch(source -> source.attribute() == RadiusAttribute.FRAMED_IP_ADDRESS);
        this.binding = new Binding(identity.line(), policy.sources().size(), hasIpv4, policy.leaseSecondsMin(), 0);
        this.rejectsSecondLine = policy.rejectsSecondLine();
        this.isNameShared = subscriber.isCrowded()
                || policy.sources().stream()
                        .anyMatch(source -> subscriber.leases().stream()
                                        .filter(unit -> isIn(source, unit))
                                        .count()
                                > 1);
        this.nowMillis = sessions.nowMillis();
        this.login = earlierLoginNumber().orElseGet(() -> loginNumber(packet, identity, subscriber.id()));
        this.attempt = leases.uniqueNumber(context);
    }

    static CompletableFuture<LoginTransaction> begin(
            LineLeaseService leases, RadiusSessions sessions, RadiusPacket packet, Policy policy, CallContext context) {
        String problem = Ids.subscriberProblem(packet.subscriber());
        if (problem != null) {
            throw Problem.field("subscriber_id", "%s", problem).exception();
        }
        int level = leases.featureLevel();
        PacketIdentity identity = PacketIdentity.of(packet, level);
        String name = Ids.withLowerCaseRealm(Ids.subscriber(packet.subscriber()));
        LineKeys keys = identity.keys(loginNumber(packet, identity, name)).identity(Identity.of(name));
        for (int probe = 0; probe < IdentityOrder.PROBES; probe++) {
            keys.identity(identity.line().identity(name, identity.bng(), probe));
        }
        Predicate<StoredUnit> isOwn = unit -> isOwnPool(unit.pool(), policy, context);
        return Subscriber.find(leases, packet.subscriber(), keys, isOwn, context)
                .thenCompose(found ->
                        orReserved(leases, found.retain(isOwn), Ids.subscriber(packet.subscriber()), policy, context))
                .thenApply(subscriber -> {
                    LineLogin login =
                            new LineLogin(leases, sessions, packet, identity, level, subscriber, policy, context);
                    login.requireNoLineElsewhere(policy.sources());
                    return login;
                });
    }

    /**
     * Returns whether the pool is the login's or its ISP's. Another tenant may hold leases under the same user name in any
     * other pool. If the realm leads to no pools, the ISPs that use the login's pools stand in for its ISP.
     */
    private static boolean isOwnPool(PoolEntry pool, Policy policy, CallContext context) {
        String id = pool.spec().id();
        if (policy.sources().stream().anyMatch(source -> source.poolIds().contains(id))) {
            return true;
        }
        IspPools ispPools = context.resolver().ispPools();
        IspSpec isp = policy.isp();
        return (isp != null && !isp.pools().isEmpty())
                ? ispPools.uses(isp, id)
                : policy.sources().stream()
                        .anyMatch(source -> context.tenants().haveSameTenant(pool, source.poolIds(), source.space()));
    }

    /** A new name is stored with its realm in lower case, unless an address is reserved for the exact spelling. */
    private static CompletableFuture<Subscriber> orReserved(
            LineLeaseService leases, Subscriber found, String exact, Policy policy, CallContext context) {
        if (!found.units().isEmpty() || found.isCrowded() || found.id().equals(exact)) {
            return CompletableFuture.completedFuture(found);
        }
        return Futures.all(policy.sources().stream()
                        .flatMap(source -> source.poolIds().stream())
                        .map(poolId -> leases.hasReservation(
                                exact,
                                poolId,
                                context.withDeadline(Futures.partialDeadline(context.deadlineNanos(), 4))))
                        .toList())
                .thenApply(reserved -> reserved.contains(true) ? new Subscriber(exact, List.of(), false) : found);
    }

    /**
     * The leaders enforce the policy in the login's own pools. For the ISP's other pools this node's replica has to do. So
     * it has for a lease with an IAID in a pool group, because a group links only the leases of one identity.
     */
    private void requireNoLineElsewhere(List<LeaseSource> sources) {
        if (!rejectsSecondLine || subscriber.leases().stream().anyMatch(unit -> is(LineOccupancy.SAME_LINE, unit))) {
            return;
        }
        for (StoredUnit unit : subscriber.leases()) {
            boolean isElsewhere =
                    sources.stream().noneMatch(source -> isIn(source, unit) && isSeenByLeader(source, unit));
            if (isElsewhere && matcher(unit).isOtherLineOnline(Objects.requireNonNull(unit.lineLease()))) {
                throw Problem.of(
                                Reason.SUBSCRIBER_LIMIT,
                                "Subscriber %s is online on another line, and the policy allows one line for each user name.",
                                subscriber.id())
                        .exception();
            }
        }
    }

    private boolean isSeenByLeader(LeaseSource source, StoredUnit unit) {
        return featureLevel < FeatureLevel.LEVEL_2
                || source.poolIds().size() == 1
                || unit.row().holder().equals(Identity.of(subscriber.id()));
    }

    @Override
    public CompletableFuture<Granted> allocate(LeaseSource source, CallContext context) {
        StoredUnit own = leaseWithSharedIdentity(source);
        if (own == null) {
            return leases.login(request(source, source.id()), identities(source), context);
        }
        return Futures.either(
                leases.login(
                        request(source, own.pool().spec().id()),
                        List.of(own.row().holder()),
                        context),
                CompletableFuture::completedFuture,
                // The lease that the replica shows may have ended, and its pool may have no room for another.
                problem -> problem.equals(LineLeaseService.REPLICA_BEHIND)
                                || problem.reason() == Reason.POOL_EXHAUSTED
                                || problem.reason() == Reason.POOL_DRAINING
                        ? leases.login(request(source, source.id()), identities(source), context)
                        : CompletableFuture.failedFuture(problem.exception()));
    }

    /** From level 2 on, a line whose lease this node cannot see yet must retry, or it would go on without its address. */
    @Override
    public boolean permitsPartialLogin(Problem failure) {
        return featureLevel < FeatureLevel.LEVEL_2 || !failure.equals(LineLeaseService.REPLICA_BEHIND);
    }

    private LineLeaseService.Request request(LeaseSource source, String poolId) {
        return new LineLeaseService.Request(
                poolId, source.ip(), identity.mac(), identity.attachment(), attempt(source.leaseSeconds()));
    }

    /**
     * The line's lease, if another line has a lease of the same identity in another pool of the group, as after a report has
     * reallocated its address. The group would lead the login to only one of them.
     */
    private @Nullable StoredUnit leaseWithSharedIdentity(LeaseSource source) {
        if (featureLevel < FeatureLevel.LEVEL_2
                || rejectsSecondLine
                || source.requested() != null
                || source.poolIds().size() == 1) {
            return null;
        }
        List<StoredUnit> units =
                subscriber.leases().stream().filter(unit -> isIn(source, unit)).toList();
        return latestFirst(units).stream()
                .filter(unit -> is(LineOccupancy.SAME_LINE, unit))
                .findFirst()
                .filter(own -> units.stream()
                        .anyMatch(other ->
                                other.row().holder().equals(own.row().holder()) && is(LineOccupancy.OTHER_LINE, other)))
                .orElse(null);
    }

    /**
     * Returns the identities to try, the most likely first. The leader rejects one that does not fit. Level 2 refines the
     * {@link IdentityOrder} in three ways: the latest lease leads, the login number yields a further identity, and the
     * identities of other lines go last.
     */
    private List<Identity> identities(LeaseSource source) {
        List<StoredUnit> units =
                subscriber.units().stream().filter(unit -> isIn(source, unit)).toList();
        // In a single pool, the leader sees the other line under any identity.
        boolean needsPlainFirst = rejectsSecondLine
                && (featureLevel < FeatureLevel.LEVEL_2 || source.poolIds().size() > 1);
        Set<Identity> ordered = new IdentityOrder(subscriber.id(), identity, attempt(1), this::is)
                .of(source, latestFirst(units), needsPlainFirst);
        // Lines that send no stable attribute all derive the same IAID. A retransmission finds its lease by the login
        // number.
        if (login != 0 && featureLevel >= FeatureLevel.LEVEL_2) {
            ordered.add(identity.line().identity(subscriber.id(), identity.bng(), (int) login & Integer.MAX_VALUE));
        }
        ordered.add(identity.line().identity(subscriber.id(), identity.bng(), (int) attempt & Integer.MAX_VALUE));
        if (source.requested() == null && featureLevel >= FeatureLevel.LEVEL_2 && !rejectsSecondLine) {
            // Each wrong identity costs a log entry, so those of other lines go last. The one-line policy
            // needs the plain one first, which leads to the other line's pool in a group.
            for (StoredUnit unit : units) {
                if (is(LineOccupancy.OTHER_LINE, unit)
                        && ordered.remove(unit.row().holder())) {
                    ordered.add(unit.row().holder());
                }
            }
        }
        return new ArrayList<>(ordered);
    }

    /** A line may have leases that earlier doubts have left. The one with the login's session id or the latest one is in use. */
    private List<StoredUnit> latestFirst(List<StoredUnit> units) {
        return featureLevel < FeatureLevel.LEVEL_2
                ? units
                : units.stream()
                        .sorted(Comparator.comparingLong(this::lastUseMillis).reversed())
                        .toList();
    }

    private long lastUseMillis(StoredUnit unit) {
        AllocationRow lease = unit.lineLease();
        List<AccountingSession> users = lease == null
                ? List.of()
                : lease.usage().sessions().stream()
                        .filter(AccountingSession::isUser)
                        .toList();
        return users.stream().mapToLong(session -> rank(session, users)).max().orElse(0);
    }

    private long rank(AccountingSession session, List<AccountingSession> users) {
        long loginAt = session.loginAtMillis();
        if (loginAt == 0
                || session.id().isEmpty()
                || !session.id().equals(identity.sessionId())
                || !session.isAt(identity.bng())) {
            return session.seenAtMillis();
        }
        boolean isReported = !session.isPending()
                && users.stream()
                        .allMatch(other ->
                                other.loginAtMillis() <= loginAt || other.id().equals(session.id()));
        long retransmittedUntil = loginAt + RETRANSMISSION_MILLIS_MAX;
        return SAME_SESSION_RANK
                + (isReported ? retransmittedUntil : Math.min(session.seenAtMillis(), retransmittedUntil));
    }

    @Override
    public CompletableFuture<?> rollBack(LeaseSource source, @Nullable Granted granted, CallContext context) {
        List<String> poolIds = granted == null
                ? source.poolIds()
                : List.of(granted.view().allocation().poolId());
        return Futures.all(poolIds.stream()
                .map(poolId -> leases.submit(
                        poolId, pool -> new RollBackLogin(pool.instance(), subscriber.id(), attempt), context))
                .toList());
    }

    @Override
    public CompletableFuture<String> commit(List<GrantedLease> granted, CallContext context) {
        List<Allocation> allocations =
                granted.stream().map(lease -> lease.view().allocation()).toList();
        return sessions.loggedIn(packet, identity, granted, context)
                .thenApply(recorded -> granted.isEmpty()
                        ? ""
                        : ClassAttribute.of(login, allocations).value());
    }

    /**
     * The number of the session that this request authenticates again with another remote id. The BNG may go on with the Class
     * of either answer, so both must carry the same number.
     */
    private Optional<Long> earlierLoginNumber() {
        if (featureLevel < FeatureLevel.LEVEL_2 || identity.sessionId().isEmpty()) {
            return Optional.empty();
        }
        return subscriber.leases().stream()
                .map(unit -> Objects.requireNonNull(unit.lineLease()).usage())
                .filter(usage ->
                        usage.binding() != null && usage.binding().line().isSameButForRemoteId(identity.line()))
                .flatMap(usage -> usage.sessions().stream())
                .filter(session ->
                        session.isUser() && session.id().equals(identity.sessionId()) && session.isAt(identity.bng()))
                .map(AccountingSession::login)
                .filter(number -> number != 0)
                .findFirst();
    }

    /** Equal for retransmissions on every node, so that the BNG may use the Class of any of their answers. */
    private static long loginNumber(RadiusPacket packet, PacketIdentity identity, String subscriber) {
        String request =
                identity.sessionId().isEmpty() ? packet.text("Packet-Authentication-Vector") : identity.sessionId();
        return request.isEmpty() ? 0 : identity.hashAtBng(subscriber, request, hashedText(identity.line()));
    }

    /** True if the matched login had the report's session id. The login may have shown other line attributes than the report. */
    static boolean hadSessionId(LeaseMatch match, PacketIdentity report) {
        return !report.sessionId().isEmpty()
                && Stream.of(report.line(), match.binding().line())
                        .anyMatch(line -> match.login()
                                == report.hashAtBng(match.subscriber(), report.sessionId(), hashedText(line)));
    }

    /** This text never changes, because nodes of different releases must derive the same login number. */
    private static String hashedText(AccessLine line) {
        String ofLevel2 = line.requiredFeatureLevel() < FeatureLevel.LEVEL_2 ? "" : line.imsi() + " " + line.endpoint();
        return ofLevel2 + "AccessLine[mac=" + line.mac() + ", agentCircuit=" + line.agentCircuit() + ", agentRemote="
                + line.agentRemote() + ", caller=" + line.caller() + ", portId=" + line.portId() + ", nasPort="
                + line.nasPort() + "]";
    }

    private LoginAttempt attempt(long leaseSeconds) {
        return new LoginAttempt(
                binding,
                identity.bng(),
                identity.sessionId(),
                login,
                attempt,
                leaseSeconds,
                rejectsSecondLine,
                featureLevel);
    }

    private boolean is(LineOccupancy occupancy, StoredUnit unit) {
        AllocationRow lease = unit.lineLease();
        return lease != null && matcher(unit).occupancy(lease, lease.type() == AllocType.PERMANENT) == occupancy;
    }

    private LineMatcher matcher(StoredUnit unit) {
        SessionLiveness liveness = featureLevel < FeatureLevel.LEVEL_2
                ? SessionLiveness.byClock(nowMillis)
                : SessionLiveness.estimate(
                        nowMillis,
                        bng -> loginContext
                                .directory()
                                .poolsOf(bng)
                                .get(unit.pool().instance()));
        return new LineMatcher(attempt(1), identity.attachment(), isNameShared, liveness);
    }

    private static boolean isIn(LeaseSource source, StoredUnit unit) {
        return source.poolIds().contains(unit.pool().spec().id());
    }
}
