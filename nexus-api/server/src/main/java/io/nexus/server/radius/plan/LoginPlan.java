package io.nexus.server.radius.plan;

import static io.nexus.statemachine.allocator.session.Loops.all;
import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.cluster.error.Problem;
import io.nexus.server.radius.packet.PacketIdentity;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.packet.Subscriber;
import io.nexus.server.radius.session.LeaseSource;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.allocation.LineLeaseService;
import io.nexus.server.service.directory.IspPools;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.read.StoredUnit;
import io.nexus.statemachine.allocator.session.LineMatcher;
import io.nexus.statemachine.allocator.session.LineRule;
import io.nexus.statemachine.allocator.session.LoginRules;
import io.nexus.statemachine.allocator.session.RuleListener;
import io.nexus.statemachine.allocator.session.SessionLiveness;
import io.nexus.statemachine.allocator.session.SuspectMatch;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Claimant;
import io.nexus.statemachine.model.ExpiryLimits;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.IspSpec;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.LeaseUsage.Binding;
import io.nexus.statemachine.model.LoginAttempt;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.model.SessionRuleLevel;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.ExpiryGuardRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.Suspicion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the leases that a login asks for, from the user name's rows in the local replica. The replica may lag, so the
 * leader checks each choice by the {@link LoginRules}. Pure.
 */
public final class LoginPlan {
    /** Added to a time, puts it after every other. */
    private static final long SAME_SESSION_RANK = Long.MAX_VALUE / 2;

    /** Of the leases that a request and its retransmissions got within this time, the BNG uses the one that it reports. */
    private static final long RETRANSMISSION_MILLIS_MAX = 30_000;

    private final Request request;
    private final PacketIdentity identity;
    private final Subscriber subscriber;
    private final Binding binding;
    private final boolean rejectsSecondLine;
    private final boolean isNameShared;
    private final @Nullable RenewedSession renewed;
    private final long login;
    private final LoginRules rules;

    /**
     * What the RADIUS server and the ISP demand of a login.
     *
     * @param leaseSecondsMin the shortest lease that fits the ISP's own report interval
     * @param isp the ISP of the user's realm; null if there is none
     * @param takeovers the static addresses that the login may take from another line of its user name
     */
    public record Policy(
            List<LeaseSource> sources,
            long leaseSecondsMin,
            boolean rejectsSecondLine,
            @Nullable IspSpec isp,
            Set<LeaseSource> takeovers) {}

    /**
     * What the plan is made from.
     *
     * @param attempt unique to this handling of the packet
     */
    public record Request(
            RadiusPacket packet,
            PacketIdentity identity,
            Subscriber subscriber,
            Policy policy,
            PoolDirectory directory,
            long attempt,
            long nowMillis,
            boolean renewsWithNewNasPort) {
        public long newLoginNumber() {
            return LoginNumbers.of(packet, identity, subscriber.id());
        }
    }

    public LoginPlan(Request request) {
        List<LeaseSource> sources = request.policy.sources();
        boolean hasIpv4 = any(sources, source -> source.attribute() == RadiusAttribute.FRAMED_IP_ADDRESS);
        this.request = request;
        this.identity = request.identity;
        this.subscriber = request.subscriber;
        this.renewed = RenewedSession.find(request);
        this.login = loginNumber(request);
        this.binding = new Binding(
                renewed == null ? identity.line() : renewed.line(),
                sources.size(),
                hasIpv4,
                request.policy.leaseSecondsMin(),
                0);
        this.rejectsSecondLine = request.policy.rejectsSecondLine() && renewed == null && !mayBeRunning();
        this.rules = new LoginRules(new LineMatcher(newAttempt(1, false), identity.attachment()));
        this.isNameShared = subscriber.isCrowded() || any(sources, this::hasSeveralLines);
    }

    /** The one-line policy keeps a new line out, but must not end a running session that authenticates again. */
    private boolean mayBeRunning() {
        LoginRules unlimited = new LoginRules(new LineMatcher(newAttempt(1, false, false), identity.attachment()));
        return any(
                subscriber.units(),
                unit -> mayBeInUse(unit)
                        && unlimited.mayBeRunning(Objects.requireNonNull(unit.lastLease()), liveness(unit)));
    }

    /** True for a lease, and for a suspect address whose sessions have sent no Stop. */
    static boolean mayBeInUse(StoredUnit unit) {
        Suspicion suspicion = unit.row().suspicion();
        return suspicion == null
                ? unit.lineLease() != null
                : !suspicion.cause().isStop() && !suspicion.cause().isProbable();
    }

    private boolean hasSeveralLines(LeaseSource source) {
        int leases = in(source, subscriber.leases()).size();
        return leases > 1
                || (leases == 1
                        && any(
                                in(source, subscriber.units()),
                                unit -> rules.continuesSuspect(unit.row().suspicion())));
    }

    /**
     * A request that authenticates a session again with another remote id keeps that session's number, because the BNG may
     * go on with the Class of either answer. The request may also equal the session's login, whose ports a late duplicate
     * has replaced.
     */
    private static long loginNumber(Request request) {
        PacketIdentity identity = request.identity;
        for (StoredUnit unit : filter(request.subscriber.units(), LoginPlan::mayBeInUse)) {
            LeaseUsage usage = Objects.requireNonNull(unit.lastLease()).usage();
            if (usage.binding() != null) {
                AccessLine line = usage.binding().line();
                for (AccountingSession session : usage.sessions()) {
                    if (session.isUser()
                            && session.login() != 0
                            && identity.isSession(session)
                            && (line.isSameButForRemoteId(identity.line())
                                    || (AccessLine.agree(
                                                    line.agentCircuit(),
                                                    identity.line().agentCircuit())
                                            && session.login()
                                                    == LoginNumbers.withRemoteIdOf(
                                                            line, identity, request.subscriber.id())))) {
                        return session.login();
                    }
                }
            }
        }
        return request.newLoginNumber();
    }

    /** True if the request names the address of a running session, which it thus authenticates again. */
    public boolean isRenewal() {
        return renewed != null && renewed.isRunning();
    }

    /** Returns the number that the Class attribute carries. */
    public long login() {
        return renewed != null && renewed.isRunning() ? renewed.loginNumber(request) : login;
    }

    /**
     * Returns whether the pool is the login's or its ISP's. Another tenant may hold leases under the same user name in any
     * other pool. If the realm leads to no pools, the ISPs that use the login's pools stand in for its ISP.
     */
    public static boolean isOwnPool(PoolEntry pool, Policy policy, CallContext context) {
        String id = pool.spec().id();
        if (any(policy.sources(), source -> source.poolIds().contains(id))) {
            return true;
        }
        IspPools ispPools = context.resolver().ispPools();
        IspSpec isp = policy.isp();
        return (isp != null && !isp.pools().isEmpty())
                ? ispPools.uses(isp, id)
                : any(
                        policy.sources(),
                        source -> context.tenants().haveSameTenant(pool, source.poolIds(), source.space()));
    }

    /** True if another line is online in a lease that the leaders, who enforce the one-line policy, will not see. */
    public boolean breaksOneLinePolicy() {
        return rejectsSecondLine
                && !any(subscriber.leases(), unit -> is(LineRule::isSameLine, unit))
                && any(
                        subscriber.leases(),
                        unit -> !any(request.policy.sources(), source -> isSeenByLeader(source, unit))
                                && rules.isOtherLineOnline(
                                        Objects.requireNonNull(unit.lineLease()), isNameShared, liveness(unit)));
    }

    /** A pool group links only the leases of one identity, so its leaders may miss a lease with an IAID. */
    private boolean isSeenByLeader(LeaseSource source, StoredUnit unit) {
        return isIn(source, unit)
                && (source.poolIds().size() == 1 || unit.row().holder().equals(Identity.of(subscriber.id())));
    }

    public boolean isHealthCheck() {
        return new UnstartedLogins(request).isHealthCheck();
    }

    /** A line whose lease this node cannot see yet must retry, or it would go on without its address. */
    public boolean permitsPartialLogin(Problem failure) {
        return !failure.equals(LineLeaseService.REPLICA_BEHIND);
    }

    /**
     * Returns the line's lease if another pool of the group has a lease of the same identity, as after a report has reallocated
     * an address. The group would lead the login to only one of them. A re-authentication must avoid any such lease, and
     * a redial that of another line or a disputed one. The one-line policy refuses no line that has a lease, so it needs no
     * decision of the group.
     */
    public @Nullable StoredUnit leaseWithSharedIdentity(LeaseSource source) {
        for (StoredUnit own : leasesOfLineInGroup(source)) {
            if (!isDisputed(own)) {
                Identity holder = own.row().holder();
                List<StoredUnit> sharing = filter(
                        in(source, subscriber.leases()),
                        unit -> unit.row().holder().equals(holder));
                boolean bypassesGroup = reauthenticates(own)
                        ? sharing.size() > 1
                        : any(sharing, unit -> is(LineRule::isOtherLine, unit) || isDisputed(unit));
                return bypassesGroup ? own : null;
            }
        }
        return null;
    }

    /** Returns the line's leases, the latest first, if the login asks a pool group for any address. */
    public List<StoredUnit> leasesOfLineInGroup(LeaseSource source) {
        return source.requested() != null || source.poolIds().size() == 1
                ? List.of()
                : filter(latestFirst(in(source, subscriber.leases())), unit -> is(LineRule::isSameLine, unit));
    }

    private boolean isDisputed(StoredUnit unit) {
        return rules.mustEvade(Objects.requireNonNull(unit.lineLease()), liveness(unit));
    }

    private boolean reauthenticates(StoredUnit unit) {
        return rules.reauthenticates(Objects.requireNonNull(unit.lineLease()), match(unit));
    }

    /** Returns the identities to try, the most likely first. The leader rejects one that does not fit. */
    public List<Identity> identities(LeaseSource source) {
        List<StoredUnit> units = in(source, subscriber.units());
        List<Identity> lapsed = holdersOfLapsedLeases(source, units);
        // In a group, the plain identity leads the one-line policy to the other line's pool.
        Set<Identity> ordered = new IdentityOrder(subscriber.id(), identity, newAttempt(1, false), this::is)
                .of(
                        source,
                        latestFirst(units),
                        lapsed,
                        rejectsSecondLine
                                && source.poolIds().size() > 1
                                && (lapsed.isEmpty() || mayHavePlainLease(units)));
        // Lines without a stable attribute all derive one IAID. A retransmission finds its lease by the login number.
        if (login != 0) {
            ordered.add(identityFrom(login));
        }
        ordered.add(identityFrom(request.attempt));
        if (source.requested() == null && !rejectsSecondLine) {
            // Each wrong identity costs a log entry, so those of other lines go last.
            for (StoredUnit unit : units) {
                if (is(LineRule::isOtherLine, unit) && ordered.remove(unit.row().holder())) {
                    ordered.add(unit.row().holder());
                }
            }
        }
        for (StoredUnit unit : units) {
            AllocationRow lease = unit.lineLease();
            if (lease != null
                    && !ordered.contains(lease.holder())
                    && rules.isOwnWhileSuspended(lease, isNameShared, liveness(unit))) {
                ordered.add(lease.holder());
            }
        }
        return new ArrayList<>(ordered);
    }

    /** True if the leader knows a lease of the line under an identity that this plan lacks. */
    public boolean retriesAfterCatchUp(Problem failure) {
        return failure.equals(LineLeaseService.REPLICA_BEHIND);
    }

    /** Adds the name's other holders, because a leader sees fewer of its leases and may take one for the line's. */
    public List<Identity> allIdentities(LeaseSource source) {
        Set<Identity> all = new LinkedHashSet<>(identities(source));
        in(source, subscriber.leases()).forEach(unit -> all.add(unit.row().holder()));
        return List.copyOf(all);
    }

    /** Without such a lease, a line returns to its own lapsed one, because a full group has no other address for it. */
    private boolean mayHavePlainLease(List<StoredUnit> units) {
        return any(
                units, unit -> unit.lineLease() != null && unit.row().holder().equals(Identity.of(subscriber.id())));
    }

    /**
     * Returns the pools whose replica must catch up before the plan is made again. They have a lease of the login's circuit with
     * another remote id, and the replica may lack the redial whose session id proves the line. Or they contain the address that
     * a renewal names. Or they form a group in which the user name has a lease.
     */
    public List<String> poolsToAwait() {
        return Stream.of(
                        filter(subscriber.leases(), this::hasOnlyOtherRemoteId).stream()
                                .map(unit -> unit.pool().spec().id()),
                        RenewedSession.poolsToAwait(request).stream(),
                        filter(request.policy.sources(), this::hasLeaseInGroup).stream()
                                .flatMap(source -> source.poolIds().stream()))
                .flatMap(poolIds -> poolIds)
                .distinct()
                .toList();
    }

    /**
     * The name's leases decide which identity a login tries first, and no leader sees all pools of a group. If such a lease has
     * ended, a re-authentication could therefore get a new address in one pool although its session has a lease in another.
     */
    private boolean hasLeaseInGroup(LeaseSource source) {
        return source.requested() == null
                && source.poolIds().size() > 1
                && !in(source, subscriber.leases()).isEmpty();
    }

    private boolean hasOnlyOtherRemoteId(StoredUnit unit) {
        AccessLine own = identity.line();
        return !identity.sessionId().isEmpty()
                && any(
                        Objects.requireNonNull(unit.lineLease()).usage().lines(),
                        line -> AccessLine.agree(line.agentCircuit(), own.agentCircuit()))
                && match(unit) == LineRule.OTHER_REMOTE_ID;
    }

    /**
     * Returns the holders of this line's leases whose sessions have all lapsed, the latest first. The line may no longer derive
     * their IAIDs, for example after a move to another BNG.
     */
    private List<Identity> holdersOfLapsedLeases(LeaseSource source, List<StoredUnit> units) {
        if (source.requested() != null) {
            return List.of();
        }
        List<StoredUnit> lapsed = filter(
                units,
                unit -> is(LineRule.UNUSED::equals, unit)
                        && rules.isOwnWhileSuspended(
                                Objects.requireNonNull(unit.lineLease()), isNameShared, liveness(unit)));
        return latestFirst(lapsed).stream().map(unit -> unit.row().holder()).toList();
    }

    private Identity identityFrom(long number) {
        return identity.line().identity(subscriber.id(), identity.bng(), (int) number & Integer.MAX_VALUE);
    }

    /** A line may have leases that earlier doubts have left. The one with the login's session id or address, or else the latest, is in use. */
    private List<StoredUnit> latestFirst(List<StoredUnit> units) {
        List<StoredUnit> sorted = new ArrayList<>(units);
        sorted.sort(Comparator.comparingLong(this::lastUseMillis)
                .thenComparingLong(
                        unit -> unit.row() instanceof AllocationRow lease ? rules.preference(lease.usage()) : 0)
                .reversed());
        return sorted;
    }

    private long lastUseMillis(StoredUnit unit) {
        if (renewed != null && renewed.unit().equals(unit)) {
            return Long.MAX_VALUE;
        }
        AllocationRow lease = unit.lineLease();
        List<AccountingSession> users =
                lease == null ? List.of() : filter(lease.usage().sessions(), AccountingSession::isUser);
        long latest = 0;
        for (AccountingSession session : users) {
            latest = Math.max(latest, rank(session, users));
        }
        return latest;
    }

    private long rank(AccountingSession session, List<AccountingSession> users) {
        long loginAt = session.loginAtMillis();
        boolean isRenewed = renewed != null && renewed.includes(session);
        if (loginAt == 0 || !(identity.isSession(session) || isRenewed)) {
            return session.seenAtMillis();
        }
        boolean isReported = !session.isPending()
                && all(
                        users,
                        other -> other.loginAtMillis() <= loginAt || other.id().equals(session.id()));
        long retransmittedUntil = loginAt + RETRANSMISSION_MILLIS_MAX;
        return SAME_SESSION_RANK
                + (isReported ? retransmittedUntil : Math.min(session.seenAtMillis(), retransmittedUntil));
    }

    /** Returns the request for a lease of the source, addressed to this pool or group. */
    public LineLeaseService.Request ask(LeaseSource source, String poolId) {
        return new LineLeaseService.Request(
                poolId,
                source.ip(),
                identity.mac(),
                identity.attachment(),
                newAttempt(source.leaseSeconds(), takesOver(source)),
                poolOfOwnSuspect(source));
    }

    private @Nullable String poolOfOwnSuspect(LeaseSource source) {
        List<StoredUnit> units = filter(subscriber.units(), unit -> unit.lastLease() != null && isIn(source, unit));
        String poolId = null;
        long latest = -1;
        for (StoredUnit unit : units) {
            if (unit.row() instanceof FormerRow ended
                    && ended.suspicion() != null
                    && ended.endedAtMillis() > latest
                    && rules.matchOf(
                                    ended,
                                    isNameShared || units.size() > 1 || hasLaterHold(source, ended),
                                    liveness(unit))
                            == SuspectMatch.OWN_LINE) {
                poolId = unit.pool().spec().id();
                latest = ended.endedAtMillis();
            }
        }
        return poolId;
    }

    private boolean hasLaterHold(LeaseSource source, FormerRow suspect) {
        return any(in(source, subscriber.units()), unit -> LoginRules.isLaterHold(unit.row(), suspect));
    }

    private boolean takesOver(LeaseSource source) {
        return source.requested() != null && request.policy.takeovers().contains(source);
    }

    /** True if another line uses this static address. */
    public boolean isOnOtherLine(StoredUnit unit) {
        AllocationRow lease = unit.lineLease();
        return lease != null
                && rules.matcher()
                        .match(lease, isNameShared, true, liveness(unit))
                        .isOtherLine();
    }

    /** Returns the user name's lease of the source's static address, or null. */
    public @Nullable StoredUnit staticLease(LeaseSource source) {
        List<StoredUnit> found =
                filter(in(source, subscriber.leases()), unit -> unit.prefix().equals(source.requested()));
        return found.isEmpty() ? null : found.get(0);
    }

    /** Returns the running sessions that must give this lease up to the login. A late duplicate of a listed login replaces none. */
    public List<AccountingSession> replacedSessions(LeaseSource source, StoredUnit unit) {
        AllocationRow lease = Objects.requireNonNull(unit.lineLease());
        List<AccountingSession> sessions = lease.usage().sessions();
        boolean replaces = takesOver(source)
                && liveness(unit).foreignSessions(lease).isEmpty()
                && rules.matcher()
                        .match(lease, isNameShared, true, liveness(unit))
                        .isOtherLine()
                && !any(sessions, session -> identity.isSession(session) || (login != 0 && session.login() == login));
        return replaces ? filter(sessions, session -> session.state() == AccountingSession.State.OPEN) : List.of();
    }

    private LoginAttempt newAttempt(long leaseSeconds, boolean takesOver) {
        return newAttempt(leaseSeconds, takesOver, rejectsSecondLine);
    }

    private LoginAttempt newAttempt(long leaseSeconds, boolean takesOver, boolean rejectsSecondLine) {
        return new LoginAttempt(
                binding,
                identity.bng(),
                identity.sessionId(),
                login,
                request.attempt,
                leaseSeconds,
                rejectsSecondLine,
                SessionRuleLevel.NEWEST,
                takesOver,
                renewed == null ? List.of() : renewed.ids());
    }

    /** Tells why the login has passed over the name's leases in the group's other pools, which no leader may have seen. */
    public void explainOtherPools(LeaseSource source, String grantedPoolId, RuleListener listener) {
        for (StoredUnit unit : in(source, subscriber.leases())) {
            if (!unit.pool().spec().id().equals(grantedPoolId)) {
                listener.decided(match(unit), subscriber.id(), identity.sessionId(), unit.prefix());
            }
        }
    }

    private boolean is(Predicate<LineRule> test, StoredUnit unit) {
        return unit.lineLease() != null && test.test(match(unit));
    }

    private LineRule match(StoredUnit unit) {
        AllocationRow lease = Objects.requireNonNull(unit.lineLease());
        if (isReserved(unit)) {
            // Like the leader, this ignores a second lease of another address family, which an earlier move may have
            // left.
            boolean isShared = subscriber.isCrowded()
                    || any(request.policy.sources(), source -> isIn(source, unit) && hasSeveralLines(source));
            return rules.matcher().match(lease, isShared, true, liveness(unit));
        }
        return rules.matcher().match(lease, isNameShared, lease.type() == AllocType.PERMANENT, liveness(unit));
    }

    /** True if an operator or an import has reserved the address for the user name or for the MAC address of its lease. */
    private boolean isReserved(StoredUnit unit) {
        PoolDirectory.PoolUnit address = new PoolDirectory.PoolUnit(unit.pool().instance(), unit.unit());
        byte[] mac = Objects.requireNonNull(unit.lineLease()).mac();
        return any(
                Claimant.of(Identity.of(subscriber.id()), mac),
                claimant -> request.directory.reservedFor(claimant).contains(address));
    }

    /** True if the lease has the login's MAC address at another BNG, so that it is this line's if that BNG has failed. */
    boolean mayHaveMoved(StoredUnit unit) {
        LineRule rule = isNameShared
                ? LineRule.NO_PROOF
                : rules.matcher().match(Objects.requireNonNull(unit.lineLease()), false, true, liveness(unit));
        return rule == LineRule.MAC_AT_OTHER_BNG || rule == LineRule.MAC_LEFT_SILENT_BNG;
    }

    /** True if the login gets the lease whatever has become of the lease's BNG, because no other address could replace it. */
    boolean followsAtOnce(StoredUnit unit) {
        return Objects.requireNonNull(unit.lineLease()).type() == AllocType.PERMANENT
                || isReserved(unit)
                || any(request.policy.sources(), source -> source.requested() != null && isIn(source, unit));
    }

    private SessionLiveness liveness(StoredUnit unit) {
        // A node knows the BNG rows, but not the limits of the leader.
        ExpiryLimits unlimited = new ExpiryLimits(ExpiryLimits.MILLIS_MAX, 0).at(SessionRuleLevel.NEWEST, false);
        return new SessionLiveness(
                request.nowMillis,
                new ExpiryGuardRow(unlimited),
                bng -> request.directory.bngIn(unit.pool().instance(), bng));
    }

    public static List<StoredUnit> in(LeaseSource source, List<StoredUnit> units) {
        return filter(units, unit -> isIn(source, unit));
    }

    private static boolean isIn(LeaseSource source, StoredUnit unit) {
        return source.poolIds().contains(unit.pool().spec().id());
    }
}
