package io.nexus.cli.compat;

import io.nexus.cli.system.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** Four consecutive loopback ports for a single node. */
record NodePorts(int first) {
    static final int SEGMENTS = 2;

    static NodePorts free() throws IOException {
        return new NodePorts(FreePorts.base());
    }

    String grpc() {
        return address(0);
    }

    String http() {
        return address(1);
    }

    String peer() {
        return address(2);
    }

    /** Returns the ports of a second node, which are free if these came from {@link #free}. */
    NodePorts next() {
        return new NodePorts(first + 10);
    }

    /** Returns the configuration of a node that listens on these ports. Every fixture has two segments. */
    Map<String, String> environment(Path data) {
        return Map.of(
                "NEXUS_PEER_ID", "n1",
                "NEXUS_SEGMENTS", Integer.toString(SEGMENTS),
                "NEXUS_DATA_DIR", data.toString(),
                "NEXUS_GRPC_ADDR", grpc(),
                "NEXUS_HTTP_ADDR", http(),
                "NEXUS_PEER_ADDR", peer(),
                "NEXUS_RAFT_ADDR", address(3));
    }

    private String address(int offset) {
        return "127.0.0.1:" + (first + offset);
    }
}
