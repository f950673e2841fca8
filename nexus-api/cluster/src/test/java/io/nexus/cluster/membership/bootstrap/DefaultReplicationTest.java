package io.nexus.cluster.membership.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.PeerAddresses;
import io.nexus.cluster.membership.identity.NodeAddresses;
import io.nexus.cluster.membership.ring.ReplicationFactor;
import io.nexus.cluster.peer.v1.FoundingSettings;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.storage.RowReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DefaultReplicationTest {
    @ParameterizedTest
    @CsvSource({"4, true, 3", "5, true, 5", "9, true, 5", "5, false, 3"})
    void bootstrap_choosesFiveVoters_onlyForFiveNodesWithoutASetting(int nodes, boolean isLastDefault, int voters) {
        NodeAddresses self = new NodeAddresses("n0", "n0:9002", "n0:9003", "n0:9000", "n0:9001");
        BootstrapConfig config = new BootstrapConfig(
                self, PeerAddresses.of(List.of("n0"), "n0"), TestTerms.SETTINGS, 3, "nexus", false, true, true);
        List<FoundingSettings> others = new ArrayList<>(Collections.nCopies(nodes - 2, config.toMessage()));
        others.add(
                config.toMessage().toBuilder().setDefaultMembers(isLastDefault).build());

        assertThat(config.withReplicationFor(others).replicationFactor()).isEqualTo(voters);
    }

    @Test
    void upgradedCluster_keepsThreeVoters_unlessConfigured() {
        RowReader onlyTopology = key -> Arrays.equals(key, CatalogueKeys.plan()) ? new byte[0] : null;

        assertThat(new ReplicationFactor(0, onlyTopology, () -> null).get()).isEqualTo(3);
        assertThat(new ReplicationFactor(5, onlyTopology, () -> null).get()).isEqualTo(5);
    }
}
