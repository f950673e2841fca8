package io.nexus.api.raft;

import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntUnaryOperator;

/**
 * Who this node is, and where it keeps and serves its groups.
 *
 * @param directory holds the groups' logs and nothing else; made if it is not there
 * @param host address to listen on, {@code 0.0.0.0} for all; the members' addresses are in their seats
 * @param overrides Ratis' keys that differ from {@code RatisSettings}, for tests
 * @param incarnations the one that a segment's group should be of, as far as this node knows; does not block
 */
public record RaftSetup(
        String nodeId,
        UUID clusterId,
        Path directory,
        String host,
        int port,
        Map<String, String> overrides,
        IntUnaryOperator incarnations) {
    public RaftSetup {
        overrides = Map.copyOf(overrides);
    }
}
