package io.nexus.api.transport.radius;

import io.nexus.api.transport.radius.codec.Attribute;
import io.nexus.api.transport.radius.codec.PacketSigner;
import io.nexus.api.transport.radius.codec.RadiusMessage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends Status-Server (RFC 5997) to a silent port of an AAA server, from a socket of its own. Not thread-safe. */
final class StatusProbe {
    private static final Logger LOG = LoggerFactory.getLogger(StatusProbe.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final List<Attribute> ATTRIBUTES = List.of(Attribute.text(Attribute.NAS_IDENTIFIER, "nexus"));

    private final InetSocketAddress address;
    private final Network network;
    private final Runnable onResponse;
    private Network.@Nullable Socket socket;
    private long dueNanos;

    StatusProbe(InetSocketAddress address, Network network, Runnable onResponse) {
        this.address = address;
        this.network = network;
        this.onResponse = onResponse;
        this.dueNanos = network.nanos();
    }

    /** Sends a new request every five seconds, and stops waiting for the previous one. */
    void sendIfDue(PacketSigner signer) {
        if (network.nanos() - dueNanos < 0) {
            return;
        }
        dueNanos = network.nanos() + INTERVAL_NANOS;
        close();
        byte[] authenticator = new byte[RadiusMessage.AUTHENTICATOR_BYTES];
        RANDOM.nextBytes(authenticator);
        RadiusMessage request =
                new RadiusMessage(RadiusMessage.STATUS_SERVER, RANDOM.nextInt(256), authenticator, ATTRIBUTES);
        try {
            socket = network.connect(
                    address, (ignored, from, buffer, size) -> receive(signer, authenticator, buffer, size), () -> {});
            socket.send(signer.signRequest(request), address);
        } catch (IOException e) {
            LOG.atDebug().addKeyValue("upstream", address).setCause(e).log("Failed to send Status-Server");
        }
    }

    /** The response grants nothing, so any code will do, and it needs no Message-Authenticator. */
    private void receive(PacketSigner signer, byte[] authenticator, byte[] buffer, int size) {
        try {
            if (signer.verifyResponse(RadiusMessage.parse(buffer, size), authenticator) != PacketSigner.Verdict.WRONG) {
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
