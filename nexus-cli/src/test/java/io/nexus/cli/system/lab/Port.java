package io.nexus.cli.system.lab;

/** A port on which a node listens for the other nodes. */
public enum Port {
    /** Heartbeats, forwarded commands and change feeds. */
    PEER(2),
    RAFT(3);

    /** The distance from the node's gRPC port. */
    final int offset;

    Port(int offset) {
        this.offset = offset;
    }
}
