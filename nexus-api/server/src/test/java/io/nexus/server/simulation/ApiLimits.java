package io.nexus.server.simulation;

import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.FormerRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides whether a limit of docs/reference/known-limits.md excuses a wrong result on the API. Each {@code of} method returns null if none does. */
final class ApiLimits implements ApiObserver {
    /** A subscriber has got an address that was not its own. */
    private record Reuse(String address, String subscriber, long atMillis, boolean isLastResort) {
        boolean isBy(ApiSession session) {
            return subscriber.equals(session.subscriber.name);
        }
    }

    /** An Allocate or Confirm has changed a row. Its retry age dated it to {@code apparentMillis}. */
    private record Grant(ApiChannel.Attempt attempt, long apparentMillis) {}

    private final EventLoop loop;
    private final SimulatedCluster cluster;
    private final ApiTopology topology;
    private final SpareAddresses spare;
    private final Map<String, UnitRow> rows = new HashMap<>();
    private final List<Reuse> reuses = new ArrayList<>();
    private final List<Grant> grants = new ArrayList<>();
    private final UnprovenReleases releases = new UnprovenReleases();

    /** The sessions on a standby whose subscriber has dialled at the BNG that Nexus still takes for theirs. */
    private final Set<ApiSession> mistaken = new HashSet<>();

    /** The sessions that the restored rows do not show. */
    private final Set<ApiSession> withLostGrant = new HashSet<>();

    /** Those of them that have not renewed since. */
    private final Set<ApiSession> forgotten = new HashSet<>();

    /** The sessions that a full pool gave an address in use, with the limit that permitted it. A restore, or a reclaim after a release, may return that address to its earlier user. */
    private final Map<ApiSession, Exemption> doubled = new HashMap<>();

    /** For the earlier user of such an address, the session that the full pool gave it to. */
    private final Map<ApiSession, ApiSession> doubledBy = new HashMap<>();

    /** When a standby's renewal last counted as a call of each BNG. */
    private final Map<String, Long> renewedByStandbyMillis = new HashMap<>();

    /** The BNGs whose calls have changed a row since the lost writes. */
    private final Set<String> heardSinceLoss = new HashSet<>();

    /** The forgotten sessions whose address was reused after their deadline, when their BNG had called but had no lease left in the pool. */
    private final Set<ApiSession> noLongerAwaited = new HashSet<>();

    private Map<String, UnitRow> backup = Map.of();
    private boolean hasEndedWait;
    private long lostMillis;

    ApiLimits(Run run, SimulatedCluster cluster, ApiTopology topology, SpareAddresses spare) {
        this.loop = run.loop();
        this.cluster = cluster;
        this.topology = topology;
        this.spare = spare;
    }

    /** Must hear of a change before {@link SpareAddresses} does. */
    void rowChanged(String address, @Nullable UnitRow row) {
        UnitRow before = row == null ? rows.remove(address) : rows.put(address, row);
        if (!(loop.message() instanceof ApiChannel.Attempt attempt)) {
            if (row instanceof AllocationRow && row.holder().subscriber().equals(LostBilling.CUSTOMER)) {
                // Billing names its pool, so a spare address in another pool of the group is of no use to it.
                reuses.add(new Reuse(address, LostBilling.CUSTOMER, loop.now(), wasSuspect(before)));
            }
            return;
        }
        releases.applied(attempt, address, loop.now());
        heardSinceLoss.add(attempt.gateway());
        if (!(row instanceof AllocationRow)) {
            return;
        }
        if (attempt.request().type() == ApiRequest.Type.BEGINS_SESSION) {
            // An Access-Request has no retry age.
            boolean isRadius = topology.bngs.stream()
                    .anyMatch(bng -> bng.id.equals(attempt.gateway()) && bng.protocol == ApiBng.Protocol.RADIUS);
            grants.add(new Grant(attempt, loop.now() - (isRadius ? 0 : attempt.ageMillis())));
        }
        if (!(before instanceof AllocationRow) || !before.holder().equals(row.holder())) {
            forgotten.stream()
                    .filter(session -> session.address.equals(address)
                            && loop.now() >= session.deadlineMillis()
                            && heardSinceLoss.contains(session.bng.id)
                            && !hasLeaseToRenew(rows, session))
                    .forEach(noLongerAwaited::add);
            reuses.add(new Reuse(
                    address,
                    row.holder().subscriber(),
                    loop.now(),
                    wasSuspect(before)
                            && !spare.hasSpareSince(
                                    Answer.attributeOf(address),
                                    attempt.sentMillis() + attempt.ageMillis(),
                                    suspectsAnd(address))));
        }
    }

    private boolean wasSuspect(@Nullable UnitRow before) {
        return before instanceof AllocationRow lease
                ? lease.endedBy(loop.now())
                : before != null && before.suspicion() != null;
    }

    /** An address stays suspect past its time until the leader has judged its claims again, so it is not spare. */
    private Set<String> suspectsAnd(String address) {
        return rows.keySet().stream()
                .filter(each -> each.equals(address) || rows.get(each).suspicion() != null)
                .collect(Collectors.toSet());
    }

    @Override
    public void dialled(ApiSubscriber subscriber, ApiBng bng) {
        topology.sessions()
                .filter(session -> session.subscriber.equals(subscriber)
                        && session.allocation().getGatewayId().equals(bng.id))
                .forEach(mistaken::add);
    }

    @Override
    public void renewed(ApiSession session) {
        forgotten.remove(session);
        if (!session.bng.profile.namesItself() && isOnUnnamedStandby(session)) {
            renewedByStandbyMillis.put(session.allocation().getGatewayId(), loop.now());
        }
    }

    /** The standby renews without its id, or has been cut off since its takeover. */
    private static boolean isOnUnnamedStandby(ApiSession session) {
        return !session.allocation().getGatewayId().equals(session.bng.id);
    }

    @Override
    public void backedUp() {
        backup = Map.copyOf(rows);
    }

    @Override
    public void writesLost() {
        topology.sessions()
                .filter(session -> !(backup.get(session.address) instanceof AllocationRow lease
                        && !lease.stage().isOffer()
                        && lease.generation() == session.allocation().getGeneration()
                        && lease.holder().subscriber().equals(session.subscriber.name)
                        && lease.attachment()
                                .gateway()
                                .equals(session.allocation().getGatewayId())))
                .forEach(withLostGrant::add);
        forgotten.addAll(withLostGrant);
        lostMillis = loop.now();
        heardSinceLoss.clear();
    }

    @Override
    public void waitEnded() {
        hasEndedWait = true;
    }

    @Nullable
    Exemption ofDuplicate(ApiSession earlier, ApiSession later) {
        Exemption reuse = Stream.concat(
                        limitsOf(earlier, reusesOf(earlier).filter(each -> isRadius(earlier) || each.isBy(later))),
                        limitsOf(later, reusesOf(later).filter(each -> each.isBy(earlier))))
                .findFirst()
                .orElse(null);
        if (reuse != null) {
            doubled.put(later, reuse);
            doubledBy.put(earlier, later);
            return reuse;
        }
        return isForgottenAndNotAwaited(earlier) ? Exemption.FORGOTTEN_ADDRESS : ofStandby(earlier);
    }

    @Nullable
    Exemption ofUnprotected(ApiSession session) {
        Exemption reuse = limitsOf(session, reusesOf(session)).findFirst().orElse(null);
        if (isRadius(session) && reuse != null) {
            return reuse;
        }
        return forgotten.contains(session) ? Exemption.FORGOTTEN_ADDRESS : ofStandby(session);
    }

    @Nullable
    Exemption ofRefusal(ApiSession session, ApiReply reply) {
        Exemption reuse = limitsOf(session, reusesOf(session)).findFirst().orElse(null);
        if (reuse != null) {
            return reuse;
        }
        if (doubled.containsKey(session)
                && (forgotten.contains(session)
                        || reusesOf(session).anyMatch(each -> releases.mayHaveHit(session, each.atMillis)))) {
            return doubled.get(session);
        }
        UnitRow row = rows.get(session.address);
        boolean isSettled = row == null || (row instanceof FormerRow && row.suspicion() == null);
        ApiSession later = doubledBy.get(session);
        if (later != null
                && !(later.hasEnded && isSettled)
                && withLostGrant.contains(later)
                && reusesOf(session).anyMatch(each -> each.isBy(later))) {
            return doubled.get(later);
        }
        if (isForgottenAndNotAwaited(session)
                && (reusesOf(session).findAny().isPresent()
                        || (rows.get(session.address) instanceof AllocationRow lease
                                && !lease.holder().subscriber().equals(session.subscriber.name)))) {
            return Exemption.FORGOTTEN_ADDRESS;
        }
        if (ofStandby(session) != null
                && (isSettled || reusesOf(session).findAny().isPresent())) {
            return Exemption.UNNAMED_STANDBY;
        }
        return isOvertaken(session) || (reply.refusal() == Reason.GENERATION_CHANGED && isReplacedAfterRelease(session))
                ? Exemption.LATE_REQUEST
                : null;
    }

    /** True if a late release has ended the lease after lost writes, and an abandoned request has then begun another. */
    private boolean isReplacedAfterRelease(ApiSession session) {
        return lostMillis != 0
                && grants.stream()
                        .anyMatch(grant -> session.subscriber.equals(grant.attempt.line())
                                && grant.attempt.sentMillis() < session.requestedMillis
                                && releases.mayHaveHit(session, grant.apparentMillis + grant.attempt.ageMillis()));
    }

    @Nullable
    Exemption ofDisplaced(ApiSession stale, ApiSession newer) {
        return withLostGrant.contains(newer) || withLostGrant.contains(stale)
                ? Exemption.FORGOTTEN_MOVE
                : isOvertaken(newer) ? Exemption.LATE_REQUEST : ofStandby(stale);
    }

    private @Nullable Exemption ofStandby(ApiSession session) {
        boolean sharesId = isOnUnnamedStandby(session)
                || renewedByStandbyMillis.getOrDefault(session.bng.id, 0L) > session.deadlineMillis();
        boolean isOverdue = sharesId && loop.now() - session.deadlineMillis() >= ApiSimulation.LEASE_SECONDS * 1_000;
        boolean seemsHeard = forgotten.contains(session)
                && renewedByStandbyMillis.getOrDefault(session.bng.id, 0L) > lostMillis
                && loop.now() >= session.deadlineMillis();
        return isOverdue || seemsHeard || mistaken.contains(session) ? Exemption.UNNAMED_STANDBY : null;
    }

    /** Returns the grants of the session's address to others since its last renewal. */
    private Stream<Reuse> reusesOf(ApiSession session) {
        return reuses.stream()
                .filter(reuse -> reuse.address.equals(session.address)
                        && !reuse.subscriber.equals(session.subscriber.name)
                        && reuse.atMillis >= session.renewedMillis);
    }

    /**
     * Returns the limit for each of these reuses that a limit permits. Even a full pool must wait for the session's deadline, unless
     * one of the {@link UnprovenReleases} has hit its claim, or the pool has lost the claim and need not await it.
     */
    private Stream<Exemption> limitsOf(ApiSession session, Stream<Reuse> ofItsAddress) {
        return ofItsAddress
                .filter(Reuse::isLastResort)
                .map(reuse -> limitOf(session, reuse))
                .filter(Objects::nonNull);
    }

    /** A RADIUS session has no deadline, and its silence withholds the address for longer than a run lasts. */
    private @Nullable Exemption limitOf(ApiSession session, Reuse reuse) {
        if (isForgottenAndNotAwaited(session)) {
            return Exemption.FORGOTTEN_ADDRESS;
        }
        return reuse.atMillis >= session.deadlineMillis() && !isRadius(session)
                ? Exemption.KEPT_PAST_DEADLINE
                : releases.limitOf(session, reuse.atMillis);
    }

    /** A RADIUS session has no claim that the next lease of its address could inherit, so one reuse leaves it unprotected from all. */
    private static boolean isRadius(ApiSession session) {
        return session.bng.protocol == ApiBng.Protocol.RADIUS;
    }

    private boolean isOvertaken(ApiSession session) {
        return grants.stream()
                .anyMatch(grant -> session.subscriber.equals(grant.attempt.line())
                        && !grant.attempt.gateway().equals(session.allocation().getGatewayId())
                        && grant.attempt.sentMillis() < session.requestedMillis
                        && session.requestedMillis <= grant.apparentMillis);
    }

    /** A restored pool must await each BNG that has a lease to renew in the backup. Once it has called, it must still have one. */
    private boolean isForgottenAndNotAwaited(ApiSession session) {
        return forgotten.contains(session)
                && (hasEndedWait || !hasLeaseToRenew(backup, session) || noLongerAwaited.contains(session));
    }

    /** True if these rows have an expiring lease of the session's BNG in the session's pool. */
    private boolean hasLeaseToRenew(Map<String, UnitRow> byAddress, ApiSession session) {
        PoolEntry pool = cluster.poolOf(session.address);
        return byAddress.entrySet().stream()
                .anyMatch(entry -> entry.getValue() instanceof AllocationRow lease
                        && !lease.stage().isOffer()
                        && lease.expiresAtMillis() != 0
                        && lease.attachment().gateway().equals(session.bng.id)
                        && cluster.poolOf(entry.getKey()).equals(pool));
    }
}
