package io.nexus.cluster.tls;

import io.grpc.util.AdvancedTlsX509KeyManager;
import io.nexus.cluster.common.Warning;
import io.nexus.cluster.common.Warning.Kind;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.metrics.Meters;
import io.nexus.cluster.metrics.MetricNames;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys and trust of a node, kept current with its PEM files. Thread-safe.
 *
 * <p>A background thread compares the content of the files, because modification times and file events miss the
 * symbolic link swaps of Kubernetes. It loads a change once two polls in a row have seen the same content. If the new
 * files are unusable, the previous ones stay in use and {@link #warnings} reports the cause.
 */
public final class NodeTls implements AutoCloseable {
    /** The protocol versions of every port. */
    public static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

    private static final Logger LOG = LoggerFactory.getLogger(NodeTls.class);
    private static final long POLL_INTERVAL_SECONDS = 2;

    private final TlsSettings settings;
    private final InstantSource clock;
    private final AdvancedTlsX509KeyManager peerKeys = new AdvancedTlsX509KeyManager();
    private final AdvancedTlsX509KeyManager apiKeys = new AdvancedTlsX509KeyManager();
    private final ExpiringClientCertificates expiringClients = new ExpiringClientCertificates();
    private final ScheduledExecutorService poller =
            Threads.daemons("tls-reload").scheduler();

    private volatile TlsMaterial material;
    private volatile @Nullable String reloadFailure;
    private volatile List<Warning> warnings = List.of();
    private List<ByteBuffer> loadedContent;
    private List<ByteBuffer> polledContent;

    /** Loads the files without starting to poll them. */
    NodeTls(TlsSettings settings, InstantSource clock) {
        this.settings = settings;
        this.clock = clock;
        this.loadedContent = readContent(settings);
        this.polledContent = loadedContent;
        this.material = TlsMaterial.load(settings, clock, null);
        material.node().installIn(peerKeys);
        material.api().installIn(apiKeys);
    }

    /**
     * Loads the files, registers the expiry metric and starts to poll for changes.
     *
     * @throws TlsFileException if a file is unusable or does not fit the others
     */
    public static NodeTls open(TlsSettings settings, Meters meters) {
        NodeTls tls = new NodeTls(settings, InstantSource.system());
        TlsWarnings.forKeyPermissions(settings).forEach(LOG::warn);
        tls.updateWarnings();
        tls.certificatesByUsage().keySet().forEach(usage -> tls.registerExpiry(meters, usage));
        meters.family(
                MetricNames.TLS_EXPIRY,
                samples -> tls.expiringClients
                        .earliestFirst()
                        .findFirst()
                        .ifPresent(first -> samples.add(
                                (double) Certificates.expiry(first).getEpochSecond(), "certificate", "client")));
        var unused = tls.poller.scheduleWithFixedDelay(
                tls::poll, POLL_INTERVAL_SECONDS, POLL_INTERVAL_SECONDS, TimeUnit.SECONDS);
        return tls;
    }

    /**
     * Validates the files as {@link #open} does, and returns the warnings that a node would log.
     *
     * @throws TlsFileException if a file is unusable or does not fit the others
     */
    public static List<String> check(TlsSettings settings) {
        InstantSource clock = InstantSource.system();
        TlsMaterial material = TlsMaterial.load(settings, clock, null);
        return Stream.concat(
                        TlsWarnings.forKeyPermissions(settings).stream(),
                        TlsWarnings.forStatus(settings, material, clock.instant()).stream()
                                .map(Warning::message))
                .toList();
    }

    public TlsSettings settings() {
        return settings;
    }

    /** Returns a key manager that presents the current node certificate, as a server or as a client. */
    public X509ExtendedKeyManager peerKeyManager() {
        return peerKeys;
    }

    /**
     * Returns a trust manager that accepts every valid, unrevoked node certificate of the current CAs. It checks no
     * host name, so the caller must check which member the certificate identifies.
     */
    public X509ExtendedTrustManager peerTrustManager() {
        return new ReloadingTrustManager(() -> material.peers(), false);
    }

    /** Returns a key manager that presents the current certificate of the gRPC and HTTP ports. */
    public X509ExtendedKeyManager apiKeyManager() {
        return apiKeys;
    }

    /** Returns a trust manager that accepts every valid, unrevoked client certificate of the current client CAs. */
    public X509ExtendedTrustManager clientTrustManager() {
        return new ReloadingTrustManager(() -> material.clients(), false);
    }

    /** Returns a context for the HTTP port. It names the accepted CAs, so browsers offer no unrelated certificate. */
    public SSLContext httpContext() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            TrustManager trust = new ReloadingTrustManager(() -> material.clients(), true);
            context.init(new KeyManager[] {apiKeys}, new TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JDK provides no TLS.", e);
        }
    }

    /**
     * Returns whether the chain of an open connection would still pass a handshake. The result is cached until the
     * files change or a certificate expires, so a call costs one hash lookup. A trusted client certificate that expires
     * soon appears in the {@link #warnings}.
     *
     * @param asPeer true for the peer and Raft ports, false for the gRPC and HTTP ports
     */
    public boolean isStillTrusted(X509Certificate[] chain, boolean asPeer) {
        TlsMaterial current = material;
        List<X509Certificate> certificates = Arrays.asList(chain);
        boolean isTrusted = (asPeer ? current.peers() : current.clients()).isTrusted(certificates);
        if (isTrusted && !asPeer) {
            expiringClients.recordUse(certificates, clock.instant());
        }
        return isTrusted;
    }

    /** Returns the chain that the other end of the session presented, which is empty if it presented none. */
    public static X509Certificate[] peerChain(SSLSession session) {
        try {
            return Arrays.stream(session.getPeerCertificates()).toArray(X509Certificate[]::new);
        } catch (SSLPeerUnverifiedException e) {
            return new X509Certificate[0];
        }
    }

    /** Returns the certificates in use: the chains {@code node} and {@code api}, and the CAs {@code ca} and {@code client_ca}. */
    public Map<String, List<X509Certificate>> certificatesByUsage() {
        TlsMaterial current = material;
        Map<String, List<X509Certificate>> certificates = new LinkedHashMap<>();
        certificates.put("node", current.node().chain());
        certificates.put("api", current.api().chain());
        certificates.put("ca", current.peers().authorities());
        certificates.put("client_ca", current.clients().authorities());
        return certificates;
    }

    public List<X509CRL> revocationLists() {
        return material.crls();
    }

    /** Returns the warnings for the node's status, as of the last poll. They name no node. */
    public List<Warning> warnings() {
        return warnings;
    }

    /** Loads the files now, without waiting for a poll. Unusable files leave the previous ones in use. */
    public synchronized void reload() {
        load(readContent(settings));
        updateWarnings();
    }

    synchronized void poll() {
        List<ByteBuffer> content = readContent(settings);
        if (content.equals(loadedContent)) {
            reloadFailure = null;
        } else if (content.equals(polledContent)) {
            // Rejected files are tried at every poll, because a certificate that is not yet valid becomes valid.
            load(content);
        }
        polledContent = content;
        updateWarnings();
    }

    private void load(List<ByteBuffer> content) {
        TlsMaterial next;
        try {
            next = TlsMaterial.load(settings, clock, material);
        } catch (RuntimeException e) {
            reloadFailure = "The node keeps its previous TLS files, because "
                    + (e instanceof TlsFileException ? e.getMessage() : "it cannot load the new ones: " + e);
            return;
        }
        material = next;
        next.node().installIn(peerKeys);
        next.api().installIn(apiKeys);
        loadedContent = content;
        reloadFailure = null;
        X509Certificate certificate = next.node().certificate();
        LOG.atInfo()
                .addKeyValue("serial", certificate.getSerialNumber().toString(16))
                .addKeyValue("expires", Certificates.expiry(certificate))
                .log("Reloaded the TLS files");
    }

    /** Recomputes the warnings, and logs each one when it first appears. */
    private synchronized void updateWarnings() {
        List<Warning> previous = warnings;
        Instant now = clock.instant();
        expiringClients.prune(material.clients(), now);
        warnings = Stream.of(
                        Stream.ofNullable(reloadFailure).map(Kind.TLS_FILES::of),
                        TlsWarnings.forStatus(settings, material, now).stream(),
                        expiringClients.warnings(now))
                .flatMap(part -> part)
                .toList();
        warnings.stream()
                .filter(warning -> !previous.contains(warning))
                .map(Warning::message)
                .forEach(LOG::warn);
    }

    /** Returns the content of each file. An unreadable file counts as empty, and loading it reports the cause. */
    private static List<ByteBuffer> readContent(TlsSettings settings) {
        return Stream.of(
                        settings.node().certificate(),
                        settings.node().key(),
                        settings.api().certificate(),
                        settings.api().key(),
                        settings.ca(),
                        settings.clientCa(),
                        settings.crl())
                .filter(Objects::nonNull)
                .distinct()
                .map(file -> {
                    try {
                        return ByteBuffer.wrap(PemFiles.read(file));
                    } catch (TlsFileException e) {
                        return ByteBuffer.allocate(0);
                    }
                })
                .toList();
    }

    private void registerExpiry(Meters meters, String usage) {
        meters.gauge(
                MetricNames.TLS_EXPIRY,
                () -> Certificates.expiry(Certificates.firstToExpire(
                                Objects.requireNonNull(certificatesByUsage().get(usage))))
                        .getEpochSecond(),
                "certificate",
                usage);
    }

    /** Stops polling. The managers keep the files that were loaded last. */
    @Override
    public void close() {
        poller.shutdown();
    }
}
