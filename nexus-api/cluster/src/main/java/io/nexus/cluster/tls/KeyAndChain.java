package io.nexus.cluster.tls;

import io.grpc.util.AdvancedTlsX509KeyManager;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.List;

/** A private key with its certificate, followed by any intermediates. */
record KeyAndChain(PrivateKey key, List<X509Certificate> chain) {
    /** Reads the files and checks that the key belongs to the first certificate. */
    static KeyAndChain load(TlsSettings.KeyFiles files) {
        List<X509Certificate> chain = PemFiles.certificates(files.certificate());
        KeyAndChain loaded = new KeyAndChain(PemFiles.privateKey(files.key()), chain);
        if (!loaded.keyMatchesCertificate(files)) {
            throw new TlsFileException(
                    files.key(),
                    "is not the key of " + Certificates.describe(loaded.certificate()) + ", the first in "
                            + files.certificate() + ". Use the matching key, and put intermediates after the"
                            + " certificate.");
        }
        return loaded;
    }

    X509Certificate certificate() {
        return chain.get(0);
    }

    /** Lets new handshakes present this certificate. The key manager keeps the previous one for the handshakes in progress. */
    void installIn(AdvancedTlsX509KeyManager keys) {
        keys.updateIdentityCredentials(chain.toArray(X509Certificate[]::new), key);
    }

    private boolean keyMatchesCertificate(TlsSettings.KeyFiles files) {
        Signature signature;
        byte[] signed;
        try {
            signature = Signature.getInstance(key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA");
            signature.initSign(key);
            signed = signature.sign();
        } catch (GeneralSecurityException e) {
            throw new TlsFileException(
                    files.key(),
                    "contains a key that cannot sign (" + e.getMessage()
                            + "). Use an RSA key, or an EC key on P-256 or P-384.");
        }
        try {
            signature.initVerify(certificate().getPublicKey());
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    @Override
    public String toString() {
        return Certificates.describe(certificate());
    }
}
