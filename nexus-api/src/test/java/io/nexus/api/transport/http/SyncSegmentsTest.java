package io.nexus.api.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.local.LocalCluster;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks how one response to a BNG combines the answers of several segments. */
final class SyncSegmentsTest {
    private final ClaimFixture node = new ClaimFixture();
    private final SyncCaller bng = new SyncCaller(node.cluster, "bng-1", "first");

    @BeforeEach
    void start() {
        node.create(ClaimFixture.Layout.GROUP_ELSEWHERE, FeatureLevel.LEVEL_4);
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void table_isWantedIfAnyOneSegmentWantsIt() {
        assertThat(segments()).hasSize(2);
        for (int segment : segments()) {
            assertThat(bng.list().getTableWanted()).isFalse();
            node.pass(1);
            node.cluster
                    .router
                    .submit(segment, 77, new SyncCommand.RequestTable("bng-1", 0), LocalCluster.deadlineNanos())
                    .join();

            assertThat(bng.call().getTableWanted()).as("segment %d", segment).isTrue();
        }
    }

    private List<Integer> segments() {
        return node.cluster.directory.all().stream()
                .map(pool -> pool.segment())
                .distinct()
                .toList();
    }
}
