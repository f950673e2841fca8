package io.nexus.server.radius.plan;

import static io.nexus.statemachine.allocator.session.Loops.any;
import static io.nexus.statemachine.allocator.session.Loops.filter;

import io.nexus.crdt.Digest;
import io.nexus.server.radius.session.LeaseSource;
import io.nexus.server.service.bng.FailoverEvidence;
import io.nexus.server.service.read.StoredUnit;
import io.nexus.statemachine.command.FailoverCommand;
import io.nexus.statemachine.model.AccountingSession;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.BngRow;
import io.nexus.statemachine.rows.FailoverSigns;
import io.nexus.statemachine.rows.FormerRow;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a login means for the other BNGs at which its user name and MAC address have leases, by the
 * {@link FailoverEvidence} in the local replicas. Most logins have no such lease, and their plan is empty. Pure.
 */
public final class FailoverPlan {
    private final LoginPlan.Request request;
    private final LoginPlan plan;
    private final List<FailoverCommand> departures = new ArrayList<>();
    private final List<FailoverCommand> marks = new ArrayList<>();
    private final Set<Integer> evidencePools = new TreeSet<>();
    private @Nullable Wait wait;

    /** A lease for which the login waits, and the BNG that may have failed. */
    public record Wait(StoredUnit lease, Bng bng) {}

    public FailoverPlan(LoginPlan.Request request, LoginPlan plan) {
        this.request = request;
        this.plan = plan;
        Map<Bng, List<StoredUnit>> byBng = new LinkedHashMap<>();
        for (LeaseSource source : request.policy().sources()) {
            for (StoredUnit lease :
                    filter(LoginPlan.in(source, request.subscriber().leases()), plan::mayHaveMoved)) {
                otherBngsOf(lease, request)
                        .forEach(bng -> byBng.computeIfAbsent(bng, first -> new ArrayList<>())
                                .add(lease));
            }
        }
        byBng.forEach(this::weigh);
    }

    /** Returns the BNGs, other than the login's, at which the lease has a session or a login. */
    public static Stream<Bng> otherBngsOf(StoredUnit lease, LoginPlan.Request request) {
        return usersOf(lease).stream()
                .filter(session -> !session.isAt(request.identity().bng()))
                .map(AccountingSession::bng)
                .distinct();
    }

    private void weigh(Bng bng, List<StoredUnit> leases) {
        FailoverEvidence evidence = FailoverEvidence.of(List.of(bng), request.directory(), request.nowMillis());
        boolean hasFailed = evidence.hasFailed();
        boolean isDeparture = !hasFailed && !any(leases, this::hasHadSecondDevice);
        for (StoredUnit lease : leases) {
            int instance = lease.pool().instance();
            BngRow row = request.directory().bngIn(instance, bng);
            if (row == null || row.isSilent(request.nowMillis())) {
                continue; // the leases at a silent BNG follow their MAC addresses without further evidence
            }
            evidencePools.addAll(evidence.poolInstances());
            FailoverSigns signs = row.failover();
            if (isDeparture
                    && !signs.withDeparture(nameHash(), request.nowMillis()).equals(signs)) {
                departures.add(new FailoverCommand.NoteDeparture(instance, bng, nameHash()));
            }
            if (hasFailed != signs.hasFailed()) {
                marks.add(
                        hasFailed
                                ? new FailoverCommand.MarkFailed(instance, bng, evidence.heardAtMillis())
                                : new FailoverCommand.MarkWorking(instance, bng));
            }
            if (isDeparture && evidence.isUndecided() && !plan.followsAtOnce(lease)) {
                wait = new Wait(lease, bng);
            }
        }
    }

    private long nameHash() {
        return Digest.of(request.subscriber().id().getBytes(StandardCharsets.UTF_8), new byte[0])
                .hi();
    }

    /**
     * True if the user name has had a session at the login's BNG, or another address, beside this lease. The login may then come
     * from a second device that returns, and many of those return together when their BNG has restarted. It may also
     * authenticate a running session again, which must not wait.
     */
    private boolean hasHadSecondDevice(StoredUnit lease) {
        long loginAtMillis = usersOf(lease).stream()
                .mapToLong(AccountingSession::loginAtMillis)
                .max()
                .orElse(0);
        return any(
                request.subscriber().units(),
                unit -> any(
                                usersOf(unit),
                                session -> session.isAt(request.identity().bng()))
                        || (unit.row() instanceof FormerRow former
                                && former.isHeldOrQuarantined(request.nowMillis())
                                && former.endedAtMillis() > loginAtMillis
                                && !former.holder().equals(lease.row().holder())));
    }

    private static List<AccountingSession> usersOf(StoredUnit unit) {
        AllocationRow lease = unit.lastLease();
        return lease == null ? List.of() : filter(lease.usage().sessions(), AccountingSession::isUser);
    }

    /** Returns the commands that add this login to the evidence. */
    public List<FailoverCommand> departures() {
        return departures;
    }

    /** Returns the commands that tell the pools of the leases whether their BNG has failed, where they do not know it yet. */
    public List<FailoverCommand> marks() {
        return marks;
    }

    /** Returns null unless the login must wait for the evidence. */
    public @Nullable Wait waitsFor() {
        return wait;
    }

    public boolean isEmpty() {
        return departures.isEmpty() && marks.isEmpty() && wait == null;
    }

    /** Returns one pool of each segment that has evidence about the other BNGs, or leases of the login. */
    public List<String> poolsToAwait() {
        Stream<PoolEntry> ofBngs = evidencePools.stream().map(request.directory()::byInstance);
        Stream<PoolEntry> ofLogin = request.policy().sources().stream()
                .flatMap(source -> source.poolIds().stream())
                .map(request.directory()::byId);
        Map<Integer, String> bySegment = new LinkedHashMap<>();
        Stream.concat(ofBngs, ofLogin)
                .filter(Objects::nonNull)
                .forEach(pool ->
                        bySegment.putIfAbsent(pool.segment(), pool.spec().id()));
        return List.copyOf(bySegment.values());
    }
}
