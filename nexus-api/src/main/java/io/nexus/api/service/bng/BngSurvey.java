package io.nexus.api.service.bng;

import io.nexus.api.service.bng.BngStatus.InPool;
import io.nexus.api.service.bng.BngStatus.State;
import io.nexus.api.service.directory.PoolDirectory;
import io.nexus.api.service.read.ReadPosition;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.BngRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Groups the {@link BngRow}s of many pools into BNGs, and judges each BNG's state. Rows belong to one BNG if they have the
 * same identity, or if a chain of aliases connects their identities. A shared name or address is not enough, because
 * factory settings repeat both.
 */
public final class BngSurvey {
    private static final int INTERVALS_WITHOUT_INTERIM_UPDATE = 3;

    private final List<Row> rows = new ArrayList<>();
    /** A disjoint-set forest of identities. A root has no entry. */
    private final Map<Bng, Bng> parents = new HashMap<>();

    /** @param asOfMillis the replica has every report up to this time */
    private record Row(PoolEntry pool, BngRow value, long asOfMillis) {}

    private BngSurvey() {}

    /**
     * Returns the BNGs of the pools, ordered by state and then by identity. Time for which a replica is stale does not
     * count as silence, so that a node that is cut off does not take every BNG for silent.
     *
     * @param positions the local replicas by segment
     * @param nowMillis the lease clock
     */
    public static List<BngStatus> of(
            List<PoolEntry> pools, PoolDirectory directory, Map<Integer, ReadPosition> positions, long nowMillis) {
        BngSurvey survey = new BngSurvey();
        for (PoolEntry pool : pools) {
            ReadPosition position = positions.get(pool.segment());
            long asOfMillis = nowMillis - (position == null ? 0 : Math.max(0, position.stalenessMillis()));
            directory.bngsIn(pool.instance()).forEach(row -> survey.add(new Row(pool, row, asOfMillis)));
        }
        return survey.rows.stream()
                .collect(Collectors.groupingBy(row -> survey.root(row.value.bng())))
                .values()
                .stream()
                .map(BngSurvey::status)
                .sorted(Comparator.comparing(BngStatus::state)
                        .thenComparing(bng -> bng.identities().get(0)))
                .toList();
    }

    private void add(Row row) {
        rows.add(row);
        Bng own = root(row.value.bng());
        Bng alias = root(Objects.requireNonNullElse(row.value.alias(), own));
        if (!own.equals(alias)) {
            parents.put(own, alias);
        }
    }

    private Bng root(Bng identity) {
        Bng root = identity;
        for (Bng parent = parents.get(root); parent != null; parent = parents.get(root)) {
            root = parent;
        }
        parents.replace(identity, root);
        return root;
    }

    private static BngStatus status(List<Row> rows) {
        Map<String, InPool> pools = new TreeMap<>();
        for (Row row : rows) {
            BngRow value = row.value;
            pools.merge(
                    row.pool.spec().id(),
                    new InPool(
                            row.pool,
                            value.leases(),
                            value.conflicts(),
                            value.reportedAtMillis(),
                            value.requestedMillis(),
                            value.observedMillis()),
                    InPool::plus);
        }
        List<Bng> identities = rows.stream()
                .flatMap(row -> Stream.concat(Stream.of(row.value.bng()), Stream.ofNullable(row.value.alias())))
                .distinct()
                .sorted(Comparator.comparing((Bng bng) -> bng.name().isEmpty())
                        .thenComparing(bng -> !bng.hasAddress())
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
        return new BngStatus(identities, state(rows), List.copyOf(pools.values()));
    }

    /** A report in any pool counts for all pools, and the pool that expects reports most often decides. */
    private static State state(List<Row> rows) {
        long reportedAt = rows.stream()
                .mapToLong(row -> row.value.reportedAtMillis())
                .max()
                .orElse(0);
        long heardUntil = rows.stream()
                .mapToLong(row -> row.value.heard().untilMillis())
                .max()
                .orElse(0);
        if (rows.stream().anyMatch(row -> withReport(row.value, reportedAt).isSilent(row.asOfMillis))) {
            return State.SILENT;
        }
        return rows.stream()
                        .anyMatch(row -> row.asOfMillis
                                        - (row.value.acceptsRelays()
                                                ? heardUntil
                                                : row.value.heard().untilMillis())
                                > INTERVALS_WITHOUT_INTERIM_UPDATE * row.value.expectedMillis())
                ? State.NO_INTERIM_UPDATES
                : State.REPORTING;
    }

    private static BngRow withReport(BngRow row, long reportedAtMillis) {
        return new BngRow(
                row.bng(),
                row.alias(),
                row.leases(),
                row.conflicts(),
                reportedAtMillis,
                row.requestedMillis(),
                row.observedMillis(),
                row.heard());
    }
}
