package io.nexus.cli.bench.rivals.login;

import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * What a BNG remembers of a running session.
 *
 * @param classes the Class attributes of the Access-Accept, which every report repeats
 */
public record PppoeSession(PppoeSubscriber subscriber, long address, List<Attribute> classes, long startedMillis) {
    /** Starts the session now, unless the Access-Accept lacks a single IPv4 address. */
    public static Optional<PppoeSession> accepted(PppoeSubscriber subscriber, RadiusMessage accept) {
        List<Attribute> addresses = accept.all(Attribute.FRAMED_IP_ADDRESS);
        if (addresses.size() != 1 || addresses.get(0).value().length != Integer.BYTES) {
            return Optional.empty();
        }
        long address =
                Integer.toUnsignedLong(ByteBuffer.wrap(addresses.get(0).value()).getInt());
        return Optional.of(new PppoeSession(
                subscriber, address, List.copyOf(accept.all(Attribute.CLASS)), System.currentTimeMillis()));
    }
}
