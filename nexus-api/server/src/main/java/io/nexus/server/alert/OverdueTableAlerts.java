package io.nexus.server.alert;

import io.nexus.api.v1.Alert;
import io.nexus.cluster.common.Remedy;
import io.nexus.server.alert.AlertKind.Severity;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.bng.BngStatus;
import io.nexus.server.service.bng.OverdueTables;
import io.nexus.server.service.bng.OverdueTables.InPool;
import io.nexus.server.service.bng.PoolsWithoutTables;
import io.nexus.server.service.bng.TableSender;
import io.nexus.statemachine.rows.TableFailureRow;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Raises one alert for each RADIUS BNG whose tables have stopped or fail, long before its pools fill with waiting addresses, and one for
 * each BNG whose tables leave out a pool.
 */
final class OverdueTableAlerts {
    private OverdueTableAlerts() {}

    /**
     * A BNG is usually opted in to all pools, so a limited caller learns only of those that have used its own.
     *
     * @param bngs the BNGs that the caller may know of
     * @param mayRead whether the caller may read allocations. The reason for a failure needs that, because it may quote a session table
     */
    static List<Alert> of(CallContext context, List<BngStatus> bngs, boolean mayRead, long nowMillis) {
        Scope scope = context.scope();
        Map<String, TableSender> senders = TableSender.all(context.directory(), nowMillis);
        Stream<Alert> overdue = OverdueTables.find(senders.values(), nowMillis).stream()
                .filter(bng -> scope.isUnlimited()
                        || bng.failure() != null
                        || !bng.stalledPools().isEmpty())
                .map(bng -> bng.pools().isEmpty()
                        ? notOptedIn(bng, mayRead)
                        : alert(bng, bng.failure() != null || mayName(bng.label(), scope, bngs), mayRead));
        Stream<Alert> leftOut = PoolsWithoutTables.find(context.directory(), senders).stream()
                .map(bng -> alert(bng, mayName(bng.label(), scope, bngs)));
        return Stream.concat(overdue, leftOut).toList();
    }

    /** True if the caller could also find the label in its list of BNGs. */
    static boolean mayName(String label, Scope scope, List<BngStatus> bngs) {
        return scope.isUnlimited()
                || bngs.stream()
                        .flatMap(bng -> bng.identities().stream())
                        .anyMatch(identity -> identity.isCalled(label));
    }

    static Alert alert(PoolsWithoutTables bng, boolean mayName) {
        String first = bng.poolIds().get(0);
        String pools = (bng.poolIds().size() == 1 ? "pool " : "pools ") + SyncAlerts.list(bng.poolIds());
        return AlertKind.POOL_WITHOUT_TABLES
                .alert(
                        Severity.WARNING,
                        mayName ? bng.label() : first,
                        (mayName ? "BNG " + bng.label() : "A BNG") + " has sessions in " + pools
                                + ", but sends session tables only for other pools")
                .setAdvice(
                        "Accounting alone decides when those addresses are reused, so a lost or false accounting packet can cause a duplicate."
                                + " Add each pool, or its pool group, to `pools` of the BNG's entry in the timer's file, and check that the"
                                + " entry's command lists those sessions. The next table then ends this alert.")
                .addCommands(Remedy.nexus("pool show").operand(first).text())
                .build();
    }

    private static Alert notOptedIn(OverdueTables bng, boolean mayRead) {
        return AlertKind.BNG_TABLE_OVERDUE
                .alert(
                        Severity.WARNING,
                        bng.label(),
                        "BNG " + bng.label() + " is not opted in, because its session table fails")
                .setAdvice("Until a table is accepted, accounting alone decides when its addresses are reused."
                        + " Correct the BNG's entry in the timer's file, or the timer's access to the BNG."
                        + describeFailure(bng, mayRead))
                .build();
    }

    /** Ends the advice, so that a router's text cannot be mistaken for a part of it. */
    private static String describeFailure(OverdueTables bng, boolean mayRead) {
        TableFailureRow failure = bng.failure();
        return failure == null
                ? ""
                : " The last failure was at " + time(failure.atMillis()) + (mayRead ? ": " + failure.reason() : ".");
    }

    private static Instant time(long millis) {
        return Instant.ofEpochSecond(millis / 1_000);
    }

    static Alert alert(OverdueTables bng, boolean mayName, boolean mayRead) {
        List<InPool> stalled = bng.stalledPools();
        String pool = (stalled.isEmpty() ? bng.pools() : stalled).get(0).id();
        long lastMillis = bng.pools().stream()
                .mapToLong(each -> each.bng().lastBegunMillis())
                .max()
                .orElseThrow();
        Alert.Builder alert = AlertKind.BNG_TABLE_OVERDUE
                .alert(
                        Severity.WARNING,
                        mayName ? bng.label() : pool,
                        (mayName ? "BNG " + bng.label() : "A BNG of pool " + pool) + " has missed three session tables")
                .addCommands(Remedy.nexus("pool show").operand(pool).text());
        String facts = (lastMillis == 0
                        ? "The pools have counted no table yet"
                        : "The last good table was begun at " + time(lastMillis))
                + ". " + effect(stalled);
        if (!mayName) {
            return alert.setAdvice(facts + " Ask the cluster's operator to check the timer that sends the tables.")
                    .build();
        }
        return alert.setAdvice(facts
                        + " Check the timer that sends the tables, with `systemctl status nexus-bng-sync.timer` and"
                        + " `journalctl -u nexus-bng-sync`. If the tables cannot resume, opt the BNG out. Nexus then relies on"
                        + " its accounting alone, and may give out an address that is still in use there."
                        + describeFailure(bng, mayRead))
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
