package io.nexus.api.client.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.api.client.SubscriberIds;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.KeyValue;
import io.nexus.statemachine.model.Duids;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Macs;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class CacheSpellingsTest {
    private static final String DASHES = "02-AA-00-00-00-01";
    private static final String DOTS = "02aa.0000.0001";
    private static final String COLONS = "02:aa:00:00:00:01";

    private final AllocationCache cache =
            new AllocationCache(new PoolGroups(List.of("p")), InstantSource.system(), () -> 1, () -> {});

    @Test
    void aResponseAndTheWatchAgreeOnTheHolder() {
        Allocation watched = allocation(DASHES, "10.0.0.1");
        cache.onAllocated(
                watched.toBuilder()
                        .setSubscriberId(DOTS)
                        .setStoredSubscriberId(DASHES)
                        .build(),
                "p");
        assertThat(cache.find(Holder.of(DASHES, "p")).allocation()).isEqualTo(watched);

        watch(watched);
        assertThat(ip(DOTS)).isEqualTo("10.0.0.1");
        assertThat(cache.aliases(Holder.of(COLONS, "p"))).contains(Holder.of(DASHES, "p"));

        cache.onReleased(watched);
        watch(allocation("other", "10.0.0.1").toBuilder().setGeneration(3).build());
        assertThat(cache.find(Holder.of(DOTS, "p"))).isNull();
    }

    @Test
    void anExactMatchWins() {
        watch(allocation(DASHES, "10.0.0.1"));
        watch(allocation(COLONS, "10.0.0.2"));
        assertThat(ip(DASHES)).isEqualTo("10.0.0.1");
        assertThat(ip(COLONS)).isEqualTo("10.0.0.2");
    }

    @Test
    void theClientReadsNotationsAsTheServerDoes() {
        for (String duid : List.of("0x0003000A", "00-03-00-0A", "00 03 00 0a", "0:3:0:a", "0003000a")) {
            assertThat(new Holder("a", "p", duid, 0).duid())
                    .isEqualTo(HexFormat.of().formatHex(Duids.parse(duid).get()));
        }
        Random random = new Random(1);
        String alphabet = "0aF:-.g ";
        for (String spelling : Ids.spellings("00:11:02:33:44:5a")) {
            for (int i = 0; i < 200; i++) {
                StringBuilder mutated = new StringBuilder(spelling);
                mutated.setCharAt(
                        random.nextInt(spelling.length()), alphabet.charAt(random.nextInt(alphabet.length())));
                String id = mutated.toString();
                assertThat(SubscriberIds.canonical(id))
                        .isEqualTo(Ids.isMac(id) ? Macs.format(Macs.parse(id).get()) : id);
            }
        }
    }

    private static Allocation allocation(String subscriber, String ip) {
        return Allocation.newBuilder()
                .setSubscriberId(subscriber)
                .setPoolId("p")
                .setIp(ip)
                .setGeneration(1)
                .build();
    }

    private void watch(Allocation allocation) {
        cache.put(KeyValue.newBuilder().setAllocation(allocation).build(), null);
    }

    private String ip(String subscriber) {
        return cache.find(Holder.of(subscriber, "p")).allocation().getIp();
    }
}
