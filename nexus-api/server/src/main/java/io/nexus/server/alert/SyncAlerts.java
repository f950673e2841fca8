package io.nexus.server.alert;

import static io.nexus.server.alert.BngAlerts.warning;

import io.nexus.api.v1.Alert;
import io.nexus.cluster.common.Remedy;
import io.nexus.server.service.bng.BngStatus;
import io.nexus.server.service.bng.TableSummary;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Finds what is wrong with the calls or the session tables of a BNG on the API that is not simply silent. */
final class SyncAlerts {
    private static final int NAMED_MAX = 8;

    private SyncAlerts() {}

    static List<Alert> of(BngStatus bng, String name, String label) {
        List<Alert> alerts = new ArrayList<>();
        if (bng.sync().hasRival()) {
            alerts.add(warning(AlertKind.BNG_DUPLICATE_ID, label, "Two processes call as " + name)
                    .setAdvice("Neither one's table frees an address. Let only the active BNG of a pair call, or give"
                            + " each BNG its own gateway id.")
                    .build());
        }
        if (!bng.api().duplicateIdPools().isEmpty()) {
            alerts.add(twoScopes(bng.api().duplicateIdPools(), name, label));
        }
        for (BngStatus.InPool part : bng.pools()) {
            if (bng.api().poolsWithoutCalls().contains(part.pool().spec().id())) {
                alerts.add(poolWithoutCalls(part, name, label));
            }
        }
        if (bng.sync().table().unplacedServed() > 0) {
            alerts.add(unplaced(bng.sync().table(), name, label));
        }
        if (bng.sync().isTableOverdue()) {
            alerts.add(warning(AlertKind.BNG_TABLE_OVERDUE, label, name + " calls, but completes no session table")
                    .setAdvice("Nexus has been asking for its table since "
                            + time(bng.sync().overdueSinceMillis())
                            + ". Until one is complete, the BNG gets no order to end a session, lost releases are not"
                            + " repaired, and pools may wait for it. If Nexus refuses a page, the node that the BNG"
                            + " calls logs the error as \"Refused a page\". Otherwise, look at the BNG's own log.")
                    .build());
        }
        return alerts;
    }

    private static Alert twoScopes(List<String> pools, String name, String label) {
        String where = (pools.size() == 1 ? "pool " : "pools ") + list(pools);
        return warning(AlertKind.BNG_DUPLICATE_ID, label, "Keys with different scopes act as " + name + " in " + where)
                .setAdvice("Nexus cannot tell whose sessions a table lacks there, so the table may free nothing. Give"
                        + " each BNG its own gateway id, or limit the keys to scopes without a common pool. If one BNG"
                        + " has only changed its key, this ends when its table lists all addresses that the id has in each"
                        + " pool. If sessions have ended meanwhile and no other BNG has this id, let its table free"
                        + " them with `nexus pool resume POOL --waive BNG --accept-risk`, once it uses that pool again."
                        + " If another BNG does have this id, that frees addresses which are in use.")
                .build();
    }

    private static Alert poolWithoutCalls(BngStatus.InPool part, String name, String label) {
        String pool = part.pool().spec().id();
        return warning(
                        AlertKind.BNG_SESSIONS_UNPROTECTED,
                        label,
                        "The calls of " + name + " no longer reach pool " + pool)
                .setAdvice("The BNG keeps " + BngAlerts.holdings(part.leases(), part.kept())
                        + " there. No other subscriber gets these addresses, even after their sessions have ended. If the"
                        + " pool has left the scope of the BNG's key, put it back on its ISP or pool group, and drain it"
                        + " instead. Release the addresses only if those sessions have ended: the release also frees"
                        + " addresses that are in use.")
                .addCommands(Remedy.nexus("release")
                        .option("--bng", label)
                        .option("--pool", pool)
                        .text())
                .build();
    }

    private static Alert unplaced(TableSummary table, String name, String label) {
        long count = table.unplacedServed();
        List<String> ranges = table.unplacedRanges();
        String summary = name + " has " + count + (count == 1 ? " session" : " sessions") + " that no pool has taken";
        return warning(AlertKind.BNG_SESSIONS_UNPROTECTED, label, summary)
                .setAdvice("Nexus has served these addresses, but the BNG's table cannot give them leases. "
                        + (ranges.isEmpty() ? "" : "Its unplaced sessions lie in " + list(ranges) + ". ")
                        + "If a restore has undone the growth or creation of a pool, repeat that change. Otherwise check"
                        + " that the scope of the BNG's key has the pool and the subscriber's realm, and that the pool"
                        + " does not exclude the address, or end the sessions on the BNG. Then request a new table.")
                .addCommands(Remedy.nexus("bng request-table").operand(label).text())
                .build();
    }

    static String list(List<String> items) {
        int more = items.size() - NAMED_MAX;
        return String.join(", ", items.subList(0, Math.min(items.size(), NAMED_MAX)))
                + (more > 0 ? " and " + more + " more" : "");
    }

    private static Instant time(long millis) {
        return Instant.ofEpochSecond(millis / 1_000);
    }
}
