package io.nexus.server.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.server.service.TestLog;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BlockBindingsTest {
    private static final String BLOCKS = "/nexus/pools/homes/blocks";

    private static PoolSpec withBlockLength(PoolSpec spec, int length) {
        return spec.withOptions(spec.options().withBlockLength(length));
    }

    /** The API refuses such an update, but a login can bind a block after that check. */
    @Test
    void newBlockLength_deletesTheKeyThatABoundBlockHad() {
        PoolSpec spec = TestLog.pool("homes", "10.1.0.0/24", 1, 1).spec();
        PoolEntry pool = new PoolEntry(withBlockLength(spec, 26), 1, 1);
        try (WatchNode node = new WatchNode(16, 1, List.of())) {
            TestLog log = new TestLog(1, node.store, node.listener);
            log.open(pool);
            log.bindBlock(pool, "10.1.0.64/26", "a");
            WatchClient client = new WatchClient(false);
            client.take(Long.MAX_VALUE);
            client.open(node, List.of(), List.of(), List.of(BLOCKS), true);
            await().until(() -> !client.token().isEmpty());
            assertThat(client.state()).containsOnlyKeys(BLOCKS + "/10.1.0.64%2F26");

            log.open(pool.changed(withBlockLength(spec, 25)));

            await().untilAsserted(() -> assertThat(client.state()).isEmpty());
        }
    }
}
