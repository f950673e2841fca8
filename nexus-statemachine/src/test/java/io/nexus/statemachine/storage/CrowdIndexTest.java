package io.nexus.statemachine.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.crdt.Position;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.rows.AllocationRowBuilder;
import io.nexus.statemachine.rows.LineKeys;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SubscriberHash;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the search for one line among the many rows of a subscriber, in a store on disk. */
final class CrowdIndexTest {
    /** More than the heap index keeps under one hash. */
    private static final int LINES = 600;

    private static final long HASH = SubscriberHash.of("cpe");

    private RocksNodeStore store;

    @BeforeEach
    void storeLines(@TempDir Path directory) {
        store = RocksNodeStore.open(
                directory, new NexusIndexRule(), new StoreOptions(4 << 20, 2 << 20, 2, null, false));
        for (int segment = 1; segment <= 2; segment++) {
            int instance = segment;
            commit(
                    segment,
                    IntStream.range(0, LINES)
                            .mapToObj(line -> new RowUpdate(RowKeys.allocation(instance, line), null, row(line)))
                            .toList());
        }
    }

    @AfterEach
    void close() {
        store.close();
    }

    private static Identity identity(int line) {
        return new Identity("cpe", new byte[0], line + 1);
    }

    private static byte[] row(int line) {
        return new AllocationRowBuilder(AllocType.PERMANENT, 1, 1, 1, line, identity(line), new byte[0], 1, 1, 0)
                .build()
                .encode();
    }

    private void commit(int segment, List<RowUpdate> updates) {
        Position start = Position.start(segment, 1, 1);
        long seq = store.segment(segment).position() == null ? 1 : 2;
        store.segment(segment).commit(new Position(segment, 1, 1, seq, 1, seq, 0, start.digest(), 0), updates);
    }

    private List<String> find(int line) {
        List<String> found = new ArrayList<>();
        store.holdings(
                HASH,
                new LineKeys().identity(identity(line)).toArray(),
                (segment, key, value) -> found.add(segment + "/" + RowKeys.unit(key)));
        return found;
    }

    @Test
    void firstSearchReadsAllRows_andLaterOnesFollowTheCommits() {
        assertThat(find(7)).hasSize(2 * LINES);
        assertThat(find(7)).containsExactlyInAnyOrder("1/7", "2/7");

        commit(
                1,
                List.of(
                        new RowUpdate(RowKeys.allocation(1, 900), null, row(7)),
                        new RowUpdate(RowKeys.allocation(1, 7), row(7), row(901))));
        commit(2, List.of(new RowUpdate(RowKeys.allocation(2, 7), row(7), null)));

        assertThat(find(7)).containsExactly("1/900");
        assertThat(find(901)).containsExactly("1/7");
    }

    @Test
    void segmentsWriter_stillReadsAllItsRows() {
        List<Integer> instances = new ArrayList<>();
        try (Rows.Holders holders = store.segment(2).holders()) {
            holders.holdings(HASH, (key, value) -> instances.add(RowKeys.instance(key)));
        }

        assertThat(instances).hasSize(LINES).containsOnly(2);
    }
}
