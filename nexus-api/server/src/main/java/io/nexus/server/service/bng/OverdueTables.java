package io.nexus.server.service.bng;

import io.nexus.statemachine.rows.OptInRow;
import io.nexus.statemachine.rows.TableFailureRow;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A RADIUS BNG that has missed three tables, or that is not opted in because its tables fail.
 *
 * @param pools the pools that miss its tables; empty if it is not opted in. Unless it reaches other pools, the list has only some of the
 *     pools that it has never used
 * @param reachesOtherPools further pools get tables under this label on time
 * @param failure the last failure since those pools got a table; null if none was reported
 */
public record OverdueTables(
        String label,
        List<InPool> pools,
        boolean reachesOtherPools,
        @Nullable TableFailureRow failure) {
    /** A pool that misses the tables, and its row of the BNG. */
    public record InPool(OptInStatus status, OptInRow bng) {
        public String id() {
            return status.pool().spec().id();
        }
    }

    /** Returns those of the BNGs whose tables are overdue, in the same order. */
    public static List<OverdueTables> find(Collection<TableSender> senders, long nowMillis) {
        return senders.stream()
                .filter(sender -> sender.optIns().isEmpty() || sender.isOverdue(nowMillis))
                .map(sender -> of(sender, nowMillis))
                .toList();
    }

    private static OverdueTables of(TableSender sender, long nowMillis) {
        boolean reachesOtherPools =
                sender.optIns().stream().anyMatch(each -> !each.row().isOverdue(nowMillis));
        List<InPool> pools = sender.optIns().stream()
                .flatMap(each -> each.overduePools(nowMillis)
                        .limit(reachesOtherPools ? Long.MAX_VALUE : 1)
                        .map(pool -> new InPool(pool, each.row())))
                .toList();
        TableFailureRow failure = sender.failure();
        boolean explains =
                failure != null && pools.stream().allMatch(pool -> pool.bng.heardMillis() <= failure.atMillis());
        return new OverdueTables(sender.label(), pools, reachesOtherPools, explains ? failure : null);
    }

    /** Returns the pools that the BNG has used. Only those stop reusing addresses. */
    public List<InPool> stalledPools() {
        return pools.stream().filter(pool -> pool.bng().usesPool()).toList();
    }
}
