package io.nexus.server.radius.transport.codec;

import static io.nexus.server.radius.transport.codec.RadiusMessage.AUTHENTICATOR_BYTES;
import static io.nexus.server.radius.transport.codec.RadiusMessage.AUTHENTICATOR_OFFSET;
import static io.nexus.server.radius.transport.codec.RadiusMessage.HEADER_BYTES;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Computes and verifies, with one shared secret, the authenticator in a packet's header (RFC 2865, section 3; RFC 2866,
 * section 3; RFC 5176, section 2.3) and its Message-Authenticator (RFC 3579, section 3.2). Comparisons take constant time.
 *
 * <p>A signed packet has a Message-Authenticator as its first attribute, against CVE-2024-3596, unless it is an
 * accounting packet. Not thread-safe.
 */
public final class PacketSigner {
    private static final byte[] ZEROS = new byte[AUTHENTICATOR_BYTES];
    private static final Attribute BLANK = new Attribute(Attribute.MESSAGE_AUTHENTICATOR, ZEROS);

    private final byte[] secret;
    private final MessageDigest md5;
    private final Mac hmac;

    /** The result of a verification. */
    public enum Verdict {
        /** The packet is authentic, and has a Message-Authenticator unless it is an accounting packet. */
        SIGNED,
        /** The packet lacks a Message-Authenticator. Nothing at all then protects an Access-Request. */
        UNSIGNED,
        WRONG
    }

    /** @param secret not empty */
    public PacketSigner(byte[] secret) {
        this.secret = secret.clone();
        try {
            md5 = MessageDigest.getInstance("MD5");
            hmac = Mac.getInstance("HmacMD5");
            hmac.init(new SecretKeySpec(secret, "HmacMD5"));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("RADIUS needs MD5 and HMAC-MD5, which this JVM does not offer.", e);
        }
    }

    /** Encodes a request. An Access-Request or Status-Server keeps its authenticator; any other gets a computed one. */
    public byte[] signRequest(RadiusMessage request) {
        return hasRandomAuthenticator(request)
                ? sign(request, request.authenticator(), false)
                : sign(request, ZEROS, true);
    }

    /** Encodes the response to a request with the given authenticator. */
    public byte[] signResponse(RadiusMessage response, byte[] requestAuthenticator) {
        return sign(response, requestAuthenticator, true);
    }

    public Verdict verifyRequest(RadiusMessage request) {
        return hasRandomAuthenticator(request)
                ? verify(request, request.authenticator(), false)
                : verify(request, ZEROS, true);
    }

    public Verdict verifyResponse(RadiusMessage response, byte[] requestAuthenticator) {
        return verify(response, requestAuthenticator, true);
    }

    /** Returns the length of the packet once it is signed. */
    public static int signedSize(RadiusMessage message) {
        return withBlankSignature(message).size();
    }

    /** Returns the authenticator in the header of an encoded packet. */
    public static byte[] authenticatorOf(byte[] datagram) {
        return Arrays.copyOfRange(datagram, AUTHENTICATOR_OFFSET, HEADER_BYTES);
    }

    public boolean hasSecretOf(PacketSigner other) {
        return MessageDigest.isEqual(secret, other.secret);
    }

    /** Returns the 16 octets that hide one block of an attribute (RFC 2865, section 5.2). */
    byte[] keyBlock(byte[] seed) {
        md5.update(secret);
        return md5.digest(seed);
    }

    private byte[] sign(RadiusMessage message, byte[] seed, boolean computesAuthenticator) {
        byte[] bytes = encode(withBlankSignature(message), seed);
        if (!isAccounting(message)) {
            System.arraycopy(hmac.doFinal(bytes), 0, bytes, HEADER_BYTES + Attribute.HEADER_BYTES, AUTHENTICATOR_BYTES);
        }
        if (computesAuthenticator) {
            System.arraycopy(digest(bytes), 0, bytes, AUTHENTICATOR_OFFSET, AUTHENTICATOR_BYTES);
        }
        return bytes;
    }

    private Verdict verify(RadiusMessage message, byte[] seed, boolean hasComputedAuthenticator) {
        if (hasComputedAuthenticator
                && !MessageDigest.isEqual(digest(encode(message, seed)), message.authenticator())) {
            return Verdict.WRONG;
        }
        // Implementations compute a Message-Authenticator of an accounting packet in different ways, and MD5 covers it.
        if (isAccounting(message)) {
            return Verdict.SIGNED;
        }
        List<Attribute> signatures = message.all(Attribute.MESSAGE_AUTHENTICATOR);
        if (signatures.size() != 1) {
            return signatures.isEmpty() ? Verdict.UNSIGNED : Verdict.WRONG;
        }
        List<Attribute> blanked = new ArrayList<>(message.attributes());
        blanked.replaceAll(attribute -> attribute.type() == Attribute.MESSAGE_AUTHENTICATOR ? BLANK : attribute);
        byte[] expected = hmac.doFinal(encode(message.with(blanked), seed));
        return MessageDigest.isEqual(expected, signatures.get(0).value()) ? Verdict.SIGNED : Verdict.WRONG;
    }

    private static RadiusMessage withBlankSignature(RadiusMessage message) {
        List<Attribute> attributes = new ArrayList<>(message.attributes());
        attributes.removeIf(attribute -> attribute.type() == Attribute.MESSAGE_AUTHENTICATOR);
        if (!isAccounting(message)) {
            attributes.add(0, BLANK);
        }
        return message.with(attributes);
    }

    private static byte[] encode(RadiusMessage message, byte[] authenticator) {
        byte[] bytes = message.encode();
        System.arraycopy(authenticator, 0, bytes, AUTHENTICATOR_OFFSET, AUTHENTICATOR_BYTES);
        return bytes;
    }

    private byte[] digest(byte[] bytes) {
        md5.update(bytes);
        return md5.digest(secret);
    }

    private static boolean hasRandomAuthenticator(RadiusMessage request) {
        return request.code() == RadiusMessage.ACCESS_REQUEST || request.code() == RadiusMessage.STATUS_SERVER;
    }

    static boolean isAccounting(RadiusMessage message) {
        return message.code() == RadiusMessage.ACCOUNTING_REQUEST
                || message.code() == RadiusMessage.ACCOUNTING_RESPONSE;
    }
}
