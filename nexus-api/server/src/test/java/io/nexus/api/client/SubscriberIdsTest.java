package io.nexus.api.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.statemachine.model.Ids;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client has the rule once more, because programs that use it do not have the cluster's own classes. */
final class SubscriberIdsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {"", "Ann", "3C:84:6A:00:00:0F", "3C-84-6A-00-00-0F", "3C:84:6A:00:00:0G", "3C:84:6A:00:00:0F1"})
    void client_keepsIdsAsTheClusterDoes(String id) {
        assertThat(SubscriberIds.kept(id)).isEqualTo(Ids.subscriber(id));
    }
}
