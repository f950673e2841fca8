package io.nexus.server.radius.transport;

import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.HiddenAttributes;
import io.nexus.server.radius.transport.codec.HiddenAttributes.Hop;
import io.nexus.server.radius.transport.codec.PacketSigner;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.List;

/**
 * Translates one request of a BNG for the AAA server, and that server's response for the BNG.
 *
 * <p>If the two secrets differ, a login gets a new Request Authenticator. A BNG could otherwise repeat the authenticator of
 * another BNG's login, and learn from its own forwarded password the key stream that hides the other one. A BNG that has the
 * upstream secret can compute that key stream anyway. Its authenticator stays, so that unknown hidden attributes pass.
 */
record PacketTranslator(ClientPacket packet, Signers signers) {
    /** Returns the length of the signed request to the AAA server. */
    int requestSize() {
        return PacketSigner.signedSize(withChapChallenge(withNasAddress()));
    }

    /** Returns the request for the AAA server. Each call may draw a new authenticator, so a retransmission reuses the result. */
    RadiusMessage request() throws ProtocolException {
        RadiusMessage request = withChapChallenge(withNasAddress());
        if (!replacesAuthenticator()) {
            return request;
        }
        request = request.withRandomAuthenticator();
        return convert(request, clientHop(), new Hop(signers.upstream(), request.authenticator()));
    }

    /** @param upstreamAuthenticator the Request Authenticator that the AAA server received */
    RadiusMessage response(RadiusMessage response, byte[] upstreamAuthenticator) throws ProtocolException {
        return convert(response, new Hop(signers.upstream(), upstreamAuthenticator), clientHop());
    }

    private boolean replacesAuthenticator() {
        return !packet.isAccounting() && !signers.client().hasSecretOf(signers.upstream());
    }

    private Hop clientHop() {
        return new Hop(signers.client(), packet.message().authenticator());
    }

    private RadiusMessage convert(RadiusMessage message, Hop from, Hop to) throws ProtocolException {
        return new HiddenAttributes(from, to, packet.client().forwarding().hidden()).convert(message);
    }

    /** Without a CHAP-Challenge, the BNG's authenticator is the challenge (RFC 2865, section 2.2). */
    private RadiusMessage withChapChallenge(RadiusMessage request) {
        if (!request.has(Attribute.CHAP_PASSWORD)
                || request.has(Attribute.CHAP_CHALLENGE)
                || !replacesAuthenticator()) {
            return request;
        }
        List<Attribute> attributes = new ArrayList<>(request.attributes());
        attributes.add(new Attribute(Attribute.CHAP_CHALLENGE, request.authenticator()));
        return request.with(attributes);
    }

    /**
     * Returns the request with its NAS address for the AAA server. Without one, the server would attribute it to this node, and
     * an Accounting-On would end the sessions of all BNGs.
     */
    private RadiusMessage withNasAddress() {
        RadiusMessage request = packet.message();
        if (!packet.client().forwarding().replacesNasAddress()
                && (request.has(Attribute.NAS_IP_ADDRESS) || request.has(Attribute.NAS_IPV6_ADDRESS))) {
            return request;
        }
        InetAddress source = packet.source().getAddress();
        List<Attribute> attributes = new ArrayList<>(request.attributes());
        attributes.removeIf(attribute ->
                attribute.type() == Attribute.NAS_IP_ADDRESS || attribute.type() == Attribute.NAS_IPV6_ADDRESS);
        attributes.add(new Attribute(
                source instanceof Inet4Address ? Attribute.NAS_IP_ADDRESS : Attribute.NAS_IPV6_ADDRESS,
                source.getAddress()));
        return request.with(attributes);
    }
}
