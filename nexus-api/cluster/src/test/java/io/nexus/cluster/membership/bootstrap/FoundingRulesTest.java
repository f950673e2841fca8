package io.nexus.cluster.membership.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.membership.PeerAddresses;
import io.nexus.cluster.membership.bootstrap.BootstrapPolicy.Action;
import io.nexus.cluster.membership.bootstrap.BootstrapPolicy.CallResult;
import io.nexus.cluster.membership.bootstrap.BootstrapPolicy.Decision;
import io.nexus.cluster.membership.identity.StoredIdentity;
import io.nexus.cluster.peer.v1.HelloReply;
import io.nexus.cluster.peer.v1.NodeInfo;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class FoundingRulesTest {
    private static final PeerAddresses PEERS = PeerAddresses.of(List.of("n0", "n1", "n2"), "n0");

    private final BootstrapConfig terms = TestTerms.of(PEERS);

    @Test
    void blankNodes_withNamesOfTheirOwn_areFounded() {
        assertThat(judge("b", "c").action()).isEqualTo(Action.CREATE_TOPOLOGY);
    }

    @Test
    void twoNodesOfOneName_wait_andBothAreNamed() {
        Decision peers = judge("b", "b");
        assertThat(peers.action()).isEqualTo(Action.WAIT);
        assertThat(peers.reasons())
                .containsExactly(
                        "the nodes at n1:9002 and n2:9002 are both named b: give each a unique" + " cluster.peer_id");
        assertThat(judge("b", terms.self().name()).reasons())
                .singleElement()
                .asString()
                .startsWith("the nodes at n0:9002 and n2:9002 are both named");
    }

    @Test
    void blankNodesNeedTheSameNamespace() {
        assertThat(terms.differences(
                        terms.toMessage().toBuilder().setNamespace("lab").build()))
                .containsExactly("clset.namespace is lab there but nexus here");
        assertThat(terms.toMessage().getNamespace()).isEqualTo("nexus");
    }

    private Decision judge(String nameOfN1, String nameOfN2) {
        return new BootstrapPolicy(terms)
                .decide(
                        StoredIdentity.blank("00000000-0000-4000-8000-000000000000"),
                        Map.of(
                                "n1:9002", blank("id-1", nameOfN1, "n1:9002"),
                                "n2:9002", blank("id-2", nameOfN2, "n2:9002")));
    }

    private CallResult<HelloReply> blank(String nodeId, String name, String address) {
        return new CallResult<>(
                HelloReply.newBuilder()
                        .setSupportedFeatureLevel(FeatureLevel.HIGHEST)
                        .setNode(NodeInfo.newBuilder()
                                .setNodeId(nodeId)
                                .setName(name)
                                .setPeerAddr(address))
                        .setBlank(true)
                        .addAllPeers(PEERS.all())
                        .setSettings(terms.toMessage())
                        .build(),
                "");
    }
}
