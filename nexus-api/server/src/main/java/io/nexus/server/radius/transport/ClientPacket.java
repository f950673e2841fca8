package io.nexus.server.radius.transport;

import io.nexus.server.config.RadiusClient;
import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.net.InetSocketAddress;

/**
 * An authentic request from a configured client.
 *
 * @param receivedSeconds the Unix time at which its first transmission arrived
 */
public record ClientPacket(RadiusClient client, InetSocketAddress source, RadiusMessage message, long receivedSeconds) {
    private static final Attribute INTERIM_UPDATE = Attribute.integer(Attribute.ACCT_STATUS_TYPE, 3);
    private static final Attribute START = Attribute.integer(Attribute.ACCT_STATUS_TYPE, 1);
    private static final Attribute ACCOUNTING_ON = Attribute.integer(Attribute.ACCT_STATUS_TYPE, 7);
    private static final Attribute ACCOUNTING_OFF = Attribute.integer(Attribute.ACCT_STATUS_TYPE, 8);
    private static final Attribute NO_DELAY = Attribute.integer(Attribute.ACCT_DELAY_TIME, 0);

    boolean isAccounting() {
        return message.code() == RadiusMessage.ACCOUNTING_REQUEST;
    }

    boolean isInterimUpdate() {
        return isAccounting() && INTERIM_UPDATE.equals(message.first(Attribute.ACCT_STATUS_TYPE));
    }

    boolean isStart() {
        return isAccounting() && START.equals(message.first(Attribute.ACCT_STATUS_TYPE));
    }

    boolean isAccountingOnOrOff() {
        Attribute type = message.first(Attribute.ACCT_STATUS_TYPE);
        return isAccounting() && (ACCOUNTING_ON.equals(type) || ACCOUNTING_OFF.equals(type));
    }

    /** Returns whether the report has waited at its sender (RFC 2866, section 5.2). */
    boolean isDelayed() {
        Attribute delay = message.first(Attribute.ACCT_DELAY_TIME);
        return delay != null && !NO_DELAY.equals(delay);
    }
}
