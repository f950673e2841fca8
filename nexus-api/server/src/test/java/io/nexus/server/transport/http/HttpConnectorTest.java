package io.nexus.server.transport.http;

import static io.nexus.cluster.tls.TlsFixture.LIFETIME;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.tls.CertifiedKey;
import io.nexus.cluster.tls.NodeTls;
import io.nexus.cluster.tls.TlsFixture;
import io.nexus.cluster.tls.TlsSettings.ClientMode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HttpConnectorTest {
    private static final String REQUEST = "GET / HTTP/1.1\r\nHost: balancer.example\r\n\r\n";

    private static final int CONNECTIONS_MAX = 16;

    private final Meters meters = new Meters();
    private final Server server = new Server();
    private TlsFixture files;
    private NodeTls tls;
    private HttpConnector connector;

    @TempDir
    Path directory;

    /** Responds with the client's name and a dollar sign. The response to {@code /stream} never ends. */
    private static final class ClientNameHandler extends Handler.Abstract {
        @Override
        public boolean handle(Request request, Response response, Callback callback) {
            EndPoint.SslSessionData session = request.getConnectionMetaData()
                    .getConnection()
                    .getEndPoint()
                    .getSslSessionData();
            String name = session == null
                    ? "plaintext"
                    : session.peerCertificates() == null
                            ? "anonymous"
                            : session.peerCertificates()[0]
                                    .getSubjectX500Principal()
                                    .getName();
            boolean ends = !request.getHttpURI().getPath().equals("/stream");
            Content.Sink.write(response, ends, name + "$", ends ? callback : Callback.NOOP);
            return true;
        }
    }

    /** Starts a server, without TLS if the mode is null. */
    private void start(ClientMode mode) throws Exception {
        if (mode != null) {
            files = new TlsFixture(directory, mode);
            tls = files.load();
        }
        var settings = new HttpServer.Settings(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                8,
                CONNECTIONS_MAX,
                Duration.ofSeconds(30),
                tls);
        connector = new HttpConnector(server, new HttpConfiguration(), settings, 1, meters);
        server.addConnector(connector);
        server.setHandler(new HttpConnector.EntryHandler(new ClientNameHandler()));
        server.start();
    }

    @AfterEach
    void stop() throws Exception {
        server.stop();
    }

    @Test
    void optionalModeServesTlsAndPlaintext() throws Exception {
        start(ClientMode.OPTIONAL);
        CertifiedKey renewed = files.renew();
        tls.reload();
        try (Socket plaintext = connect();
                SSLSocket secure = TlsFixture.connect(files.client(null), connector.getLocalPort(), "TLSv1.3")) {
            assertThat(exchange(plaintext, REQUEST)).endsWith("plaintext");
            assertThat(exchange(secure, REQUEST)).endsWith("anonymous");
            assertThat(NodeTls.peerChain(secure.getSession())).containsExactly(renewed.certificate());
        }
        assertThat(failures()).isZero();
    }

    @Test
    void requireModeTellsAPlaintextClientToUseHttps() throws Exception {
        start(ClientMode.REQUIRE);
        try (Socket socket = connect()) {
            assertThat(exchange(socket, REQUEST)).startsWith("HTTP/1.1 400").contains("Use https://");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aReturningClientKeepsItsCertificateUntilThatIsRevoked(String protocol) throws Exception {
        start(ClientMode.REQUIRE);
        CertifiedKey alice = files.ca.issueClient("alice", LIFETIME);
        SSLContext client = files.client(alice);
        assertThat(get(client, protocol)).endsWith("CN=alice");
        assertThat(get(client, protocol)).endsWith("CN=alice");

        files.revoke(alice);
        tls.reload();
        assertThatThrownBy(() -> get(client, protocol)).isInstanceOf(IOException.class);
        await().until(() -> failures() == 1);
    }

    @Test
    void closesUnfinishedHandshakesAndCountsNoSilentConnection() throws Exception {
        start(ClientMode.REQUIRE);
        try (Socket silent = connect();
                Socket slow = connect()) {
            slow.getOutputStream().write(new byte[] {22, 3, 1, 2, 0, 1});
            await().until(() -> connector.getConnectedEndPoints().size() == 2 && tlsConnections() > 0);
            advance(6);
            assertThat(silent.getInputStream().read()).isEqualTo(-1);
            assertThat(slow.getInputStream().read()).isEqualTo(-1);
        }
        assertThat(failures()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void closesSlowHeadersButNotIdleConnectionsOrStreams(boolean secure) throws Exception {
        start(secure ? ClientMode.REQUIRE : null);
        try (Socket slow = connect(secure);
                Socket idle = connect(secure);
                Socket stream = connect(secure)) {
            exchange(idle, REQUEST);
            exchange(stream, REQUEST.replace("GET /", "GET /stream"));
            exchange(slow, REQUEST);
            slow.getOutputStream().write("GET / HT".getBytes(ISO_8859_1));
            await().until(() -> {
                advance(11);
                return connector.getConnectedEndPoints().size() < 3;
            });
            assertThat(slow.getInputStream().read()).isEqualTo(-1);
            assertThat(exchange(idle, REQUEST)).startsWith("HTTP/1.1 200");
            assertThat(connector.getConnectedEndPoints()).hasSize(2);
            // With a timeout, closing a TLS socket waits for the server, which does not read during a stream.
            stream.setSoTimeout(0);
        }
    }

    @Test
    void idleConnection_freesItsPlaceAfterThirtySeconds_althoughTheClientKeepsItOpen() throws Exception {
        start(null);
        try (Socket silent = connect();
                Socket used = connect()) {
            exchange(used, REQUEST);
            await().until(() -> connector.getConnectedEndPoints().size() == 2);

            await().until(() -> {
                advance(31);
                return connector.getConnectedEndPoints().isEmpty();
            });
            assertThat(silent.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void atTheLimit_theLongestIdleConnectionsMakeRoom_andAStreamStays() throws Exception {
        server.addBean(new NetworkConnectionLimit(CONNECTIONS_MAX, server));
        start(null);
        List<Socket> sockets = new ArrayList<>();
        try (Socket stream = connect()) {
            exchange(stream, REQUEST.replace("GET /", "GET /stream"));
            while (sockets.size() < CONNECTIONS_MAX - 1) {
                sockets.add(connect());
                exchange(sockets.get(sockets.size() - 1), REQUEST);
            }

            try (Socket probe = connect()) {
                assertThat(exchange(probe, REQUEST)).startsWith("HTTP/1.1 200");
            }
            assertThat(sockets.get(0).getInputStream().read()).isEqualTo(-1);
            assertThat(exchange(sockets.get(sockets.size() - 1), REQUEST)).startsWith("HTTP/1.1 200");
            // An end point that is closing at this moment is still listed, and its address is null.
            assertThat(connector.getConnectedEndPoints())
                    .extracting(EndPoint::getRemoteSocketAddress)
                    .contains(stream.getLocalSocketAddress());
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private long tlsConnections() {
        return connector.getConnectedEndPoints().stream()
                .map(EndPoint::getConnection)
                .filter(SslConnection.class::isInstance)
                .count();
    }

    private void advance(int seconds) {
        connector.closeOverdueConnections(
                System.nanoTime() + Duration.ofSeconds(seconds).toNanos());
    }

    private Socket connect(boolean secure) throws Exception {
        return secure ? TlsFixture.connect(files.client(null), connector.getLocalPort(), "TLSv1.3") : connect();
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), connector.getLocalPort());
        socket.setSoTimeout(20_000);
        return socket;
    }

    private String get(SSLContext client, String protocol) throws IOException {
        try (Socket socket = TlsFixture.connect(client, connector.getLocalPort(), protocol)) {
            return exchange(socket, REQUEST);
        }
    }

    /** Returns the response up to its dollar sign or the end of the connection. */
    private static String exchange(Socket socket, String request) throws IOException {
        socket.getOutputStream().write(request.getBytes(ISO_8859_1));
        StringBuilder response = new StringBuilder();
        for (int c = socket.getInputStream().read();
                c >= 0 && c != '$';
                c = socket.getInputStream().read()) {
            response.append((char) c);
        }
        if (response.isEmpty()) {
            throw new IOException("The server closed the connection.");
        }
        return response.toString();
    }

    private long failures() {
        return meters.counter(MetricNames.TLS_HANDSHAKE_FAILURES, "port", "http")
                .getCount();
    }
}
