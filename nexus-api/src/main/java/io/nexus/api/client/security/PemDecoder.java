package io.nexus.api.client.security;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decodes certificates and private keys from PEM text (RFC 7468) with the JDK alone. */
final class PemDecoder {
    private static final Pattern CERTIFICATE = Pattern.compile("-----BEGIN CERTIFICATE-----([^-]*)-----END");
    private static final Pattern KEY = Pattern.compile("-----BEGIN (RSA |EC |)PRIVATE KEY-----([^-]*)-----END");

    private static final int DER_SEQUENCE = 0x30;
    private static final int DER_OCTET_STRING = 0x04;
    private static final int DER_LONG_LENGTH = 0x80;

    private PemDecoder() {}

    /**
     * Returns the certificates of a file in order.
     *
     * @throws IllegalArgumentException if there is none, or one is malformed
     */
    static X509Certificate[] certificates(Path file, String pem) {
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (Matcher block = CERTIFICATE.matcher(pem); block.find(); ) {
                byte[] der = Base64.getMimeDecoder().decode(block.group(1));
                certificates.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(der)));
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IllegalArgumentException(file + " contains a malformed certificate.", e);
        }
        if (certificates.isEmpty()) {
            throw new IllegalArgumentException(
                    file + " contains no certificate. Expected a PEM block that starts with BEGIN CERTIFICATE.");
        }
        return certificates.toArray(X509Certificate[]::new);
    }

    /**
     * Returns the private key of a certificate, from a PKCS#8, PKCS#1 or SEC1 block.
     *
     * @throws IllegalArgumentException if the key is missing, encrypted or malformed, or belongs to another certificate
     */
    static PrivateKey privateKey(Path file, String pem, X509Certificate certificate) {
        Matcher block = KEY.matcher(pem);
        if (!block.find()) {
            throw new IllegalArgumentException(
                    pem.contains("ENCRYPTED")
                            ? file + " is encrypted. Decrypt it with `openssl pkey -in " + file + " -out NEW_FILE`."
                            : file + " contains no private key in PEM format (PKCS#8, PKCS#1 or SEC1).");
        }
        PublicKey publicKey = certificate.getPublicKey();
        String mismatch = file + " does not contain the private key of the certificate "
                + certificate.getSubjectX500Principal() + ".";
        try {
            byte[] der = Base64.getMimeDecoder().decode(block.group(2));
            PrivateKey key = KeyFactory.getInstance(publicKey.getAlgorithm())
                    .generatePrivate(new PKCS8EncodedKeySpec(block.group(1).isEmpty() ? der : toPkcs8(der, publicKey)));
            if (isPair(key, publicKey)) {
                return key;
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IllegalArgumentException(mismatch, e);
        }
        throw new IllegalArgumentException(mismatch);
    }

    private static boolean isPair(PrivateKey key, PublicKey publicKey) throws GeneralSecurityException {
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
    }

    /**
     * Wraps a PKCS#1 or SEC1 key in a PrivateKeyInfo (RFC 5208). Its AlgorithmIdentifier is the same as the first element
     * of the public key's SubjectPublicKeyInfo (RFC 5280).
     */
    private static byte[] toPkcs8(byte[] key, PublicKey publicKey) {
        byte[] info = publicKey.getEncoded();
        int start = 2 + ((info[1] & DER_LONG_LENGTH) == 0 ? 0 : info[1] & 0x7f);
        int end = start + 2 + (info[start + 1] & 0x7f); // The identifier of RSA or a named curve has a short length.
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        content.writeBytes(new byte[] {0x02, 0x01, 0x00}); // Version 0.
        content.writeBytes(Arrays.copyOfRange(info, start, end));
        content.writeBytes(element(DER_OCTET_STRING, key));
        return element(DER_SEQUENCE, content.toByteArray());
    }

    private static byte[] element(int tag, byte[] content) {
        ByteArrayOutputStream der = new ByteArrayOutputStream();
        der.write(tag);
        if (content.length > 0xff) {
            der.write(DER_LONG_LENGTH | 2);
            der.write(content.length >> 8);
        } else if (content.length >= DER_LONG_LENGTH) {
            der.write(DER_LONG_LENGTH | 1);
        }
        der.write(content.length);
        der.writeBytes(content);
        return der.toByteArray();
    }
}
