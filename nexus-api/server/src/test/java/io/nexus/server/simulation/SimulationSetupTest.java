package io.nexus.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.server.simulation.Violation.Kind;
import io.nexus.statemachine.rows.UnitRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the properties of the {@link RadiusSimulation} itself on which its results depend. */
class SimulationSetupTest {
    /** The seeds select the extended, the impatient and the disaster model. */
    @ParameterizedTest
    @ValueSource(longs = {14, 8, 2})
    void seed_givesTheSameRunEveryTime(long seed) {
        Setup setup = Setup.of(seed, Population.AMBIGUOUS);

        assertThat(RadiusSimulation.run(setup)).isEqualTo(RadiusSimulation.run(setup));
    }

    @Test
    void otherDrawsOfTheCluster_leaveTheDurationsOfConnections() {
        Map<String, List<Long>> durations = connectionMillisByLine(1);

        assertThat(durations.values().stream().flatMap(List::stream)).hasSizeGreaterThan(20);
        assertThat(connectionMillisByLine(2)).isEqualTo(durations);
    }

    /** Returns how long each connection lasted that its line ended by itself. */
    private static Map<String, List<Long>> connectionMillisByLine(long clusterSeed) {
        Setup setup = new Setup(1, Population.IDENTIFIED, PoolSize.ROOMY, random -> Model.of(), random -> Faults.NONE);
        Run run = new Run(
                setup,
                random -> Isp.random(random, setup),
                part -> RandomStream.of(part.equals("cluster") ? clusterSeed : setup.seed(), part));
        Map<String, List<Long>> durations = new TreeMap<>();
        run.observe(new Observer() {
            @Override
            public void hungUp(Connection connection) {
                AccessLine line = connection.line();
                if (!line.isRetired() && line.doubtSince(run.loop().now()) == null) {
                    durations
                            .computeIfAbsent(line.toString(), first -> new ArrayList<>())
                            .add(run.loop().now() - connection.sinceMillis());
                }
            }
        });
        assertThat(RadiusSimulation.run(run).failures()).isEmpty();
        return durations;
    }

    /** Few runs have a Stop after a missed Start, so this test searches for one. Without its protection, that run fails. */
    @Test
    void failovers_reachAMissedStart() {
        boolean isReached = false;
        for (long seed = 1; seed <= 200 && !isReached; seed++) {
            Run run = new Run(new Setup(
                    seed,
                    Population.ORDINARY,
                    PoolSize.ROOMY,
                    random -> Model.impatient(random).withFailovers(),
                    random -> Faults.NONE));
            List<Lease> stopped = new ArrayList<>();
            run.observe(new Observer() {
                @Override
                public void leaseEnded(Lease lease, UnitRow row) {
                    Packet cause = run.loop().cause();
                    // A Stop that does not name the address leaves it suspect in any case.
                    if (cause != null
                            && cause.isStop()
                            && cause.addresses().containsValue(lease.address)
                            && cause.line().connection() != null) {
                        stopped.add(lease);
                    }
                }
            });
            RadiusSimulation.Result result = RadiusSimulation.run(run);
            assertThat(result.failures()).as("seed %d", seed).isEmpty();
            isReached = !stopped.isEmpty()
                    && result.excused()
                            .containsKey(new Verdict.Excuse(Kind.LEASE_ENDED_IN_USE, Exemption.MISSED_START));
        }
        assertThat(isReached).isTrue();
    }

    @Test
    void nearlyFullPools_haveTwentyAddressesForNineteenLines() {
        for (long seed = 1; seed <= 12; seed++) {
            Run run = new Run(
                    new Setup(seed, Population.ORDINARY, PoolSize.NEARLY_FULL, Model::impatient, Faults::random));
            try (SimulatedCluster cluster = new SimulatedCluster(run, new Outages(run))) {
                run.isp().provision(run, cluster, PoolSettings.random(run.setupRandom()));

                assertThat(cluster.capacities().values()).containsOnly(20L);
                assertThat(new Topology(run, new Network(run, (packet, bng) -> {})).lines)
                        .hasSize(19);
            }
        }
    }

    @Test
    void identifiedPopulation_hasNoExemptionForLookalikes() {
        Run run = new Run(Setup.of(1, Population.IDENTIFIED));

        run.finding(Kind.ADDRESS_ON_TWO_LINES, null, null)
                .unless(Exemption.LOOKALIKE_LINE)
                .report("two lines");

        assertThat(run.verdict().failures).extracting(Violation::kind).containsExactly(Kind.ADDRESS_ON_TWO_LINES);
        assertThat(run.verdict().excused).isEmpty();
    }
}
