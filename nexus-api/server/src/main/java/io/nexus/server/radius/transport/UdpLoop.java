package io.nexus.server.radius.transport;

import io.nexus.cluster.common.concurrent.Scheduler;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link Network} with one selector. The endpoint's limit on decisions bounds the queue of tasks. */
final class UdpLoop implements Network {
    private static final Logger LOG = LoggerFactory.getLogger(UdpLoop.class);
    private static final long TICK_MILLIS = 100;
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** The system may grant less; Linux caps it at {@code net.core.rmem_max}. */
    private static final int RECEIVE_BUFFER_BYTES = 4 << 20;
    /**
     * A flood on one socket must not keep the loop from the responses that complete admitted requests. The limit far exceeds
     * the decisions of a turn, so that an overload queues in the dispatcher, which can shed it, and not in the kernel.
     */
    static final int DATAGRAMS_PER_TURN = 1024;

    private final Selector selector = Selector.open();
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final ByteBuffer buffer = ByteBuffer.allocate(RadiusMessage.BYTES_MAX);
    private final @Nullable InetAddress source;
    private volatile boolean isStopping;
    private long nextLogNanos = System.nanoTime();

    /** @param source the local address of connected sockets of its family; null if the route selects it */
    UdpLoop(@Nullable InetAddress source) throws IOException {
        this.source = source;
    }

    /** Opens a listening socket, and returns its address. */
    InetSocketAddress listen(InetSocketAddress address, Receiver receiver) throws IOException {
        UdpSocket socket = open(receiver, () -> {});
        try {
            return (InetSocketAddress) socket.channel.bind(address).getLocalAddress();
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw new IOException("Cannot listen for RADIUS on " + address + ": " + e.getMessage(), e);
        }
    }

    @Override
    public Socket connect(InetSocketAddress peer, Receiver receiver, Runnable onClosedPort) throws IOException {
        UdpSocket socket = open(receiver, onClosedPort);
        boolean binds = source != null && source.getClass().isInstance(peer.getAddress());
        try {
            if (binds) {
                socket.channel.bind(new InetSocketAddress(source, 0));
            }
            socket.channel.connect(peer);
            return socket;
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw new IOException(
                    "Cannot open a socket to " + peer + (binds ? " from radius.source_addr" : "") + ": " + e, e);
        }
    }

    private UdpSocket open(Receiver receiver, Runnable onClosedPort) throws IOException {
        UdpSocket socket = new UdpSocket(DatagramChannel.open(), receiver, onClosedPort);
        socket.channel
                .setOption(StandardSocketOptions.SO_RCVBUF, RECEIVE_BUFFER_BYTES)
                .configureBlocking(false)
                .register(selector, SelectionKey.OP_READ, socket);
        return socket;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        selector.wakeup();
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        Scheduler.SYSTEM.schedule(TimeUnit.NANOSECONDS.toMillis(delayNanos) + 1, () -> execute(task));
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    /** Serves the sockets until {@link #stop}, and calls {@code tick} about ten times a second. */
    void run(Runnable tick) {
        long tickedNanos = nanos();
        while (!isStopping) {
            try {
                selector.select(key -> ((UdpSocket) key.attachment()).read(), TICK_MILLIS);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            for (int left = tasks.size(); left > 0; left--) { // a task that these add waits for the next turn
                guarded(tasks.remove());
            }
            if (nanos() - tickedNanos >= TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS)) {
                tickedNanos = nanos();
                guarded(tick);
            }
        }
    }

    void stop() {
        isStopping = true;
        selector.wakeup();
    }

    /** Closes all sockets. Call it when {@link #run} is not running. */
    void close() throws IOException {
        for (SelectionKey key : selector.keys()) {
            key.channel().close();
        }
        selector.close();
    }

    /** A defect that one packet reaches must not end the service of all others. */
    private void guarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            if (nanos() - nextLogNanos >= 0) {
                nextLogNanos = nanos() + LOG_INTERVAL_NANOS;
                LOG.atError().setCause(e).log("Failed to handle a RADIUS packet");
            }
        }
    }

    private final class UdpSocket implements Socket {
        private final DatagramChannel channel;
        private final Receiver receiver;
        private final Runnable onClosedPort;

        UdpSocket(DatagramChannel channel, Receiver receiver, Runnable onClosedPort) {
            this.channel = channel;
            this.receiver = receiver;
            this.onClosedPort = onClosedPort;
        }

        void read() {
            try {
                for (int i = 0; i < DATAGRAMS_PER_TURN; i++) {
                    InetSocketAddress from = (InetSocketAddress) channel.receive(buffer.clear());
                    if (from == null) {
                        return;
                    }
                    guarded(() -> receiver.receive(this, from, buffer.array(), buffer.position()));
                }
            } catch (PortUnreachableException e) {
                guarded(onClosedPort);
            } catch (IOException e) {
                // This is another ICMP error for an earlier datagram, whose request times out.
                LOG.atDebug().setCause(e).log("A RADIUS peer is unreachable");
            }
        }

        @Override
        public void send(byte[] datagram, InetSocketAddress to) throws IOException {
            int sent;
            try {
                sent = channel.send(ByteBuffer.wrap(datagram), to);
            } catch (PortUnreachableException earlierDatagram) {
                execute(onClosedPort);
                sent = channel.send(ByteBuffer.wrap(datagram), to);
            }
            if (sent == 0) {
                throw new IOException("The socket's send buffer is full.");
            }
        }

        @Override
        public void close() {
            try {
                channel.close();
            } catch (IOException e) {
                LOG.atWarn().setCause(e).log("Failed to close a RADIUS socket");
            }
        }
    }
}
