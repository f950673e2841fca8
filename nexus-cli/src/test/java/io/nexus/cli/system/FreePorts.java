package io.nexus.cli.system;

import io.nexus.crdt.TestPorts;
import java.io.IOException;

/** Ports on loopback that nobody uses at the moment, for a cluster of three. */
public final class FreePorts {
    private FreePorts() {}

    public static int base() throws IOException {
        return TestPorts.block(TestPorts.BLOCK_SIZE);
    }

    static int udp() {
        return TestPorts.single();
    }
}
