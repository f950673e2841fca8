package io.nexus.server.admin.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.nexus.api.v1.InspectReply;
import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.codec.PoolEntryCodec;
import io.nexus.statemachine.command.PoolsPage;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolSpecBuilder;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class KnownPoolsTest {
    private static final PoolEntry HOMES = pool("homes", 3);
    private static final PoolEntry OFFICES = pool("offices", 4);

    private static PoolEntry pool(String id, int instance) {
        PoolSpec spec = new PoolSpecBuilder(
                        id,
                        "default",
                        AddressText.parsePrefix("10.0.0.0/24").get(),
                        32,
                        null,
                        List.of(),
                        List.of(),
                        0,
                        Map.of())
                .build();
        return new PoolEntry(spec, instance, 1);
    }

    private static InspectReply.Builder reply(int instances, PoolEntry... pools) {
        InspectReply.Builder reply = InspectReply.newBuilder().setInstances(instances);
        for (PoolEntry pool : pools) {
            reply.addPools(ByteString.copyFrom(PoolEntryCodec.encode(pool)));
        }
        return reply;
    }

    @Test
    void aPoolThatAnyCopyKnowsAsSealed_isNotAlive() {
        InspectReply behind = reply(4, HOMES).build();
        InspectReply ahead = reply(5, OFFICES).addSealed(HOMES.instance()).build();
        for (List<InspectReply> replies : List.of(List.of(behind, ahead), List.of(ahead, behind))) {
            assertThat(KnownPools.of(replies, 1).get(0).part().pools()).containsExactly(OFFICES);
        }
    }

    @Test
    void theLatestRevisionCounts_andNumbersGoOnAboveAll() {
        PoolEntry changed = HOMES.changed(HOMES.spec());
        List<PoolsPage> known =
                KnownPools.of(List.of(reply(4, changed).build(), reply(9, HOMES).build()), 1);
        assertThat(known).hasSize(1);
        assertThat(known.get(0).part().pools()).containsExactly(changed);
        assertThat(known.get(0).part().firstFreeInstance()).isGreaterThan(9);
    }

    /** A command may have 512 KiB. */
    @Test
    void manyPools_areToldInPagesThatFitACommand() {
        PoolEntry[] pools = IntStream.rangeClosed(1, 20_000)
                .mapToObj(instance -> pool("pool-" + instance, instance))
                .toArray(PoolEntry[]::new);
        List<PoolsPage> pages = KnownPools.of(List.of(reply(1, pools).build()), 5);
        assertThat(pages).hasSizeGreaterThan(2);
        assertThat(pages)
                .allSatisfy(page -> assertThat(CommandCodec.encode(page)).hasSizeLessThan(400 << 10));
        assertThat(pages.stream().flatMap(page -> page.part().pools().stream())).containsExactly(pools);
    }
}
