package io.nexus.server.alert;

import io.nexus.api.v1.Alert;
import io.nexus.cluster.common.Remedy;
import io.nexus.server.alert.AlertKind.Severity;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.bng.BngStatus;
import io.nexus.server.service.bng.OverdueTables;
import io.nexus.server.service.bng.OverdueTables.InPool;
import io.nexus.statemachine.model.ListingMark;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

/** Raises one alert for each opted-in RADIUS BNG whose tables have stopped, long before its pools fill with waiting addresses. */
final class OverdueTableAlerts {
    private OverdueTableAlerts() {}

    /**
     * A BNG is usually opted in to all pools, so a limited caller learns only of those that have used its own.
     *
     * @param bngs the BNGs that the caller may know of
     */
    static List<Alert> of(CallContext context, List<BngStatus> bngs, long nowMillis) {
        Scope scope = context.scope();
        return OverdueTables.find(context.directory(), nowMillis).stream()
                .filter(bng -> scope.isUnlimited() || !bng.stalledPools().isEmpty())
                .map(bng -> alert(bng, mayName(bng.label(), scope, bngs)))
                .toList();
    }

    /** True if the caller could also find the label in its list of BNGs. */
    static boolean mayName(String label, Scope scope, List<BngStatus> bngs) {
        return scope.isUnlimited()
                || bngs.stream()
                        .flatMap(bng -> bng.identities().stream())
                        .anyMatch(identity -> ListingMark.isCalled(identity, label));
    }

    static Alert alert(OverdueTables bng, boolean mayName) {
        List<InPool> stalled = bng.stalledPools();
        String pool = (stalled.isEmpty() ? bng.pools() : stalled).get(0).id();
        long heardMillis = bng.pools().stream()
                .mapToLong(each -> each.bng().heardMillis())
                .max()
                .orElseThrow();
        Alert.Builder alert = AlertKind.BNG_TABLE_OVERDUE
                .alert(
                        Severity.WARNING,
                        mayName ? bng.label() : pool,
                        (mayName ? "BNG " + bng.label() : "A BNG of pool " + pool) + " has missed three session tables")
                .addCommands(Remedy.nexus("pool show").operand(pool).text());
        String facts =
                "No table has arrived since " + Instant.ofEpochSecond(heardMillis / 1_000) + ". " + effect(stalled);
        if (!mayName) {
            return alert.setAdvice(facts + " Ask the cluster's operator to check the timer that sends the tables.")
                    .build();
        }
        return alert.setAdvice(facts
                        + " Check the timer that sends the tables, with `systemctl status nexus-bng-sync.timer` and"
                        + " `journalctl -u nexus-bng-sync`. If the tables cannot resume, opt the BNG out. Nexus then relies on"
                        + " its accounting alone, and may give out an address that is still in use there.")
                .addCommands(optOutCommand(bng))
                .build();
    }

    private static String effect(List<InPool> stalled) {
        if (stalled.isEmpty()) {
            return "The BNG has not used the pools that miss its tables, but they will stop reusing addresses when it does.";
        }
        String ids = SyncAlerts.list(stalled.stream().map(InPool::id).toList());
        long waiting =
                stalled.stream().mapToLong(pool -> pool.status().waiting()).sum();
        return (stalled.size() == 1 ? "Pool " + ids + " no longer reuses" : "Pools " + ids + " no longer reuse")
                + " addresses, and " + (waiting == 1 ? "1 address is" : waiting + " addresses are") + " waiting.";
    }

    /** Leaves the BNG opted in to the pools that still get its tables. */
    private static String optOutCommand(OverdueTables bng) {
        Remedy optOut = Remedy.nexus("bng opt-out").operand(bng.label());
        if (bng.reachesOtherPools()) {
            optOut.option("--pool", bng.pools().stream().map(InPool::id).collect(Collectors.joining(",")));
        }
        return optOut.text();
    }
}
