package io.nexus.server.node;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cluster.common.ApiKeys;
import io.nexus.cluster.membership.identity.DataDirectoryException;
import io.nexus.server.access.RemoteAccessAdvice;
import io.nexus.server.config.HostPort;
import io.nexus.statemachine.model.ClusterPlan;
import io.nexus.statemachine.model.Credential;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.Role;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class UnsecuredUpgradeCheckTest {
    private static final long NOW = 1_000;
    private static final List<String> REMOTE_HOSTS = List.of("n1.example", "n2.example", "192.0.2.3");

    private static ThrowingCallable start(int level, List<String> hosts, Credential... credentials) {
        List<NodeEntry> nodes = hosts.stream()
                .map(host -> new NodeEntry(host, host, host + ":2", host + ":3", host + ":0", host + ":1"))
                .toList();
        ClusterPlan plan =
                new ClusterPlan(1, "cluster", nodes, 1, 0, FeatureLevel.formatVersion(level), 1, List.of(hosts, hosts));
        return () -> UnsecuredUpgradeCheck.check(
                plan, hosts.get(0), List.of(credentials), NOW, new RemoteAccessAdvice(new HostPort("", 9000)));
    }

    private static Credential network(long expiresMillis, long revokedMillis) {
        return new Credential(
                "bngs",
                Credential.Kind.NETWORK,
                List.of("198.51.100.0/24"),
                Role.BNG,
                Credential.Limits.NONE,
                0,
                1,
                expiresMillis,
                revokedMillis);
    }

    @Test
    void olderDataWithRemoteMembers_isRefusedWithTheMembersAndBothRemedies() {
        assertThatThrownBy(start(5, REMOTE_HOSTS))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContainingAll(
                        "(n2.example, 192.0.2.3)", "NEXUS_AUTH=off", "nexus key create NAME --role bng --network CIDR");
    }

    @Test
    void onlyAValidNetworkCredential_isARemedy() {
        assertThatCode(start(5, REMOTE_HOSTS, network(0, 0))).doesNotThrowAnyException();
        Credential key = new Credential(
                "bng",
                Credential.Kind.API_KEY,
                List.of(ApiKeys.hash("key")),
                Role.BNG,
                Credential.Limits.NONE,
                0,
                1,
                0,
                0);
        Stream.of(key, network(NOW - 1, 0), network(0, NOW - 1))
                .forEach(useless ->
                        assertThatThrownBy(start(0, REMOTE_HOSTS, useless)).isInstanceOf(DataDirectoryException.class));
    }

    @Test
    void currentData_aSingleNode_andAClusterOnOneMachine_start() {
        assertThatCode(start(FeatureLevel.LEVEL_6, REMOTE_HOSTS)).doesNotThrowAnyException();
        assertThatCode(start(5, List.of("n1.example"))).doesNotThrowAnyException();
        assertThatCode(start(5, List.of("127.0.0.1", "127.0.0.2", "localhost", "[::1]")))
                .doesNotThrowAnyException();
    }
}
