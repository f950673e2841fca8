package io.nexus.server.service.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.nexus.crdt.RowChange;
import io.nexus.crdt.Step;
import io.nexus.server.service.TestLog;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Family;
import io.nexus.statemachine.model.GroupEntry;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.BlockSummaryRow;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.InMemoryNodeStore;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.SegmentStore;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class StorePoolDirectoryTest {
    private final InMemoryNodeStore store = new InMemoryNodeStore(new NexusIndexRule());
    private final StorePoolDirectory directory = new StorePoolDirectory(store, 2);
    private final TestLog meta = new TestLog(0, store, directory);
    private final TestLog segment = new TestLog(1, store, directory);
    private final PoolEntry pool = TestLog.pool("gpon", "100.64.0.0/24", 1, 1);

    @Test
    void pool_isKnownFromTheCatalogue_beforeItsSegmentOpensIt() {
        meta.enter(pool);
        assertThat(directory.byId("gpon")).isEqualTo(pool);
        assertThat(directory.byInstance(1)).isEqualTo(pool);
        assertThat(directory.containing("default", TestLog.prefix("100.64.0.9/32")))
                .isEqualTo(pool);
        assertThat(directory.all()).containsExactly(pool);
        assertThat(directory.usage(1)).isNull();
    }

    @Test
    void pool_isKnownFromItsSegment_beforeTheCatalogueComes() {
        segment.open(pool);
        assertThat(directory.byId("gpon")).isNull();
        assertThat(directory.byInstance(1)).isEqualTo(pool);
        assertThat(directory.containing("default", TestLog.prefix("100.64.0.9/32")))
                .isEqualTo(pool);
        // network, broadcast and the first host, which gateways take for theirs
        assertThat(directory.usage(1)).isEqualTo(new PoolDirectory.PoolUsage(0, 253, false));
    }

    @Test
    void everOverlapping_findsWiderAndNarrowerPools_alsoSealedOnes() {
        PoolEntry successor = TestLog.pool("wide", "100.64.0.0/16", 2, 1);
        segment.open(pool);
        segment.seal(pool);
        segment.open(successor);
        segment.open(TestLog.pool("next", "100.65.0.0/24", 3, 1));

        assertThat(directory.everOverlapping("default", TestLog.prefix("100.64.0.9/32")))
                .containsExactly(pool, successor);
        assertThat(directory.everOverlapping("default", TestLog.prefix("100.64.0.0/20")))
                .containsExactly(pool, successor);
        assertThat(directory.everOverlapping("default", TestLog.prefix("100.64.1.0/24")))
                .containsExactly(successor);
        assertThat(directory.everOverlapping("other", TestLog.prefix("100.64.0.9/32")))
                .isEmpty();
    }

    @Test
    void use_followsTheCounters() {
        segment.open(pool);
        segment.allocate(pool, "one");
        segment.allocate(pool, "two");
        segment.release(pool, "one");
        assertThat(directory.usage(1))
                .isEqualTo(new PoolDirectory.PoolUsage(1, 253, false, 1, 0, 0, 0, BlockSummaryRow.NONE, 0));
        segment.release(pool, "two");
        segment.seal(pool);
        assertThat(directory.usage(1))
                .isEqualTo(new PoolDirectory.PoolUsage(0, 253, true, 2, 0, 0, 0, BlockSummaryRow.NONE, 0));
    }

    @Test
    void pace_countsWhatBegan_notWhatWasThere_orMoved() {
        segment.open(pool);
        segment.allocate(pool, "one");
        segment.allocate(pool, "two");
        segment.move(pool, "two", "bng-1");
        segment.move(pool, "two", "bng-2");
        segment.release(pool, "one");
        assertThat(directory.allocationRates().busiest(9))
                .singleElement()
                .satisfies(busy -> assertThat(busy.perSecond()).isCloseTo(2 / 60.0, within(0.001)));
        StorePoolDirectory fresh = new StorePoolDirectory(store, 2);
        fresh.start();
        assertThat(fresh.allocationRates().busiest(9)).isEmpty();
    }

    @Test
    void pace_doesNotCountWhatComesBackFromABackup() {
        HistoryRow had = new HistoryRow(
                EndReason.RELEASED, AllocType.PERMANENT, Identity.of("one"), new byte[0], Attachment.NONE, 1_000);
        segment.open(TestLog.pool("else", "100.65.0.0/24", 2, 1));
        segment.restore(
                pool,
                List.of(new RowChange(RowKeys.history(1, 9, 500_000), had.encode())),
                List.of(new RowChange(RowKeys.history(1, 9, 400_000), had.encode())));
        assertThat(directory.allocationRates().busiest(9)).isEmpty();
        segment.allocate(pool, "two");
        assertThat(directory.allocationRates().busiest(9))
                .singleElement()
                .satisfies(busy -> assertThat(busy.perSecond()).isCloseTo(1 / 60.0, within(0.001)));
    }

    /** Of a gateway with many, the rows follow long after the release was decided. */
    @Test
    void pace_doesNotSinkWithEndsThatWereDecidedLongBefore() {
        StorePoolDirectory late = new StorePoolDirectory(new InMemoryNodeStore(new NexusIndexRule()), 2);
        late.onStep(segment.open(pool));
        late.onStep(segment.allocate(pool, "one"));
        late.onStep(segment.allocate(pool, "two"));
        Step release = segment.release(pool, "one");
        late.onStep(new Step(
                release.after(),
                release.changes().stream()
                        .map(change -> RowKeys.kind(change.key()) == RowKeys.HISTORY
                                ? new RowChange(RowKeys.history(1, RowKeys.unit(change.key()), 1_000), change.value())
                                : change)
                        .toList()));
        assertThat(late.allocationRates().busiest(9))
                .singleElement()
                .satisfies(busy -> assertThat(busy.perSecond()).isCloseTo(2 / 60.0, within(0.001)));
    }

    @Test
    void endedPool_givesItsPlaceToTheNext() {
        meta.enter(pool);
        segment.open(pool);
        segment.seal(pool);
        meta.remove(pool);
        assertThat(directory.byId("gpon")).isNull();
        assertThat(directory.containing("default", TestLog.prefix("100.64.0.9/32")))
                .isNull();
        PoolEntry next = TestLog.pool("other", "100.64.0.0/16", 2, 2);
        meta.enter(next);
        assertThat(directory.containing("default", TestLog.prefix("100.64.0.9/32")))
                .isEqualTo(next);
    }

    @Test
    void newestPool_wins_whileTheEndOfTheOldOneIsNotKnownYet() {
        segment.open(pool);
        PoolEntry wider = TestLog.pool("wider", "100.64.0.0/16", 2, 2);
        meta.enter(wider);
        assertThat(directory.containing("default", TestLog.prefix("100.64.0.9/32")))
                .isEqualTo(wider);
    }

    @Test
    void start_andInstall_readWhatTheStoreHas() {
        meta.enter(pool);
        segment.open(pool);
        segment.allocate(pool, "one");
        StorePoolDirectory fresh = new StorePoolDirectory(store, 2);
        fresh.start();
        assertThat(fresh.byId("gpon")).isEqualTo(pool);
        assertThat(fresh.usage(1)).isEqualTo(directory.usage(1));
        // A copy that was replaced by one without the pool.
        InMemoryNodeStore other = new InMemoryNodeStore(new NexusIndexRule());
        StorePoolDirectory replaced = new StorePoolDirectory(other, 2);
        TestLog log = new TestLog(1, other, replaced);
        log.open(pool);
        PoolEntry second = TestLog.pool("second", "10.0.0.0/24", 5, 1);
        log.open(second);
        try (var install = other.segment(1).install();
                var snapshot = java.util.Objects.requireNonNull(store.segment(1).snapshot())) {
            snapshot.scan(new byte[0], install::put);
            install.finish(snapshot.position());
        }
        replaced.onInstalled(1);
        assertThat(replaced.byInstance(5)).isNull();
        assertThat(replaced.usage(1)).isEqualTo(directory.usage(1));
        assertThat(replaced.containing("default", TestLog.prefix("10.0.0.1/32")))
                .isNull();
    }

    @Test
    void install_leavesNoMomentWithoutWhatThereIs() {
        GroupEntry group = new GroupEntry("g", "default", Family.IPV4, List.of("gpon"), 1, 1, 0);
        meta.enter(pool);
        meta.enter(group);
        AtomicReference<StorePoolDirectory> reader = new AtomicReference<>(directory);
        Set<List<?>> seen = new HashSet<>();
        StorePoolDirectory late = new StorePoolDirectory(
                watched(() -> seen.add(List.of(
                        reader.get().all(), reader.get().catalogueDirectory().groups()))),
                2);
        late.start();
        reader.set(late);
        seen.clear();
        late.onInstalled(0);
        assertThat(seen).containsExactly(List.of(List.of(pool), List.of(group)));
        meta.remove(pool);
        late.onInstalled(0);
        assertThat(late.all()).isEmpty();
        assertThat(late.byInstance(1)).isNull();
    }

    /** The same store, for whose catalogue something is done before each look at it. */
    private NodeStore watched(Runnable look) {
        SegmentStore catalogue = store.segment(0);
        ClassLoader loader = getClass().getClassLoader();
        Object looked = Proxy.newProxyInstance(loader, new Class<?>[] {SegmentStore.class}, (proxy, method, args) -> {
            look.run();
            return method.invoke(catalogue, args);
        });
        return (NodeStore) Proxy.newProxyInstance(loader, new Class<?>[] {NodeStore.class}, (proxy, method, args) -> {
            boolean isCatalogue = method.getName().equals("segment") && args[0].equals(0);
            return isCatalogue ? looked : method.invoke(store, args);
        });
    }

    @Test
    void containing_isWhatTryingAllPoolsFinds() {
        List<PoolEntry> pools = new ArrayList<>();
        SplittableRandom random = new SplittableRandom(42);
        for (int i = 0; i < 200; i++) {
            String cidr = random.nextBoolean() ? "10." + i + ".0.0/" + (16 + random.nextInt(8)) : "fd00:" + i + "::/40";
            PoolEntry entry = TestLog.pool("pool" + i, cidr, i + 1, 1 + i % 2);
            pools.add(entry);
            meta.enter(entry);
        }
        for (int i = 0; i < 2_000; i++) {
            String text = random.nextBoolean()
                    ? "10." + random.nextInt(201) + "." + random.nextInt(256) + ".7/32"
                    : "fd00:" + random.nextInt(201) + ":" + random.nextInt(3) + "::1/128";
            var address = TestLog.prefix(text);
            var expected = pools.stream()
                    .filter(p -> p.spec().cidr().contains(address))
                    .findAny()
                    .orElse(null);
            assertThat(directory.containing("default", address)).as(text).isEqualTo(expected);
            assertThat(directory.containing("elsewhere", address)).isNull();
        }
    }
}
