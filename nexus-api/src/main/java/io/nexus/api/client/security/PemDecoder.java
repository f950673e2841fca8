package io.nexus.api.client.security;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decodes certificates, private keys and CRLs from the text of a PEM file (RFC 7468). It needs only the JDK, so the
 * client and the server share it. It ignores text between the blocks and blocks of other types, so one file may hold
 * both a key and its certificates. No message quotes key material.
 *
 * <p>The server's decoder is strict: it refuses a truncated block, a stray character in a block and a second key. The
 * client's decoder for certificates and keys is lenient and skips these.
 *
 * <p>{@code CertificateFactory} reads no private keys, and refuses a file that has a key beside its certificates. Bouncy Castle
 * would add 9.5 MB to the client.
 */
public final class PemDecoder {
    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----");
    private static final Pattern WHITESPACE = Pattern.compile("\\s+");
    private static final List<String> KEY_LABELS = List.of("PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY");

    private record Block(String label, String body) {
        boolean isEncrypted() {
            return label.startsWith("ENCRYPTED") || body.contains("Proc-Type:");
        }

        boolean isUsableKey() {
            return KEY_LABELS.contains(label) && !isEncrypted();
        }

        @Override
        public String toString() {
            return label;
        }
    }

    private interface X509Parser<T> {
        T parse(CertificateFactory factory, InputStream der) throws GeneralSecurityException;
    }

    private final Path file;
    private final String text;
    private final boolean strict;
    private final BiFunction<Path, String, RuntimeException> refusal;

    private PemDecoder(Path file, String text, boolean strict, BiFunction<Path, String, RuntimeException> refusal) {
        this.file = file;
        this.text = text;
        this.strict = strict;
        this.refusal = refusal;
    }

    /**
     * Returns the decoder for the server's files and for all CRLs.
     *
     * @param text the file's content as ISO 8859-1
     * @param refusal creates the exception for the file and a problem, such as "is empty."
     */
    public static PemDecoder strict(Path file, String text, BiFunction<Path, String, RuntimeException> refusal) {
        return new PemDecoder(file, text, true, refusal);
    }

    /** Returns the client's decoder, which throws {@link IllegalArgumentException}. */
    static PemDecoder lenient(Path file, String text) {
        return new PemDecoder(file, text, false, (path, problem) -> new IllegalArgumentException(path + " " + problem));
    }

    /** Returns the certificates in file order. There is at least one. */
    public List<X509Certificate> certificates() {
        return x509("CERTIFICATE", "certificate", "x509", (factory, der) ->
                (X509Certificate) factory.generateCertificate(der));
    }

    /** Returns the certificate revocation lists in file order. There is at least one. */
    public List<X509CRL> crls() {
        return x509("X509 CRL", "CRL", "crl", (factory, der) -> (X509CRL) factory.generateCRL(der));
    }

    /**
     * Returns an unencrypted key in PKCS#8, PKCS#1 or SEC1 format. The caller checks that it fits the certificate.
     *
     * @param publicKey the certificate's key, which supplies the algorithm and the curve, or null for any RSA or EC key
     */
    public PrivateKey privateKey(@Nullable PublicKey publicKey) {
        List<Block> keys = blocks("PRIVATE KEY", "private key", "pkey");
        if (strict && keys.size() > 1) {
            throw refuse("contains " + keys.size() + " private keys. Keep only one.");
        }
        Block key = keys.stream().filter(Block::isUsableKey).findFirst().orElse(keys.get(0));
        if (key.isEncrypted()) {
            throw refuse("contains an encrypted private key. Decrypt it: openssl pkey -in " + file + " -out NEW.key");
        }
        if (!key.isUsableKey()) {
            throw refuse("contains a key of the unsupported type " + key.label() + ". Use an RSA or EC key.");
        }
        for (String algorithm : publicKey == null ? List.of("EC", "RSA") : List.of(publicKey.getAlgorithm())) {
            try {
                byte[] pkcs8 = switch (key.label()) {
                    case "RSA PRIVATE KEY" -> Pkcs8Converter.fromPkcs1(der(key));
                    case "EC PRIVATE KEY" -> Pkcs8Converter.fromSec1(der(key), publicKey);
                    default -> der(key);
                };
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            } catch (GeneralSecurityException | IllegalArgumentException e) {
                // The key may be of the next algorithm.
            }
        }
        throw refuse(
                publicKey == null
                        ? "contains a damaged private key, or one of an unsupported type. Use an RSA key, or an EC key on P-256 or P-384."
                        : "does not contain the private key of the certificate, which has a key of type "
                                + publicKey.getAlgorithm() + ".");
    }

    private <T> List<T> x509(String type, String noun, String opensslCommand, X509Parser<T> parser) {
        List<T> objects = new ArrayList<>();
        for (Block block : blocks(type, noun, opensslCommand)) {
            try {
                objects.add(
                        parser.parse(CertificateFactory.getInstance("X.509"), new ByteArrayInputStream(der(block))));
            } catch (GeneralSecurityException | IllegalArgumentException e) {
                throw refuse("contains a damaged " + noun + ". Copy the file again.");
            }
        }
        return List.copyOf(objects);
    }

    private byte[] der(Block block) {
        return (strict ? Base64.getDecoder() : Base64.getMimeDecoder())
                .decode(WHITESPACE.matcher(block.body()).replaceAll(""));
    }

    /**
     * Returns the blocks whose label ends with {@code type}. There is at least one.
     *
     * @param opensslCommand the command that converts this type from DER
     */
    private List<Block> blocks(String type, String noun, String opensslCommand) {
        if (text.isBlank()) {
            throw refuse("is empty. It must contain a PEM block of type " + type + ".");
        }
        List<Block> all = parse();
        List<Block> matching =
                all.stream().filter(block -> block.label().endsWith(type)).toList();
        if (!matching.isEmpty()) {
            return matching;
        }
        if (all.isEmpty() && isDer()) {
            throw refuse(
                    "is binary (DER or PKCS#12), not PEM. Convert it: openssl " + opensslCommand + " -inform der -in "
                            + file + " -out NEW.pem, or openssl pkcs12 -nodes -in " + file + " -out NEW.pem");
        }
        String found = all.stream().map(Block::label).distinct().limit(5).collect(Collectors.joining(", "));
        throw refuse("contains no " + noun + ": it has no PEM block of type " + type
                + (all.isEmpty() ? "" : ", only " + found) + ". Check the path.");
    }

    private List<Block> parse() {
        List<Block> blocks = new ArrayList<>();
        Matcher begin = BEGIN.matcher(text);
        int position = 0;
        while (begin.find(position)) {
            String label = begin.group(1);
            position = begin.end();
            int end = text.indexOf("-----", position);
            if (!text.startsWith(strict ? "-----END " + label + "-----" : "-----END", end)) {
                if (strict) {
                    throw refuse("is truncated: a " + label + " block has no END line. Copy it again.");
                }
            } else if (strict || !label.endsWith(" CERTIFICATE")) {
                // The client skips a TRUSTED CERTIFICATE, because its OpenSSL attributes may say "distrusted".
                blocks.add(new Block(label, text.substring(position, end)));
            }
        }
        if (strict && text.indexOf("-----BEGIN", position) >= 0) {
            throw refuse("is truncated in a BEGIN line. Copy it again.");
        }
        return blocks;
    }

    /** Returns whether the content starts like an ASN.1 SEQUENCE that is not text. */
    private boolean isDer() {
        return text.length() > 2 && text.charAt(0) == 0x30 && (text.charAt(1) >= 0x80 || text.charAt(2) == 0x02);
    }

    private RuntimeException refuse(String problem) {
        return refusal.apply(file, problem);
    }
}
