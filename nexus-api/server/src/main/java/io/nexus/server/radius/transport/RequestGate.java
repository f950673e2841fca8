package io.nexus.server.radius.transport;

import io.nexus.server.config.RadiusClient;
import io.nexus.server.config.RadiusClients;
import io.nexus.server.config.SharedSecret;
import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.PacketSigner;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets only well-formed, authentic requests of configured clients pass. Not thread-safe. */
final class RequestGate {
    private final Supplier<RadiusClients> clients;
    private final PacketMonitor monitor;
    private final InstantSource clock;
    private final LongSupplier nanos;
    private final Map<SharedSecret, PacketSigner> signers = new WeakHashMap<>();
    private final VerifiedSources verified = new VerifiedSources();

    RequestGate(Supplier<RadiusClients> clients, PacketMonitor monitor, InstantSource clock, LongSupplier nanos) {
        this.clients = clients;
        this.monitor = monitor;
        this.clock = clock;
        this.nanos = nanos;
    }

    /** Returns the signers of a request whose source has a secret. */
    Signers signers(ClientPacket packet) {
        PacketSigner client = signer(
                Objects.requireNonNull(packet.client().secretOf(packet.source().getAddress())));
        SharedSecret upstream = packet.client().overrides().upstream();
        return new Signers(client, upstream == null ? client : signer(upstream));
    }

    private PacketSigner signer(SharedSecret secret) {
        return signers.computeIfAbsent(secret, key -> new PacketSigner(key.bytes()));
    }

    /**
     * Returns the request, or null after reporting why it was dropped.
     *
     * @param portCode the code of the requests that the port serves, besides Status-Server
     * @param shedder returns true if it has dropped the request, which is not authenticated yet
     */
    @Nullable
    ClientPacket check(
            int portCode, InetSocketAddress source, byte[] buffer, int size, Predicate<RadiusMessage> shedder) {
        RadiusClient client = clients.get().find(source.getAddress());
        SharedSecret secret = client == null ? null : client.secretOf(source.getAddress());
        if (client == null || secret == null) {
            String detail = client == null ? "no entry" : "no line in the secrets_file of entry " + client.name();
            monitor.dropped(DropCause.UNKNOWN_SOURCE, source, detail, nanos.getAsLong());
            return null;
        }
        RadiusMessage request;
        try {
            request = RadiusMessage.parse(buffer, size);
        } catch (ProtocolException e) {
            monitor.dropped(DropCause.MALFORMED, source, String.valueOf(e.getMessage()), nanos.getAsLong());
            return null;
        }
        if (shedder.test(request)) {
            return null;
        }
        ClientPacket packet =
                new ClientPacket(client, source, request, clock.instant().getEpochSecond());
        DropCause cause = fault(portCode, packet, secret);
        if (cause != null) {
            monitor.dropped(cause, source, "entry " + client.name() + ", code " + request.code(), nanos.getAsLong());
            return null;
        }
        return packet;
    }

    private @Nullable DropCause fault(int portCode, ClientPacket packet, SharedSecret secret) {
        RadiusMessage request = packet.message();
        RadiusClient client = packet.client();
        if (request.code() != portCode && request.code() != RadiusMessage.STATUS_SERVER) {
            return DropCause.WRONG_PORT;
        }
        PacketSigner.Verdict verdict = signer(secret).verifyRequest(request);
        InetAddress source = packet.source().getAddress();
        if (verdict == PacketSigner.Verdict.WRONG) {
            return verified.contains(source, secret, nanos.getAsLong())
                    ? DropCause.WRONG_SIGNATURE
                    : DropCause.WRONG_SECRET;
        }
        if (verdict == PacketSigner.Verdict.SIGNED) {
            verified.add(source, secret, nanos.getAsLong());
        }
        if (client.mode() == RadiusClient.Mode.SHADOW) {
            if (portCode == RadiusMessage.ACCESS_REQUEST) {
                return DropCause.SHADOW_MODE;
            }
        } else if (new PacketTranslator(packet, signers(packet)).requestSize() > RadiusMessage.BYTES_MAX) {
            return DropCause.TOO_LARGE;
        }
        return verdict == PacketSigner.Verdict.UNSIGNED && !mayBeUnsigned(request, client) ? DropCause.UNSIGNED : null;
    }

    /** An attacker needs Proxy-State to forge a response (CVE-2024-3596), and a BNG has no reason to send it. */
    private static boolean mayBeUnsigned(RadiusMessage request, RadiusClient client) {
        return client.unsignedClients()
                && request.code() == RadiusMessage.ACCESS_REQUEST
                && !request.has(Attribute.EAP_MESSAGE)
                && !request.has(Attribute.PROXY_STATE);
    }
}
