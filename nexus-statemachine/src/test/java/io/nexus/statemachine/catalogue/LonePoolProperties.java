package io.nexus.statemachine.catalogue;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.codec.PlanCodec;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.MembershipState;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.model.Seeded;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Pools with one replica in the catalogue: which segment they are in, and when one is made. */
class LonePoolProperties {
    private final CatalogueFixture catalogue = CatalogueFixture.founded();

    private static ClusterPlan plan(CatalogueFixture catalogue) {
        return PlanCodec.decode(ByteBuffer.wrap(Objects.requireNonNull(catalogue.rows.get(CatalogueKeys.plan()))));
    }

    private static Command create(int number, String... nodes) {
        PoolSpec spec = CatalogueFixture.spec("p" + number, "s", "10." + number / 250 + "." + number % 250 + ".0/24");
        return new Command.CreatePool(spec.withReplicas(1), List.of(nodes));
    }

    private static PoolEntry entry(Outcome outcome) {
        return Objects.requireNonNull(((Accepted) outcome).pool());
    }

    @Test
    void pools_comeAndGo_segmentsStay_andNodesHaveEquallyMany() {
        Seeded.forAll(60, random -> {
            CatalogueFixture cluster = CatalogueFixture.founded();
            Map<Integer, PoolEntry> pools = new HashMap<>();
            for (int number = 0; number < 40; number++) {
                List<List<String>> before = plan(cluster).votersBySegment();
                PoolEntry made = entry(cluster.apply(create(number)));
                pools.put(made.instance(), made);
                ClusterPlan plan = plan(cluster);

                assertThat(plan.isSingleReplica(made.segment())).isTrue();
                assertThat(plan.votersBySegment().subList(0, before.size())).isEqualTo(before);
                assertThat(plan.votersBySegment().get(made.segment())).hasSize(1);
                assertThat(plan.groupCount()).isLessThanOrEqualTo(CatalogueFixture.PLAN.groupCount() + 3);
                if (number < 3) {
                    assertThat(plan.groupCount()).as("one for each node").isEqualTo(before.size() + 1);
                }
                List<Integer> loads = new ArrayList<>();
                for (int segment = CatalogueFixture.PLAN.groupCount(); segment < plan.groupCount(); segment++) {
                    int of = segment;
                    loads.add((int) pools.values().stream()
                            .filter(pool -> pool.segment() == of)
                            .count());
                }
                int mine = loads.get(made.segment() - CatalogueFixture.PLAN.groupCount());
                assertThat(mine).as("it went to who had the fewest").isLessThanOrEqualTo(Collections.min(loads) + 1);
                if (number > 2 && random.nextInt(3) == 0) {
                    int gone = List.copyOf(pools.keySet()).get(random.nextInt(pools.size()));
                    cluster.apply(new Command.RemovePool(gone));
                    pools.remove(gone);
                }
            }
        });
    }

    @Test
    void founder_isOnRecord_andTheSameAgainIsUnchanged() {
        PoolEntry made = entry(catalogue.apply(create(1, "n2")));

        assertThat(made.segment()).isEqualTo(3);
        assertThat(plan(catalogue).votersBySegment().get(3)).containsExactly("n2");
        assertThat(catalogue.rows.get(CatalogueKeys.founder(3))).isEqualTo("n2".getBytes(StandardCharsets.UTF_8));
        assertThat(catalogue.apply(create(1, "n3"))).isEqualTo(Accepted.of(false, made));
        assertThat(entry(catalogue.apply(create(2, "n2"))).segment())
                .as("it is there")
                .isEqualTo(3);
        assertThat(plan(catalogue).version()).isEqualTo(2);
    }

    @Test
    void aNodeThatIsDrainedOrUnknown_getsNone() {
        catalogue.apply(new Command.MarkNode("n2", null, MembershipState.DRAINING));

        assertThat(reason(create(1, "n2"))).isEqualTo(Reason.INVALID_FIELD);
        assertThat(reason(create(1, "n9"))).isEqualTo(Reason.INVALID_FIELD);
        assertThat(entry(catalogue.apply(create(1, "n2", "n3"))).segment()).isEqualTo(3);
        assertThat(plan(catalogue).votersBySegment().get(3)).containsExactly("n3");
    }

    @Test
    void replicas_stayAsTheyAre_andAreComparedWithThoseThatAreThere() {
        PoolEntry made = entry(catalogue.apply(create(1)));
        PoolSpec other = made.spec().withReplicas(0);

        assertThat(reason(new Command.UpdatePool(made.instance(), 0, other))).isEqualTo(Reason.INVALID_FIELD);
        assertThat(((Rejected) catalogue.apply(new Command.CreatePool(other, List.of()))).detail())
                .contains("different settings: replicas");
    }

    /** Nodes that come and go leave segments behind them, which others took over: some day there are enough. */
    @Test
    void segments_areBounded_andThenOnlyNodesThatHaveOneGetPools() {
        for (int made = 0; made < ClusterPlan.LONE_MAX; made++) {
            assertThat(plan(catalogue).groupCount()).isEqualTo(3 + made);
            entry(catalogue.apply(create(made, "n1")));
            int segment = 3 + made;
            catalogue.apply(new Command.BeginMove(plan(catalogue).version(), segment, "n1", "n2"));
            long move = made + 1;
            catalogue.apply(
                    new Command.AdvanceMove(move, io.nexus.statemachine.model.ReplicaMove.Phase.PREPARE, false));
            catalogue.apply(new Command.AdvanceMove(move, io.nexus.statemachine.model.ReplicaMove.Phase.SWITCH, false));
            catalogue.apply(new Command.AdvanceMove(move, io.nexus.statemachine.model.ReplicaMove.Phase.RETIRE, false));
        }

        assertThat(((Rejected) catalogue.apply(create(200, "n1"))).detail()).contains("its limit of 16");
        assertThat(entry(catalogue.apply(create(200))).segment()).isBetween(3, 18);
        assertThat(plan(catalogue).nodes()).extracting(NodeEntry::nodeId).contains("n1", "n2", "n3");
    }

    /** A rebuilt catalogue that has lost a lone segment hears of its pools from the segment itself. */
    @Test
    void rebuiltCatalogue_placesTheSegmentsOfPoolsThatAreAdopted() {
        PoolEntry known = entry(catalogue.apply(create(1)));
        CatalogueFixture rebuilt = CatalogueFixture.founded();
        rebuilt.apply(new Command.BeginIncarnation(new io.nexus.statemachine.model.Incarnation(
                0, 2, 5, io.nexus.crdt.Position.start(0, 1, 9), List.of("n3"), true)));
        PoolEntry beyond = new PoolEntry(CatalogueFixture.spec("far", "s", "10.9.0.0/24"), 9, 99);

        rebuilt.apply(new Command.AdoptPools(List.of(known, beyond), 10));

        assertThat(((Accepted) rebuilt.apply(new Command.FindPool("p1"))).pool())
                .isEqualTo(known);
        assertThat(plan(rebuilt).votersBySegment().get(known.segment())).containsExactly("n3");
        assertThat(rebuilt.apply(new Command.FindPool("far"))).isInstanceOf(Rejected.class);
    }

    private Reason reason(Command command) {
        return ((Rejected) catalogue.apply(command)).reason();
    }
}
