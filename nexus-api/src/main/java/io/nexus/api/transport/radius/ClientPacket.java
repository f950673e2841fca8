package io.nexus.api.transport.radius;

import io.nexus.api.config.RadiusClient;
import io.nexus.api.transport.radius.codec.Attribute;
import io.nexus.api.transport.radius.codec.RadiusMessage;
import java.net.InetSocketAddress;

/**
 * An authentic request from a configured client.
 *
 * @param receivedSeconds the Unix time at which its first transmission arrived
 */
public record ClientPacket(RadiusClient client, InetSocketAddress source, RadiusMessage message, long receivedSeconds) {
    private static final Attribute INTERIM_UPDATE = Attribute.integer(Attribute.ACCT_STATUS_TYPE, 3);

    boolean isAccounting() {
        return message.code() == RadiusMessage.ACCOUNTING_REQUEST;
    }

    boolean isInterimUpdate() {
        return isAccounting() && INTERIM_UPDATE.equals(message.first(Attribute.ACCT_STATUS_TYPE));
    }
}
