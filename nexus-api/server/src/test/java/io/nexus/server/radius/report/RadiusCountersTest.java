package io.nexus.server.radius.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.nexus.api.v1.RadiusObstacle;
import io.nexus.api.v1.RadiusReport;
import io.nexus.api.v1.RadiusSender;
import io.nexus.cluster.peer.v1.NodeCounters;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.Prefix;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The limits and the accuracy of a node's counters, and their sum over nodes. */
final class RadiusCountersTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private long nowMillis = 1_000_000_000;
    private final RadiusCounters counters = newCounters();

    @Test
    void unknownSources_overflowTheirOwnTable() {
        counters.received("192.0.2.1");
        counters.dropped("192.0.2.1", "overloaded");
        for (int i = 0; i <= BoundedTable.ROWS_MAX; i++) {
            counters.dropped("10.0." + i / 256 + "." + i % 256, "unknown_source");
        }

        NodeCounters read = counters.read(HOUR);
        assertThat(read.getNode().getOverflowedTablesList()).containsExactly("unknown_senders");
        assertThat(read.getSendersCount()).isEqualTo(BoundedTable.ROWS_MAX + 1);
        RadiusSender first = TrafficTotals.senders(List.of(read), Map.of()).get(0);
        assertThat(first.getAddress()).isEqualTo("192.0.2.1");
        assertThat(first.getDrops(0).getCause()).isEqualTo("overloaded");

        nowMillis += HOUR.toMillis() + 1;
        counters.dropped("203.0.113.1", "unknown_source"); // evicts a row from before the period
        assertThat(counters.read(HOUR).getNode().getOverflowedTablesList()).isEmpty();
    }

    @Test
    void floodOfOneOwner_evictsOnlyItsOwnRows() {
        BoundedTable<String, Boolean> table = new BoundedTable<>(() -> true, key -> key.substring(0, 1));
        table.update("a", 1, present -> {});
        for (int i = 0; i < 2 * BoundedTable.ROWS_MAX; i++) {
            table.update("b" + i, 2, present -> {});
        }

        assertThat(table.contains("a")).isTrue();
        assertThat(table.contains("b" + BoundedTable.ROWS_MAX)).isFalse();
        assertThat(table.contains("b" + (BoundedTable.ROWS_MAX + 1))).isTrue();
    }

    @Test
    void count_followsAChangeOfTheRate_andIsZeroOnlyWithoutEvents() {
        EventCounter counter = new EventCounter();
        for (long second = 0; second < 86_400; second++) {
            for (int i = 0; i < (second < 43_200 ? 3 : 1); i++) {
                counter.add(second * 1_000);
            }
        }

        assertThat(counter.since(0)).isEqualTo(4 * 43_200);
        for (long seconds : new long[] {60, 3_600, 20_000}) {
            assertThat(counter.since((86_400 - seconds) * 1_000)).isCloseTo(seconds, withinPercentage(5));
        }
        assertThat(counter.since(86_399_000)).isEqualTo(1);
        assertThat(counter.since(86_399_001)).isZero();
    }

    @Test
    void totals_addUpTheNodes() {
        RadiusCounters other = newCounters();
        counters.reported(new Bng("edge", "", "", "192.0.2.1"), false);
        other.reported(new Bng("edge", "", "", "192.0.2.2"), true);
        for (RadiusCounters node : List.of(counters, other)) {
            node.dropped("192.0.2.1", "malformed");
        }

        List<NodeCounters> nodes = List.of(counters.read(HOUR), other.read(HOUR));
        assertThat(TrafficTotals.bngs(nodes)).singleElement().satisfies(bng -> {
            assertThat(bng.getReports()).isEqualTo(2);
            assertThat(bng.getInterimUpdates()).isEqualTo(1);
            assertThat(bng.getSourcesList()).containsExactly("192.0.2.1", "192.0.2.2");
        });
        assertThat(TrafficTotals.senders(nodes, Map.of()).get(0).getDrops(0).getCount())
                .isEqualTo(2);
    }

    @Test
    void memberWithoutAChannel_isAnObstacle() {
        List<NodeEntry> members =
                List.of(new NodeEntry("a", "n1", "", "", "", ""), new NodeEntry("b", "n2", "", "", "", ""));
        nowMillis += HOUR.toMillis();
        List<NodeCounters> nodes = new CounterCollector(counters, "a", () -> members, id -> null, Runnable::run)
                .collect(HOUR, System.nanoTime())
                .join();
        RadiusReport report = RadiusReport.newBuilder()
                .addAllNodes(nodes.stream().map(NodeCounters::getNode).toList())
                .build();

        assertThat(CutOverCheck.obstacles(
                        report,
                        new CutOverCheck.Leases(List.of(), List.of(), ""),
                        Set.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        nowMillis))
                .map(RadiusObstacle::getMessage)
                .containsExactly(
                        "The counts lack the nodes that did not answer: n2 (no longer a member).",
                        "No accounting arrived in the period.");
    }

    @Test
    void blockAndIndex_identifyAPrefixOfAnyLength() {
        Prefix address = AddressText.parseAddress("a5c3:1234:5678:9abc:def1:2345:6789:abcd")
                .get();
        for (int length = 1; length <= 128; length++) {
            Prefix unit = Prefix.masked(address.family(), address.hi(), address.lo(), length);
            assertThat(AddressBlocks.unit(AddressBlocks.firstUnit(unit), AddressBlocks.index(unit)))
                    .isEqualTo(unit);
        }
    }

    private RadiusCounters newCounters() {
        return new RadiusCounters(
                () -> Instant.ofEpochMilli(nowMillis), () -> TimeUnit.MILLISECONDS.toNanos(nowMillis));
    }
}
