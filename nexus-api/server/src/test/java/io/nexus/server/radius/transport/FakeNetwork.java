package io.nexus.server.radius.transport;

import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;

/** A {@link Network} without sockets or threads, whose time the test advances. */
final class FakeNetwork implements Network {
    private final List<Datagram> sent = new ArrayList<>();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final NavigableMap<Long, List<Runnable>> timers = new TreeMap<>();
    private long nanos;
    int openSockets;

    /** The Status-Server requests, which {@link #take} omits. */
    final List<Datagram> probes = new ArrayList<>();

    /** A datagram that the endpoint has sent. */
    @SuppressWarnings("ArrayRecordComponent") // tests compare the components
    record Datagram(FakeSocket from, InetSocketAddress to, byte[] bytes) {
        RadiusMessage message() {
            try {
                return RadiusMessage.parse(bytes, bytes.length);
            } catch (ProtocolException e) {
                throw new UncheckedIOException(e);
            }
        }

        void answer(byte[] response) {
            from.deliver(to, response);
        }
    }

    final class FakeSocket implements Socket {
        private final Receiver receiver;
        Runnable onClosedPort = () -> {};

        FakeSocket(Receiver receiver) {
            this.receiver = receiver;
        }

        void deliver(InetSocketAddress from, byte[] datagram) {
            read(from, datagram);
            runTasks();
        }

        /** Delivers a datagram, and leaves the tasks to {@link #endTurn}. */
        void read(InetSocketAddress from, byte[] datagram) {
            receiver.receive(this, from, datagram, datagram.length);
        }

        @Override
        public void send(byte[] datagram, InetSocketAddress to) {
            (datagram[0] == RadiusMessage.STATUS_SERVER ? probes : sent).add(new Datagram(this, to, datagram));
        }

        @Override
        public void close() {
            openSockets--;
        }
    }

    FakeSocket listen(Receiver receiver) {
        return new FakeSocket(receiver);
    }

    @Override
    public Socket connect(InetSocketAddress peer, Receiver receiver, Runnable onClosedPort) {
        openSockets++;
        FakeSocket socket = new FakeSocket(receiver);
        socket.onClosedPort = onClosedPort;
        return socket;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public long nanos() {
        return nanos;
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        timers.computeIfAbsent(nanos + delayNanos, due -> new ArrayList<>()).add(task);
    }

    void advance(Duration time) {
        nanos += time.toNanos();
        while (!timers.isEmpty() && timers.firstKey() <= nanos) {
            tasks.addAll(timers.pollFirstEntry().getValue());
        }
    }

    /** Returns a wall clock that follows {@link #nanos}. */
    InstantSource clock() {
        return () -> Instant.EPOCH.plusNanos(nanos);
    }

    /** Returns what the endpoint has sent since the last call. */
    List<Datagram> take() {
        runTasks();
        return endTurn();
    }

    /** Like {@link #take}, but runs only the tasks that are queued now, as one turn of {@link UdpLoop} does. */
    List<Datagram> endTurn() {
        for (int left = tasks.size(); left > 0; left--) {
            tasks.remove().run();
        }
        List<Datagram> taken = List.copyOf(sent);
        sent.clear();
        return taken;
    }

    private void runTasks() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }
}
