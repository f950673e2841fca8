package io.nexus.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.Consistency;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.DeleteIspRequest;
import io.nexus.api.v1.GetGroupRequest;
import io.nexus.api.v1.GetIspRequest;
import io.nexus.api.v1.Group;
import io.nexus.api.v1.Isp;
import io.nexus.api.v1.ListGroupsRequest;
import io.nexus.api.v1.ListIspsRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.PutIspRequest;
import io.nexus.api.v1.PutIspResponse;
import io.nexus.api.v1.UpdateGroupRequest;
import io.nexus.server.local.LocalNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Groups and ISPs through the client, on three real nodes of which one stops in between. */
final class CatalogueIntegrationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path dir;

    @Test
    void groupsAndIsps_areWrittenReadAndDeleted_alsoWhileANodeIsAway() {
        try (LocalNodes nodes = new LocalNodes(3, dir);
                NexusClient client = new NexusClient(ClientSettings.of(nodes.grpcAddresses(), TIMEOUT))) {
            BlockingNexus nexus = client.blocking();
            pool(nexus, "north", "10.7.0.0/29");
            pool(nexus, "south", "10.7.1.0/29");
            Group homes = groups(nexus);
            PutIspResponse acme = isps(nexus);
            for (String address : nodes.grpcAddresses()) {
                assertSeenAt(address, homes, acme);
            }
            nodes.stop(0);

            assertThat(reason(nexus.deletePool("south"))).isEqualTo("POOL_IN_USE");
            assertThat(reason(nexus.await(c -> c.catalogue().deleteGroup("homes"))))
                    .as("an ISP names it")
                    .isEqualTo("POOL_IN_USE");
            nexus.await(c -> c.catalogue()
                            .deleteIsp(DeleteIspRequest.newBuilder()
                                    .setId("acme")
                                    .setForce(true)
                                    .build()))
                    .value();
            String deleted =
                    nexus.await(c -> c.catalogue().deleteGroup("homes")).value().getToken();
            assertThat(reason(nexus.await(c -> c.catalogue().deleteGroup("homes"))))
                    .isEqualTo("NO_SUCH_POOL");
            Consistency after = ReadAt.atLeast(deleted).consistency();
            ListGroupsRequest groups =
                    ListGroupsRequest.newBuilder().setConsistency(after).build();
            ListIspsRequest isps =
                    ListIspsRequest.newBuilder().setConsistency(after).build();
            for (int i = 0; i < 4; i++) { // whichever node it is
                assertThat(nexus.await(c -> c.catalogue().listGroups(groups))
                                .value()
                                .getGroupsList())
                        .isEmpty();
                assertThat(nexus.await(c -> c.catalogue().listIsps(isps))
                                .value()
                                .getIspsList())
                        .isEmpty();
            }
            assertThat(nodes.fatalities()).isEmpty();
        }
    }

    /** As soon as it was written, by the tokens that the writes answered with. */
    private static void assertSeenAt(String address, Group homes, PutIspResponse acme) {
        try (NexusClient client = new NexusClient(ClientSettings.of(List.of(address), TIMEOUT))) {
            GetGroupRequest group = GetGroupRequest.newBuilder()
                    .setId(homes.getId())
                    .setConsistency(ReadAt.atLeast(homes.getToken()).consistency())
                    .build();
            assertThat(client.catalogue().getGroup(group).join().getPoolsList()).isEqualTo(homes.getPoolsList());
            GetIspRequest isp = GetIspRequest.newBuilder()
                    .setId(acme.getIsp().getId())
                    .setConsistency(ReadAt.atLeast(acme.getToken()).consistency())
                    .build();
            assertThat(client.catalogue().getIsp(isp).join().getIsp()).isEqualTo(acme.getIsp());
        }
    }

    private static Group groups(BlockingNexus nexus) {
        Group made = nexus.await(c -> c.catalogue().createGroup("homes", List.of("north", "south")))
                .value();
        assertThat(made.getPoolsList()).containsExactly("north", "south");
        assertThat(nexus.await(c -> c.catalogue().createGroup("homes", List.of("north", "south")))
                        .value()
                        .getInstance())
                .as("asked for again it is the same")
                .isEqualTo(made.getInstance());
        assertThat(reason(nexus.await(c -> c.catalogue().createGroup("homes", List.of("south")))))
                .isEqualTo("POOL_EXISTS");

        Allocation given = nexus.allocate(AllocateRequest.newBuilder()
                        .setSubscriberId("ann")
                        .setPoolId("homes")
                        .build())
                .value()
                .getAllocation();
        assertThat(given.getPoolId()).isEqualTo("north");
        UpdateGroupRequest turned = UpdateGroupRequest.newBuilder()
                .setId("homes")
                .addPools("south")
                .addPools("north")
                .setIfRevision(made.getRevision())
                .build();
        Group changed = nexus.await(c -> c.catalogue().updateGroup(turned)).value();
        assertThat(changed.getRevision()).isGreaterThan(made.getRevision());
        UpdateGroupRequest late =
                turned.toBuilder().clearPools().addPools("north").build();
        assertThat(reason(nexus.await(c -> c.catalogue().updateGroup(late)))).isEqualTo("VERSION_MISMATCH");
        Awaitility.await("a node that is asked knows of it").atMost(TIMEOUT).until(() -> {
            Group seen = nexus.await(c -> c.catalogue().getGroup("homes")).value();
            return seen.getPools(0).equals("south") && seen.getAllocated() == 1 && seen.getMembersCount() == 2;
        });
        return changed;
    }

    private static PutIspResponse isps(BlockingNexus nexus) {
        Isp acme = Isp.newBuilder()
                .setId("acme")
                .setRealm("acme.example")
                .addPools("homes")
                .build();
        PutIspResponse made = nexus.await(c -> c.catalogue().putIsp(put(acme))).value();
        assertThat(made.getCreated()).isTrue();
        Isp other = acme.toBuilder().setId("other").build();
        assertThat(reason(nexus.await(c -> c.catalogue().putIsp(put(other))))).isEqualTo("REALM_TAKEN");
        Isp named = acme.toBuilder().setName("Acme").build();
        int revision = made.getIsp().getRevision();
        PutIspResponse changed = nexus.await(c -> c.catalogue()
                        .putIsp(put(named).toBuilder().setIfRevision(revision).build()))
                .value();
        assertThat(changed.getIsp().getRevision()).isGreaterThan(revision);
        assertThat(changed.getIsp().getName()).isEqualTo("Acme");
        return changed;
    }

    private static PutIspRequest put(Isp isp) {
        return PutIspRequest.newBuilder().setIsp(isp).build();
    }

    private static void pool(BlockingNexus nexus, String id, String cidr) {
        PoolSpec spec = PoolSpec.newBuilder().setId(id).setCidr(cidr).build();
        nexus.createPool(CreatePoolRequest.newBuilder().setSpec(spec).build()).value();
    }

    private static String reason(Outcome<?> outcome) {
        return outcome instanceof Outcome.Rejected<?> rejected ? rejected.reason() : outcome.toString();
    }
}
