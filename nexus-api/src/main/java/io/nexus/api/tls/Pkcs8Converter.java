package io.nexus.api.tls;

import java.io.IOException;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.RSAPrivateKey;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

/**
 * Converts the traditional OpenSSL key formats to PKCS#8, the only one that the JDK reads. It is separate from {@link
 * PemFiles} so that Bouncy Castle, which is slow to load, is loaded only for such a key.
 */
final class Pkcs8Converter {
    private Pkcs8Converter() {}

    static byte[] fromPkcs1(byte[] der) throws IOException {
        try {
            var algorithm = new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE);
            return new PrivateKeyInfo(algorithm, RSAPrivateKey.getInstance(der)).getEncoded();
        } catch (RuntimeException e) {
            throw new IOException("Malformed PKCS#1 key", e);
        }
    }

    static byte[] fromSec1(byte[] der) throws IOException {
        try {
            ECPrivateKey key = ECPrivateKey.getInstance(der);
            var algorithm = new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, key.getParametersObject());
            return new PrivateKeyInfo(algorithm, key).getEncoded();
        } catch (RuntimeException e) {
            throw new IOException("Malformed SEC1 key", e);
        }
    }
}
