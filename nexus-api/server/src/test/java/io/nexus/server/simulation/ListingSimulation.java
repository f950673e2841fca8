package io.nexus.server.simulation;

import io.nexus.server.simulation.Violation.Category;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One seeded run of the RADIUS simulation in which every BNG is opted in to the reuse rule of docs/concepts/session-tables.md. Nineteen lines
 * share twenty addresses. A {@link ListingTimer} sends each BNG's tables, and {@link ListingSchedule} has the faults.
 *
 * <p>Accounting may be false here, so a lease may end at any time, and the history may be wrong. The run therefore checks only that no
 * two user names share an address ({@link ReuseChecker}), that no answer is invalid, and that the pools recover ({@link ListingRecovery}).
 */
final class ListingSimulation {
    /** How often consecutive seeds lose writes. */
    private static final List<Integer> LOSSES = List.of(0, 1, 0, 2, 1, 1);

    private ListingSimulation() {}

    static Setup setup(long seed, Population population) {
        return new Setup(seed, population, PoolSize.NEARLY_FULL, ListingSimulation::model, Faults::random);
    }

    private static Model model(RandomStream random) {
        Set<Hazard> hazards = new TreeSet<>(List.of(Hazard.values()));
        hazards.remove(Hazard.TWINS_AT_QUIET_BNG); // only the ambiguous population may have two lines of one user name
        hazards.removeIf(hazard -> random.chance(0.7));
        return new Model(

                /* isImpatient= */ random.chance(0.3),
                /* hasDisasters= */ true,
                hazards,
                /* queuesRestarts= */ random.chance(0.3),
                /* hasFailovers= */ false);
    }

    static RadiusSimulation.Result run(Setup setup) {
        Run run = new Run(setup);
        Outages outages = new Outages(run);
        PoolSettings settings = PoolSettings.random(run.setupRandom());
        try (SimulatedCluster cluster = new SimulatedCluster(run, outages)) {
            run.isp().provision(run, cluster, settings);
            Observations seen = Observations.of(run, cluster);
            RadiusServer server = new RadiusServer(run, cluster, outages);
            FalseAccounting accounting = new FalseAccounting(run, cluster, server, seen.tables());
            Topology topology = new Topology(run, new Network(run, accounting::receive));
            List<ListingTimer> timers = topology.bngs.stream()
                    .map(bng -> new ListingTimer(
                            run, cluster, topology.labelOf(bng), new SessionListings(run, bng, seen.tables())))
                    .toList();
            ReuseChecker checker = run.observe(new ReuseChecker(run, cluster, seen.tables(), timers));
            run.observe(new AnswerChecker(run, cluster));

            new ListingSchedule(run, cluster, outages, topology, timers)
                    .run(server, accounting, LOSSES.get(Math.floorMod(setup.seed(), LOSSES.size())));
            new ListingRecovery(run, cluster, seen, topology.lines).check(server);

            Verdict verdict = run.verdict();
            verdict.discard(Category.QUALITY);
            return new RadiusSimulation.Result(
                    Stream.of(List.of(run.model(), run.faults(), run.isp(), settings), topology.bngs, timers)
                            .flatMap(List::stream)
                            .map(Object::toString)
                            .collect(Collectors.joining("\n")),
                    verdict.failures,
                    verdict.counts,
                    verdict.excused,
                    verdict.logins,
                    run.trace().scenarios(),
                    checker.logins(),
                    run.loop().tasks());
        }
    }
}
