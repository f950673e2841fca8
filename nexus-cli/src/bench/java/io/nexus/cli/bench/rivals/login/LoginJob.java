package io.nexus.cli.bench.rivals.login;

import io.nexus.cli.bench.load.Job;
import io.nexus.cli.bench.rivals.client.ExchangeLoop;
import io.nexus.cli.bench.rivals.client.RadiusMessage;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Logs in new subscribers as a BNG does. One call is an Access-Request, followed by an Accounting Start with the address
 * and Class of the Access-Accept. Thread-safe.
 */
public final class LoginJob implements Job {
    private static final byte[] SECRET = FreeRadius.SECRET.getBytes(StandardCharsets.US_ASCII);
    private static final byte[] PASSWORD = FreeRadius.PASSWORD.getBytes(StandardCharsets.US_ASCII);
    private static final int STATUS_START = 1;

    private final Subscribers subscribers;
    private final List<Slot> slots;
    private final Job job;

    /** The sockets of one call in flight, and the identifier of its latest requests. */
    private record Slot(
            ExchangeLoop.Endpoint authentication, ExchangeLoop.Endpoint accounting, AtomicInteger identifier) {}

    public LoginJob(FreeRadius server, Subscribers subscribers, ExchangeLoop loop, int inFlight) {
        this.subscribers = subscribers;
        this.slots = Stream.generate(() -> new Slot(
                        loop.udp(server.authenticationPort()), loop.udp(server.accountingPort()), new AtomicInteger()))
                .limit(inFlight)
                .toList();
        this.job = subscribers.job("login", this::requestAccess);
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
        Slot slot = slots.get(ticket.slot());
        byte[] authenticator = new byte[16];
        ThreadLocalRandom.current().nextBytes(authenticator);
        byte[] request = describe(
                        subscriber,
                        RadiusMessage.ACCESS_REQUEST,
                        slot.identifier().incrementAndGet())
                .encodeAccessRequest(PASSWORD, authenticator, SECRET);
        exchange(
                slot.authentication(),
                request,
                RadiusMessage.ACCESS_ACCEPT,
                ticket,
                accept -> startAccounting(subscriber, accept, ticket));
    }

    private void startAccounting(PppoeSubscriber subscriber, RadiusMessage accept, Ticket ticket) {
        List<byte[]> addresses = accept.values(RadiusMessage.FRAMED_IP_ADDRESS);
        if (addresses.size() != 1 || addresses.get(0).length != Integer.BYTES) {
            ticket.failed(0, "NO_ADDRESS");
            return;
        }
        int address = ByteBuffer.wrap(addresses.get(0)).getInt();
        subscribers.recordAddress(subscriber, Integer.toUnsignedLong(address));
        Slot slot = slots.get(ticket.slot());
        RadiusMessage start = describe(
                        subscriber,
                        RadiusMessage.ACCOUNTING_REQUEST,
                        slot.identifier().get())
                .add(RadiusMessage.ACCT_STATUS_TYPE, STATUS_START)
                .add(RadiusMessage.EVENT_TIMESTAMP, (int) (System.currentTimeMillis() / 1_000))
                .add(RadiusMessage.FRAMED_IP_ADDRESS, address);
        accept.values(RadiusMessage.CLASS).forEach(value -> start.add(RadiusMessage.CLASS, value));
        exchange(
                slot.accounting(),
                start.encodeAccountingRequest(SECRET),
                RadiusMessage.ACCOUNTING_RESPONSE,
                ticket,
                response -> ticket.succeeded(0));
    }

    private static RadiusMessage describe(PppoeSubscriber subscriber, int code, int identifier) {
        return RadiusMessage.request(code, identifier)
                .add(RadiusMessage.USER_NAME, subscriber.userName())
                .add(RadiusMessage.ACCT_SESSION_ID, subscriber.sessionId())
                .add(RadiusMessage.NAS_IDENTIFIER, subscriber.bngName())
                .add(RadiusMessage.NAS_IP_ADDRESS, (int) subscriber.bngAddress())
                .add(RadiusMessage.NAS_PORT, subscriber.number())
                .add(RadiusMessage.NAS_PORT_ID, subscriber.portId())
                .add(RadiusMessage.CALLING_STATION_ID, subscriber.macAddress())
                .add(RadiusMessage.CALLED_STATION_ID, subscriber.pool());
    }

    private static void exchange(
            ExchangeLoop.Endpoint socket,
            byte[] request,
            int expectedCode,
            Ticket ticket,
            Consumer<RadiusMessage> next) {
        socket.exchange(request, new ExchangeLoop.ResponseReader() {
            @Override
            public Runnable read(byte[] bytes, int length) throws ProtocolException {
                RadiusMessage response = RadiusMessage.parseResponse(bytes, length, request, SECRET);
                return response.code() == expectedCode ? () -> next.accept(response) : () -> failed("REJECTED");
            }

            @Override
            public void failed(String reason) {
                ticket.failed(0, reason);
            }
        });
    }
}
