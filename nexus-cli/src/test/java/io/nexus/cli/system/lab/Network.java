package io.nexus.cli.system.lab;

import java.util.List;
import java.util.Map;

/**
 * The hosts of the nodes and what is between them. Clients always reach every node: what is cut and delayed is only
 * what the nodes say to each other. One thread.
 */
interface Network extends AutoCloseable {
    /** In a few words, for the report. */
    String kind();

    /** What a command must begin with to run on the node's host; empty: nothing. */
    List<String> on(int node);

    /** Where the node is to listen and how the others reach it: configuration of a node, as variables. */
    Map<String, String> configuration(int node);

    /** Where clients reach the node, {@code host:port}. */
    String grpc(int node);

    String http(int node);

    /** Where the other nodes reach it. */
    String peer(int node);

    /** From now on; returns when it is so. */
    void shape(Shape shape);

    /** Drops the packets that one node sends to a port of another, as a firewall would, until the next {@link #shape}. */
    void dropPackets(int from, int to, Port port);

    /** Removes everything that was made for it. */
    @Override
    void close();
}
