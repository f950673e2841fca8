package io.nexus.server.watch.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cluster.error.ProblemException;
import io.nexus.server.service.TestLog;
import io.nexus.server.service.directory.StorePoolDirectory;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.storage.InMemoryNodeStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

final class AllocationsSubtreeTest {
    private final InMemoryNodeStore store = new InMemoryNodeStore(new NexusIndexRule());
    private final StorePoolDirectory directory = new StorePoolDirectory(store, 2);
    private final TestLog meta = new TestLog(0, store, directory);
    private final TestLog one = new TestLog(1, store, directory);
    private final TestLog two = new TestLog(2, store, directory);
    private final AllocationsSubtree subtree = new AllocationsSubtree(store, directory, 2);

    /** The node has not heard yet that the old pool ended, or that the new one got the place of another. */
    @Test
    void address_isFoundInWhicheverPoolHasIt() {
        PoolEntry old = TestLog.pool("old", "100.64.0.0/24", 1, 1);
        one.open(old);
        one.allocate(old, "anna");
        String address = one.given().prefix().address();
        meta.enter(TestLog.pool("wider", "100.64.0.0/16", 2, 2));

        Subtree.Value found = subtree.get(List.of("by-ip", address));
        assertThat(Objects.requireNonNull(found.json()).toString()).contains("anna", "old");
        assertThat(found.segments()).containsExactly(1);
        assertThat(subtree.get(List.of("by-space", "default", address)).json()).isEqualTo(found.json());

        Subtree.Value nobody = subtree.get(List.of("by-ip", "100.64.0.200"));
        assertThat(nobody.json()).isNull();
        assertThat(nobody.segments()).as("all that could have it").containsExactlyInAnyOrder(1, 2);
        assertThat(subtree.get(List.of("by-ip", "10.0.0.1")).segments()).containsExactly(0);
    }

    @Test
    void subscribers_areListedOnce_pageByPage() {
        PoolEntry homes = TestLog.pool("homes", "100.64.0.0/24", 1, 1);
        PoolEntry offices = TestLog.pool("offices", "100.65.0.0/24", 2, 2);
        one.open(homes);
        two.open(offices);
        List<String> everybody = List.of("anna", "ben", "cleo", "dora", "emil");
        everybody.forEach(subscriber -> one.allocate(homes, subscriber));
        two.allocate(offices, "cleo");
        one.allocate(homes, "gone");
        one.release(homes, "gone");

        List<String> found = new ArrayList<>();
        String after = "";
        while (after != null) {
            Subtree.Page page = subtree.list(List.of("by-subscriber"), after, 2);
            assertThat(page.children()).hasSizeLessThanOrEqualTo(2).allMatch(Subtree.Child::directory);
            page.children().forEach(child -> found.add(child.name()));
            after = page.next();
        }
        assertThat(found).containsExactlyInAnyOrderElementsOf(everybody);
        assertThatThrownBy(() -> subtree.list(List.of("by-subscriber"), "anna!", 2))
                .isInstanceOf(ProblemException.class)
                .hasMessageContaining("page_token");
    }

    @Test
    void poolThatGrew_isListedWhole_whereTheCatalogueHasNotHeardOfIt() {
        PoolEntry small = TestLog.pool("small", "10.5.0.0/31", 1, 1);
        PoolEntry grown =
                small.changed(TestLog.pool("small", "10.5.0.0/28", 1, 1).spec().after(small.spec()));
        meta.enter(small);
        one.open(small);
        one.open(grown);
        one.allocate(grown, "anna");
        assertThat(subtree.list(List.of("by-pool", "small"), "", 9).children()).hasSize(1);
    }

    @Test
    void address_isFoundInTheNewestPool() {
        one.open(TestLog.pool("old", "100.64.0.0/24", 1, 1));
        PoolEntry newest = TestLog.pool("newest", "100.64.0.0/25", 2, 2);
        two.open(newest);
        two.allocate(newest, "ben");
        String address = two.given().prefix().address();
        assertThat(Objects.requireNonNull(subtree.get(List.of("by-ip", address)).json())
                        .toString())
                .contains("ben", "newest");
    }
}
