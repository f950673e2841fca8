package io.nexus.api.client.security;

import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Presents the client certificate in a pair of PEM files, which it reads for each handshake. Each version of the pair
 * has its own alias, so a handshake never combines a certificate with the key of another version. Thread-safe.
 *
 * <p>It keeps the last pair whose key fits the certificate. gRPC's {@code AdvancedTlsX509KeyManager}, which the node uses, polls at
 * most once a minute and does not check the pair.
 */
public final class FileKeyManager extends X509ExtendedKeyManager {
    private record Version(String alias, List<X509Certificate> chain, PrivateKey key) {}

    private final ReloadingFiles<Version> files;
    private Version current;
    private Version previous;

    /**
     * Reads the files for the first time.
     *
     * @throws IllegalArgumentException if a file is unreadable or invalid, or the key is not the certificate's
     */
    public FileKeyManager(Path certificate, Path key) {
        AtomicLong versions = new AtomicLong();
        this.files = new ReloadingFiles<>(List.of(certificate, key), pem -> {
            List<X509Certificate> chain =
                    PemDecoder.lenient(certificate, pem.get(0)).certificates();
            PublicKey publicKey = chain.get(0).getPublicKey();
            PrivateKey privateKey = PemDecoder.lenient(key, pem.get(1)).privateKey(publicKey);
            if (!isPair(privateKey, publicKey)) {
                throw new IllegalArgumentException(key + " does not contain the private key of the certificate "
                        + chain.get(0).getSubjectX500Principal() + ".");
            }
            return new Version("client" + versions.incrementAndGet(), chain, privateKey);
        });
        Version first = files.get();
        this.current = first;
        this.previous = first;
    }

    private static boolean isPair(PrivateKey key, PublicKey publicKey) {
        try {
            Signature signature = Signature.getInstance(
                    switch (key.getAlgorithm()) {
                        case "RSA" -> "SHA256withRSA";
                        case "EC" -> "SHA256withECDSA";
                        default -> key.getAlgorithm();
                    });
            byte[] message = "nexus".getBytes(StandardCharsets.US_ASCII);
            signature.initSign(key);
            signature.update(message);
            byte[] signed = signature.sign();
            signature.initVerify(publicKey);
            signature.update(message);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** Ignores the issuers that the server lists, so that it rejects a foreign certificate instead of seeing none. */
    private synchronized @Nullable String chooseAlias(String... keyTypes) {
        Version latest = files.get();
        if (!latest.alias.equals(current.alias)) {
            previous = current;
            current = latest;
        }
        return List.of(keyTypes).contains(latest.key.getAlgorithm()) ? latest.alias : null;
    }

    private synchronized Version version(String alias) {
        return alias.equals(previous.alias) ? previous : current;
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return chooseAlias(keyTypes);
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return chooseAlias(keyTypes);
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal[] issuers) {
        String alias = chooseAlias(keyType);
        return alias == null ? null : new String[] {alias};
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return version(alias).chain.toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return version(alias).key;
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal[] issuers) {
        return null;
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return null;
    }
}
