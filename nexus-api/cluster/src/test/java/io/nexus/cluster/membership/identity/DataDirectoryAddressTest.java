package io.nexus.cluster.membership.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cluster.membership.TestPlans;
import io.nexus.cluster.membership.bootstrap.TestTerms;
import io.nexus.statemachine.model.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DataDirectoryAddressTest {
    private static final NodeAddresses OLD = TestTerms.addresses("old:9002");
    private static final NodeAddresses NEW = TestTerms.addresses("new:9002");

    @TempDir
    Path root;

    private final String nodeId = UUID.randomUUID().toString();

    @Test
    void atLevel0_aMoveIsRefused_withBothRemedies() throws IOException {
        store(3, FeatureLevel.BASE, BootstrapStage.FOUNDED);
        assertRefused(NEW, "nexus upgrade finalize", "If the old address is gone", "nexus remove --dead name-old:9002");
        assertOpens(new NodeAddresses("renamed", OLD.peerAddr(), OLD.raftAddr(), "old:1", "old:2"));
    }

    @Test
    void atLevel0_aSingleNodeOpensAtAnyAddress() throws IOException {
        store(1, FeatureLevel.BASE, BootstrapStage.FOUNDED);
        assertOpens(NEW);
    }

    @Test
    void atLevel1_aMoveIsAllowed_unlessItConflicts() throws IOException {
        store(3, FeatureLevel.LEVEL_1, BootstrapStage.FOUNDED);
        assertOpens(NEW);
        assertRefused(TestTerms.addresses("m1:9002"), "m1:9002 belongs to node name-m1:9002");
        assertRefused(new NodeAddresses("n", "127.0.0.1:2", "127.0.0.1:3", "x:0", "x:1"), "set cluster.advertise_host");
    }

    @Test
    void duringBootstrap_aMoveIsRefused() throws IOException {
        store(3, FeatureLevel.LEVEL_1, BootstrapStage.FORMING);
        assertRefused(NEW, "has not finished joining");
    }

    private void store(int nodes, int level, BootstrapStage stage) throws IOException {
        new IdentityFile(root, "node.json")
                .write(StoredIdentity.blank(nodeId)
                        .with(
                                stage,
                                TestPlans.plan(nodeId, OLD.peerAddr(), nodes).withFeatureLevel(level)));
        Files.createFile(Files.createDirectories(root.resolve("store")).resolve("rows"));
    }

    private void assertOpens(NodeAddresses addresses) {
        try (NodeIdentity identity = new DataDirectory(root).open(TestTerms.SETTINGS, addresses)) {
            assertThat(identity.nodeId()).isEqualTo(nodeId);
        }
    }

    private void assertRefused(NodeAddresses addresses, String... texts) {
        assertThatThrownBy(() -> new DataDirectory(root).open(TestTerms.SETTINGS, addresses))
                .isInstanceOfSatisfying(
                        DataDirectoryException.class,
                        refused -> assertThat(refused.isConfigurationError()).isTrue())
                .hasMessageContainingAll(texts);
    }
}
