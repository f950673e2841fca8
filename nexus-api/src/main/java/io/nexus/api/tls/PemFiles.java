package io.nexus.api.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads certificates, private keys and CRLs from PEM files (RFC 7468). Each method ignores text between the blocks and
 * blocks of other types, so one file may hold both a key and its certificates. Each throws {@link TlsFileException} for
 * a file that it cannot use, and no message quotes key material.
 */
public final class PemFiles {
    private static final int FILE_BYTES_MAX = 4 << 20;
    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----");
    private static final Pattern WHITESPACE = Pattern.compile("\\s+");

    private record Block(String label, String body) {
        byte[] der() {
            return Base64.getDecoder().decode(WHITESPACE.matcher(body).replaceAll(""));
        }

        @Override
        public String toString() {
            return label;
        }
    }

    private PemFiles() {}

    /** Returns the certificates in file order. There is at least one. */
    public static List<X509Certificate> certificates(Path file) {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : blocks(file, "CERTIFICATE", "x509")) {
            try {
                certificates.add((X509Certificate) x509().generateCertificate(new ByteArrayInputStream(block.der())));
            } catch (GeneralSecurityException | IllegalArgumentException e) {
                throw damaged(file, "certificate");
            }
        }
        return List.copyOf(certificates);
    }

    /** Returns the certificate revocation lists in file order. There is at least one. */
    public static List<X509CRL> crls(Path file) {
        List<X509CRL> crls = new ArrayList<>();
        for (Block block : blocks(file, "X509 CRL", "crl")) {
            try {
                crls.add((X509CRL) x509().generateCRL(new ByteArrayInputStream(block.der())));
            } catch (GeneralSecurityException | IllegalArgumentException e) {
                throw damaged(file, "CRL");
            }
        }
        return List.copyOf(crls);
    }

    /** Returns the file's only private key: an unencrypted RSA or EC key in PKCS#8, PKCS#1 or SEC1 format. */
    public static PrivateKey privateKey(Path file) {
        List<Block> keys = blocks(file, "PRIVATE KEY", "pkey");
        if (keys.size() > 1) {
            throw new TlsFileException(file, "contains " + keys.size() + " private keys. Keep only one.");
        }
        Block key = keys.get(0);
        if (key.label().startsWith("ENCRYPTED") || key.body().contains("Proc-Type:")) {
            throw new TlsFileException(
                    file, "contains an encrypted private key. Decrypt it: openssl pkey -in " + file + " -out NEW.key");
        }
        try {
            return switch (key.label()) {
                case "PRIVATE KEY" -> fromPkcs8(file, key.der());
                case "RSA PRIVATE KEY" -> fromPkcs8(file, Pkcs8Converter.fromPkcs1(key.der()));
                case "EC PRIVATE KEY" -> fromPkcs8(file, Pkcs8Converter.fromSec1(key.der()));
                default ->
                    throw new TlsFileException(
                            file, "contains a key of the unsupported type " + key.label() + ". Use an RSA or EC key.");
            };
        } catch (IOException | IllegalArgumentException e) {
            throw damaged(file, "private key");
        }
    }

    private static PrivateKey fromPkcs8(Path file, byte[] der) {
        PKCS8EncodedKeySpec spec = new PKCS8EncodedKeySpec(der);
        try {
            return KeyFactory.getInstance("EC").generatePrivate(spec);
        } catch (GeneralSecurityException notEc) {
            try {
                return KeyFactory.getInstance("RSA").generatePrivate(spec);
            } catch (GeneralSecurityException notRsa) {
                throw new TlsFileException(
                        file,
                        "contains a private key that is damaged or of an unsupported type. Use an RSA key, or an EC"
                                + " key on P-256 or P-384.");
            }
        }
    }

    /** Returns the content of a file of limited size. */
    static byte[] read(Path file) {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new TlsFileException(file, "is not a regular file. Give the path of a PEM file.");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(FILE_BYTES_MAX + 1);
            if (content.length > FILE_BYTES_MAX) {
                throw new TlsFileException(
                        file, "is larger than the limit of " + (FILE_BYTES_MAX >> 20) + " MiB. Check the path.");
            }
            return content;
        } catch (NoSuchFileException e) {
            throw new TlsFileException(file, "does not exist. Check the path.");
        } catch (AccessDeniedException e) {
            throw new TlsFileException(
                    file,
                    "is not readable by the user " + System.getProperty("user.name") + ". Check its owner and mode.");
        } catch (IOException e) {
            throw new TlsFileException(file, "cannot be read: " + e.getMessage());
        }
    }

    /**
     * Returns the blocks whose label ends with {@code type}. There is at least one.
     *
     * @param opensslCommand the command that converts this type from DER
     */
    private static List<Block> blocks(Path file, String type, String opensslCommand) {
        byte[] content = read(file);
        String text = new String(content, ISO_8859_1);
        if (text.isBlank()) {
            throw new TlsFileException(file, "is empty. It must contain a PEM block of type " + type + ".");
        }
        List<Block> all = parse(file, text);
        List<Block> matching =
                all.stream().filter(block -> block.label().endsWith(type)).toList();
        if (!matching.isEmpty()) {
            return matching;
        }
        if (all.isEmpty() && isDer(content)) {
            throw new TlsFileException(
                    file,
                    "is binary (DER or PKCS#12), not PEM. Convert it: openssl " + opensslCommand + " -inform der -in "
                            + file + " -out NEW.pem, or openssl pkcs12 -nodes -in " + file + " -out NEW.pem");
        }
        String found = all.isEmpty()
                ? ""
                : ", only "
                        + String.join(
                                ", ",
                                all.stream()
                                        .map(Block::label)
                                        .distinct()
                                        .limit(5)
                                        .toList());
        throw new TlsFileException(file, "contains no PEM block of type " + type + found + ". Check the path.");
    }

    private static List<Block> parse(Path file, String text) {
        List<Block> blocks = new ArrayList<>();
        Matcher begin = BEGIN.matcher(text);
        int position = 0;
        while (begin.find(position)) {
            String label = begin.group(1);
            String endLine = "-----END " + label + "-----";
            int end = text.indexOf(endLine, begin.end());
            if (end < 0) {
                throw new TlsFileException(file, "is truncated: a " + label + " block has no END line. Copy it again.");
            }
            blocks.add(new Block(label, text.substring(begin.end(), end)));
            position = end + endLine.length();
        }
        if (text.indexOf("-----BEGIN", position) >= 0) {
            throw new TlsFileException(file, "is truncated in a BEGIN line. Copy it again.");
        }
        return blocks;
    }

    /** Returns whether the content starts like an ASN.1 SEQUENCE that is not text. */
    private static boolean isDer(byte[] content) {
        return content.length > 2 && content[0] == 0x30 && (content[1] < 0 || content[2] == 0x02);
    }

    private static CertificateFactory x509() throws GeneralSecurityException {
        return CertificateFactory.getInstance("X.509");
    }

    private static TlsFileException damaged(Path file, String what) {
        return new TlsFileException(file, "contains a damaged " + what + ". Copy the file again.");
    }
}
