package io.nexus.server.radius.transport;

import java.io.IOException;
import java.net.InetSocketAddress;

/** The sockets and the thread of the endpoint. Only {@link #execute} may be called from another thread. */
interface Network {
    /**
     * Opens a socket with a new source port that exchanges datagrams with one peer.
     *
     * @param onClosedPort runs when ICMP reports that the peer's port is closed
     */
    Socket connect(InetSocketAddress peer, Receiver receiver, Runnable onClosedPort) throws IOException;

    /** Runs the task on the endpoint's thread. */
    void execute(Runnable task);

    /** Runs the task on the endpoint's thread, no sooner than after the delay. */
    void schedule(long delayNanos, Runnable task);

    /** Returns a monotonic time. */
    long nanos();

    /** A UDP socket that never blocks. */
    interface Socket {
        void send(byte[] datagram, InetSocketAddress to) throws IOException;

        void close();
    }

    /** Receives the datagrams of one socket. The buffer is valid only during the call. */
    @FunctionalInterface
    interface Receiver {
        void receive(Socket socket, InetSocketAddress from, byte[] buffer, int size);
    }
}
