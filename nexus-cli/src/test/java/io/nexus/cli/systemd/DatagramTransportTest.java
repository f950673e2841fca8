package io.nexus.cli.systemd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.unix.DomainSocketAddress;
import io.grpc.netty.shaded.io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DatagramTransportTest {
    @TempDir
    Path dir;

    @BeforeAll
    static void requireNativeTransport() {
        assumeTrue(Epoll.isAvailable(), "needs Netty's native transport");
    }

    @Test
    void path_receivesOneDatagramPerMessage() throws IOException {
        String path = dir.resolve("notify").toString();
        assertDelivery(path, path);
    }

    @Test
    void abstractName_receivesOneDatagramPerMessage() throws IOException {
        String name = "nexus-test-" + UUID.randomUUID();
        assertDelivery("\0" + name, "@" + name);
    }

    @Test
    void missingSocket_fails() {
        DatagramTransport transport =
                new DatagramTransport(dir.resolve("absent").toString());
        assertThatIOException().isThrownBy(() -> transport.send(List.of("READY=1")));
    }

    private static void assertDelivery(String boundName, String variable) throws IOException {
        Socket receiver = Socket.newSocketDomainDgram();
        try {
            receiver.bind(new DomainSocketAddress(boundName));
            DatagramTransport transport = new DatagramTransport(variable);
            transport.send(List.of("STATUS=Zürich", "READY=1"));
            transport.send(List.of("WATCHDOG=1"));
            assertThat(receive(receiver)).isEqualTo("STATUS=Zürich\nREADY=1");
            assertThat(receive(receiver)).isEqualTo("WATCHDOG=1");
        } finally {
            receiver.close();
        }
    }

    private static String receive(Socket receiver) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(4096);
        return UTF_8.decode(buffer.limit(receiver.read(buffer, 0, buffer.capacity())))
                .toString();
    }
}
