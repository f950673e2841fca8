package io.nexus.api.client.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.UpdateGroupRequest;
import io.nexus.server.local.Wire;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The same gateway, told the id of a group: of a small pool, which is soon full, and a second one. */
final class GatewayGroupIntegrationTest extends WiredGateway {
    private static final String GROUP = "everybody";

    GatewayGroupIntegrationTest() {
        super(GROUP);
    }

    @Override
    void createPools(NexusClient direct) {
        createPool(direct, "small", "100.65.0.0/30");
        createPool(direct, "large", "100.66.0.0/16");
        direct.catalogue().createGroup(GROUP, List.of("small", "large")).join();
    }

    @Test
    void groupsId_standsForItsPools_whenTheClusterIsAwayToo() {
        List<Holder> holders =
                IntStream.range(0, 5).mapToObj(i -> holder(life + "g" + i)).toList();
        try (NexusClient other = direct()) {
            holders.forEach(
                    holder -> other.allocate(allocate(holder.subscriber())).join());
        }
        await(
                "the gateway heard of them",
                () -> holders.stream().allMatch(holder -> gateway.find(holder).isPresent()));
        Allocation had = gateway.find(holders.get(4)).orElseThrow().allocation();
        assertThat(had.getPoolId()).isEqualTo("large");

        allCut();
        AllocateRequest again = allocate(holders.get(4).subscriber());
        Reply known = reply(gateway.allocate(again));
        assertThat(((Reply.FromCache) known).cached().allocation().getIp()).isEqualTo(had.getIp());
        Reply released = reply(gateway.release(release(holders.get(4))));
        Reply anew = reply(gateway.allocate(again));
        Reply fresh = reply(gateway.allocate(allocate(life + "new")));
        wires.forEach(Wire::mend);
        assertThat(later(released)).extracting(Allocation::getIp).containsExactly(had.getIp());
        String now = later(anew).get(0).getIp();
        assertThat(held(holders.get(4).subscriber())).containsExactly(now);
        String first = later(fresh).get(0).getIp();
        assertThat(held(life + "new")).containsExactly(first);
    }

    @Test
    void leaseKeptByAGroupsId_isRenewed_untilItIsReleasedByWhateverId() {
        Holder holder = holder(life + "kept");
        Allocation given = allocated(
                allocate(holder.subscriber()).toBuilder().setTtlSeconds(8).build());
        gateway.keep(holder, 8);
        await(
                "it was renewed",
                () -> gateway.find(holder)
                        .filter(cached -> cached.allocation().getExpiresAt() > given.getExpiresAt())
                        .isPresent());
        reply(gateway.release(release(Holder.of(holder.subscriber(), given.getPoolId()))));
        assertThat(gateway.find(holder)).isEmpty();
        assertThat(gateway.keptCount()).isZero();
    }

    @Test
    void poolThatComesToAGroup_isWatchedSoon() {
        String group = life + "growing";
        String more = life + "more";
        try (NexusClient other = direct()) {
            createPool(other, life + "first", "100.67.0.0/30");
            createPool(other, more, "100.68.0.0/24");
            other.catalogue().createGroup(group, List.of(life + "first")).join();
            try (Gateway own = new Gateway(client, GatewaySettings.of(List.of(group)))) {
                await("the cache is filled", own::isCurrent);
                other.catalogue()
                        .updateGroup(UpdateGroupRequest.newBuilder()
                                .setId(group)
                                .addPools(more)
                                .build())
                        .join();
                other.allocate(allocate(life + "a", more)).join();
                await(
                        "what others are given there is heard of",
                        () -> own.find(Holder.of(life + "a", group)).isPresent());
            }
        }
    }

    private static AllocateRequest allocate(String subscriber, String group) {
        return AllocateRequest.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId(group)
                .build();
    }
}
