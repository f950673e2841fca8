package io.nexus.server.simulation;

import io.nexus.server.simulation.Violation.Kind;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks that no answer shows an internal error or contradicts the ISP's configuration, whatever the packets leave open. */
final class AnswerChecker implements Observer {
    private final Map<Object, Long> delayedAtMillis = new HashMap<>();
    private final Map<Bng, List<Long>> gapsAfterDelay = new HashMap<>();
    private final Map<String, Set<Bng>> bngsOfUser = new HashMap<>();
    private final Run run;
    private final SimulatedCluster cluster;

    AnswerChecker(Run run, SimulatedCluster cluster) {
        this.run = run;
        this.cluster = cluster;
    }

    /** No packet of a run is invalid. */
    @Override
    public void answered(Packet packet, Answer answer) {
        if (answer.refusal() == Reason.INVARIANT_BROKEN || answer.refusal() == Reason.INVALID_FIELD) {
            unexpected(packet.line(), answer + " for its " + packet.type());
        } else if (packet.isAccessRequest() && answer.refusal() == null) {
            checkAccept(packet, answer);
        }
    }

    private void checkAccept(Packet login, Answer answer) {
        Map<String, String> addresses = answer.addresses();
        if (addresses.size() == 2) {
            run.trace().reached(Scenario.DUAL_STACK_LOGIN);
        } else if (addresses.size() < run.isp().families()) {
            run.trace().reached(Scenario.PARTIAL_LOGIN);
            if (addresses.isEmpty() || !run.isp().admitsPartially()) {
                unexpected(login.line(), "only " + answer);
            }
        }
        String fixed = login.attributes().get("reply:" + Answer.IPV4);
        if (fixed != null) {
            run.trace().reached(Scenario.STATIC_ADDRESS_LOGIN);
            if (!fixed.equals(addresses.get(Answer.IPV4))) {
                unexpected(login.line(), answer + " instead of its static address");
            }
        }
        if (addresses.values().stream()
                .anyMatch(address -> !address.equals(fixed) && cluster.poolOf(address) == null)) {
            unexpected(login.line(), answer + " from outside the pools");
        }
        long intervalMillis =
                1_000L * Integer.parseInt(answer.attributes().getOrDefault("Acct-Interim-Interval", "60"));
        if (intervalMillis < Math.min(60_000, login.bng().shortestIntervalMillis() * 2 / 3)) {
            run.finding(Kind.SHORT_INTERVAL, login.line(), null)
                    .unless(Exemption.OWN_INTERVAL, login.bng().profile.ownIntervalSeconds() != 0)
                    // Slow clocks hide an outage from the lease clock, which shortens the gap around it.
                    .unless(
                            Exemption.WRONG_CLOCK,
                            run.loop().now()
                                    < cluster.clocks.wrongUntilMillis()
                                            + login.bng().longestIntervalMillis())
                    .unless(
                            Exemption.FAULT,
                            gapsAfterDelay.getOrDefault(login.bng(), List.of()).stream()
                                    .anyMatch(gap -> Math.abs(gap - intervalMillis) <= 2_000))
                    .report(login.line() + " is asked to report every " + intervalMillis + " ms");
        }
    }

    /** A delayed report shortens the gap to its session's next one. */
    @Override
    public void received(Packet packet) {
        if (packet.isAccessRequest()) {
            bngsOfUser
                    .computeIfAbsent(packet.line().user(), user -> new HashSet<>())
                    .add(packet.bng());
        } else if (packet.isInterimUpdate()) {
            Long delayedAt = delayedAtMillis.remove(packet.session());
            if (packet.delayMillis() > 0) {
                delayedAtMillis.put(packet.session(), run.loop().now());
            } else if (delayedAt != null) {
                gapsAfterDelay
                        .computeIfAbsent(packet.bng(), bng -> new ArrayList<>())
                        .add(run.loop().now() - delayedAt);
            }
        }
    }

    @Override
    public void rejected(AccessLine line, Login login, Answer answer) {
        if (answer.refusal() == Reason.POOL_EXHAUSTED) {
            run.trace().reached(Scenario.POOL_EXHAUSTED);
        } else if (answer.refusesAddress() && line.staticAddress() != null) {
            run.trace().reached(Scenario.STATIC_ADDRESS_REFUSED);
        } else if (answer.refusal() == Reason.SUBSCRIBER_LIMIT && run.isp().rejectsSecondLine()) {
            run.trace().reached(Scenario.SECOND_LINE_REJECTED);
        } else if (!answer.isTransient() && !mayAwaitFailover(line, login, answer)) {
            unexpected(line, answer.toString());
        }
    }

    /** A router whose MAC address has a lease at another BNG may have to wait until Nexus knows whether that BNG has failed. */
    private boolean mayAwaitFailover(AccessLine line, Login login, Answer answer) {
        return answer.refusal() == Reason.ADDRESS_TAKEN
                && !login.visible().mac().isEmpty()
                && bngsOfUser.getOrDefault(line.user(), Set.of()).size() > 1;
    }

    private void unexpected(@Nullable AccessLine line, String what) {
        run.finding(Kind.UNEXPECTED_ANSWER, line, null).report(line + " got " + what);
    }
}
