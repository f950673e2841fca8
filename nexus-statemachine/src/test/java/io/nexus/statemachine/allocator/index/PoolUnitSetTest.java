package io.nexus.statemachine.allocator.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

class PoolUnitSetTest {
    @Test
    void bothFormsBehaveLikeABitmapPerPool() {
        Random random = new Random(1);
        for (int units : new int[] {1, 4, 12, 200}) {
            PoolUnitSet set = new PoolUnitSet();
            Map<Integer, RoaringBitmap> expected = new TreeMap<>();
            for (int step = 0; step < 1_000; step++) {
                int instance = random.nextInt(4);
                int bit = random.nextInt(units) - 2; // includes the highest unsigned units
                long unit = Integer.toUnsignedLong(bit);
                RoaringBitmap pool = expected.computeIfAbsent(instance, key -> new RoaringBitmap());
                assertThat(set.contains(instance, unit)).isEqualTo(pool.contains(bit));
                if (step % 150 == 0) {
                    assertThat(set.removePool(instance)).isEqualTo(pool.getLongCardinality());
                    pool.clear();
                } else if (random.nextInt(1_000) > step) {
                    assertThat(set.add(instance, unit)).isEqualTo(pool.checkedAdd(bit));
                } else {
                    assertThat(set.remove(instance, unit)).isEqualTo(pool.checkedRemove(bit));
                }
                expected.values().removeIf(RoaringBitmap::isEmpty);
                assertThat(set.unitsOf(instance).toArray()).isEqualTo(pool.toArray());
                assertThat(set.byPool()).isEqualTo(expected);
                assertThat(set.isEmpty()).isEqualTo(expected.isEmpty());
            }
            assertThat(set.hasBitmaps()).isEqualTo(units == 200);
        }
    }

    @Test
    void oneUnitOfEachOfManyPoolsNeedsNoBitmap() {
        PoolUnitSet set = new PoolUnitSet();
        for (int instance = 0; instance < 4_000; instance++) {
            set.add(instance, 7);
        }

        assertThat(set.hasBitmaps()).isFalse();
    }
}
