package io.nexus.statemachine.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.codec.PoolEntryCodec;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Range pools that grow and shrink at random, checked against plain integer bounds. */
class RangePlanProperties {
    private static final long BASE = 0x0a000000L;
    private static final int ADDRESSES = 128;

    private record Bounds(int first, int last) {
        boolean contains(Prefix address) {
            return address.lo() >= BASE + first && address.lo() <= BASE + last;
        }

        AddressRange range() {
            return new AddressRange(
                    new Prefix(Family.IPV4, 0, BASE + first, 32), new Prefix(Family.IPV4, 0, BASE + last, 32));
        }

        Bounds part(SplittableRandom random) {
            int from = random.nextInt(first, last + 1);
            return new Bounds(from, random.nextInt(from, last + 1));
        }

        Bounds grown(SplittableRandom random) {
            return new Bounds(random.nextInt(first + 1), random.nextInt(last, ADDRESSES));
        }
    }

    private static PoolSpec spec(Bounds own, Bounds staying, PoolOptions options) {
        Prefix subnet = new Prefix(Family.IPV4, 0, BASE, 24);
        return new PoolSpecBuilder("p", "default", subnet, 32, null, List.of(), List.of(), 0, Map.of())
                .build()
                .withOptions(options)
                .withRange(
                        new PoolRange(own.range(), subnet, own.range(), own.equals(staying) ? null : staying.range()));
    }

    @Test
    void plan_handsOutExactlyTheRange_andKeepsItsUnitNumbers() {
        Seeded.forAll(100, random -> {
            PoolOptions options = new PoolOptions(
                    random.nextBoolean() ? RadiusAttribute.FRAMED_IP_ADDRESS : null, random.nextBoolean());
            Bounds own = new Bounds(0, ADDRESSES - 1).part(random);
            Bounds staying = own;
            PoolSpec now = spec(own, staying, options);
            long unitZero = AddressPlan.prefix(now, 0).lo();
            Bounds ever = own;
            for (int step = 0; step < 8; step++) {
                check(now, own, staying, ever, unitZero);
                switch (random.nextInt(3)) {
                    case 0 -> {
                        own = own.grown(random);
                        staying = own;
                        ever = new Bounds(Math.min(ever.first, own.first), Math.max(ever.last, own.last));
                        now = spec(own, staying, options).after(now);
                    }
                    case 1 -> {
                        staying = own.part(random);
                        now = spec(own, staying, options).after(now);
                    }
                    default -> {
                        own = staying;
                        now = now.shrunk();
                    }
                }
            }
        });
    }

    private static void check(PoolSpec spec, Bounds own, Bounds staying, Bounds ever, long unitZero) {
        AddressPlan plan = AddressPlan.of(spec);
        Set<Long> picked = new HashSet<>();
        for (long unit = 0; unit < plan.unitCount(); unit++) {
            Prefix address = plan.prefix(unit);
            assertThat(address.lo()).isEqualTo(unitZero ^ unit);
            assertThat(plan.isWithheld(unit)).isEqualTo(!staying.contains(address));
            assertThat(plan.stays(unit)).isEqualTo(staying.contains(address));
            assertThat(plan.isGivenUp(unit)).isEqualTo(!own.contains(address));
            assertThat(plan.unit(address).isPresent()).isEqualTo(own.contains(address));
            assertThat(plan.unitOnceContaining(address).isPresent()).isEqualTo(ever.contains(address));
            picked.add(plan.stayingUnitAt(unit));
        }
        assertThat(plan.allocatable()).isEqualTo(staying.last - staying.first + 1L);
        assertThat(picked).hasSize((int) plan.allocatable()).allMatch(plan::stays);
        PoolEntry entry = new PoolEntry(spec, 1, 1);
        assertThat(PoolEntryCodec.decode(ByteBuffer.wrap(PoolEntryCodec.encode(entry))))
                .isEqualTo(entry);
    }
}
