package io.nexus.cluster.tls;

import static io.nexus.cluster.tls.TlsFixture.LIFETIME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Server;
import io.grpc.ServerTransportFilter;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.protobuf.services.HealthStatusManager;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import io.nexus.cluster.tls.TlsSettings.ClientMode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedKeyManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GrpcTlsTest {
    /** The HTTP/2 connection preface with an empty SETTINGS frame. */
    private static final byte[] PREFACE =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);

    private final Meters meters = new Meters();
    private final BlockingQueue<Attributes> accepted = new LinkedBlockingQueue<>();
    private final Queue<Runnable> betweenChainAndKey = new ConcurrentLinkedQueue<>();
    private TlsFixture files;
    private NodeTls tls;
    private Server server;

    @TempDir
    Path directory;

    private void start(ClientMode mode) throws IOException {
        files = new TlsFixture(directory, mode);
        tls = files.load();
        NettyServerBuilder builder = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new HealthStatusManager().getHealthService())
                .addTransportFilter(new ServerTransportFilter() {
                    @Override
                    public Attributes transportReady(Attributes attributes) {
                        accepted.add(attributes);
                        return attributes;
                    }
                });
        GrpcTls.apply(
                builder,
                NodeTls.PROTOCOLS,
                new PausingKeyManager(tls.apiKeyManager()),
                tls.clientTrustManager(),
                ClientAuth.OPTIONAL,
                mode == ClientMode.OPTIONAL,
                new HandshakeFailures(meters, "grpc"));
        server = builder.build().start();
    }

    @AfterEach
    void stop() {
        server.shutdownNow();
    }

    @Test
    void optionalModeServesTlsAndPlaintext() throws Exception {
        start(ClientMode.OPTIONAL);
        assertThat(connect(files.client(null), "TLSv1.3").clientChain()).isEmpty();
        callInPlaintext();
        assertThat(failures()).isZero();
    }

    @Test
    void requireModeCountsPlaintextAndForeignCertificatesButNoProbe() throws Exception {
        start(ClientMode.REQUIRE);
        try (Socket probe = new Socket(InetAddress.getLoopbackAddress(), server.getPort())) {
            probe.shutdownOutput();
            assertThat(probe.getInputStream().read()).isEqualTo(-1);
        }
        assertThat(failures()).isZero();
        assertThatThrownBy(this::callInPlaintext).hasMessageContaining("UNAVAILABLE");
        assertThat(failures()).isEqualTo(1);

        SSLContext foreign =
                files.client(CertificateAuthority.create("other", LIFETIME).issueClient("eve", LIFETIME));
        assertThatThrownBy(() -> connect(foreign, "TLSv1.3")).isInstanceOf(IOException.class);
        assertThat(accepted).isEmpty();
    }

    @Test
    void newHandshakesPresentTheRenewedCertificate() throws Exception {
        start(ClientMode.REQUIRE);
        for (int i = 0; i < 3; i++) {
            CertifiedKey renewed = files.renew();
            tls.reload();
            assertThat(connect(files.client(null), "TLSv1.3").server()).isEqualTo(renewed.certificate());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aRotationDuringAHandshakeDoesNotMixTwoCertificates(String protocol) throws Exception {
        start(ClientMode.REQUIRE);
        X509Certificate first = connect(files.client(null), protocol).server();
        CertifiedKey renewed = files.renew();
        betweenChainAndKey.add(tls::reload);

        assertThat(connect(files.client(null), protocol).server()).isEqualTo(first);
        assertThat(connect(files.client(null), protocol).server()).isEqualTo(renewed.certificate());
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aReturningClientKeepsItsCertificateUntilThatIsRevoked(String protocol) throws Exception {
        start(ClientMode.REQUIRE);
        CertifiedKey alice = files.ca.issueClient("alice", LIFETIME);
        SSLContext client = files.client(alice);
        for (int i = 0; i < 2; i++) {
            assertThat(connect(client, protocol).clientChain()).containsExactly(alice.certificate());
        }

        files.revoke(alice);
        tls.reload();
        assertThatThrownBy(() -> connect(client, protocol)).isInstanceOf(IOException.class);
        assertThat(accepted).isEmpty();
    }

    private record Handshake(X509Certificate server, List<X509Certificate> clientChain) {}

    private Handshake connect(SSLContext client, String protocol) throws Exception {
        try (SSLSocket socket = TlsFixture.connect(client, server.getPort(), protocol)) {
            socket.getOutputStream().write(PREFACE);
            if (socket.getInputStream().read() < 0) {
                throw new IOException("The server closed the connection.");
            }
            Attributes transport = accepted.poll(20, TimeUnit.SECONDS);
            return new Handshake(
                    NodeTls.peerChain(socket.getSession())[0],
                    List.of(NodeTls.peerChain(transport.get(Grpc.TRANSPORT_ATTR_SSL_SESSION))));
        }
    }

    private void callInPlaintext() {
        ManagedChannel channel = ManagedChannelBuilder.forAddress("127.0.0.1", server.getPort())
                .usePlaintext()
                .build();
        try {
            var unused = HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
        } finally {
            channel.shutdownNow();
        }
    }

    private long failures() {
        return meters.counter(MetricNames.TLS_HANDSHAKE_FAILURES, "port", "grpc")
                .getCount();
    }

    /** Lets a test act after a handshake has taken the certificate chain, and before it takes the private key. */
    private final class PausingKeyManager extends X509ExtendedKeyManager {
        private final X509ExtendedKeyManager keys;

        PausingKeyManager(X509ExtendedKeyManager keys) {
            this.keys = keys;
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            X509Certificate[] chain = keys.getCertificateChain(alias);
            Optional.ofNullable(betweenChainAndKey.poll()).ifPresent(Runnable::run);
            return chain;
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return keys.getPrivateKey(alias);
        }

        @Override
        public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
            return keys.chooseEngineServerAlias(keyType, issuers, engine);
        }

        @Override
        public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
            return keys.chooseServerAlias(keyType, issuers, socket);
        }

        @Override
        public String[] getServerAliases(String keyType, Principal[] issuers) {
            return keys.getServerAliases(keyType, issuers);
        }

        @Override
        public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
            return keys.chooseClientAlias(keyTypes, issuers, socket);
        }

        @Override
        public String[] getClientAliases(String keyType, Principal[] issuers) {
            return keys.getClientAliases(keyType, issuers);
        }
    }
}
