package io.nexus.server.simulation;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One transmission from a BNG.
 *
 * @param line the line that the packet is about; null for Accounting-On and Accounting-Off
 * @param attributes by the names of the FreeRADIUS dictionaries
 * @param source the IP address from which FreeRADIUS receives it
 * @param prompt the network may not delay this transmission
 */
record Packet(
        Bng bng,
        @Nullable AccessLine line,
        Map<String, String> attributes,
        String source,
        Delivery delivery,
        boolean prompt)
        implements Message {
    /** Separates the values of an attribute that occurs more than once. */
    static final String NEXT_VALUE = " & ";

    /** What may lose a transmission. */
    enum Delivery {
        /** Any fault. */
        UNRELIABLE,
        /** Only an outage. */
        RELIABLE,
        /** Only an outage that is long enough to interrupt the reports of every session of the BNG. */
        ESSENTIAL
    }

    @Override
    public boolean reliable() {
        return delivery != Delivery.UNRELIABLE;
    }

    boolean isAccessRequest() {
        return !attributes.containsKey("Acct-Status-Type");
    }

    boolean isThroughSecondProxy() {
        return source.equals(Bng.SECOND_PROXY);
    }

    boolean isStart() {
        return "Start".equals(attributes.get("Acct-Status-Type"));
    }

    boolean isStop() {
        return "Stop".equals(attributes.get("Acct-Status-Type"));
    }

    boolean isInterimUpdate() {
        return "Interim-Update".equals(attributes.get("Acct-Status-Type"));
    }

    /** The address and prefix that a report names, by attribute. */
    Map<String, String> addresses() {
        return new Answer(attributes, null).addresses();
    }

    Packet withAttributes(Map<String, String> changed) {
        return new Packet(bng, line, changed, source, delivery, prompt);
    }

    /** Notes at the line that a fault has hit the packet. */
    @Override
    public void noteFault() {
        if (line != null) {
            line.doubt(Exemption.FAULT);
        }
    }

    String type() {
        return attributes.getOrDefault("Acct-Status-Type", "Access-Request");
    }

    long delayMillis() {
        return 1_000 * Long.parseLong(attributes.getOrDefault("Acct-Delay-Time", "0"));
    }

    /** True if a correct Event-Timestamp shows a replay that Acct-Delay-Time omits. */
    boolean understatesDelay(long nowMillis) {
        return bng.datesReportsCorrectly()
                && nowMillis - delayMillis() - BngClock.parse(attributes.get("Event-Timestamp"))
                        > 2 * Faults.TRANSIT_MILLIS_MAX;
    }

    boolean isOfRunningSession() {
        Connection connection = line == null || isStop() ? null : line.connection();
        return connection != null && connection.bng().equals(bng) && connection.hasSession(sessionId());
    }

    /** A report that a re-authentication with a new remote id has overtaken looks like another line's. */
    boolean hasFormerRemoteId() {
        return !attributes.getOrDefault(Bng.REMOTE_ID, line.remoteId()).equals(line.remoteId());
    }

    /** Identifies the accounting session of a report, unless the BNG reuses its id. */
    String session() {
        return bng.name() + sessionId();
    }

    String sessionId() {
        return attributes.get("Acct-Session-Id");
    }
}
