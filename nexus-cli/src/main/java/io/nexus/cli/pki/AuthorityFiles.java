package io.nexus.cli.pki;

import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cluster.tls.CertificateAuthority;
import io.nexus.cluster.tls.PemFiles;
import io.nexus.cluster.tls.PemWriter;
import io.nexus.statemachine.files.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Stores the certificate authorities. {@code ca.crt} lists all trusted ones, and {@code ca.key} signs. During a
 * rotation, {@code ca-next.key} or {@code ca-previous.key} holds the other key, and so records the progress.
 */
final class AuthorityFiles {
    static final String TRUSTED = "ca.crt";
    static final String KEY = "ca.key";

    private static final Duration VALIDITY = Duration.ofDays(3653);

    private final Path trusted;
    private final Path key;
    private final Path nextKey;
    private final Path previousKey;

    AuthorityFiles(Path dir) {
        this.trusted = dir.resolve(TRUSTED);
        this.key = dir.resolve(KEY);
        this.nextKey = dir.resolve("ca-next.key");
        this.previousKey = dir.resolve("ca-previous.key");
    }

    boolean exist() {
        return Files.exists(trusted) || Files.exists(key);
    }

    void create() throws IOException {
        generate().certifiedKey().write(trusted, key);
    }

    List<X509Certificate> trusted() throws IOException {
        return PemFiles.certificates(trusted);
    }

    /** Returns the authority that signs new certificates. */
    CertificateAuthority signer() throws IOException {
        if (!Files.exists(key)) {
            throw new CommandException(
                    ExitCode.USAGE, key + " is missing. Put the CA's key back, and run the command again.");
        }
        return load(key);
    }

    /** Returns the signer and, during a rotation, the other authority. */
    List<CertificateAuthority> all() throws IOException {
        List<CertificateAuthority> all = new ArrayList<>(List.of(signer()));
        if (hasNext()) {
            all.add(load(nextKey));
        } else if (hasPrevious()) {
            all.add(load(previousKey));
        }
        return all;
    }

    boolean hasNext() {
        return Files.exists(nextKey);
    }

    boolean hasPrevious() {
        return Files.exists(previousKey);
    }

    /** Creates the next authority and trusts it. */
    void addNext() throws IOException {
        CertificateAuthority next = generate();
        List<X509Certificate> certificates = new ArrayList<>(trusted());
        certificates.add(next.certificate());
        PemWriter.writeCertificates(trusted, certificates);
        PemWriter.writeKey(nextKey, next.certifiedKey().key());
    }

    /** Makes the next authority the signer. */
    void promoteNext() throws IOException {
        PemWriter.writeKey(previousKey, signer().certifiedKey().key());
        DurableFile.rename(nextKey, key);
    }

    /** Deletes the previous authority's key, and trusts only the signer. */
    void dropPrevious() throws IOException {
        X509Certificate signer = signer().certificate();
        Files.deleteIfExists(previousKey);
        PemWriter.writeCertificates(trusted, List.of(signer));
    }

    private CertificateAuthority load(Path keyFile) throws IOException {
        PrivateKey privateKey = PemFiles.privateKey(keyFile);
        for (X509Certificate certificate : trusted()) {
            try {
                return CertificateAuthority.of(certificate, privateKey);
            } catch (IllegalArgumentException e) {
                // The key may belong to a later certificate.
            }
        }
        throw new CommandException(
                ExitCode.USAGE,
                keyFile + " is not the RSA or EC key of a CA certificate in " + trusted + ". Restore the right file.");
    }

    private static CertificateAuthority generate() {
        return CertificateAuthority.create(
                "Nexus CA " + UUID.randomUUID().toString().substring(0, 8), VALIDITY);
    }
}
