package io.nexus.cluster.tls;

import io.nexus.api.client.security.RevocationCheck;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The validated content of a node's TLS files at one time. */
record TlsMaterial(KeyAndChain node, KeyAndChain api, ChainVerifier peers, ChainVerifier clients, List<X509CRL> crls) {

    /**
     * Reads and validates the files.
     *
     * @param inUse the material to replace, or null at startup. A certificate that is already in use may have expired,
     *     so that it does not block the update of another file.
     * @throws TlsFileException if a file is unusable or does not fit the others
     */
    static TlsMaterial load(TlsSettings settings, InstantSource clock, @Nullable TlsMaterial inUse) {
        KeyAndChain node = KeyAndChain.load(settings.node());
        KeyAndChain api = settings.api().equals(settings.node()) ? node : KeyAndChain.load(settings.api());
        Path crlFile = settings.crl();
        List<X509CRL> crls = crlFile == null ? List.of() : PemFiles.crls(crlFile);
        TlsMaterial material = new TlsMaterial(
                node,
                api,
                new ChainVerifier(PemFiles.certificates(settings.ca()), crls, true, clock),
                new ChainVerifier(PemFiles.certificates(settings.clientCa()), crls, false, clock),
                crls);
        Instant now = clock.instant();
        if (inUse == null || !hasExpiredInUse(node, inUse.node(), now)) {
            checkValidity(settings.node().certificate(), node, now);
            material.checkNodeCertificate(settings);
        }
        if (inUse == null || !hasExpiredInUse(api, inUse.api(), now)) {
            checkValidity(settings.api().certificate(), api, now);
        }
        if (!Certificates.permitsServerAuth(api.certificate())) {
            throw new TlsFileException(
                    settings.api().certificate(),
                    "is not a server certificate. Issue one with the extended key usage serverAuth.");
        }
        if (crlFile != null) {
            material.checkCrlSignatures(crlFile);
        }
        return material;
    }

    private static boolean hasExpiredInUse(KeyAndChain loaded, KeyAndChain inUse, Instant now) {
        return loaded.chain().equals(inUse.chain())
                && now.isAfter(Certificates.expiry(Certificates.firstToExpire(loaded.chain())));
    }

    private static void checkValidity(Path file, KeyAndChain key, Instant now) {
        try {
            for (X509Certificate certificate : key.chain()) {
                Certificates.checkValidity(certificate, now);
            }
        } catch (CertificateException e) {
            throw new TlsFileException(
                    file, "cannot be used: " + e.getMessage() + ". Renew it, or correct this machine's clock.");
        }
    }

    private void checkNodeCertificate(TlsSettings settings) {
        Path file = settings.node().certificate();
        if (!Certificates.isNodeCertificate(node.certificate())) {
            throw new TlsFileException(
                    file,
                    "is not a node certificate. Issue one with both extended key usages, serverAuth and clientAuth.");
        }
        try {
            peers.verifyPath(node.chain());
        } catch (CertificateException e) {
            throw new TlsFileException(
                    file,
                    "does not chain to " + settings.ca() + ": " + e.getMessage()
                            + ". Append any intermediates to the certificate, or add its CA to the CA file.");
        }
    }

    private void checkCrlSignatures(Path file) {
        for (X509CRL crl : crls) {
            List<X509Certificate> issuers = knownIssuers(crl);
            if (!issuers.isEmpty() && issuers.stream().noneMatch(issuer -> RevocationCheck.isSignedBy(crl, issuer))) {
                throw new TlsFileException(
                        file,
                        "contains a CRL that is not signed by its issuer "
                                + crl.getIssuerX500Principal().getName() + ". Replace it with that CA's current CRL.");
            }
        }
    }

    /** Returns the CAs and intermediates in these files that have the name of the CRL's issuer. */
    List<X509Certificate> knownIssuers(X509CRL crl) {
        return Stream.of(peers.authorities(), clients.authorities(), node.chain(), api.chain())
                .flatMap(List::stream)
                .filter(issuer -> issuer.getSubjectX500Principal().equals(crl.getIssuerX500Principal()))
                .toList();
    }
}
