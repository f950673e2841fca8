package io.nexus.api.client.security;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.PublicKey;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Converts the traditional OpenSSL key formats to PKCS#8 (RFC 5208), the only one that the JDK reads. A PKCS#8 key is
 * {@code SEQUENCE { version 0, AlgorithmIdentifier, OCTET STRING { traditional key } }}. Each method throws {@link
 * IllegalArgumentException} for malformed DER.
 */
final class Pkcs8Converter {
    private static final int OCTET_STRING = 0x04;
    private static final int SEQUENCE = 0x30;
    private static final int SEC1_PARAMETERS = 0xa0;
    private static final int LONG_LENGTH = 0x80;

    private static final byte[] VERSION_0 = HexFormat.of().parseHex("020100");
    private static final byte[] RSA_ALGORITHM = HexFormat.of().parseHex("300d06092a864886f70d0101010500");
    private static final byte[] EC_PUBLIC_KEY_OID = HexFormat.of().parseHex("06072a8648ce3d0201");

    private Pkcs8Converter() {}

    static byte[] fromPkcs1(byte[] key) {
        return element(SEQUENCE, VERSION_0, RSA_ALGORITHM, element(OCTET_STRING, key));
    }

    /** Takes the curve from the public key if there is one, and otherwise from the key's parameters (RFC 5915). */
    static byte[] fromSec1(byte[] key, @Nullable PublicKey publicKey) {
        byte[] algorithm = publicKey != null
                ? element(SEQUENCE, field(publicKey.getEncoded(), SEQUENCE))
                : element(SEQUENCE, EC_PUBLIC_KEY_OID, field(key, SEC1_PARAMETERS));
        return element(SEQUENCE, VERSION_0, algorithm, element(OCTET_STRING, key));
    }

    /** Returns the content of the first element with the given tag inside a SEQUENCE. */
    private static byte[] field(byte[] sequence, int tag) {
        try {
            ByteBuffer fields = ByteBuffer.wrap(readContent(ByteBuffer.wrap(sequence)));
            while (fields.hasRemaining()) {
                boolean found = Byte.toUnsignedInt(fields.get(fields.position())) == tag;
                byte[] content = readContent(fields);
                if (found) {
                    return content;
                }
            }
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("A DER element is truncated.", e);
        }
        throw new IllegalArgumentException("A DER element is missing.");
    }

    /** Reads one element. A length from 128 is preceded by its size: {@code 82 01 00} means 256. */
    private static byte[] readContent(ByteBuffer der) {
        der.get(); // The tag.
        int first = Byte.toUnsignedInt(der.get());
        long length = first < LONG_LENGTH ? first : 0;
        for (int i = LONG_LENGTH; i < first && length <= der.remaining(); i++) {
            length = (length << 8) | Byte.toUnsignedInt(der.get());
        }
        if (length > der.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] content = new byte[(int) length];
        der.get(content);
        return content;
    }

    private static byte[] element(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        if (length > 0xffff) {
            throw new IllegalArgumentException("The key is larger than 64 KiB.");
        }
        ByteArrayOutputStream der = new ByteArrayOutputStream();
        der.write(tag);
        if (length > 0xff) {
            der.write(LONG_LENGTH | 2);
            der.write(length >> 8);
        } else if (length >= LONG_LENGTH) {
            der.write(LONG_LENGTH | 1);
        }
        der.write(length);
        Arrays.stream(parts).forEach(der::writeBytes);
        return der.toByteArray();
    }
}
