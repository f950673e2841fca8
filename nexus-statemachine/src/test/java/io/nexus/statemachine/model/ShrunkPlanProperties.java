package io.nexus.statemachine.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Pools that grow and shrink at random: a unit is one prefix for ever. */
class ShrunkPlanProperties {
    private static Prefix part(SplittableRandom random, Prefix of, int bits) {
        long inside = random.nextLong(1L << (of.family().bits() - of.length()));
        return Prefix.masked(of.family(), 0, of.lo() | inside, Math.min(31, of.length() + bits));
    }

    private static PoolSpec spec(Prefix cidr) {
        return new PoolSpecBuilder("p", "default", cidr, 32, null, List.of(), List.of(), 0, Map.of()).build();
    }

    @Test
    void units_areTheSamePrefixes_whateverThePoolBecomes() {
        Seeded.forAll(300, random -> {
            Prefix all = new Prefix(Family.IPV4, 0, 0x0a000000L, 24);
            PoolSpec now = spec(part(random, all, random.nextInt(6)));
            Prefix first = AddressPlan.of(now).prefix(0);
            for (int i = 0; i < 8; i++) {
                int wider = random.nextInt(25, 32);
                now = random.nextBoolean()
                        ? now.shrinkingTo(part(random, now.cidr(), 1 + random.nextInt(3)))
                        : random.nextBoolean()
                                ? now.shrunk()
                                : spec(Prefix.masked(
                                                Family.IPV4,
                                                0,
                                                now.cidr().lo(),
                                                Math.min(now.cidr().length(), wider)))
                                        .after(now);
                check(now, first);
            }
        });
    }

    private static void check(PoolSpec spec, Prefix first) {
        AddressPlan plan = AddressPlan.of(spec);
        Set<Prefix> free = new HashSet<>();
        for (long unit = 0; unit < plan.unitCount(); unit++) {
            Prefix prefix = plan.prefix(unit);
            assertThat(prefix.lo()).isEqualTo(first.lo() ^ unit);
            assertThat(plan.unitOnceContaining(prefix)).hasValue(unit);
            assertThat(plan.unit(prefix).isPresent()).isEqualTo(spec.cidr().contains(prefix));
            assertThat(plan.isGivenUp(unit)).isEqualTo(!spec.cidr().contains(prefix));
            assertThat(plan.staying().contains(unit)).isEqualTo(spec.staying().contains(prefix));
            if (!plan.isWithheld(unit)) {
                free.add(prefix);
            }
        }
        assertThat(free).hasSize((int) plan.allocatable()).allMatch(spec.staying()::contains);
        assertThat(free).isEqualTo(freeOf(spec(spec.staying())));
    }

    private static Set<Prefix> freeOf(PoolSpec fresh) {
        AddressPlan plan = AddressPlan.of(fresh);
        Set<Prefix> free = new HashSet<>();
        for (long unit = 0; unit < plan.unitCount(); unit++) {
            if (!plan.isWithheld(unit)) {
                free.add(plan.prefix(unit));
            }
        }
        return free;
    }
}
