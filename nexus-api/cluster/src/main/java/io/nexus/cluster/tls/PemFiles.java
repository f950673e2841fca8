package io.nexus.cluster.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.nexus.api.client.security.PemDecoder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * Reads the PEM files of a node or a certificate authority with the strict {@link PemDecoder}. Each method throws {@link
 * TlsFileException} for a file that it cannot use.
 */
public final class PemFiles {
    private static final int FILE_BYTES_MAX = 4 << 20;

    private PemFiles() {}

    /** Returns the certificates in file order. There is at least one. */
    public static List<X509Certificate> certificates(Path file) {
        return decoder(file).certificates();
    }

    /** Returns the certificate revocation lists in file order. There is at least one. */
    public static List<X509CRL> crls(Path file) {
        return decoder(file).crls();
    }

    /** Returns the file's only private key: an unencrypted RSA or EC key in PKCS#8, PKCS#1 or SEC1 format. */
    public static PrivateKey privateKey(Path file) {
        return decoder(file).privateKey(null);
    }

    private static PemDecoder decoder(Path file) {
        return PemDecoder.strict(file, new String(read(file), ISO_8859_1), TlsFileException::new);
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
}
