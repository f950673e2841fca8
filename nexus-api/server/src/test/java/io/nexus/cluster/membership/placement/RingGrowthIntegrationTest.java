package io.nexus.cluster.membership.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.CreateJoinTokenRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.RingSegment;
import io.nexus.server.local.LocalNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RingGrowthIntegrationTest {
    @Test
    void fourthNode_addsASegmentAfterASingleReplicaOne_whichSurvivesARestart(@TempDir Path dir) {
        try (LocalNodes nodes = new LocalNodes(3, 4, dir, Map.of("NEXUS_SEGMENTS", "auto"));
                NexusClient client = new NexusClient(List.of(nodes.grpcAddress(0)), Duration.ofSeconds(30))) {
            for (int pool = 0; pool < 3; pool++) {
                create(client, pool, 0);
            }
            assertThat(create(client, 3, 1)).isEqualTo(4);

            nodes.join(
                    3,
                    client.ask(
                                    ClusterServiceGrpc.getCreateJoinTokenMethod(),
                                    CreateJoinTokenRequest.getDefaultInstance())
                            .join()
                            .getToken(),
                    0);
            Awaitility.await()
                    .atMost(Duration.ofSeconds(90))
                    .untilAsserted(() -> assertThat(client.hashring().join().getSegmentsList())
                            .hasSize(5)
                            .last()
                            .matches(added ->
                                    added.getOwner().equals(added.getMembers(0)) && added.getMembersCount() == 3));

            assertThat(create(client, 4, 0)).isEqualTo(5);
            assertThat(client.hashring().join().getSegmentsList())
                    .filteredOn(RingSegment::getSingleReplica)
                    .map(RingSegment::getSegment)
                    .containsExactly(4);
            String address =
                    client.allocate(request("ann")).join().getAllocation().getIp();

            List<Integer> all = List.of(0, 1, 2, 3);
            nodes.stop(all);
            all.forEach(nodes::start);
            nodes.awaitReady();

            assertThat(client.allocate(request("bob")).join().getAllocation().getIp())
                    .isNotEqualTo(address);
            assertThat(client.allocate(request("ann")).join().getAllocation().getIp())
                    .isEqualTo(address);
            assertThat(nodes.fatalities()).isEmpty();
        }
    }

    /** Returns the new pool's segment. */
    private static int create(NexusClient client, int number, int replicas) {
        PoolSpec.Builder spec = PoolSpec.newBuilder()
                .setId("p" + number)
                .setCidr("10.0." + number + ".0/24")
                .setReplicas(replicas);
        return client.createPool(CreatePoolRequest.newBuilder().setSpec(spec).build())
                .join()
                .getSegment();
    }

    private static AllocateRequest request(String subscriber) {
        return AllocateRequest.newBuilder()
                .setPoolId("p4")
                .setSubscriberId(subscriber)
                .build();
    }
}
