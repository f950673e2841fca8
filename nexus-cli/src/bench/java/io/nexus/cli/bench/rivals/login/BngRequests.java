package io.nexus.cli.bench.rivals.login;

import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Builds the RADIUS requests of a BNG. A <em>report</em> is a Start, an Interim-Update or a Stop. */
public final class BngRequests {
    private static final byte[] SECRET = FreeRadius.SECRET.getBytes(StandardCharsets.US_ASCII);
    private static final byte[] PASSWORD = FreeRadius.PASSWORD.getBytes(StandardCharsets.US_ASCII);

    private static final int ACCT_DELAY_TIME = 41;
    private static final int ACCT_INPUT_OCTETS = 42;
    private static final int ACCT_OUTPUT_OCTETS = 43;
    private static final int ACCT_SESSION_TIME = 46;
    private static final int ACCT_INPUT_PACKETS = 47;
    private static final int ACCT_OUTPUT_PACKETS = 48;
    private static final int ACCT_INPUT_GIGAWORDS = 52;
    private static final int ACCT_OUTPUT_GIGAWORDS = 53;

    private static final int STATUS_START = 1;
    private static final int STATUS_STOP = 2;
    private static final int STATUS_INTERIM_UPDATE = 3;
    private static final int STATUS_ACCOUNTING_ON = 7;

    private static final int INPUT_OCTETS_PER_MILLI = 25;
    private static final int OUTPUT_OCTETS_PER_MILLI = 250;
    private static final int OCTETS_PER_PACKET = 1_000;

    private BngRequests() {}

    public static RadiusMessage access(PppoeSubscriber subscriber) {
        byte[] authenticator = new byte[RadiusMessage.AUTHENTICATOR_BYTES];
        ThreadLocalRandom.current().nextBytes(authenticator);
        List<Attribute> attributes = describe(subscriber);
        attributes.add(hiddenPassword(authenticator));
        return new RadiusMessage(RadiusMessage.ACCESS_REQUEST, 0, authenticator, attributes);
    }

    public static RadiusMessage start(PppoeSession session) {
        return accounting(STATUS_START, session.startedMillis(), describe(session));
    }

    public static RadiusMessage interimUpdate(PppoeSession session, long nowMillis) {
        return accounting(STATUS_INTERIM_UPDATE, nowMillis, describeWithUsage(session, nowMillis));
    }

    public static RadiusMessage stop(PppoeSession session, long nowMillis) {
        return accounting(STATUS_STOP, nowMillis, describeWithUsage(session, nowMillis));
    }

    /** Returns the Accounting-On of the subscriber's BNG. */
    public static RadiusMessage accountingOn(PppoeSubscriber subscriber, long nowMillis) {
        return accounting(
                STATUS_ACCOUNTING_ON,
                nowMillis,
                new ArrayList<>(List.of(
                        Attribute.text(Attribute.ACCT_SESSION_ID, "0"),
                        Attribute.text(Attribute.NAS_IDENTIFIER, subscriber.bngName()),
                        Attribute.integer(Attribute.NAS_IP_ADDRESS, (int) subscriber.bngAddress()),
                        Attribute.integer(ACCT_DELAY_TIME, 0))));
    }

    private static RadiusMessage accounting(int status, long eventMillis, List<Attribute> attributes) {
        attributes.add(Attribute.integer(Attribute.ACCT_STATUS_TYPE, status));
        attributes.add(Attribute.integer(Attribute.EVENT_TIMESTAMP, (int) (eventMillis / 1_000)));
        return new RadiusMessage(RadiusMessage.ACCOUNTING_REQUEST, 0, attributes);
    }

    /** The counters grow every millisecond, so that a server can take no report for a duplicate. */
    private static List<Attribute> describeWithUsage(PppoeSession session, long nowMillis) {
        long millis = Math.max(0, nowMillis - session.startedMillis());
        long input = millis * INPUT_OCTETS_PER_MILLI;
        long output = millis * OUTPUT_OCTETS_PER_MILLI;
        List<Attribute> attributes = describe(session);
        attributes.addAll(List.of(
                Attribute.integer(ACCT_DELAY_TIME, 0),
                Attribute.integer(ACCT_SESSION_TIME, (int) (millis / 1_000)),
                Attribute.integer(ACCT_INPUT_OCTETS, (int) input),
                Attribute.integer(ACCT_OUTPUT_OCTETS, (int) output),
                Attribute.integer(ACCT_INPUT_GIGAWORDS, (int) (input >> Integer.SIZE)),
                Attribute.integer(ACCT_OUTPUT_GIGAWORDS, (int) (output >> Integer.SIZE)),
                Attribute.integer(ACCT_INPUT_PACKETS, (int) (input / OCTETS_PER_PACKET)),
                Attribute.integer(ACCT_OUTPUT_PACKETS, (int) (output / OCTETS_PER_PACKET))));
        return attributes;
    }

    private static List<Attribute> describe(PppoeSession session) {
        List<Attribute> attributes = describe(session.subscriber());
        attributes.add(Attribute.integer(Attribute.FRAMED_IP_ADDRESS, (int) session.address()));
        attributes.addAll(session.classes());
        return attributes;
    }

    private static List<Attribute> describe(PppoeSubscriber subscriber) {
        return new ArrayList<>(List.of(
                Attribute.text(Attribute.USER_NAME, subscriber.userName()),
                Attribute.text(Attribute.ACCT_SESSION_ID, subscriber.sessionId()),
                Attribute.text(Attribute.NAS_IDENTIFIER, subscriber.bngName()),
                Attribute.integer(Attribute.NAS_IP_ADDRESS, (int) subscriber.bngAddress()),
                Attribute.integer(Attribute.NAS_PORT, subscriber.number()),
                Attribute.text(Attribute.NAS_PORT_ID, subscriber.portId()),
                Attribute.text(Attribute.CALLING_STATION_ID, subscriber.macAddress()),
                Attribute.text(Attribute.CALLED_STATION_ID, subscriber.pool())));
    }

    /** Hides the password, which fits into one block of 16 octets (RFC 2865, section 5.2). */
    private static Attribute hiddenPassword(byte[] authenticator) {
        try {
            MessageDigest md5 = MessageDigest.getInstance("MD5");
            md5.update(SECRET);
            byte[] hidden = md5.digest(authenticator);
            for (int i = 0; i < PASSWORD.length; i++) {
                hidden[i] ^= PASSWORD[i];
            }
            return new Attribute(Attribute.USER_PASSWORD, hidden);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("RADIUS needs MD5.", e);
        }
    }
}
