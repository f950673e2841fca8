package io.nexus.api.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.TlsServerCredentials.ClientAuth;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.AllocationServiceGrpc;
import io.nexus.cluster.tls.CertificateAuthority;
import io.nexus.cluster.tls.CertificateAuthority.Validity;
import io.nexus.cluster.tls.CertifiedKey;
import io.nexus.cluster.tls.PemWriter;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real TLS handshakes between the client and scripted nodes. */
final class ClientSecurityTest extends ClientFixture {
    private static final Duration DAY = Duration.ofDays(1);
    private static final CertificateAuthority CA = CertificateAuthority.create("cluster", DAY);
    private static final CertificateAuthority OTHER_CA = CertificateAuthority.create("other", DAY);

    /** The client certificate and authorization header of each call. */
    private final List<String> callers = new CopyOnWriteArrayList<>();

    @TempDir
    Path dir;

    private Path caFile;
    private Path certificateFile;
    private Path keyFile;

    @BeforeEach
    void writeCa() throws IOException {
        caFile = dir.resolve("ca.crt");
        certificateFile = dir.resolve("client.crt");
        keyFile = dir.resolve("client.key");
        CA.certifiedKey().write(caFile, dir.resolve("ca.key"));
    }

    @Test
    void hostName_isVerifiedInsteadOfItsAddress() throws IOException {
        ScriptedNode node = tlsNode(CA.issueNode("n1", List.of("localhost"), DAY), ClientAuth.NONE);

        assertThat(allocate("localhost:" + node.port(), ClientSecurity.tls(caFile))
                        .value()
                        .getIp())
                .isEqualTo("tls");
        assertThat(failure(node, ClientSecurity.tls(caFile))).contains(node.address(), "not valid for that host");
    }

    @Test
    void apiKey_isFetchedForEachCall() throws IOException {
        AtomicReference<String> key = new AtomicReference<>("first\n");
        ClientSecurity custom = ClientSecurity.of(
                TlsChannelCredentials.newBuilder().trustManager(caFile.toFile()).build());
        NexusClient client =
                keep(new NexusClient(settings(tlsNode(ClientAuth.NONE)).withSecurity(custom.withApiKey(key::get))));

        outcome(client.allocate(WALTER)).value();
        key.set("second");
        outcome(client.allocate(WALTER)).value();
        key.set("not a key");

        assertThat(outcome(client.allocate(WALTER))).isInstanceOfSatisfying(Outcome.Rejected.class, rejected -> {
            assertThat(rejected.reason()).isEqualTo("UNAUTHENTICATED");
            assertThat(rejected.message()).contains("supplier");
        });
        assertThat(callers).containsExactly("anonymous Bearer first", "anonymous Bearer second");
    }

    @Test
    void apiKey_staysOutOfTextsAndPlaintext() {
        ClientSecurity security = ClientSecurity.tls(caFile).withApiKey("secret");

        assertThat(settings(one).withSecurity(security).withHedgeShare(0.1).toString())
                .contains("an API key")
                .doesNotContain("secret");
        assertThatIllegalStateException()
                .isThrownBy(() -> ClientSecurity.plaintext().withApiKey("secret"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> security.withApiKey("secret\nsecret"))
                .withMessageNotContaining("secret");
    }

    @Test
    void clientCertificate_isReadForEachConnection_andSurvivesAHalfDoneRotation() throws Exception {
        CA.issueClient("old", DAY).write(certificateFile, keyFile);
        ClientSecurity security = ClientSecurity.tls(caFile).withCertificate(certificateFile, keyFile);
        ManagedChannel channel = security.newChannelBuilder(
                        tlsNode(ClientAuth.REQUIRE).address())
                .build();
        keep(channel::shutdownNow);
        Runnable callOnNewConnection = () -> {
            channel.enterIdle();
            AllocationServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(20, TimeUnit.SECONDS)
                    .allocate(WALTER);
        };
        CertifiedKey renewed = CA.issueClient("new", DAY);

        callOnNewConnection.run();
        renewed.write(certificateFile, dir.resolve("pending.key"));
        callOnNewConnection.run();
        renewed.write(certificateFile, keyFile);
        callOnNewConnection.run();

        assertThat(callers).containsExactly("CN=old null", "CN=old null", "CN=new null");
    }

    @Test
    void unknownCa_isExplained_untilTheFileIsReplaced() throws IOException {
        ScriptedNode node = tlsNode(OTHER_CA.issueNode("n1", List.of("127.0.0.1"), DAY), ClientAuth.NONE);
        ClientSecurity security = ClientSecurity.tls(caFile);
        assertThat(failure(node, security)).contains("not signed by a CA that this client trusts");

        OTHER_CA.certifiedKey().write(caFile, dir.resolve("ca.key"));

        assertThat(allocate(node.address(), security).value().getIp()).isEqualTo("tls");
    }

    @Test
    void revokedNode_isRefusedBeforeItGetsTheKey_evenWhileTheCrlIsTruncated() throws IOException {
        CertifiedKey leaked = CA.issueNode("n1", List.of("127.0.0.1"), DAY);
        List<BigInteger> serials = List.of(leaked.certificate().getSerialNumber());
        ScriptedNode node = tlsNode(leaked, ClientAuth.NONE);
        Path crlFile = dir.resolve("crl.pem");
        PemWriter.writeCrls(crlFile, List.of(OTHER_CA.crl(serials)));
        ClientSecurity security = ClientSecurity.tls(caFile, crlFile).withApiKey("secret");
        allocate(node.address(), security).value();
        callers.clear();

        PemWriter.writeCrls(crlFile, List.of(OTHER_CA.crl(serials), CA.crl(serials)));
        assertThat(failure(node, security))
                .contains(node.address() + " is revoked", serials.get(0).toString(16));

        String pem = Files.readString(crlFile);
        Files.writeString(crlFile, pem.substring(0, pem.lastIndexOf("-----END")));
        assertThat(failure(node, security)).contains("is revoked");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClientSecurity.tls(caFile, crlFile))
                .withMessageContaining("crl.pem is truncated");
        assertThat(callers).isEmpty();
        assertThat(allocate(tlsNode(ClientAuth.NONE).address(), security)
                        .value()
                        .getIp())
                .isEqualTo("tls");
    }

    @Test
    void otherFailedHandshakes_areExplained() throws IOException {
        Validity past = new Validity(Instant.now().minus(DAY), Instant.now().minusSeconds(60));
        ScriptedNode expired = tlsNode(CA.issueNode("n1", List.of("127.0.0.1"), past), ClientAuth.NONE);
        ScriptedNode mutual = tlsNode(ClientAuth.REQUIRE);
        ClientSecurity tls = ClientSecurity.tls(caFile);
        OTHER_CA.issueClient("stranger", DAY).write(certificateFile, keyFile);

        assertThat(failure(expired, tls)).contains("has expired");
        assertThat(failure(one, tls)).containsAnyOf("does not use TLS", "Check that the node uses TLS");
        assertThat(failure(mutual, ClientSecurity.plaintext())).contains("If the node requires TLS");
        assertThat(failure(mutual, tls.withCertificate(certificateFile, keyFile)))
                .contains("client certificate");
        assertThat(failure(mutual, tls)).contains("gRPC address").doesNotContain("rejected");
    }

    @Test
    void traditionalKeyFormats_areAccepted() throws Exception {
        CertifiedKey ec = CA.issueClient("ec", DAY);
        writeTraditional(ec, "EC");
        ClientSecurity security = ClientSecurity.tls(caFile).withCertificate(certificateFile, keyFile);
        allocate(tlsNode(ClientAuth.REQUIRE).address(), security).value();

        writeTraditional(rsaCertificate(), "RSA");
        allocate(tlsNode(ClientAuth.REQUIRE).address(), security).value();

        assertThat(callers).containsExactly("CN=ec null", "CN=rsa null");
    }

    @Test
    void invalidFiles_areReportedAtOnce() throws IOException {
        CA.issueClient("bng", DAY).write(certificateFile, keyFile);
        ClientSecurity tls = ClientSecurity.tls(caFile);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClientSecurity.tls(dir.resolve("absent")))
                .withMessageContaining("absent: no such file");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClientSecurity.tls(keyFile))
                .withMessageContaining("contains no certificate");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> tls.withCertificate(certificateFile, dir.resolve("ca.key")))
                .withMessageContaining("does not contain the private key");
        Files.writeString(keyFile, Files.readString(keyFile).replace("PRIVATE", "ENCRYPTED PRIVATE"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> tls.withCertificate(certificateFile, keyFile))
                .withMessageContaining("openssl pkey");
    }

    @SuppressWarnings("JavaUtilDate") // Bouncy Castle takes dates.
    private static CertifiedKey rsaCertificate() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        KeyPair keys = generator.generateKeyPair();
        var issuer = CA.certificate();
        var holder = new JcaX509v3CertificateBuilder(
                        issuer,
                        issuer.getSerialNumber().shiftRight(1),
                        issuer.getNotBefore(),
                        issuer.getNotAfter(),
                        new X500Name("CN=rsa"),
                        keys.getPublic())
                .build(new JcaContentSignerBuilder("SHA256withECDSA")
                        .build(CA.certifiedKey().key()));
        return new CertifiedKey(new JcaX509CertificateConverter().getCertificate(holder), keys.getPrivate());
    }

    private void writeTraditional(CertifiedKey pair, String label) throws IOException {
        pair.write(certificateFile, keyFile);
        byte[] der = PrivateKeyInfo.getInstance(pair.key().getEncoded())
                .getPrivateKey()
                .getOctets();
        Files.writeString(
                keyFile,
                "-----BEGIN " + label + " PRIVATE KEY-----\n"
                        + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + label + " PRIVATE KEY-----\n");
    }

    private Outcome<AllocateResponse> allocate(String address, ClientSecurity security) {
        return outcome(keep(new NexusClient(
                        ClientSettings.only(List.of(address), TIMEOUT).withSecurity(security)))
                .allocate(WALTER));
    }

    /** Returns the message of a failed handshake. The timeout grows until it covers the handshake. */
    private String failure(ScriptedNode node, ClientSecurity security) {
        for (Duration timeout = Duration.ofMillis(100); ; timeout = timeout.multipliedBy(2)) {
            try (NexusClient client = new NexusClient(
                    ClientSettings.only(List.of(node.address()), timeout).withSecurity(security))) {
                Outcome<AllocateResponse> outcome = outcome(client.allocate(WALTER));
                assertThat(outcome).isInstanceOf(Outcome.NotDone.class);
                String message = ((Outcome.NotDone<AllocateResponse>) outcome).message();
                if (!message.contains("deadline") || timeout.compareTo(TIMEOUT) > 0) {
                    return message;
                }
            }
        }
    }

    private ScriptedNode tlsNode(ClientAuth clientAuth) throws IOException {
        return tlsNode(CA.issueNode("n1", List.of("127.0.0.1"), DAY), clientAuth);
    }

    private ScriptedNode tlsNode(CertifiedKey pair, ClientAuth clientAuth) throws IOException {
        var files = pair.write(dir.resolve("node.crt"), dir.resolve("node.key"));
        var credentials = TlsServerCredentials.newBuilder()
                .keyManager(files.certificate().toFile(), files.key().toFile())
                .trustManager(caFile.toFile())
                .clientAuth(clientAuth)
                .build();
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        return keep(new ScriptedNode(
                "tls", NettyServerBuilder.forAddress(address, credentials).intercept(new CallerRecorder())));
    }

    private final class CallerRecorder implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            String subject;
            try {
                subject = call.getAttributes()
                        .get(Grpc.TRANSPORT_ATTR_SSL_SESSION)
                        .getPeerPrincipal()
                        .getName();
            } catch (SSLPeerUnverifiedException e) {
                subject = "anonymous";
            }
            callers.add(
                    subject + " " + headers.get(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER)));
            return next.startCall(call, headers);
        }
    }
}
