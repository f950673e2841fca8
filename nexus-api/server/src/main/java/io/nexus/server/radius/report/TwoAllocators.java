package io.nexus.server.radius.report;

import io.nexus.cluster.common.Remedy;
import io.nexus.cluster.peer.v1.BngLogins;
import io.nexus.cluster.peer.v1.NodeCounters;
import io.nexus.cluster.peer.v1.PoolDraws;
import io.nexus.server.service.directory.PoolDirectory;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.UnitRow;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.SegmentStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds the pools in which Nexus and the old allocator draw from the same addresses. Only what happened since the pool's last
 * change counts, because that change may have divided the pool. Reads the store.
 */
public final class TwoAllocators {
    /** A BNG that has started no session in a pool for this long no longer draws from it. */
    static final Duration MEMORY = Duration.ofDays(1);

    private static final long RECENT_MILLIS = Duration.ofHours(1).toMillis();

    private final NodeStore store;
    private final Map<String, BngLogins> logins;
    private final long nowMillis;

    /** The old allocator has given a session of the BNG this address, which Nexus may also allocate. */
    public record Overlap(PoolEntry pool, String bng, String address) {}

    private TwoAllocators(NodeStore store, Map<String, BngLogins> logins, long nowMillis) {
        this.store = store;
        this.logins = logins;
        this.nowMillis = nowMillis;
    }

    /** Returns the command that previews a division of the pool between the allocators. */
    public static String shareCommand(PoolEntry pool) {
        return Remedy.nexus("pool share")
                .operand(pool.spec().id())
                .option("--old", "50%")
                .option("--dry-run")
                .text();
    }

    /** Returns at most one overlap for each pool. */
    static List<Overlap> find(List<NodeCounters> nodes, NodeStore store, PoolDirectory directory, long nowMillis) {
        TwoAllocators check = new TwoAllocators(store, TrafficTotals.logins(nodes), nowMillis);
        Map<Integer, List<PoolDraws>> byPool = nodes.stream()
                .flatMap(node -> node.getDrawsList().stream())
                .collect(Collectors.groupingBy(PoolDraws::getInstance));
        return directory.all().stream()
                .flatMap(pool -> check
                        .find(
                                pool,
                                byPool.getOrDefault(pool.instance(), List.of()).stream()
                                        .filter(draws -> draws.getRevision() == pool.revision())
                                        .toList())
                        .stream())
                .toList();
    }

    private Optional<Overlap> find(PoolEntry pool, List<PoolDraws> all) {
        List<PoolDraws> served =
                all.stream().filter(draws -> draws.getLastLoginMs() > 0).toList();
        long firstLogin =
                served.stream().mapToLong(PoolDraws::getFirstLoginMs).min().orElse(Long.MAX_VALUE);
        long lastLogin =
                served.stream().mapToLong(PoolDraws::getLastLoginMs).max().orElse(0);
        boolean isServing = served.stream().anyMatch(draws -> !isShadowed(draws.getBng()));
        Map<String, Long> lastShared =
                all.stream().collect(Collectors.toMap(PoolDraws::getBng, PoolDraws::getSharedMs, Math::max));
        for (PoolDraws draws : all) {
            boolean areBothActive = isServing && isShadowed(draws.getBng());
            for (Map.Entry<Long, Long> start : draws.getCopiedMsByUnitMap().entrySet()) {
                long at = start.getValue();
                // A BNG that fails over between the nodes and the old server uses both allocators in turns.
                boolean isConcurrent =
                        at > firstLogin && nowMillis - at < RECENT_MILLIS && (areBothActive || at < lastLogin);
                // An earlier Start warns before the first conflict, unless the BNG has got an address of the old share
                // since.
                boolean isUndivided = areBothActive && at > lastShared.getOrDefault(draws.getBng(), 0L);
                if ((isConcurrent || isUndivided) && isDynamic(pool, start.getKey())) {
                    return Optional.of(new Overlap(
                            pool,
                            draws.getBng(),
                            RadiusCounters.text(AddressPlan.prefix(pool.spec(), start.getKey()))));
                }
            }
        }
        return Optional.empty();
    }

    private boolean isShadowed(String bng) {
        BngLogins known = logins.getOrDefault(bng, BngLogins.getDefaultInstance());
        return known.getCopiedMs() > known.getDirectMs();
    }

    private boolean isDynamic(PoolEntry pool, long unit) {
        SegmentStore rows = store.segment(pool.segment());
        byte[] row = rows.get(RowKeys.allocation(pool.instance(), unit));
        return rows.get(RowKeys.reservation(pool.instance(), unit)) == null
                && !(row != null
                        && UnitRow.decode(row) instanceof AllocationRow lease
                        && lease.type() == AllocType.PERMANENT)
                && !AddressPlan.of(pool.spec()).isWithheld(unit);
    }
}
