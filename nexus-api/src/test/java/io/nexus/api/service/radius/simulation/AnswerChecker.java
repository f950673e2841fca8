package io.nexus.api.service.radius.simulation;

import io.nexus.api.service.radius.simulation.Violation.Kind;
import io.nexus.statemachine.model.Reason;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Checks that no answer shows an internal error or contradicts the ISP's configuration, whatever the packets leave open. */
final class AnswerChecker implements Observer {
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
                    .report(login.line() + " is asked to report every " + intervalMillis + " ms");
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
        } else if (!answer.isTransient()) {
            unexpected(line, answer.toString());
        }
    }

    private void unexpected(@Nullable AccessLine line, String what) {
        run.finding(Kind.UNEXPECTED_ANSWER, line, null).report(line + " got " + what);
    }
}
