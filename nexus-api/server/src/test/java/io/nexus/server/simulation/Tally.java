package io.nexus.server.simulation;

import io.nexus.server.simulation.Violation.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/** Adds up the results of many runs of one population, and keeps the failures that fail the test. Thread-safe. */
final class Tally {
    private static final int SEEDS_SHOWN = 20;

    private final String population;
    private final SeedRange range;
    private final Map<Kind, Integer> counts = new EnumMap<>(Kind.class);
    private final Map<Kind, Integer> affectedRuns = new EnumMap<>(Kind.class);
    private final Map<Exemption, Map<Kind, Integer>> excused = new EnumMap<>(Exemption.class);
    private final Map<LoginCounter.Outcome, Integer> outcomes = new HashMap<>();
    private final Set<Enum<?>> scenarios = new HashSet<>();
    private final NavigableMap<Long, RadiusSimulation.Result> failed = new TreeMap<>();

    /** The seeds of the failures that do not fail the test; see {@link SeedRange}. */
    private final Map<Kind, NavigableSet<Long>> tolerated = new EnumMap<>(Kind.class);

    private final List<AssertionError> crashes = Collections.synchronizedList(new ArrayList<>());
    private int runs;
    private long logins;

    private Tally(String population, SeedRange range) {
        this.population = population;
        this.range = range;
    }

    /** Runs the simulation for each seed. */
    static Tally of(
            String population,
            SeedRange range,
            LongFunction<Setup> setupOfSeed,
            Function<Setup, RadiusSimulation.Result> simulation) {
        return of(population, range, setupOfSeed, simulation, System.out::println);
    }

    /** @param progress gets a line for each failure as it occurs, so that a long search shows its findings early */
    static Tally of(
            String population,
            SeedRange range,
            LongFunction<Setup> setupOfSeed,
            Function<Setup, RadiusSimulation.Result> simulation,
            Consumer<String> progress) {
        Tally tally = new Tally(population, range);
        range.seeds().mapToObj(setupOfSeed).forEach(setup -> {
            try {
                tally.add(setup, simulation.apply(setup), progress);
            } catch (RuntimeException crash) {
                progress.accept("Failing seed: " + population + " " + setup.options() + " " + crash);
                tally.crashes.add(new AssertionError(setup.options() + " has crashed", crash));
            }
        });
        return tally;
    }

    private synchronized void add(Setup setup, RadiusSimulation.Result result, Consumer<String> progress) {
        runs++;
        logins += result.logins();
        result.outcomes().forEach((outcome, count) -> outcomes.merge(outcome, count, Integer::sum));
        scenarios.addAll(result.scenarios());
        result.counts().forEach((kind, count) -> {
            counts.merge(kind, count, Integer::sum);
            affectedRuns.merge(kind, 1, Integer::sum);
        });
        result.excused()
                .forEach((excuse, count) -> excused.computeIfAbsent(
                                excuse.exemption(), first -> new EnumMap<>(Kind.class))
                        .merge(excuse.kind(), count, Integer::sum));
        for (Violation failure : result.failures()) {
            boolean failsTest = range.failsTest(setup.seed(), failure.kind());
            if (failsTest) {
                failed.put(setup.seed(), result);
            } else {
                tolerated
                        .computeIfAbsent(failure.kind(), first -> new TreeSet<>())
                        .add(setup.seed());
            }
            progress.accept((failsTest ? "Failing seed: " : "Counted failure: ") + population + " " + setup.options()
                    + " " + failure.headline());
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

    /** Fails with the first crash, because it has left a run unchecked, or else with the failing seeds and the traces of the first. */
    synchronized void requirePass() {
        if (!crashes.isEmpty()) {
            throw crashes.get(0);
        }
        if (!failed.isEmpty()) {
            RadiusSimulation.Result first = failed.firstEntry().getValue();
            String traces =
                    first.failures().stream().map(Violation::description).collect(Collectors.joining("\n\n"));
            throw new AssertionError("Failing seeds: " + failed.keySet() + "\n" + traces + "\n" + first.setup());
        }
    }

    /** The ceilings describe the fixed seeds, so any other range passes. */
    synchronized void requireWithin(ExemptionCeilings ceilings) {
        if (range.isFixed()) {
            Map<Verdict.Excuse, Integer> totals = new HashMap<>();
            excused.forEach((exemption, kinds) ->
                    kinds.forEach((kind, count) -> totals.put(new Verdict.Excuse(kind, exemption), count)));
            ceilings.require(population, totals);
        }
    }

    /** Returns a line for each kind of failure that does not fail the test. The summary of a release run shows these lines. */
    synchronized List<String> rateLines() {
        if (range.isFixed() || range.isRepeat()) {
            return List.of();
        }
        if (tolerated.isEmpty()) {
            return List.of("Rate: " + population + ", recovery or quality, 0 of " + runs + " runs");
        }
        return tolerated.entrySet().stream()
                .map(entry -> "Rate: " + population + ", " + entry.getKey() + ", "
                        + entry.getValue().size() + " of " + runs + " runs, " + describe(entry.getValue()))
                .toList();
    }

    private static String describe(NavigableSet<Long> seeds) {
        return seeds.stream().limit(SEEDS_SHOWN).map(seed -> "-Dseed=" + seed).collect(Collectors.joining(" "))
                + (seeds.size() > SEEDS_SHOWN ? " and " + (seeds.size() - SEEDS_SHOWN) + " more" : "");
    }

    /** Returns a table of the violations, one of the results that each exemption has excused, and the {@link #rateLines}. */
    synchronized String summary() {
        StringBuilder text = new StringBuilder(population + " from seed " + range.first() + ": " + runs + " runs, "
                + failed.size() + " failed, " + logins + " logins\n");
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
        text.append("Duplicates: " + counts.getOrDefault(Kind.ADDRESS_ON_TWO_LINES, 0) + " without an exemption, "
                + excused.values().stream()
                        .mapToInt(kinds -> kinds.getOrDefault(Kind.ADDRESS_ON_TWO_LINES, 0))
                        .sum()
                + " excused\n");
        if (!outcomes.isEmpty()) {
            text.append("Refused logins: " + refusals(true) + " for user names that return, " + refusals(false)
                    + " for the others\n");
        }
        rateLines().forEach(line -> text.append(line).append('\n'));
        return text.toString();
    }

    private String refusals(boolean isReturning) {
        int refused = outcomes.getOrDefault(new LoginCounter.Outcome(isReturning, true), 0);
        return refused + " of " + (refused + outcomes.getOrDefault(new LoginCounter.Outcome(isReturning, false), 0));
    }
}
