package io.nexus.cli.systemd;

import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Sends notifications to a Unix datagram socket. The JDK has no such sockets, so this class uses the native transport
 * of the Netty in gRPC. It never blocks. Not thread-safe.
 */
final class DatagramTransport implements NotifyTransport {
    /** systemd drops longer messages. */
    private static final int MESSAGE_BYTES_MAX = 4096;

    private final ByteBuffer buffer = ByteBuffer.allocateDirect(MESSAGE_BYTES_MAX);
    private final byte[] address;

    /**
     * Creates the transport. Requires {@link Epoll#isAvailable}.
     *
     * @param socket a path, or {@code @} and a name in the abstract namespace
     */
    DatagramTransport(String socket) {
        Epoll.ensureAvailability();
        address = socket.getBytes(StandardCharsets.UTF_8);
        if (socket.startsWith("@")) {
            address[0] = 0;
        }
    }

    @Override
    public void send(List<String> assignments) throws IOException {
        buffer.clear().put(String.join("\n", assignments).getBytes(StandardCharsets.UTF_8));
        Socket socket = Socket.newSocketDomainDgram();
        try {
            if (socket.sendToDomainSocket(buffer, 0, buffer.position(), address) == 0) {
                throw new IOException("the queue of the notification socket is full");
            }
        } finally {
            socket.close();
        }
    }
}
