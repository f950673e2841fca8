package io.nexus.cli.bench.rivals.login;

import io.nexus.api.transport.radius.codec.Attribute;
import io.nexus.api.transport.radius.codec.RadiusMessage;
import io.nexus.cli.bench.load.FunctionJob;
import io.nexus.cli.bench.load.Job;
import io.nexus.cli.local.LoopbackRadiusClient;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Logs in subscribers as a BNG does. One call is an Access-Request, followed by an Accounting Start with the address
 * and Class of the Access-Accept. Thread-safe.
 */
public final class LoginJob implements Job {
    private static final byte[] SECRET = FreeRadius.SECRET.getBytes(StandardCharsets.US_ASCII);
    private static final byte[] PASSWORD = FreeRadius.PASSWORD.getBytes(StandardCharsets.US_ASCII);
    private static final int STATUS_START = 1;

    private final Subscribers subscribers;
    private final List<RadiusPorts> servers;
    private final LoopbackRadiusClient client;
    private final Job job;

    /** Logs in new subscribers, and spreads the calls in flight evenly over the servers. */
    public LoginJob(List<RadiusPorts> servers, Subscribers subscribers, LoopbackRadiusClient client) {
        this.servers = servers;
        this.subscribers = subscribers;
        this.client = client;
        this.job = subscribers.job("login", this::requestAccess);
    }

    /** Returns a job that logs the subscribers in again without a Stop, as after an outage of the access network. */
    public Job reconnect() {
        return FunctionJob.of(
                "reconnect", ticket -> requestAccess(subscribers.redialing((int) ticket.number()), ticket));
    }

    private RadiusPorts server(Ticket ticket) {
        return servers.get(ticket.slot() % servers.size());
    }

    @Override
    public List<String> kinds() {
        return job.kinds();
    }

    @Override
    public void start(Ticket ticket) {
        job.start(ticket);
    }

    private void requestAccess(PppoeSubscriber subscriber, Ticket ticket) {
        byte[] authenticator = new byte[RadiusMessage.AUTHENTICATOR_BYTES];
        ThreadLocalRandom.current().nextBytes(authenticator);
        List<Attribute> attributes = describe(subscriber);
        attributes.add(hiddenPassword(authenticator));
        exchange(
                server(ticket).authentication(),
                new RadiusMessage(RadiusMessage.ACCESS_REQUEST, 0, authenticator, attributes),
                RadiusMessage.ACCESS_ACCEPT,
                ticket,
                accept -> startAccounting(subscriber, accept, ticket));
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

    private void startAccounting(PppoeSubscriber subscriber, RadiusMessage accept, Ticket ticket) {
        List<Attribute> addresses = accept.all(Attribute.FRAMED_IP_ADDRESS);
        if (addresses.size() != 1 || addresses.get(0).value().length != Integer.BYTES) {
            ticket.failed(0, "NO_ADDRESS");
            return;
        }
        int address = ByteBuffer.wrap(addresses.get(0).value()).getInt();
        subscribers.recordAddress(subscriber, Integer.toUnsignedLong(address));
        List<Attribute> attributes = describe(subscriber);
        attributes.add(Attribute.integer(Attribute.ACCT_STATUS_TYPE, STATUS_START));
        attributes.add(Attribute.integer(Attribute.EVENT_TIMESTAMP, (int) (System.currentTimeMillis() / 1_000)));
        attributes.addAll(addresses);
        attributes.addAll(accept.all(Attribute.CLASS));
        exchange(
                server(ticket).accounting(),
                new RadiusMessage(RadiusMessage.ACCOUNTING_REQUEST, 0, attributes),
                RadiusMessage.ACCOUNTING_RESPONSE,
                ticket,
                response -> ticket.succeeded(0));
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

    private void exchange(
            int port, RadiusMessage request, int expectedCode, Ticket ticket, Consumer<RadiusMessage> next) {
        var unused = client.send(port, request).whenComplete((response, thrown) -> {
            if (thrown != null) {
                ticket.failed(0, thrown instanceof TimeoutException ? "TIMEOUT" : "CONNECTION");
            } else if (response.code() == expectedCode) {
                next.accept(response);
            } else {
                ticket.failed(0, "REJECTED");
            }
        });
    }
}
