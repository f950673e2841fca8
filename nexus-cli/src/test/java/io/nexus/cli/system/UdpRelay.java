package io.nexus.cli.system;

import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.LinkedHashMap;
import java.util.Map;

/** Relays RADIUS requests, one at a time, to a port on loopback. It can hold the first ones back, like a slow server. */
final class UdpRelay implements AutoCloseable {
    private static final int PACKET_BYTES_MAX = 4096;
    private static final int RESPONSE_TIMEOUT_MILLIS = 10_000;

    private final DatagramSocket listener;
    private final DatagramSocket sender;

    /**
     * Starts the relay on a free port.
     *
     * @param source the address from which the server gets the requests
     * @param heldRequests the relay forwards nothing until this many different requests are pending
     */
    UdpRelay(String address, String source, int serverPort, int heldRequests) throws IOException {
        listener = new DatagramSocket(new InetSocketAddress(address, 0));
        listener.setReceiveBufferSize(4 << 20);
        sender = new DatagramSocket(new InetSocketAddress(source, 0));
        sender.connect(InetAddress.getLoopbackAddress(), serverPort);
        sender.setSoTimeout(RESPONSE_TIMEOUT_MILLIS);
        new Thread(() -> run(heldRequests), "udp-relay").start();
    }

    int port() {
        return listener.getLocalPort();
    }

    private void run(int heldRequests) {
        try {
            // RFC 5080, section 2.2.2: the source and the identifier distinguish a request from a retransmission.
            Map<String, DatagramPacket> held = new LinkedHashMap<>();
            while (held.size() < heldRequests) {
                DatagramPacket request = receiveRequest();
                held.put(request.getSocketAddress() + "#" + request.getData()[1], request);
            }
            for (DatagramPacket request : held.values()) {
                relay(request);
            }
            while (true) {
                relay(receiveRequest());
            }
        } catch (IOException e) {
            if (!listener.isClosed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void relay(DatagramPacket request) throws IOException {
        sender.send(new DatagramPacket(request.getData(), request.getLength()));
        try {
            DatagramPacket response = receive(sender);
            response.setSocketAddress(request.getSocketAddress());
            listener.send(response);
        } catch (SocketTimeoutException unanswered) {
            // The client retransmits.
        }
    }

    /** Drops Status-Server, which would count as a held request, or block the relay if the server ignores it. */
    private DatagramPacket receiveRequest() throws IOException {
        DatagramPacket request = receive(listener);
        while (request.getData()[0] == RadiusMessage.STATUS_SERVER) {
            request = receive(listener);
        }
        return request;
    }

    private static DatagramPacket receive(DatagramSocket socket) throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[PACKET_BYTES_MAX], PACKET_BYTES_MAX);
        socket.receive(packet);
        return packet;
    }

    @Override
    public void close() {
        listener.close();
        sender.close();
    }
}
