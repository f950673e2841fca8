package io.nexus.server.radius.transport;

import io.nexus.cluster.peer.v1.ProbeResult;
import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.PacketSigner;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends Status-Server (RFC 5997) to one port of an AAA server, from a socket of its own. Many servers ignore such probes, so
 * missing responses prove a fault only if the port is closed, or is known to answer probes. Not thread-safe.
 */
final class StatusProbe {
    private static final Logger LOG = LoggerFactory.getLogger(StatusProbe.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int ATTEMPTS = 3;
    private static final List<Attribute> ATTRIBUTES = List.of(Attribute.text(Attribute.NAS_IDENTIFIER, "nexus"));

    private final InetSocketAddress address;
    private final Network network;
    private final Runnable onResponse;
    private Network.@Nullable Socket socket;
    private int identifier;
    private long sentNanos;
    /** The probes since the last response, including the one in flight. */
    private long unanswered;

    private ProbeResult result = ProbeResult.PROBE_PENDING;
    private boolean expectsResponse;
    /** The probe in flight has met a closed port, or has no route. */
    private boolean isUndeliverable;
    /** The same for the previous probe, whose outcome is final. */
    private boolean wasUndeliverable;

    StatusProbe(InetSocketAddress address, Network network, Runnable onResponse) {
        this.address = address;
        this.network = network;
        this.onResponse = onResponse;
        this.sentNanos = network.nanos() - INTERVAL_NANOS;
    }

    ProbeResult result() {
        return result;
    }

    /** Returns whether the unanswered probes prove a fault. */
    boolean isFailing() {
        return unanswered > ATTEMPTS && (expectsResponse || wasUndeliverable);
    }

    /** Records that the port has answered a BNG's request. */
    void requestAnswered() {
        isUndeliverable = false;
        wasUndeliverable = false;
        if (unanswered > ATTEMPTS) {
            result = ProbeResult.PROBE_IGNORED;
            expectsResponse = false;
        }
    }

    /** Learns from the results of all nodes whether the port answers probes. */
    void compare(Set<ProbeResult> results) {
        if (result == ProbeResult.PROBE_UNANSWERED) {
            expectsResponse = results.contains(ProbeResult.PROBE_ANSWERED)
                    || (expectsResponse && !results.contains(ProbeResult.PROBE_IGNORED));
        }
    }

    /**
     * Sends a new probe if its time has come, and stops waiting for the previous one.
     *
     * @param isUrgent a response would return the port to service
     */
    void sendIfDue(PacketSigner signer, boolean isUrgent) {
        boolean retries = isUrgent || isFailing() || (unanswered > 0 && unanswered <= ATTEMPTS);
        if (network.nanos() - sentNanos < (retries ? RETRY_NANOS : INTERVAL_NANOS)) {
            return;
        }
        sentNanos = network.nanos();
        if (unanswered > 0 && result != ProbeResult.PROBE_IGNORED) {
            result = unanswered < ATTEMPTS ? ProbeResult.PROBE_PENDING : ProbeResult.PROBE_UNANSWERED;
        }
        unanswered++;
        wasUndeliverable = isUndeliverable;
        isUndeliverable = false;
        close();
        RadiusMessage request =
                new RadiusMessage(RadiusMessage.STATUS_SERVER, identifier++, ATTRIBUTES).withRandomAuthenticator();
        try {
            socket = network.connect(
                    address,
                    (ignored, from, buffer, size) -> receive(signer, request.authenticator(), buffer, size),
                    () -> isUndeliverable = true);
            socket.send(signer.signRequest(request), address);
        } catch (IOException e) {
            isUndeliverable = true;
            LOG.atDebug().addKeyValue("upstream", address).setCause(e).log("Failed to send Status-Server");
        }
    }

    /** The response grants nothing, so any code will do, and it needs no Message-Authenticator. */
    private void receive(PacketSigner signer, byte[] authenticator, byte[] buffer, int size) {
        try {
            if (signer.verifyResponse(RadiusMessage.parse(buffer, size), authenticator) != PacketSigner.Verdict.WRONG) {
                unanswered = 0;
                expectsResponse = true;
                result = ProbeResult.PROBE_ANSWERED;
                onResponse.run();
            }
        } catch (ProtocolException e) {
            LOG.atDebug()
                    .addKeyValue("upstream", address)
                    .setCause(e)
                    .log("Ignored a malformed response to Status-Server");
        }
    }

    void close() {
        if (socket != null) {
            socket.close();
            socket = null;
        }
    }
}
