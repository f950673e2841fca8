package io.nexus.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.nexus.api.v1.DescribeBackupResponse;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.statemachine.model.FeatureLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores into a cluster whose upgrade is not finalized, so that its nodes may be unable to read the backup's rows. */
final class LowerLevelRestoreTest {
    @Test
    void backupAboveTheClustersLevel_isRefused_andSoIsAClusterBelowTheLowestServedLevel(@TempDir Path dir)
            throws IOException {
        Path backup = dir.resolve("backup");
        try (OneNodeCluster node = new OneNodeCluster(dir.resolve("node"))) {
            node.pool("homes", "100.70.0.0/30");
            new BackupRun(node.stub, backup, null, new AgeLimit(Duration.ofMinutes(1)), (rows, all, what) -> {}).run();

            assertThatThrownBy(() -> restore(node, backup, FeatureLevel.LOWEST_SERVED))
                    .hasMessageContainingAll(
                            "the cluster has level " + FeatureLevel.LOWEST_SERVED, "nexus upgrade finalize");
            assertThatThrownBy(() -> restore(node, backup, FeatureLevel.LOWEST_SERVED - 1))
                    .hasMessageContaining("nexus upgrade finalize")
                    .isInstanceOfSatisfying(
                            CommandException.class,
                            failure -> assertThat(failure.code()).isEqualTo(ExitCode.UNAVAILABLE));
        }
    }

    private static void restore(OneNodeCluster node, Path backup, int clusterLevel) throws IOException {
        new RestoreRun(
                        node.stub.withInterceptors(new ReportedLevel(clusterLevel)),
                        BackupChain.open(backup),
                        new RestoreRun.Options(null, true, false, 0),
                        (rows, all, what) -> {},
                        conflict -> {})
                .run();
    }

    private record ReportedLevel(int level) implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    super.start(
                            new SimpleForwardingClientCallListener<>(listener) {
                                @Override
                                @SuppressWarnings("unchecked")
                                public void onMessage(R message) {
                                    super.onMessage(
                                            message instanceof DescribeBackupResponse cluster
                                                    ? (R) cluster.toBuilder()
                                                            .setFeatureLevel(level)
                                                            .build()
                                                    : message);
                                }
                            },
                            headers);
                }
            };
        }
    }
}
