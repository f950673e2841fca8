package io.nexus.server.service.bng;

import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.server.service.bng.BngStatus.State;
import io.nexus.statemachine.model.Bng;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/** Publishes the latest survey of the BNGs as metrics. */
final class BngMetrics {
    /** The number of BNGs that have series of their own. BNGs with an alert come first. */
    private static final int SERIES_MAX = 200;

    private final Meters meters;
    private final Supplier<List<BngStatus>> survey;
    private final Supplier<List<String>> overdue;

    private BngMetrics(Meters meters, Supplier<List<BngStatus>> survey, Supplier<List<String>> overdue) {
        this.overdue = overdue;
        this.meters = meters;
        this.survey = survey;
    }

    static void register(Meters meters, Supplier<List<BngStatus>> survey, Supplier<List<String>> overdue) {
        new BngMetrics(meters, survey, overdue).registerAll();
    }

    private void registerAll() {
        meters.family(MetricNames.BNGS, samples -> {
            for (State state : State.values()) {
                long count = survey.get().stream()
                        .filter(bng -> bng.state() == state)
                        .count();
                samples.add((double) count, "state", state.name().toLowerCase(Locale.ROOT));
            }
        });
        flag(MetricNames.BNG_SILENT, bng -> bng.state() == State.SILENT);
        flag(MetricNames.BNG_DISPROVED, bng -> bng.evidence().isRecentlyDisproved());
        flag(MetricNames.BNG_DUPLICATE_ID, BngStatus::hasDuplicateId);
        family(MetricNames.BNG_TABLE_OVERDUE, this::overdueTables);
        count(MetricNames.BNG_SILENT_PATHS, bng -> bng.silentPaths().size());
        count(MetricNames.BNG_UNMEASURED, bng -> bng.evidence().unmeasured());
        count(MetricNames.BNG_LEASES, BngStatus::leases);
        count(MetricNames.BNG_KEPT, BngStatus::kept);
        count(MetricNames.BNG_UNPLACED, bng -> bng.sync().table().unplacedServed());
        count(
                MetricNames.BNG_POOLS_WITHOUT_CALLS,
                bng -> bng.api().poolsWithoutCalls().size());
        family(MetricNames.BNG_LAST_REPORT, bng -> bng.reportedAtMillis() / 1e3, Math::min);
    }

    /** An opted-in BNG may have no session, and then is not in the survey. Its series therefore has only its label. */
    private Map<Bng, Double> overdueTables() {
        Map<Bng, Double> values = values(bng -> bng.sync().isTableOverdue() ? 1 : 0, Math::max);
        overdue.get().stream().limit(SERIES_MAX).forEach(label -> values.put(Bng.named(label), 1.0));
        return values;
    }

    private void flag(String name, Predicate<BngStatus> isSet) {
        family(name, bng -> isSet.test(bng) ? 1 : 0, Math::max);
    }

    private void count(String name, ToLongFunction<BngStatus> value) {
        family(name, bng -> (double) value.applyAsLong(bng), Double::sum);
    }

    private void family(String name, ToDoubleFunction<BngStatus> value, BinaryOperator<Double> merge) {
        family(name, () -> values(value, merge));
    }

    /** @param merge combines BNGs with one gateway id, which have equal labels, so that neither hides a fault of the other */
    private Map<Bng, Double> values(ToDoubleFunction<BngStatus> value, BinaryOperator<Double> merge) {
        Map<Bng, Double> values = new LinkedHashMap<>();
        survey.get().stream()
                .sorted(Comparator.comparing(BngMetrics::isHealthy))
                .limit(SERIES_MAX)
                .forEach(bng -> values.merge(bng.identities().get(0), value.applyAsDouble(bng), merge));
        return values;
    }

    private void family(String name, Supplier<Map<Bng, Double>> values) {
        meters.family(name, samples -> {
            values.get()
                    .forEach((identity, merged) -> samples.add(
                            merged,
                            "bng",
                            BngMonitor.escape(identity.name()),
                            "address",
                            BngMonitor.addresses(identity),
                            "source",
                            BngMonitor.escape(identity.source())));
        });
    }

    private static boolean isHealthy(BngStatus bng) {
        return bng.state() == State.REPORTING
                && bng.silentPaths().isEmpty()
                && !bng.hasDuplicateId()
                && !bng.sync().isTableOverdue()
                && bng.sync().table().unplacedServed() == 0
                && bng.api().poolsWithoutCalls().isEmpty()
                && !bng.evidence().isRecentlyDisproved();
    }
}
