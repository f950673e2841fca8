package io.nexus.server.radius.transport;

import io.nexus.server.config.RadiusClient;
import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.PacketSigner;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Forwards requests to the AAA servers, and verifies their responses. It repeats a request unprompted only if
 * the first server's port is closed. Not thread-safe.
 */
final class Upstreams {
    private final Network network;
    private final PacketMonitor monitor;
    private final BiConsumer<PendingRequest, RadiusMessage> responses;
    private final UpstreamPorts ports;

    /** @param responses receives each authentic response */
    Upstreams(Network network, PacketMonitor monitor, BiConsumer<PendingRequest, RadiusMessage> responses) {
        this.network = network;
        this.monitor = monitor;
        this.responses = responses;
        this.ports = new UpstreamPorts(address -> new UpstreamPort(address, network, this::receive, this::redirect));
    }

    /** Sends the request, or repeats it. A repetition goes to another server only if the first has stopped responding. */
    void send(PendingRequest request) {
        try {
            UpstreamPort.Slot slot = request.slot;
            if (slot == null || !slot.port().isLive()) {
                UpstreamPort port = choose(
                        request.packet,
                        slot == null && !request.packet.message().has(Attribute.STATE));
                if (slot == null || port.isLive()) {
                    cancel(request);
                    slot = port.acquire(request, new PacketTranslator(request.packet, request.signers).request());
                    request.slot = slot;
                }
            }
            slot.send();
        } catch (ProtocolException e) {
            monitor.dropped(
                    DropCause.MALFORMED, request.packet.source(), String.valueOf(e.getMessage()), network.nanos());
        } catch (IOException e) {
            monitor.dropped(DropCause.SEND_FAILED, request.packet.source(), e.toString(), network.nanos());
        }
    }

    void cancel(PendingRequest request) {
        if (request.slot != null) {
            request.slot.release();
            request.slot = null;
        }
    }

    /**
     * Returns the first live port, which keeps an EAP exchange on one server. If none is live, it returns the one that was
     * tried longest ago, so that whichever server returns is found.
     *
     * @param mayBeTrial the request may test a silent port, because it is a first transmission and continues no EAP exchange
     */
    private UpstreamPort choose(ClientPacket packet, boolean mayBeTrial) throws UnknownHostException {
        List<UpstreamPort> silent = new ArrayList<>();
        for (RadiusClient.Upstream upstream : packet.client().upstreams()) {
            UpstreamPort port = portOf(upstream, packet);
            if (port.isLive() || (mayBeTrial && port.isDueForTrial())) {
                return port;
            }
            silent.add(port);
        }
        return silent.stream()
                .max(Comparator.comparingLong(UpstreamPort::idleNanos))
                .orElseThrow(() -> new UnknownHostException("no name of the entry's upstreams has resolved"));
    }

    private UpstreamPort portOf(RadiusClient.Upstream upstream, ClientPacket packet) {
        return ports.get(packet.isAccounting() ? upstream.accounting() : upstream.auth());
    }

    private void redirect(PendingRequest request) {
        if (request.packet.client().upstreams().stream()
                .anyMatch(upstream -> portOf(upstream, request.packet).isLive())) {
            send(request);
        }
    }

    private void receive(UpstreamPort.Slot slot, byte[] buffer, int size) {
        InetSocketAddress server = slot.port().address();
        PendingRequest request = slot.request();
        if (request == null) {
            return; // The server has answered both transmissions of a request.
        }
        DropCause cause = DropCause.UPSTREAM_INVALID;
        try {
            RadiusMessage response = RadiusMessage.parse(buffer, size);
            PacketSigner.Verdict verdict =
                    request.signers.upstream().verifyResponse(response, slot.requestAuthenticator());
            if (verdict != PacketSigner.Verdict.WRONG && answers(response, request.packet)) {
                if (verdict == PacketSigner.Verdict.SIGNED || mayBeUnsigned(response, request.packet)) {
                    slot.port().responded();
                    RadiusMessage converted = new PacketTranslator(request.packet, request.signers)
                            .response(response, slot.requestAuthenticator());
                    cancel(request);
                    responses.accept(request, converted);
                    return;
                }
                cause = DropCause.UPSTREAM_UNSIGNED;
            }
            monitor.dropped(cause, request.packet.source(), "upstream " + server, network.nanos());
        } catch (ProtocolException e) {
            monitor.dropped(cause, request.packet.source(), server + ": " + e.getMessage(), network.nanos());
        }
    }

    private static boolean answers(RadiusMessage response, ClientPacket request) {
        return switch (response.code()) {
            case RadiusMessage.ACCESS_ACCEPT, RadiusMessage.ACCESS_REJECT, RadiusMessage.ACCESS_CHALLENGE ->
                !request.isAccounting();
            case RadiusMessage.ACCOUNTING_RESPONSE -> request.isAccounting();
            default -> false;
        };
    }

    /** A Proxy-State that the request lacked was added on the way, which is how CVE-2024-3596 forges a response. */
    private static boolean mayBeUnsigned(RadiusMessage response, ClientPacket request) {
        return request.client().unsignedUpstreams()
                && !response.has(Attribute.EAP_MESSAGE)
                && request.message().all(Attribute.PROXY_STATE).containsAll(response.all(Attribute.PROXY_STATE));
    }

    UpstreamPorts ports() {
        return ports;
    }
}
