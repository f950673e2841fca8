package io.nexus.cli.system.nemesis;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Checks the guarantee for BNGs that synchronize (docs/concepts/guarantees.md) against the BNGs' own session tables. It reads
 * nothing from the cluster, so a wrong row there cannot excuse a violation. The run reaches none of the guarantee's limits,
 * and the checker therefore has no exemptions.
 */
final class GatewayChecker {
    static final String MOVED = "MOVED";
    static final String DUPLICATE = "is in two live sessions";

    private GatewayChecker() {}

    /** Returns the violations. No login may be in progress, because its session could justify an order. */
    static List<String> check(List<GatewaySession> sessions) {
        List<String> violations = new ArrayList<>(duplicates(sessions));
        violations.addAll(unjustifiedOrders(sessions));
        return violations;
    }

    /** Sessions of one subscriber may share an address, as they do after a redial or a move. */
    private static List<String> duplicates(List<GatewaySession> sessions) {
        List<String> violations = new ArrayList<>();
        Map<String, List<GatewaySession>> liveByAddress = new HashMap<>();
        for (GatewaySession session : sessions.stream()
                .sorted(Comparator.comparingLong(GatewaySession::startedNanos))
                .toList()) {
            List<GatewaySession> live = liveByAddress.computeIfAbsent(session.address(), address -> new ArrayList<>());
            live.removeIf(earlier -> earlier.endedNanos() <= session.startedNanos());
            for (GatewaySession earlier : live) {
                if (!earlier.subscriber().equals(session.subscriber())) {
                    violations.add(session.address() + " " + DUPLICATE + ": " + earlier + " and " + session);
                }
            }
            live.add(session);
        }
        return violations;
    }

    /** No operator releases a lease in the run, and a conflict presupposes a duplicate, so only a move justifies an order. */
    private static List<String> unjustifiedOrders(List<GatewaySession> sessions) {
        Map<String, List<GatewaySession>> bySubscriber =
                sessions.stream().collect(Collectors.groupingBy(GatewaySession::subscriber));
        List<String> violations = new ArrayList<>();
        for (GatewaySession session : sessions) {
            List<GatewaySession> ofSubscriber = bySubscriber.getOrDefault(session.subscriber(), List.of());
            session.orders().forEach((reason, nanos) -> {
                if (!reason.equals(MOVED)
                        || ofSubscriber.stream().noneMatch(other -> replaces(other, session, nanos))) {
                    violations.add("a session was told to end with " + reason + ", without cause: " + session);
                }
            });
        }
        return violations;
    }

    /**
     * True if the subscriber moved from the older session to the newer one before the order. The beginning of the newer login
     * counts, because its gateway can list the session before the BNG has recorded the start.
     */
    private static boolean replaces(GatewaySession newer, GatewaySession older, long orderNanos) {
        return !newer.bng().equals(older.bng())
                && newer.startedNanos() > older.startedNanos()
                && newer.requestedNanos() < orderNanos;
    }
}
