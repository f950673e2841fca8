package io.nexus.cli.system;

import io.nexus.crdt.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Runs two {@code radsecproxy} processes, which carry a BNG's packets over TLS (RFC 6614) to a node's UDP ports. */
final class RadSecTunnel implements AutoCloseable {
    private static final String BNG_SECRET = "another-secret";

    private final Path dir;
    private final SelfSignedCertificate certificate;
    private final int bngPort = FreePorts.udp();
    private final Daemon nodeEnd;
    private final Daemon bngEnd;

    RadSecTunnel(Path dir, SelfSignedCertificate certificate, RadiusNodes.Ports node) throws IOException {
        this.dir = Files.createDirectories(dir);
        this.certificate = certificate;
        int tlsPort = TestPorts.single();
        nodeEnd = start("node-end", "listening for tls", """
                ListenTLS 127.0.0.1:%1$d
                client 127.0.0.1 {
                  type tls
                  CertificateNameCheck off
                }
                server logins {
                  type udp
                  host 127.0.0.1:%2$d
                  secret %4$s
                }
                server accounting {
                  type udp
                  host 127.0.0.1:%3$d
                  secret %4$s
                }
                realm * {
                  server logins
                  accountingServer accounting
                }
                """.formatted(
                        tlsPort, node.auth(), node.accounting(), AaaServer.SECRET));
        try {
            bngEnd = start("bng-end", "subject CN=localhost up", """
                    ListenUDP 127.0.0.1:%d
                    client 127.0.0.1 {
                      type udp
                      secret %s
                    }
                    server tunnel {
                      type tls
                      host 127.0.0.1:%d
                      CertificateNameCheck off
                    }
                    realm * {
                      server tunnel
                      accountingServer tunnel
                    }
                    """.formatted(bngPort, BNG_SECRET, tlsPort))
                    .awaitLog("listening for udp");
        } catch (IOException | RuntimeException | AssertionError e) {
            nodeEnd.close();
            throw e;
        }
    }

    private Daemon start(String name, String readyText, String configuration) throws IOException {
        Path file = Files.writeString(
                dir.resolve(name + ".conf"), """
                tls default {
                  CACertificateFile %1$s
                  CertificateFile %1$s
                  CertificateKeyFile %2$s
                }
                """.formatted(certificate.file(), certificate.key()) + configuration);
        return new Daemon(dir.resolve(name + ".log"), "radsecproxy", "-f", "-d", "3", "-c", file.toString())
                .awaitLog(readyText);
    }

    /** Returns a BNG that has another secret than the node. */
    Radclient client() throws IOException {
        return new Radclient(dir.resolve("client"), bngPort, bngPort, BNG_SECRET, Map.of());
    }

    @Override
    public void close() {
        bngEnd.close();
        nodeEnd.close();
    }
}
