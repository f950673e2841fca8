package io.nexus.cluster.raft;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.nexus.cluster.membership.TestCluster;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A candidate keeps dialling a peer that is down, however long that lasts. */
@Timeout(120)
class ConnectBackoffIntegrationTest {
    private static final List<String> AB = List.of("a", "b");
    /** With gRPC's backoff, the twelfth attempt would follow the eleventh after more than a minute. */
    private static final int ATTEMPTS = 12;

    private static final int ACCEPT_TIMEOUT_MILLIS = 20_000;

    @TempDir
    Path directory;

    @Test
    void voteRequestsFail_candidateReconnectsWithoutBackoff() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, TestCluster.calm(), AB, List.of(AB))) {
            cluster.overrides().put("raft.server.rpc.timeout.min", "100ms");
            cluster.overrides().put("raft.server.rpc.timeout.max", "150ms");
            cluster.overrides().put("raft.server.rpc.first-election.timeout.min", "100ms");
            cluster.overrides().put("raft.server.rpc.first-election.timeout.max", "150ms");
            String address = cluster.node("b").entry().raftAddr();
            int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
            try (ServerSocket brokenPeer = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                brokenPeer.setSoTimeout(ACCEPT_TIMEOUT_MILLIS);
                TestNode candidate = cluster.node("a").start();
                candidate.groups().createGroup(0, 1, cluster.members(0)).get(60, TimeUnit.SECONDS);

                for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
                    assertThatCode(() -> brokenPeer.accept().close())
                            .as("connection attempt %d", attempt)
                            .doesNotThrowAnyException();
                }
            }
        }
    }
}
