package io.nexus.api.transport.http;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.admin.backup.PoolRestorer;
import io.nexus.api.local.LocalCluster;
import io.nexus.crdt.RowChange;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Restoration;
import io.nexus.statemachine.rows.RowKeys;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Restores a suspect address whose row the nodes of feature level 3 cannot read. */
class RestoredSuspectTest extends RadiusHttpTestBase {
    @Test
    void causeOfLevelFour_isRefusedAtLevelThree() {
        line("ann", 1).up().report("Stop");
        PoolEntry pool = http.cluster.directory.byId("v4");
        byte[] key = RowKeys.allocation(pool.instance(), 2);
        List<RowChange> rows = List.of(
                new RowChange(key, http.cluster.store.segment(pool.segment()).get(key)));
        http.cluster.router.featureLevel(FeatureLevel.LEVEL_3);
        PoolRestorer restorer = new PoolRestorer(http.cluster.router, null, () -> "cluster");

        assertThatThrownBy(() -> restorer.restoreRows(
                                new PoolRestorer.PoolMapping(1, pool, pool),
                                0,
                                rows,
                                Restoration.Stage.SERVING,
                                LocalCluster.deadline())
                        .join())
                .hasMessageContaining("feature level 4");
    }
}
