package io.nexus.crdt;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.stream.IntStream;

/**
 * Hands out loopback ports that stay free while their server starts or restarts. Each test JVM claims a range below the
 * ephemeral ports by listening on its first port, so neither another fork nor an outgoing connection can take one.
 */
public final class TestPorts {
    private static final int FIRST = 20_000;
    private static final int RANGES = 8;
    private static final int SINGLES = 499;
    private static final int BLOCKS = 10;
    public static final int BLOCK_SIZE = 100;
    private static final int RANGE_SIZE = 1 + SINGLES + BLOCKS * BLOCK_SIZE;
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final ServerSocket CLAIM = claimRange();

    private static int nextSingle;
    private static int nextBlock;

    private TestPorts() {}

    /** Returns a small number that no other running test JVM has, for example to choose a subnet. */
    public static int rangeNumber() {
        return (CLAIM.getLocalPort() - FIRST) / RANGE_SIZE;
    }

    /** Returns a port that is free for TCP and UDP. */
    public static synchronized int single() {
        for (int attempt = 0; attempt < SINGLES; attempt++) {
            int port = CLAIM.getLocalPort() + 1 + nextSingle++ % SINGLES;
            if (isFree(port)) {
                return port;
            }
        }
        throw new IllegalStateException("No port is free in the range at " + CLAIM.getLocalPort());
    }

    /** Returns the first of {@code count} consecutive free ports. */
    public static synchronized int block(int count) {
        if (count > BLOCK_SIZE) {
            throw new IllegalArgumentException("A block has at most " + BLOCK_SIZE + " ports.");
        }
        for (int attempt = 0; attempt < BLOCKS; attempt++) {
            int first = CLAIM.getLocalPort() + 1 + SINGLES + (nextBlock++ % BLOCKS) * BLOCK_SIZE;
            if (IntStream.range(first, first + count).allMatch(TestPorts::isFree)) {
                return first;
            }
        }
        throw new IllegalStateException("No block of ports is free in the range at " + CLAIM.getLocalPort());
    }

    private static boolean isFree(int port) {
        try {
            new ServerSocket(port, 1, LOOPBACK).close();
            new DatagramSocket(port, LOOPBACK).close();
            return true;
        } catch (IOException inUse) {
            return false;
        }
    }

    private static ServerSocket claimRange() {
        for (int range = 0; range < RANGES; range++) {
            try {
                return new ServerSocket(FIRST + range * RANGE_SIZE, 1, LOOPBACK);
            } catch (IOException claimed) {
                // The next range may be free.
            }
        }
        throw new IllegalStateException("At most " + RANGES + " test JVMs can use ports at the same time.");
    }
}
