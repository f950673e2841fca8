package io.nexus.cluster.tls;

import static io.nexus.cluster.tls.TlsSettings.PeerMode.REQUIRE;

import io.grpc.util.AdvancedTlsX509KeyManager;
import io.nexus.cluster.tls.TlsSettings.ClientMode;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

/** The TLS files of one node in a directory, and clients that trust its CA. */
public final class TlsFixture {
    public static final Duration LIFETIME = Duration.ofDays(90);

    public final CertificateAuthority ca = CertificateAuthority.create("test CA", Duration.ofDays(3650));
    public final TlsSettings settings;

    public TlsFixture(Path directory, ClientMode mode) throws IOException {
        var node = new TlsSettings.KeyFiles(directory.resolve("node.crt"), directory.resolve("node.key"));
        Path authorities = directory.resolve("ca.crt");
        settings = new TlsSettings(node, authorities, node, authorities, directory.resolve("crl.pem"), REQUIRE, mode);
        PemWriter.writeCertificates(authorities, List.of(ca.certificate()));
        renew();
        revoke();
    }

    /** Loads the files without polling them. */
    public NodeTls load() {
        return new NodeTls(settings, InstantSource.system());
    }

    /** Replaces the node's certificate and key with new ones. */
    public CertifiedKey renew() throws IOException {
        return install(ca.issueNode("n1", List.of("127.0.0.1"), LIFETIME));
    }

    CertifiedKey install(CertifiedKey node) throws IOException {
        node.write(settings.node().certificate(), settings.node().key());
        return node;
    }

    /** Replaces the CRL with one that lists these certificates. */
    public void revoke(CertifiedKey... revoked) throws IOException {
        PemWriter.writeCrls(
                settings.crl(),
                List.of(ca.crl(Stream.of(revoked)
                        .map(key -> key.certificate().getSerialNumber())
                        .toList())));
    }

    /** Returns a client with its own session cache. It presents no certificate if the argument is null. */
    public SSLContext client(CertifiedKey identity) throws GeneralSecurityException {
        var keys = new AdvancedTlsX509KeyManager();
        if (identity != null) {
            new KeyAndChain(identity.key(), List.of(identity.certificate())).installIn(keys);
        }
        var verifier = new ChainVerifier(List.of(ca.certificate()), List.of(), true, InstantSource.system());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                new KeyManager[] {keys}, new TrustManager[] {new ReloadingTrustManager(() -> verifier, false)}, null);
        return context;
    }

    /** Connects to a loopback port. The handshake starts with the first read or write. */
    public static SSLSocket connect(SSLContext client, int port, String protocol) throws IOException {
        SSLSocket socket = (SSLSocket) client.getSocketFactory().createSocket("127.0.0.1", port);
        socket.setSoTimeout(20_000);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setProtocols(new String[] {protocol});
        parameters.setApplicationProtocols(new String[] {"h2", "http/1.1"});
        socket.setSSLParameters(parameters);
        return socket;
    }
}
