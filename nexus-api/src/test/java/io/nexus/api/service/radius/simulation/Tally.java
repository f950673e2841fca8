package io.nexus.api.service.radius.simulation;

import io.nexus.api.service.radius.simulation.Violation.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Adds up the results of many runs of one population. Thread-safe. */
final class Tally {
    private final Map<Kind, Integer> counts = new EnumMap<>(Kind.class);
    private final Map<Kind, Integer> affectedRuns = new EnumMap<>(Kind.class);
    private final Map<Exemption, Map<Kind, Integer>> excused = new EnumMap<>(Exemption.class);
    private final Set<Enum<?>> scenarios = new HashSet<>();
    private final NavigableMap<Long, RadiusSimulation.Result> failed = new TreeMap<>();
    private final List<AssertionError> crashes = Collections.synchronizedList(new ArrayList<>());
    private int runs;
    private long logins;

    private Tally() {}

    /** Runs the simulation for each seed. */
    static Tally of(
            LongStream seeds, LongFunction<Setup> setupOfSeed, Function<Setup, RadiusSimulation.Result> simulation) {
        Tally tally = new Tally();
        seeds.mapToObj(setupOfSeed).forEach(setup -> {
            try {
                tally.add(setup, simulation.apply(setup));
            } catch (RuntimeException crash) {
                System.out.println("Failing seed: " + setup.options() + " " + crash);
                tally.crashes.add(new AssertionError(setup.options() + " has crashed", crash));
            }
        });
        return tally;
    }

    private synchronized void add(Setup setup, RadiusSimulation.Result result) {
        runs++;
        logins += result.logins();
        scenarios.addAll(result.scenarios());
        result.counts().forEach((kind, count) -> {
            counts.merge(kind, count, Integer::sum);
            affectedRuns.merge(kind, 1, Integer::sum);
        });
        result.excused()
                .forEach((excuse, count) -> excused.computeIfAbsent(
                                excuse.exemption(), first -> new EnumMap<>(Kind.class))
                        .merge(excuse.kind(), count, Integer::sum));
        if (!result.failures().isEmpty()) {
            failed.put(setup.seed(), result);
            // A long search shows its failures as they occur.
            result.failures()
                    .forEach(failure ->
                            System.out.println("Failing seed: " + setup.options() + " " + failure.headline()));
        }
    }

    /** Returns the violations per 1,000 logins. */
    synchronized double rate(Kind kind) {
        return 1_000.0 * counts.getOrDefault(kind, 0) / logins;
    }

    synchronized Set<Enum<?>> scenarios() {
        return Set.copyOf(scenarios);
    }

    synchronized Set<Exemption> exemptions() {
        return Set.copyOf(excused.keySet());
    }

    void requireNoCrash() {
        if (!crashes.isEmpty()) {
            throw crashes.get(0);
        }
    }

    /** Fails with the failing seeds and the traces of the first. */
    synchronized void requireNoFailure() {
        if (!failed.isEmpty()) {
            RadiusSimulation.Result first = failed.firstEntry().getValue();
            String traces =
                    first.failures().stream().map(Violation::description).collect(Collectors.joining("\n\n"));
            throw new AssertionError("Failing seeds: " + failed.keySet() + "\n" + traces + "\n" + first.setup());
        }
    }

    /** Returns a table of each kind's rate, and one of the results that each exemption has excused. */
    synchronized String summary() {
        StringBuilder text = new StringBuilder(runs + " runs, " + failed.size() + " failed, " + logins + " logins\n");
        text.append(
                String.format(Locale.ROOT, "%-37s %6s %8s %16s\n", "violation", "runs", "results", "per 1,000 logins"));
        for (Kind kind : Kind.values()) {
            text.append(String.format(
                    Locale.ROOT,
                    "%-9s %-27s %6d %8d %16.3f\n",
                    kind.category,
                    kind,
                    affectedRuns.getOrDefault(kind, 0),
                    counts.getOrDefault(kind, 0),
                    rate(kind)));
        }
        text.append(String.format(Locale.ROOT, "%-37s %s\n", "exemption", "excused results"));
        for (Exemption exemption : excused.keySet()) {
            text.append(String.format(
                    Locale.ROOT, "%-9s %-27s %s\n", exemption.category, exemption, excused.get(exemption)));
        }
        return text.toString();
    }
}
