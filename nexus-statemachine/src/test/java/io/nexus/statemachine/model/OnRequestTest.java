package io.nexus.statemachine.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OnRequestTest {
    private final PoolSpec pool = new PoolSpecBuilder(
                    "homes",
                    "default",
                    AddressText.parsePrefix("10.0.0.0/24").get(),
                    32,
                    null,
                    List.of(),
                    List.of(),
                    0,
                    Map.of())
            .build()
            .withOptions(
                    PoolOptions.DEFAULT.withOnRequest(List.of(range("10.0.0.120-10.0.0.130"), range("10.0.0.200"))));

    private static AddressRange range(String text) {
        return AddressRange.parse(text).get();
    }

    @Test
    void addressOnRequest_isNeverChosenButNotWithheld() {
        AddressPlan plan = AddressPlan.of(pool);
        assertThat(plan.isOffLimits(200)).isTrue();
        assertThat(plan.isOffLimits(201)).isFalse();
        assertThat(plan.isWithheld(200)).isFalse();
    }

    @Test
    void option_needsLevel3() {
        assertThat(pool.requiredFeatureLevel()).isEqualTo(FeatureLevel.LEVEL_3);
    }

    @Test
    void shrink_keepsOnlyTheRemainingAddresses() {
        assertThat(pool.shrinkingTo(AddressText.parsePrefix("10.0.0.0/25").get())
                        .shrunk()
                        .options()
                        .onRequest())
                .containsExactly(range("10.0.0.120-10.0.0.127"));
    }
}
