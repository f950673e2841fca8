package io.nexus.server.service.bng;

import io.nexus.api.v1.TableWait;
import io.nexus.cluster.common.Remedy;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AwaitedTablesRow;
import io.nexus.statemachine.rows.AwaitedTablesRow.Awaited;
import io.nexus.statemachine.rows.AwaitedTablesRow.ReportWait;
import io.nexus.statemachine.rows.OptInRow;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes to the operator why the addresses that a pool has gained are not given out yet: a BNG has listed sessions among
 * them, or lost writes may have allocated them. Reads only memory.
 */
public final class TableWaitStatus {
    private static final int LISTED_MAX = 100;
    private static final int NAMED_MAX = 3;

    private TableWaitStatus() {}

    /** Returns null if no address of the pool waits. A limited caller gets only the names of the BNGs with its own scope. */
    public static @Nullable TableWait of(PoolEntry pool, PoolDirectory pools, Scope scope) {
        AwaitedTablesRow row = pools.awaitedTables(pool.instance());
        if (row.units().isEmpty()) {
            return null;
        }
        List<String> names = row.bngs().stream()
                .filter(each -> scope.isUnlimited() || each.bng().tenant() == scope.tenant())
                .map(each -> each.bng().gateway())
                .distinct()
                .limit(LISTED_MAX)
                .toList();
        long addresses = row.units().stream()
                .mapToLong(range -> range.last() - range.first() + 1)
                .sum();
        ReportWait reports = row.reports();
        String subject = addresses == 1 ? "1 new address waits" : addresses + " new addresses wait";
        return TableWait.newBuilder()
                .setAddresses(addresses)
                .setSinceMs(row.bngs().stream()
                        .mapToLong(Awaited::sinceMillis)
                        .reduce(reports == null ? Long.MAX_VALUE : reports.sinceMillis(), Math::min))
                .addAllBngs(names)
                .setSummary(
                        reports == null
                                ? subject + " for the session table of " + describe(names)
                                        + ", whose sessions may use some of them."
                                : subject + describe(reports, pool, pools, scope))
                .build();
    }

    /** A limited caller may lack the right to list BNGs, so it gets no names. */
    private static String describe(ReportWait wait, PoolEntry pool, PoolDirectory pools, Scope scope) {
        long untilMillis = Math.max(wait.radiusUntilMillis(), wait.apiUntilMillis());
        List<String> awaited = scope.isUnlimited() ? awaitedRadiusBngs(wait, pool.instance(), pools) : List.of();
        String text = " until the pool's BNGs have sent accounting, because lost writes may have allocated them. ";
        if (untilMillis == 0) {
            text += "No BNG has used the pool since. ";
        } else if (untilMillis > pools.nowMillis()) {
            text += "That takes until about " + Instant.ofEpochSecond(untilMillis / 1_000)
                    + ", if the BNGs send accounting. ";
        }
        if (!awaited.isEmpty()) {
            text += "The pool needs further accounting packets from " + describe(awaited) + ". ";
        }
        return text + "If the addresses have never been in use, run `"
                + resumeCommand(pool.spec().id()) + "`.";
    }

    /** Returns the RADIUS BNGs that have yet to send two tables, or Interim-Updates for two intervals, as far as their rows show. */
    private static List<String> awaitedRadiusBngs(ReportWait wait, int instance, PoolDirectory pools) {
        List<OptInRow> optedIn = pools.optedIn(instance);
        Stream<String> withTables = optedIn.stream()
                .filter(row -> row.earlierBegunMillis() <= wait.sinceMillis())
                .map(OptInRow::label);
        Stream<String> withAccounting = pools.bngsIn(instance).stream()
                .filter(row -> !row.bng().isOnApi() && optedIn.stream().noneMatch(each -> each.mayBe(row.bng())))
                .filter(row -> row.heard().lengthAfter(wait.sinceMillis())
                        < 2 * (row.observedMillis() > 0 ? row.observedMillis() : row.requestedMillis()))
                .map(row -> row.bng().name());
        return Stream.concat(withTables, withAccounting).distinct().sorted().toList();
    }

    /** Returns the command with which an operator vouches for the addresses of a pool. */
    public static String resumeCommand(String poolId) {
        return Remedy.nexus("pool resume")
                .operand(poolId)
                .option("--accept-risk")
                .text();
    }

    /** Returns a text such as "BNG bng-1", for the names of a {@link TableWait}. */
    public static String describe(List<String> names) {
        if (names.isEmpty()) {
            return "a BNG with another scope";
        }
        int more = names.size() - NAMED_MAX;
        return (names.size() == 1 ? "BNG " : "BNGs ")
                + String.join(", ", names.subList(0, Math.min(names.size(), NAMED_MAX)))
                + (more > 0 ? " and " + more + " more" : "");
    }

    /** Returns the command with which a pool stops waiting for one BNG, whether it is learning or has gained addresses. */
    public static String waiveCommand(String poolId, String bng) {
        return Remedy.nexus("pool resume")
                .operand(poolId)
                .option("--waive", bng)
                .option("--accept-risk")
                .text();
    }

    public static void register(Meters meters, PoolDirectory pools, InstantSource clock) {
        meters.family(MetricNames.POOL_TABLE_WAIT, samples -> {
            for (PoolEntry pool : pools.all()) {
                TableWait wait = of(pool, pools, Scope.ALL);
                if (wait != null) {
                    samples.add(
                            Math.max(0, clock.millis() - wait.getSinceMs()) / 1e3,
                            "pool",
                            pool.spec().id());
                }
            }
        });
    }
}
