package io.nexus.server.admin.diagnostics;

import io.grpc.Context;
import io.nexus.api.v1.CertificateSummary;
import io.nexus.api.v1.DiskProbe;
import io.nexus.api.v1.NodeReport;
import io.nexus.api.v1.PortProbe;
import io.nexus.cluster.membership.ring.ReplicationFactor;
import io.nexus.cluster.tls.NodeTls;
import io.nexus.server.config.ConfigKey;
import io.nexus.server.config.NodeConfig;
import io.nexus.server.config.SharedSettings;
import io.nexus.statemachine.model.FeatureLevel;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Assembles this node's report. It states measurements, and leaves their assessment to the caller. Never blocks. */
public final class NodeDiagnostics {
    private static final Duration PROBE_REUSE = Duration.ofSeconds(2);

    private final NodeConfig config;
    private final ReplicationFactor replication;
    private final @Nullable NodeTls tls;
    private final IntSupplier featureLevel;
    private final PeerProber peers;
    private final RadiusSettingsProbe radius;
    private final SharedProbe<DiskProbe> disk;
    private final SharedProbe<List<PortProbe>> ports;

    /**
     * @param tls null if this node has no certificate
     */
    public NodeDiagnostics(
            NodeConfig config,
            ReplicationFactor replication,
            @Nullable NodeTls tls,
            IntSupplier featureLevel,
            PeerProber peers,
            RadiusSettingsProbe radius) {
        this.peers = peers;
        this.radius = radius;
        this.config = config;
        this.replication = replication;
        this.tls = tls;
        this.featureLevel = featureLevel;
        DiskProber diskProber =
                new DiskProber(config.node().dataDir().toAbsolutePath().normalize());
        this.disk = new SharedProbe<>(diskProber::probe, PROBE_REUSE, System::nanoTime);
        this.ports = new SharedProbe<>(() -> probeDetached(peers), PROBE_REUSE, System::nanoTime);
    }

    /** Other callers share the probes, so the deadline or cancellation of the first one must not end them. */
    private static CompletableFuture<List<PortProbe>> probeDetached(PeerProber peers) {
        Context previous = Context.ROOT.attach();
        try {
            return peers.probe();
        } finally {
            Context.ROOT.detach(previous);
        }
    }

    public CompletableFuture<NodeReport> report() {
        NodeReport.Builder report = NodeReport.newBuilder()
                .setReceivedAtMs(System.currentTimeMillis())
                .setFeatureLevel(featureLevel.getAsInt())
                .setSupportedFeatureLevel(FeatureLevel.HIGHEST)
                .putAllSettings(SharedSettings.of(config))
                .putSettings(ConfigKey.REPLICATION.path(), Integer.toString(replication.get()));
        if (tls != null) {
            addTls(report, tls);
        }
        return disk.result()
                .thenCombine(
                        ports.result(),
                        (diskProbe, portProbes) -> report.setDisk(diskProbe)
                                .addAllPorts(portProbes)
                                .addAllUnlistedPeers(
                                        config.cluster().autoJoin() ? List.of() : peers.unlisted(portProbes)))
                .thenCombine(
                        radius.probe(),
                        (probed, clients) -> probed.addAllRadiusClients(clients)
                                .setSentAtMs(System.currentTimeMillis())
                                .build());
    }

    private static void addTls(NodeReport.Builder report, NodeTls tls) {
        try {
            for (Map.Entry<String, List<X509Certificate>> usage :
                    tls.certificatesByUsage().entrySet()) {
                for (X509Certificate certificate : usage.getValue()) {
                    report.addCertificates(CertificateSummary.newBuilder()
                            .setUsage(usage.getKey())
                            .setSubject(certificate.getSubjectX500Principal().getName())
                            .setSha256(fingerprint(certificate.getEncoded()))
                            .setExpiresAtMs(
                                    certificate.getNotAfter().toInstant().toEpochMilli()));
                }
            }
            for (X509CRL crl : tls.revocationLists()) {
                report.addCrlSha256(fingerprint(crl.getEncoded()));
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("A loaded certificate or CRL cannot be encoded.", e);
        }
    }

    private static String fingerprint(byte[] encoded) throws GeneralSecurityException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(encoded));
    }
}
