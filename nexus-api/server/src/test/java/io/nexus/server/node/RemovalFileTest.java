package io.nexus.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.model.ClusterChanges;
import io.nexus.statemachine.model.MembershipState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemovalFileTest {
    @Test
    void failedWrite_isRepeated(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("removals");
        ClusterChanges removed =
                ClusterChanges.NONE.with("6f9d8a54-0000-4000-8000-000000000001", MembershipState.REMOVED);
        RemovalFile removals = new RemovalFile(file);
        Path obstacle = Files.createDirectories(file.resolve("obstacle"));
        removals.newest(removed, Runnable::run);
        assertThat(removals.newest(ClusterChanges.NONE, Runnable::run)).isEqualTo(removed);

        Files.delete(obstacle);
        Files.delete(file);
        removals.newest(removed, Runnable::run);

        assertThat(new RemovalFile(file).newest(ClusterChanges.NONE, Runnable::run))
                .isEqualTo(removed);
    }

    @Test
    void removal_outlastsTheLossOfTheStore_untilTheStoreIsNewer(@TempDir Path directory) {
        Path file = directory.resolve("removals");
        String node = "6f9d8a54-0000-4000-8000-000000000001";
        ClusterChanges removed = ClusterChanges.NONE.with(node, MembershipState.REMOVED);
        assertThat(new RemovalFile(file).newest(removed, Runnable::run)).isEqualTo(removed);

        RemovalFile restarted = new RemovalFile(file);
        assertThat(restarted.newest(ClusterChanges.NONE, Runnable::run)).isEqualTo(removed);
        assertThat(restarted.newest(removed.without(node), Runnable::run).standings())
                .isEmpty();
    }
}
