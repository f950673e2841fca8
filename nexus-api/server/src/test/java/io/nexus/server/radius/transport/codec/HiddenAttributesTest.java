package io.nexus.server.radius.transport.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ProtocolException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class HiddenAttributesTest {
    @Test
    void everyInstance_equalsItsEncryptionWithTheOtherSecretAndAuthenticator() throws Exception {
        assertThat(convert("new", RadiusMessage.ACCESS_ACCEPT, attributes("old")))
                .isEqualTo(attributes("new"));
    }

    @Test
    void impossibleLength_failsOnlyWhereAConversionIsNeeded() throws ProtocolException {
        for (Attribute attribute : List.of(
                new Attribute(2, new byte[15]),
                new Attribute(69, new byte[2]),
                AttributeDictionary.vendorSpecific(4874, List.of(new Attribute(58, new byte[19]))))) {
            List<Attribute> invalid = List.of(attribute);
            assertThatThrownBy(() -> convert("new", RadiusMessage.ACCESS_ACCEPT, invalid))
                    .isInstanceOf(ProtocolException.class);
            assertThat(convert("old", RadiusMessage.ACCESS_ACCEPT, invalid)).isEqualTo(invalid);
            assertThat(convert("new", RadiusMessage.ACCOUNTING_REQUEST, invalid))
                    .isEqualTo(invalid);
        }
    }

    private static List<Attribute> attributes(String secret) throws NoSuchAlgorithmException {
        return List.of(
                hide(secret, 2, 0, 0),
                hide(secret, 2, 0, 8),
                hide(secret, 69, 3, 1),
                hide(secret, 69, 3, 15),
                AttributeDictionary.vendorSpecific(
                        311, List.of(hide(secret, 16, 2, 3), Attribute.integer(7, 1), hide(secret, 12, 0, 2))),
                AttributeDictionary.vendorSpecific(
                        99, List.of(hide(secret, 1, 2, 2), hide(secret, 1, 3, 2), hide("old", 2, 2, 1))),
                Attribute.text(Attribute.VENDOR_SPECIFIC, "another layout"),
                Attribute.text(Attribute.VENDOR_SPECIFIC, "x"));
    }

    /** Encrypts as RFC 2868, section 3.5, says. The first {@code start} octets are the tag and the salt. */
    private static Attribute hide(String secret, int type, int start, int blocks) throws NoSuchAlgorithmException {
        byte[] value = new byte[start + 16 * blocks];
        new Random(value.length).nextBytes(value);
        MessageDigest md5 = MessageDigest.getInstance("MD5");
        for (int at = start; at < value.length; at += 16) {
            md5.update(secret.getBytes(UTF_8));
            if (at > start) {
                md5.update(value, at - 16, 16);
            } else {
                md5.update(authenticator(secret));
                md5.update(value, Math.max(0, start - 2), Math.min(2, start));
            }
            byte[] key = md5.digest();
            for (int i = 0; i < 16; i++) {
                value[at + i] ^= key[i];
            }
        }
        return new Attribute(type, value);
    }

    private static byte[] authenticator(String secret) {
        return (secret + "0123456789abc").getBytes(UTF_8);
    }

    private static HiddenAttributes.Hop hop(String secret) {
        return new HiddenAttributes.Hop(new PacketSigner(secret.getBytes(UTF_8)), authenticator(secret));
    }

    private static List<Attribute> convert(String secret, int code, List<Attribute> attributes)
            throws ProtocolException {
        return new HiddenAttributes(hop("old"), hop(secret), List.of("99.1"))
                .convert(new RadiusMessage(code, 0, attributes))
                .attributes();
    }
}
