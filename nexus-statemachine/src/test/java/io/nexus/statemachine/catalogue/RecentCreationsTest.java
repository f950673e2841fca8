package io.nexus.statemachine.catalogue;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.command.Command.CreatePool;
import io.nexus.statemachine.command.Command.RemovePool;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.Outcome.Accepted;
import io.nexus.statemachine.command.Outcome.Rejected;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.PoolSpecBuilder;
import io.nexus.statemachine.model.Reason;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Requests that are decided again much later. */
class RecentCreationsTest {
    private static final long START = 1_000;

    private final CatalogueFixture catalogue = CatalogueFixture.founded();

    private static CreatePool create(int number) {
        String cidr = "10.0." + number + ".0/24";
        return new CreatePool(
                new PoolSpecBuilder(
                                "p" + number,
                                "default",
                                AddressText.parsePrefix(cidr).get(),
                                32,
                                null,
                                List.of(),
                                List.of(),
                                0,
                                Map.of())
                        .build(),
                List.of());
    }

    @Test
    void creation_thatComesAgainAfterThePoolWasDeleted_doesNotBringItBack() {
        int instance = ((Accepted) catalogue.apply(create(1))).pool().instance();
        long made = catalogue.lastId();
        assertThat(catalogue.again(START, made, create(1))).isInstanceOf(Accepted.class);
        catalogue.apply(create(1)); // somebody else who finds it there
        long found = catalogue.lastId();
        catalogue.apply(new RemovePool(instance));
        for (long id : new long[] {made, found}) {
            Outcome late = catalogue.again(START, id, create(1));
            assertThat(((Rejected) late).reason()).isEqualTo(Reason.NO_SUCH_POOL);
        }
        assertThat(((Accepted) catalogue.apply(create(1))).changed())
                .as("asked for anew")
                .isTrue();
    }

    @Test
    void creations_areForgottenAfterTenMinutes() {
        for (int i = 0; i < 20; i++) {
            catalogue.apply(create(i));
        }
        int before = catalogue.rows.size();
        long later = START + RecentCreations.RETENTION_MILLIS;
        for (int i = 20; i < 30; i++) {
            catalogue.applyAt(later, List.of(create(i)));
        }
        assertThat(catalogue.rows.size()).isEqualTo(before + 10 + 10 - 20);
    }
}
