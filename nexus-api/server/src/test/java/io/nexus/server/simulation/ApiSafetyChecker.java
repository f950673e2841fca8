package io.nexus.server.simulation;

import io.nexus.server.simulation.Violation.Kind;
import io.nexus.statemachine.model.Claim;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.UnitRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Judges every step by the session tables of the BNGs on the API. {@link ApiLimits} decides on the exemptions.
 * {@link SyncSafetyChecker} judges the harm to the sessions of BNGs that synchronize. */
final class ApiSafetyChecker implements ApiObserver {
    private final Run run;
    private final SimulatedCluster cluster;
    private final ApiTopology topology;
    private final ApiLimits limits;

    /** A newer session of the subscriber, and when it came up on the same address. */
    private record Move(ApiSession newer, long atMillis) {}

    private final Map<ApiSession, Move> displaced = new HashMap<>();

    /** A session of another subscriber that already had the address, and the limit that has excused the duplicate. */
    private record Duplicate(ApiSession earlier, Exemption excuse) {}

    private final Map<ApiSession, Duplicate> duplicates = new HashMap<>();
    private int logins;

    ApiSafetyChecker(Run run, SimulatedCluster cluster, ApiTopology topology, ApiLimits limits) {
        this.run = run;
        this.cluster = cluster;
        this.topology = topology;
        this.limits = limits;
    }

    int logins() {
        return logins;
    }

    /** Returns the limit under which the session got the address of another session that still runs, or null. */
    @Nullable
    Exemption ofRunningDuplicate(ApiSession session) {
        Duplicate duplicate = duplicates.get(session);
        return duplicate == null || duplicate.earlier.hasEnded ? null : duplicate.excuse;
    }

    @Override
    public void began(ApiSession session) {
        logins++;
        for (ApiSession earlier : usersOf(session.address)) {
            if (!earlier.subscriber.equals(session.subscriber)) {
                Exemption excuse = finding(Kind.ADDRESS_ON_TWO_LINES, earlier)
                        .unless(limits.ofDuplicate(earlier, session))
                        .report(earlier + ", and " + session);
                if (excuse != null) {
                    duplicates.put(session, new Duplicate(earlier, excuse));
                }
            } else if (!earlier.equals(session)) {
                displaced.put(earlier, new Move(session, run.loop().now()));
            }
        }
        String permanent = session.subscriber.permanentAddress;
        if (session.address.equals(permanent)) {
            run.trace().reached(Scenario.STATIC_ADDRESS_LOGIN);
        } else if (permanent != null) {
            finding(Kind.PERMANENT_ADDRESS_LOST, session).report(session + " should have " + permanent);
        }
    }

    @Override
    public void renewed(ApiSession session) {
        Move move = displaced.get(session);
        if (move != null && move.atMillis < session.renewedMillis && !move.newer.hasEnded) {
            finding(Kind.DISPLACED_SESSION_RENEWED, session)
                    .unless(limits.ofDisplaced(session, move.newer))
                    .report(session + " has renewed beside " + move.newer);
        }
    }

    @Override
    public void refused(ApiSession session, ApiReply reply) {
        if (session.bng.synchronizes()) {
            return;
        }
        if (!session.isStale()) {
            finding(Kind.RUNNING_SESSION_ENDED, session)
                    .unless(limits.ofRefusal(session, reply))
                    .report(session + " got " + reply);
        } else if (displaced.containsKey(session)) {
            run.trace().reached(ApiScenario.DISPLACED_SESSION_REFUSED);
        }
    }

    /** An address in use must be leased or suspect. This finds a fault even if no newcomer happens to take the address. */
    void rowChanged(String address, @Nullable UnitRow row) {
        if (cluster.isInstalling()) {
            return;
        }
        Message cause = run.loop().message();
        run.trace().logRow(null, () -> "  " + address + " is " + describe(row) + (cause == null ? "" : " by " + cause));
        if (row instanceof AllocationRow) {
            return;
        }
        for (ApiSubscriber subscriber : topology.subscribers) {
            if (address.equals(subscriber.permanentAddress)) {
                run.finding(Kind.PERMANENT_ADDRESS_LOST, subscriber, address)
                        .report(subscriber + " has lost " + address);
            }
        }
        if (row == null || row.suspicion() == null) {
            for (ApiSession session : usersOf(address)) {
                finding(Kind.LEASE_ENDED_IN_USE, session)
                        .unless(limits.ofUnprotected(session))
                        .report(session + " is neither leased nor suspect");
            }
        }
    }

    private static String describe(@Nullable UnitRow row) {
        String state = row instanceof AllocationRow lease
                ? lease.stage() + " for " + row.holder().subscriber() + " g" + lease.generation()
                : Leases.describe(row);
        return row == null
                ? state
                : state + " "
                        + row.claims().all().stream()
                                .map(ApiSafetyChecker::describe)
                                .toList();
    }

    private static String describe(Claim claim) {
        return claim.gateway() + " " + claim.state() + " g" + claim.grant().firstGeneration() + "-"
                + claim.grant().generation()
                + (claim.isSynchronized() ? " sync" : "") + (claim.grant().isRepeat() ? " repeat" : "")
                + (claim.end() == Claim.End.NONE ? "" : " " + claim.end())
                + (claim.otherHolder() == null
                        ? ""
                        : " of " + claim.otherHolder().subscriber());
    }

    private List<ApiSession> usersOf(String address) {
        return topology.sessions()
                .filter(session -> session.address.equals(address) && !session.bng.synchronizes())
                .toList();
    }

    private Verdict.Finding finding(Kind kind, ApiSession session) {
        return run.finding(kind, session.subscriber, session.address);
    }
}
