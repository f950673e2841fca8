package io.nexus.server.radius.plan;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.server.radius.packet.ClassAttribute;
import io.nexus.server.radius.packet.ReportedAddresses;
import io.nexus.server.radius.packet.Subscriber;
import io.nexus.server.radius.session.RadiusLease;
import io.nexus.server.service.AllocationView;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.server.service.read.StoredUnit;
import io.nexus.statemachine.allocator.session.ReportMatcher;
import io.nexus.statemachine.command.SessionCommand.Report;
import io.nexus.statemachine.model.AccessLine;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.LeaseMatch;
import io.nexus.statemachine.model.LeaseUsage;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.model.SessionReport;
import io.nexus.statemachine.model.SessionReport.Flag;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the pools that get a report in each round of its delivery, and the form in which each gets it. Pure.
 *
 * <p>An <em>anchor</em> is a lease that the report has matched in a pool that it names. It identifies the line and the
 * <em>holder</em>, the user name of the leases, even if the report has another name. Pools are of one <em>kind</em> if the same
 * RADIUS attribute carries their addresses. A report <em>claims</em> a login by taking it for the beginning of its own session.
 */
public final class ReportPlan {
    /** The local replicas may lack the leases and the pools of a session this new. */
    private static final long NEW_SESSION_SECONDS = 60;

    private final Packet packet;
    private final PoolDirectory directory;

    /**
     * The parts of an accounting packet.
     *
     * @param isOwnLogin tests whether the login that the report has matched had the report's session id
     */
    public record Packet(
            SessionReport report,
            Predicate<LeaseMatch> isOwnLogin,
            ReportedAddresses addresses,
            ClassAttribute classAttribute,
            long delaySeconds,
            long sessionSeconds) {}

    public ReportPlan(Packet packet, PoolDirectory directory) {
        this.packet = packet;
        this.directory = directory;
    }

    public SessionReport report() {
        return packet.report;
    }

    // Before the rounds

    /** True if the session may use a pool that this node does not know yet. A Stop too must reach it, or its late Start would win. */
    public boolean isNewSession() {
        return packet.sessionSeconds < NEW_SESSION_SECONDS;
    }

    // Round 1: the pools that the packet names

    /** True if the report needs an anchor or a lookup to find the leases that it does not name. */
    public boolean dependsOnSearch() {
        return !packet.report.is(Flag.STOP) && packet.classAttribute.leases().isEmpty();
    }

    /**
     * Returns the replica's lease as an anchor if it lists the session as open under another user name. For example, "cpe" logs in,
     * and reports as "wholesale" with only its IPv4 address. While that pool has no leader, only the replica leads to the prefix.
     */
    public Optional<LeaseMatch> anchorInReplica(StoredUnit named) {
        AllocationRow lease = named.lineLease();
        LeaseUsage.Binding binding = lease == null ? null : lease.usage().binding();
        if (lease == null || binding == null) {
            return Optional.empty();
        }
        String holder = lease.holder().subscriber();
        ReportMatcher matcher = matcher();
        if (holder.equals(packet.report.subscriber())
                || !matcher.match(lease, ReportMatcher.Reference.NAMED).matches()) {
            return Optional.empty();
        }
        return lease.usage().sessions().stream()
                .filter(session -> session.isReporting() && !session.isDisplaced() && matcher.isSameSession(session))
                .findFirst()
                .map(session -> new LeaseMatch(holder, binding, session.login(), false, true, false));
    }

    // Round 2: the pools that the replica shows; see also ReplicaSearch

    /**
     * True if the replica lacks a lease of a Start's login, and no MAC address or circuit id tells that lease from those
     * of the name's other lines.
     */
    public boolean lacksAmbiguousLease(Subscriber holder, List<LeaseMatch> anchors, Set<String> reachedPoolIds) {
        if (anchors.isEmpty() || !isStart()) {
            return false;
        }
        LeaseMatch anchor = anchors.get(0);
        AccessLine line = anchor.binding().line();
        int unreached = anchor.binding().leases() - anchors.size();
        Predicate<StoredUnit> isUnreached =
                unit -> !reachedPoolIds.contains(unit.pool().spec().id()) && hasLogin(unit.lineLease(), anchor.login());
        return unreached > 0
                && line.mac() == 0
                && line.agentCircuit() == 0
                && packet.isOwnLogin.test(anchor)
                && filter(holder.leases(), isUnreached).size() < unreached;
    }

    /**
     * An anchor shows the session's login, so the login's lease of another kind counts as if a Class attribute named it.
     * The report would otherwise keep the leases of all lines that look the same. A login without a session id does not
     * count, because the session may have claimed an earlier login of its line, which got other leases.
     */
    public List<StoredUnit> leasesOfLogin(Subscriber holder, List<LeaseMatch> anchors) {
        long login = anchors.isEmpty() ? 0 : anchors.get(0).login();
        if (login == 0 || !packet.isOwnLogin.test(anchors.get(0))) {
            return List.of();
        }
        List<StoredUnit> own = filter(holder.leases(), unit -> hasLogin(unit.lineLease(), login));
        return filter(
                own,
                unit -> filter(own, other -> areOfOneKind(unit.pool(), other.pool()))
                                .size()
                        == 1);
    }

    /**
     * Tells the leases of clones apart: lines at different BNGs with the same name, MAC address and port. If the anchor and
     * exactly one lease of another kind are at the reporting BNG, that lease counts as if a Class attribute named it. The
     * report would otherwise look like a standby BNG's, and keep the clone's lease even after a restart of the clone's BNG.
     */
    public List<StoredUnit> leasesAmongClones(Subscriber holder, List<LeaseMatch> anchors) {
        if (anchors.isEmpty() || holder.leases().size() <= 2) {
            return List.of();
        }
        LeaseUsage.Binding anchor = anchors.get(0).binding();
        if (anchor.line().mac() == 0 || !anchor.isAt(packet.report.attachment().gateway())) {
            return List.of();
        }
        List<StoredUnit> alike = filter(
                holder.leases(),
                unit -> !packet.addresses.namesKindOf(unit.pool().spec())
                        && any(usageOf(unit).lines(), line -> !line.isContradictedBy(anchor.line())));
        return filter(alike, unit -> {
            List<StoredUnit> ofKind = filter(alike, other -> areOfOneKind(unit.pool(), other.pool()));
            return ofKind.size() > 1
                    && usageOf(unit).lines().contains(anchor.line())
                    && filter(ofKind, this::isAtReportingBng).equals(List.of(unit));
        });
    }

    private boolean isAtReportingBng(StoredUnit unit) {
        AllocationRow lease = Objects.requireNonNull(unit.lineLease());
        Bng bng = packet.report.bng();
        return bng.hasLabel(lease.attachment().gateway())
                || any(
                        lease.usage().sessions(),
                        session -> session.isAt(bng)
                                && (session.loginAtMillis() != 0
                                        || session.timing().namesAddress()));
    }

    // Round 3: the pools that the leaders show

    /** True if the line may have leases that the replica does not show, given those that the report has reached. */
    public boolean mayHaveUnseenLeases(List<LeaseMatch> found, boolean namesAPool) {
        if (found.isEmpty()) {
            // Only a named pool ends the search. In another, the replica may have shown only the suspect address of an
            // earlier login.
            return !namesAPool
                    && (packet.addresses.entries().isEmpty() || packet.sessionSeconds < NEW_SESSION_SECONDS)
                    && !packet.report.subscriber().isEmpty();
        }
        LeaseMatch anchor = found.get(0);
        boolean isIncomplete = found.size() < anchor.binding().leases();
        return mayBeFirstInOtherPools(anchor)
                ? isIncomplete || mayHaveMatchedALeftover()
                : isIncomplete && packet.report.is(Flag.STOP);
    }

    /** True if a Start without Class names one lease, and the replica shows another of that kind and device. */
    public boolean startsBesideLeftover(Subscriber holder, NamedLeases named) {
        return isStart()
                && dependsOnSearch()
                && any(
                        holder.leases(),
                        unit -> packet.addresses.namesKindOf(unit.pool().spec())
                                && !named.byPool()
                                        .getOrDefault(unit.pool().spec().id(), List.of())
                                        .contains(unit.prefix())
                                && any(usageOf(unit).lines(), packet.report.line()::hasSameDevice));
    }

    /** A repeated Start counts too, because its first attempt may have reached only the anchor's pool. */
    private boolean mayBeFirstInOtherPools(LeaseMatch anchor) {
        return anchor.isFirstReport() || isStart();
    }

    /**
     * A report that names no lease may match one that the line has left behind, while the replica lacks the lease of its
     * login. That login would then look as if it had never started.
     */
    private boolean mayHaveMatchedALeftover() {
        return !packet.report.is(Flag.SERVICE)
                && packet.addresses.entries().isEmpty()
                && packet.classAttribute.leases().isEmpty();
    }

    /** True if the node searches the available segments after a failed lookup, because no address leads a Start to its lease. */
    public boolean searchesAvailableSegments(boolean hasReachedAPool) {
        return !hasReachedAPool && packet.addresses.entries().isEmpty() && isStart();
    }

    /** Returns the report for each pool in which the leaders show a lease of the user name. */
    public Map<String, SessionReport> unseenLeases(SessionReport report, List<AllocationView> leases) {
        Map<String, SessionReport> reportsByPool = new LinkedHashMap<>();
        leases.forEach(view -> reportsByPool.put(view.allocation().poolId(), report));
        return restrictClaims(
                reportsByPool,
                poolId -> report.line().mac() != 0 || report.line().agentCircuit() != 0);
    }

    // Round 4: the pools in which the line has another remote id

    /** True if a session's first report has missed a lease of its line, and a change of the remote id may be the cause. */
    public boolean mayHaveMissedByRemoteId(List<LeaseMatch> found) {
        return !found.isEmpty()
                && mayBeFirstInOtherPools(found.get(0))
                && found.size() < found.get(0).binding().leases()
                && packet.report.line().agentRemote() != 0
                && !packet.report.is(Flag.STOP);
    }

    /**
     * Returns the report for each pool whose lease has another remote id, but shares a login with a lease that lists the
     * session. A re-authentication changes the remote id in one pool after the other, so each report has its lease's line.
     */
    public Map<String, SessionReport> leasesWithOtherRemoteId(Subscriber holder, LeaseMatch anchor) {
        Map<String, SessionReport> reportsByPool = new LinkedHashMap<>();
        AccessLine reported = packet.report.line();
        List<StoredUnit> reached = filter(holder.leases(), this::listsSession);
        for (StoredUnit unit : holder.leases()) {
            LeaseUsage usage = usageOf(unit);
            LeaseUsage.Binding binding = usage.binding();
            if (binding != null
                    && AccessLine.differ(binding.line().agentRemote(), reported.agentRemote())
                    && binding.line().isSameButForRemoteId(reported)
                    && !any(reached, other -> areOfOneKind(unit.pool(), other.pool()))
                    && any(reached, other -> sharesLogin(usage, other))) {
                SessionReport report = packet.report.resolved(anchor.subscriber(), binding.line(), 0, true);
                reportsByPool.put(unit.pool().spec().id(), report.withoutLoginClaim());
            }
        }
        return reportsByPool;
    }

    private static boolean sharesLogin(LeaseUsage usage, StoredUnit other) {
        return any(
                usage.sessions(),
                session ->
                        session.login() != 0 && !session.isDisplaced() && hasLogin(other.lineLease(), session.login()));
    }

    /**
     * Returns the pools in which a session that has matched no lease may use an address under another remote id. The replica
     * supplies them, because the linearizable lookup may fail and finds no suspect address.
     */
    public List<String> poolsOfPossibleLeases(Subscriber reported, List<LeaseMatch> found) {
        if (!found.isEmpty() || packet.report.is(Flag.STOP)) {
            return List.of();
        }
        ReportMatcher matcher = matcher();
        return reported.units().stream()
                .filter(unit -> {
                    AllocationRow lease = unit.lastLease();
                    return lease != null
                            && matcher.mayUseUnderOtherRemoteId(lease)
                            && !packet.addresses.namesKindOf(unit.pool().spec());
                })
                .map(unit -> unit.pool().spec().id())
                .toList();
    }

    // All rounds

    public Report command(PoolEntry pool, SessionReport report, NamedLeases leases) {
        List<Prefix> named = leases.byPool().getOrDefault(pool.spec().id(), List.of());
        return new Report(
                pool.instance(),
                leases.tagsKindOf(pool) ? report.with(Flag.HAS_TAGGED_LEASE) : report,
                named,
                leases.taggedUnit(pool),
                named.isEmpty() && packet.addresses.namesKindOf(pool.spec()),
                isOutdated(pool),
                RadiusLease.seconds(pool.spec()));
    }

    /** Returns the report with the anchor's holder, line and login. Only a session's first report may then claim a login. */
    public SessionReport resolved(LeaseMatch anchor) {
        SessionReport report = packet.report.resolved(
                anchor.subscriber(), anchor.binding().line(), anchor.login(), anchor.isFirstReport());
        return anchor.hasLoginAtBng() ? report.with(Flag.HAS_LOGIN_AT_BNG) : report;
    }

    /**
     * A session has one lease of a kind. If the report fits leases of one kind in several pools, it keeps them all, but
     * claims none of their waiting logins, because its Stop would then free another session's address.
     *
     * @param isOfLine tests whether a MAC address or circuit id singles out the line's lease in a pool
     */
    Map<String, SessionReport> restrictClaims(Map<String, SessionReport> reportsByPool, Predicate<String> isOfLine) {
        reportsByPool.replaceAll(
                (poolId, report) -> isOfLine.test(poolId) || isOnlyOfItsKind(poolId, reportsByPool.keySet())
                        ? report
                        : report.withoutLoginClaim());
        return reportsByPool;
    }

    /** True if the packet was delayed for longer than the pool's lease time. */
    public boolean isOutdated(PoolEntry pool) {
        return packet.delaySeconds > RadiusLease.seconds(pool.spec());
    }

    public boolean listsSession(StoredUnit unit) {
        return any(
                Objects.requireNonNull(unit.lastLease()).usage().sessions(),
                new ReportMatcher(packet.report)::isSameSession);
    }

    /** Returns the matcher that the leader uses at the newest feature level. */
    ReportMatcher matcher() {
        return new ReportMatcher(packet.report);
    }

    private boolean isStart() {
        return !packet.report.is(Flag.STOP)
                && !Objects.requireNonNull(packet.report.timing()).isUpdate();
    }

    /** False if only a report has listed the session in the lease. */
    private static boolean hasLogin(@Nullable AllocationRow lease, long login) {
        return lease != null
                && any(lease.usage().sessions(), session -> session.loginAtMillis() != 0 && session.login() == login);
    }

    boolean isOnlyOfItsKind(String poolId, Set<String> poolIds) {
        return !any(poolIds, other -> !other.equals(poolId) && mayBeOfOneKind(poolId, other));
    }

    private boolean mayBeOfOneKind(String poolId, String otherId) {
        PoolEntry pool = directory.byId(poolId);
        PoolEntry other = directory.byId(otherId);
        return pool == null || other == null || areOfOneKind(pool, other);
    }

    static boolean areOfOneKind(PoolEntry pool, PoolEntry other) {
        return RadiusAttribute.of(pool.spec()) == RadiusAttribute.of(other.spec());
    }

    static LeaseUsage usageOf(StoredUnit lease) {
        return Objects.requireNonNull(lease.lineLease()).usage();
    }
}
