package io.nexus.cli.system.nemesis;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.Outcome;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ExplainRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.Pool;
import io.nexus.cli.system.nemesis.SyncingBng.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Checks after the faults that the cluster agrees with the tables of the {@link SyncingBng}s: every running session has its
 * lease, and newcomers can get every other address. A login that got no answer or a lost release may have left a wrong lease,
 * which only a table corrects, so the BNGs send tables until a check passes or its time is up. One thread.
 */
final class GatewayFinalCheck {
    private final Pool pool;
    private final List<SyncingBng> bngs;
    private final NexusClient admin;
    private final TableRequester tables;
    private final Duration limit;

    GatewayFinalCheck(Pool pool, List<SyncingBng> bngs, NexusClient admin, TableRequester tables, Duration limit) {
        this.pool = pool;
        this.bngs = bngs;
        this.admin = admin;
        this.tables = tables;
        this.limit = limit;
    }

    /** Returns the violations, given all running sessions, of which each subscriber has one. */
    List<String> check(List<Session> sessions) {
        List<Session> running = new ArrayList<>(sessions);
        List<String> violations = new ArrayList<>();
        Scene.await(limit, () -> {
            violations.clear();
            running.forEach(session -> checkLease(session).ifPresent(violations::add));
            if (!violations.isEmpty()) {
                bngs.forEach(tables::requestTable);
            }
            return violations.isEmpty();
        });
        // Each BNG must show that its logins work, so the pool needs a free address for each.
        while (running.size() > pool.getSize() - bngs.size()) {
            Session last = running.remove(running.size() - 1);
            last.bng().hangUp(last);
        }
        if (!Scene.await(limit, () -> fillPool(running))) {
            violations.add("after the faults, logins fail although only " + running.size() + " of " + pool.getSize()
                    + " addresses are in use; the others are: " + explainUnused(running));
        }
        // If the full pool grants an address, the history has a duplicate for the checker to find.
        bngs.forEach(bng -> bng.logIn("one-too-many-at-" + bng.id()));
        return violations;
    }

    private Optional<String> checkLease(Session session) {
        Outcome<LookupResponse> answer = Outcome.of(
                        admin.lookupByIp(session.lease().allocation().getIp(), ReadAt.OWNER))
                .join();
        if (answer instanceof Outcome.Success
                && answer.value().getAllocationsList().stream().anyMatch(lease -> belongsTo(lease, session))) {
            return Optional.empty();
        }
        return Optional.of("after the faults, the session on " + session.lease() + " at "
                + session.bng().id() + " lacks its lease; the lookup says " + answer);
    }

    private static boolean belongsTo(Allocation lease, Session session) {
        return lease.getSubscriberId().equals(session.subscriber())
                && lease.getGatewayId().equals(session.bng().id());
    }

    /** The nodes' disks are gone after the run, so the violation has to say what keeps each address from a newcomer. */
    private List<String> explainUnused(List<Session> running) {
        String network = pool.getSpec().getCidr().replace("0/28", "");
        return IntStream.range(0, 16)
                .mapToObj(host -> network + host)
                .filter(ip -> running.stream()
                        .noneMatch(
                                session -> session.lease().allocation().getIp().equals(ip)))
                .map(ip -> Outcome.of(admin.explain(
                                ExplainRequest.newBuilder().setIp(ip).build()))
                        .join())
                .map(answer -> answer.toString().replace('\n', ' '))
                .filter(answer -> !answer.contains("EXCLUDED"))
                .toList();
    }

    /** Logs newcomers in at the BNGs in turn. Returns true once there is a session for every address. */
    private boolean fillPool(List<Session> running) {
        while (running.size() < pool.getSize()) {
            Optional<Session> session = bngs.get(running.size() % bngs.size()).logIn("final-" + running.size());
            if (session.isEmpty()) {
                bngs.forEach(tables::requestTable);
                return false;
            }
            running.add(session.get());
        }
        return true;
    }
}
