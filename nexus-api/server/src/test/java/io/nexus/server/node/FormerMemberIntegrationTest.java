package io.nexus.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.LeaveNodeRequest;
import io.nexus.api.v1.ListPoolsRequest;
import io.nexus.api.v1.PoolServiceGrpc;
import io.nexus.api.v1.RemoveNodeRequest;
import io.nexus.api.v1.StatusRequest;
import io.nexus.api.v1.WatchRequest;
import io.nexus.api.v1.WatchResponse;
import io.nexus.api.v1.WatchServiceGrpc;
import io.nexus.cluster.membership.placement.ReplicaReconciler;
import io.nexus.server.local.LocalNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Covers former members without TLS, where the peers' certificate checks do not keep them out. */
final class FormerMemberIntegrationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final List<ManagedChannel> channels = new ArrayList<>();

    @AfterEach
    void closeChannels() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    @Test
    void nodesStopServingOnceTheyLearnThatTheyWereRemovedOrHaveLeft(@TempDir Path dir) {
        try (LocalNodes nodes = new LocalNodes(3, 3, dir, Map.of("NEXUS_SEGMENTS", "1"))) {
            var cluster = ClusterServiceGrpc.newBlockingStub(channel(nodes, 0));
            nodes.stop(2);
            RemoveNodeRequest remove =
                    RemoveNodeRequest.newBuilder().setNode("node-2").build();
            await().until(() -> cluster.removeNode(remove).getName().equals("node-2"));
            nodes.start(2);
            var pools = PoolServiceGrpc.newBlockingStub(channel(nodes, 2));
            await().untilAsserted(() -> assertThatThrownBy(() -> pools.listPools(ListPoolsRequest.getDefaultInstance()))
                    .hasMessageContainingAll("UNAVAILABLE", ReplicaReconciler.NO_LONGER_A_MEMBER));

            ManagedChannel leaving = channel(nodes, 1);
            Iterator<WatchResponse> watch = WatchServiceGrpc.newBlockingStub(leaving)
                    .withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .watch(WatchRequest.getDefaultInstance());
            assertThat(watch.hasNext()).isTrue();
            LeaveNodeRequest leave =
                    LeaveNodeRequest.newBuilder().setNode("node-1").build();
            await().until(() -> cluster.leaveNode(leave).getName().equals("node-1"));

            // This is how `nexus leave` waits if the leaving node is its only server.
            await().until(() -> ClusterServiceGrpc.newBlockingStub(leaving)
                    .status(StatusRequest.getDefaultInstance())
                    .getNotReadyBecauseList()
                    .toString()
                    .contains(ReplicaReconciler.NO_LONGER_A_MEMBER));
            assertThatThrownBy(() -> watch.forEachRemaining(event -> {}))
                    .hasMessageContainingAll("UNAVAILABLE", ReplicaReconciler.NO_LONGER_A_MEMBER);
            assertThat(nodes.fatalities()).isEmpty();
        }
    }

    private ManagedChannel channel(LocalNodes nodes, int node) {
        ManagedChannel channel = ManagedChannelBuilder.forTarget(nodes.grpcAddress(node))
                .usePlaintext()
                .build();
        channels.add(channel);
        return channel;
    }

    private static ConditionFactory await() {
        return Awaitility.await().ignoreExceptions().pollDelay(Duration.ZERO).atMost(TIMEOUT);
    }
}
