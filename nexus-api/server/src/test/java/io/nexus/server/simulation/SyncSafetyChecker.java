package io.nexus.server.simulation;

import io.nexus.server.simulation.Violation.Kind;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.LearningRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks the guarantee for the sessions of the BNGs that synchronize. Only {@link SyncLimits} can excuse a result. */
final class SyncSafetyChecker implements ApiObserver {
    private final Run run;
    private final SimulatedCluster cluster;
    private final ApiTopology topology;
    private final SyncLimits limits;
    private final ApiSafetyChecker otherBngs;
    private final Map<String, UnitRow> rows;

    /** The sessions that a limit has left without a claim. */
    private final Map<ApiSession, Exemption> exposed = new HashMap<>();

    /** The sessions that were given the address of such a session, or whose subscriber has one. */
    private final Map<ApiSession, Exemption> affected = new HashMap<>();

    /** The pools that the operator has created again, and to which no client is admitted yet. */
    private final Set<String> unadmitted = new HashSet<>();

    /** The sessions without a claim whose address no pool may give out at present. */
    private final Set<ApiSession> awaited = new LinkedHashSet<>();

    private boolean isRepairing;

    /** @param rows the leaders' current rows by address */
    SyncSafetyChecker(
            Run run,
            SimulatedCluster cluster,
            ApiTopology topology,
            SyncLimits limits,
            ApiSafetyChecker otherBngs,
            Map<String, UnitRow> rows) {
        this.run = run;
        this.cluster = cluster;
        this.topology = topology;
        this.limits = limits;
        this.otherBngs = otherBngs;
        this.rows = rows;
    }

    @Override
    public void began(ApiSession session) {
        for (ApiSession earlier : sessions().toList()) {
            boolean isOwn = earlier.subscriber.equals(session.subscriber);
            if (!isOwn && earlier.address.equals(session.address)) {
                affected.put(
                        session,
                        finding(Kind.ADDRESS_ON_TWO_LINES, earlier)
                                .unless(limits.awaitsTableAfterRelease(earlier) ? null : limitOf(earlier))
                                .report(earlier + ", and " + session));
            } else if (isOwn && exposed.containsKey(earlier)) {
                affected.put(session, exposed.get(earlier));
            }
        }
        if (session.bng.synchronizes()) {
            requireClaim(session);
        }
    }

    @Override
    public void refused(ApiSession session, ApiReply reply) {
        if (session.bng.synchronizes() && !session.isStale()) {
            boolean isOrdered = limits.wasReleased(session.subscriber) && hasReason(reply, session, "OPERATOR");
            finding(Kind.RUNNING_SESSION_ENDED, session)
                    .unless(Exemption.OPERATOR_ORDER, isOrdered)
                    .unless(hasReason(reply, session, "CONFLICT") ? limitOf(session) : exposed.get(session))
                    .unless(affected.get(session))
                    .unless(hasReason(reply, session, "CONFLICT") ? otherBngs.ofRunningDuplicate(session) : null)
                    .report(session + " got " + reply);
        }
    }

    private static boolean hasReason(ApiReply reply, ApiSession session, String reason) {
        return reply.sync().getEndList().stream()
                .anyMatch(end -> SyncLoop.names(end, session) && end.getReason().equals(reason));
    }

    @Override
    public void writesLost() {
        isRepairing = true;
    }

    @Override
    public void repaired() {
        isRepairing = false;
        sessions().forEach(this::requireClaim);
    }

    private void checkAwaited() {
        List<ApiSession> due =
                awaited.stream().filter(session -> !session.hasEnded).toList();
        awaited.clear();
        due.forEach(this::requireClaim);
    }

    @Override
    public void createdAgain(String pool) {
        unadmitted.add(pool);
    }

    @Override
    public void admitted(String pool, boolean learns) {
        unadmitted.remove(pool);
    }

    void rowChanged(String address, @Nullable UnitRow row) {
        sessions().filter(session -> session.address.equals(address)).forEach(session -> {
            requireClaim(session);
            if (isOnlyUser(session, row)) {
                exposed.remove(session);
                affected.remove(session);
            }
            if (!session.isStale()
                    && row != null
                    && row.claims()
                            .has(claim -> claim.isAt(session.bng.id) && claim.isHolders(Claim.State.CONTESTED))) {
                run.trace().reached(SyncScenario.LATE_GRANT_AFTER_MOVE);
            }
        });
    }

    /** True if the session has the lease, and no other session or grant has the address. An earlier limit then excuses nothing more. */
    private boolean isOnlyUser(ApiSession session, @Nullable UnitRow row) {
        return row instanceof AllocationRow lease
                && lease.holder().subscriber().equals(session.subscriber.name)
                && lease.claims().all().size() == 1
                && lease.claims()
                        .has(claim -> claim.isAt(session.bng.id)
                                && claim.isHolders(Claim.State.ACTIVE)
                                && claim.isSynchronized())
                && topology.sessions()
                        .filter(other ->
                                other.address.equals(session.address) || other.subscriber.equals(session.subscriber))
                        .allMatch(session::equals);
    }

    /** This finds a fault even if no newcomer happens to take the address. */
    private void requireClaim(ApiSession session) {
        UnitRow row = rows.get(session.address);
        boolean hasClaim = row != null
                && row.claims()
                        .has(claim -> claim.isSynchronized()
                                && session.bngs.stream().anyMatch(bng -> bng.id.equals(claim.gateway())));
        if (hasClaim || exposed.containsKey(session) || isRepairing) {
            return;
        }
        if (isWithheld(session.address)) {
            if (awaited.isEmpty()) {
                run.loop().after(1_000, null, this::checkAwaited);
            }
            awaited.add(session);
        } else {
            exposed.put(
                    session,
                    finding(Kind.LEASE_ENDED_IN_USE, session)
                            .unless(limits.ofUnprotected(session))
                            .report(session + " has no claim"));
        }
    }

    /** A session needs no claim while its address is excluded or outside the pools, or while the pool waits for the tables. */
    private boolean isWithheld(String address) {
        if (!cluster.isAllocatable(address)) {
            return true;
        }
        if (cluster.awaitsTable(address)) {
            run.trace().reached(SyncScenario.GAINED_ADDRESS_IN_USE);
            return true;
        }
        PoolEntry pool = cluster.poolOf(address);
        LearningRow learning = cluster.learning(pool);
        return unadmitted.contains(pool.spec().id())
                || (learning != null && learning.phase().compareTo(LearningRow.Phase.LEARNING) <= 0);
    }

    private @Nullable Exemption limitOf(ApiSession session) {
        return exposed.containsKey(session) ? exposed.get(session) : limits.ofUnprotected(session);
    }

    private Stream<ApiSession> sessions() {
        return topology.sessions().filter(session -> session.bng.synchronizes());
    }

    private Verdict.Finding finding(Kind kind, ApiSession session) {
        return run.finding(kind, session.subscriber, session.address);
    }
}
