package io.nexus.statemachine.catalogue;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Command.CreatePool;
import io.nexus.statemachine.command.Command.UpdatePool;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.command.ShrinkPool;
import io.nexus.statemachine.model.AddressRange;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.PoolSpec;
import io.nexus.statemachine.model.PoolSpecBuilder;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Whose a range is while a pool gives it up. */
class PoolShrinkCatalogueTest {
    private static final Prefix UPPER = prefix("10.0.0.128/25");

    private final CatalogueFixture catalogue = CatalogueFixture.founded();

    private static Prefix prefix(String text) {
        return AddressText.parsePrefix(text).get();
    }

    private static PoolSpec spec(String id, String cidr, String... exclusions) {
        List<AddressRange> ranges = List.of(exclusions).stream()
                .map(text -> AddressRange.parse(text).get())
                .toList();
        return new PoolSpecBuilder(id, "default", prefix(cidr), 32, null, ranges, List.of(), 0, Map.of()).build();
    }

    private PoolEntry entry(Command command) {
        Outcome outcome = catalogue.apply(command);
        assertThat(outcome).isInstanceOf(Accepted.class);
        return ((Accepted) outcome).pool();
    }

    private void refused(Command command, Reason reason) {
        assertThat(((Rejected) catalogue.apply(command)).reason()).isEqualTo(reason);
    }

    private UpdatePool update(PoolEntry from, PoolSpec to) {
        return new UpdatePool(from.instance(), from.revision(), to);
    }

    @Test
    void range_isThePoolsUntilItsSegmentSaysThatItIsEmpty() {
        PoolEntry pool =
                entry(new CreatePool(spec("p", "10.0.0.0/24", "10.0.0.5", "10.0.0.120-10.0.0.130"), List.of()));
        PoolEntry shrinking = entry(update(pool, pool.spec().shrinkingTo(UPPER)));
        refused(new CreatePool(spec("q", "10.0.0.0/25"), List.of()), Reason.POOL_OVERLAPS);
        refused(new ShrinkPool(pool.instance(), pool.revision()), Reason.POOL_CHANGED);
        ShrinkPool end = new ShrinkPool(shrinking.instance(), shrinking.revision());
        PoolEntry shrunk = entry(end);
        assertThat(shrunk.spec().cidr()).isEqualTo(UPPER);
        assertThat(shrunk.spec().exclusions())
                .containsExactly(AddressRange.parse("10.0.0.128-10.0.0.130").get());
        refused(end, Reason.POOL_CHANGED);
        entry(new CreatePool(spec("q", "10.0.0.0/25"), List.of()));
        refused(update(shrunk, spec("p", "10.0.0.0/24")), Reason.POOL_OVERLAPS);
    }

    @Test
    void calledOff_itDoesNotEnd() {
        PoolEntry pool = entry(new CreatePool(spec("p", "10.0.0.0/24"), List.of()));
        PoolEntry shrinking = entry(update(pool, pool.spec().shrinkingTo(UPPER)));
        PoolEntry again = entry(update(shrinking, spec("p", "10.0.0.0/24")));
        refused(new ShrinkPool(shrinking.instance(), shrinking.revision()), Reason.POOL_CHANGED);
        refused(new ShrinkPool(again.instance(), again.revision()), Reason.POOL_CHANGED);
        assertThat(again.spec()).isEqualTo(pool.spec());
    }

    @Test
    void whatIsNoPart_isRefused() {
        PoolEntry pool = entry(new CreatePool(spec("p", "10.0.0.0/24"), List.of()));
        refused(update(pool, pool.spec().shrinkingTo(prefix("10.0.1.0/25"))), Reason.INVALID_FIELD);
        refused(update(pool, pool.spec().shrinkingTo(pool.spec().cidr())), Reason.INVALID_FIELD);
        refused(update(pool, spec("p", "10.0.0.0/25")), Reason.INVALID_FIELD);
        refused(new ShrinkPool(99, 0), Reason.NO_SUCH_POOL);
    }
}
