package io.nexus.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class StoreMemoryTest {
    private static final long MIB = 1 << 20;

    private static long sum(StoreMemory memory) {
        return memory.cache() + memory.memtables() + memory.records();
    }

    @Test
    void isShared_withoutRemainder() {
        for (long mib : new long[] {16, 128, 1000, 65_536}) {
            StoreMemory memory = StoreMemory.of(mib * MIB);
            assertThat(sum(memory)).isEqualTo(mib * MIB);
            assertThat(memory.cache()).isGreaterThan(memory.memtables());
            assertThat(memory.memtables()).isBetween(4 * MIB, 12 * MIB);
            assertThat(memory.records()).isBetween(2 * MIB, 32 * MIB);
        }
    }

    @Test
    void auto_growsWithTheMachine_betweenBounds() {
        assertThat(sum(StoreMemory.auto(512 * MIB))).isEqualTo(128 * MIB);
        assertThat(sum(StoreMemory.auto(12_288 * MIB))).isEqualTo(512 * MIB);
        assertThat(sum(StoreMemory.auto(262_144 * MIB))).isEqualTo(1024 * MIB);
        assertThat(StoreMemory.machineBytes()).isGreaterThan(64 * MIB);
    }

    @Test
    void auto_takesAtMostAnEighthOfTheNodesLimit() {
        assertThat(StoreMemory.auto(512 * MIB, 512 * MIB).total()).isEqualTo(64 * MIB);
        assertThat(StoreMemory.auto(262_144 * MIB, 2048 * MIB).total()).isEqualTo(256 * MIB);
        assertThat(StoreMemory.auto(12_288 * MIB, 4096 * MIB).total()).isEqualTo(512 * MIB);
        assertThat(StoreMemory.auto(512 * MIB, 0).total()).isEqualTo(16 * MIB);
    }
}
