package io.nexus.statemachine.catalogue;

import static io.nexus.statemachine.compat.PoolSpecs.pool;
import static io.nexus.statemachine.compat.PoolSpecs.prefix;
import static io.nexus.statemachine.compat.PoolSpecs.withGateway;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.AddressPlan;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Sends the catalogue writes that no node has checked against each other, as concurrent writes are. */
class DefaultGatewaysTest {
    private static final PoolSpec NORTH = pool("north", "10.0.3.1-10.0.3.9");
    private static final PoolSpec SOUTH = withGateway(pool("south", "10.0.4.1-10.0.4.9"), "10.0.3.1");

    private final CatalogueFixture catalogue = CatalogueFixture.founded();
    private final Map<String, PoolEntry> pools = new TreeMap<>();

    @Test
    void conflictOfLevel5_blocksNeitherAnotherChangeNorItsRepair() {
        raiseLevel(FeatureLevel.LEVEL_5);
        assertThat(write(NORTH)).isNull();
        assertThat(write(SOUTH)).isNull();
        raiseLevel(FeatureLevel.LEVEL_6);

        assertThat(write(NORTH.excluding(prefix("10.0.3.5")))).isNull();
        assertThat(write(SOUTH.excluding(prefix("10.0.4.5")))).isNull();
        assertThat(write(NORTH.excluding(prefix("10.0.3.1")))).isNull();
        assertThat(write(NORTH)).isEqualTo(Reason.UNSAFE_CHANGE);
    }

    @Test
    void randomWrites_areRejectedExactlyIfTheyWouldExposeAGateway() {
        raiseLevel(FeatureLevel.LEVEL_6);
        SplittableRandom random = new SplittableRandom(1);
        Set<Boolean> verdicts = new HashSet<>();
        for (int step = 0; step < 1000; step++) {
            int number = random.nextInt(4);
            String id = "p" + number;
            if (pools.containsKey(id) && random.nextInt(4) == 0) {
                catalogue.apply(new Command.RemovePool(pools.remove(id).instance()));
                continue;
            }
            boolean isLarge = random.nextBoolean()
                    || (pools.containsKey(id) && pools.get(id).spec().contains(prefix("10.0." + number + ".3")));
            PoolSpec spec = withGateway(
                    pool(id, "10.0.%d.1-10.0.%d.%d".formatted(number, number, isLarge ? 3 : 2)),
                    "10.0.%d.%d".formatted(random.nextInt(4), 1 + random.nextInt(4)));
            spec = spec.excluding(prefix("10.0.%d.%d".formatted(number, 1 + random.nextInt(2))));
            boolean exposes = wouldExpose(spec);

            assertThat(write(spec)).as("step %d", step).isEqualTo(exposes ? Reason.UNSAFE_CHANGE : null);
            verdicts.add(exposes);
        }
        assertThat(verdicts).hasSize(2);
    }

    private boolean wouldExpose(PoolSpec spec) {
        return pools.values().stream()
                .map(PoolEntry::spec)
                .filter(other -> !other.id().equals(spec.id()))
                .anyMatch(other -> allocates(other, spec.gateway()) || allocates(spec, other.gateway()));
    }

    private static boolean allocates(PoolSpec pool, Prefix address) {
        AddressPlan plan = AddressPlan.of(pool);
        return pool.contains(address) && !plan.isWithheld(plan.unit(address).orElseThrow());
    }

    private void raiseLevel(int level) {
        assertThat(catalogue.apply(new Command.RaiseFeatureLevel(level, List.of("n1", "n2", "n3"))))
                .isInstanceOf(Outcome.Accepted.class);
    }

    /** Creates or updates the pool, and returns the reason of a rejection or null. */
    private Reason write(PoolSpec spec) {
        PoolEntry before = pools.get(spec.id());
        Outcome outcome = catalogue.apply(
                before == null
                        ? new Command.CreatePool(spec, List.of())
                        : new Command.UpdatePool(before.instance(), before.revision(), spec));
        if (outcome instanceof Outcome.Rejected rejected) {
            return rejected.reason();
        }
        pools.put(spec.id(), ((Outcome.Accepted) outcome).pool());
        return null;
    }
}
