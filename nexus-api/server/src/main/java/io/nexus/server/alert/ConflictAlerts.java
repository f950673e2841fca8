package io.nexus.server.alert;

import io.nexus.api.v1.Alert;
import io.nexus.api.v1.RadiusConflict;
import io.nexus.api.v1.RadiusConflictParty;
import io.nexus.cluster.common.Remedy;
import io.nexus.server.alert.AlertKind.Severity;
import io.nexus.server.radius.report.CurrentConflicts.Conflict;
import io.nexus.server.service.access.Scope;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Describes the current address conflicts. One whose holder has not reported since it began is only a warning, because
 * the holder's Stop may have been lost.
 */
final class ConflictAlerts {
    private ConflictAlerts() {}

    /** Names no party to a limited caller, because a session of another tenant may use the caller's address. */
    static List<Alert> byAddress(List<Conflict> conflicts, Scope caller) {
        return conflicts.stream().map(conflict -> alert(conflict, caller)).toList();
    }

    private static Alert alert(Conflict conflict, Scope caller) {
        RadiusConflict report = conflict.report();
        String address = report.getAddress();
        String place = address + " in pool " + report.getPoolId();
        String parties = caller.isUnlimited()
                ? "The holder is " + party(report.getHolder()) + ", and " + party(report.getReporter())
                        + " uses the address too. "
                : "";
        Alert.Builder alert = AlertKind.ADDRESS_CONFLICT
                .alert(
                        conflict.isLasting() ? Severity.CRITICAL : Severity.WARNING,
                        address,
                        (conflict.isLasting() ? "Two sessions use " : "Two sessions may use ") + place)
                .addCommands(about(conflict, Remedy.nexus("explain")).text());
        if (conflict.isRefusedReclaim()) {
            return alert.setAdvice(parties + "Nexus has refused the second session. Check that its BNG has ended it."
                            + " This alert ends 30 minutes after the last refusal.")
                    .build();
        }
        if (!conflict.isLasting()) {
            return alert.setAdvice(
                            parties + "The holder has sent no accounting since then, so its Stop may have been lost.")
                    .build();
        }
        if (!caller.isOwnUser(
                report.getReporter().getSubscriberId(), report.getHolder().getSubscriberId())) {
            return alert.setAdvice(
                            "The second session may belong to another ISP. Ask the cluster's operator to disconnect it.")
                    .build();
        }
        return alert.setAdvice(parties + "Disconnect the second session, and look for a static address on its BNG."
                        + " Without a disconnect_port, end the session on the BNG.")
                .addCommands(disconnect(conflict).text())
                .build();
    }

    /** Two sessions of one subscriber may both hold the lease, and then only the session id tells them apart. */
    private static Remedy disconnect(Conflict conflict) {
        RadiusConflictParty reporter = conflict.report().getReporter();
        boolean isSameSubscriber =
                reporter.getSubscriberId().equals(conflict.report().getHolder().getSubscriberId());
        Remedy disconnect = about(conflict, Remedy.nexus("disconnect"));
        return isSameSubscriber && !reporter.getSessionId().isEmpty()
                ? disconnect.option("--session", reporter.getSessionId())
                : disconnect.option("--in-conflict");
    }

    private static Remedy about(Conflict conflict, Remedy command) {
        String firstAddress = conflict.report().getAddress().split("/", -1)[0];
        return command.operand(firstAddress).space(conflict.pool().spec().space());
    }

    private static String party(RadiusConflictParty party) {
        return party.getSubscriberId() + (party.getBng().isEmpty() ? "" : " at " + party.getBng());
    }

    /** Returns one alert for each pool, which names no address or subscriber. */
    static List<Alert> byPool(List<Conflict> conflicts) {
        Map<String, List<Conflict>> byPool = conflicts.stream()
                .collect(Collectors.groupingBy(
                        conflict -> conflict.report().getPoolId(), TreeMap::new, Collectors.toList()));
        return byPool.entrySet().stream()
                .map(pool -> summary(pool.getKey(), pool.getValue()))
                .toList();
    }

    private static Alert summary(String poolId, List<Conflict> conflicts) {
        int count = conflicts.size();
        return AlertKind.POOL_CONFLICTS
                .alert(
                        conflicts.stream().anyMatch(Conflict::isLasting) ? Severity.CRITICAL : Severity.WARNING,
                        poolId,
                        "Pool " + poolId + " has " + count + (count == 1 ? " address conflict" : " address conflicts"))
                .setAdvice("A credential with the reader role sees the addresses.")
                .addCommands(Remedy.nexus("alerts").text())
                .build();
    }
}
