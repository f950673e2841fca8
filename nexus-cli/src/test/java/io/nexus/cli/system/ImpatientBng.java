package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cli.system.lab.Lab;
import io.nexus.cli.system.nemesis.Patience;
import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.AttributeDictionary;
import io.nexus.server.radius.transport.codec.PacketSigner;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A simulated BNG with one RADIUS server and the default timers of accel-ppp. It transmits an Interim-Update every three
 * seconds, and ends the session after six seconds without a response, multiplied by {@link Patience}. Its sessions report
 * once a second, so that every outage meets a report.
 */
final class ImpatientBng implements AutoCloseable {
    private static final Duration RETRANSMISSION = Duration.ofSeconds(3);
    private static final Duration REPORT_TIMEOUT = Patience.ofSeconds(6);
    private static final int START = 1;
    private static final int INTERIM_UPDATE = 3;

    private final String server;
    private final Random random = new Random(1);
    private final ScheduledExecutorService timers = Executors.newScheduledThreadPool(4);
    private final Map<String, String> addresses = new TreeMap<>();
    private final List<Reporter> reporters = new ArrayList<>();

    /** The periodic task of one session, which fails when the BNG ends the session. */
    private record Reporter(Future<?> task, AtomicInteger acknowledged) {}

    ImpatientBng(String server) {
        this.server = server;
    }

    /** Opens a session that sends no reports. Returns false if the pool is full. */
    boolean logIn(String user) {
        List<Attribute> attributes = identity(user);
        RadiusMessage response = exchange(RadiusMessage.ACCESS_REQUEST, attributes, NasLab.TIMEOUT);
        Map<String, List<String>> reply = AttributeDictionary.decode(response.attributes());
        if (response.code() != RadiusMessage.ACCESS_ACCEPT) {
            assertThat(reply.toString()).contains("POOL_EXHAUSTED");
            return false;
        }
        addresses.put(user, reply.get(RadiusLine.ADDRESS).get(0));
        return true;
    }

    /** Opens a session that keeps reporting. */
    void connect(String user) {
        assertThat(logIn(user)).as("%s is accepted", user).isTrue();
        String address = addresses.get(user);
        report(user, address, START, NasLab.TIMEOUT);
        AtomicInteger acknowledged = new AtomicInteger();
        Runnable update = () -> {
            report(user, address, INTERIM_UPDATE, REPORT_TIMEOUT);
            acknowledged.incrementAndGet();
        };
        reporters.add(new Reporter(timers.scheduleWithFixedDelay(update, 1, 1, TimeUnit.SECONDS), acknowledged));
    }

    /** Waits until each reporting session has a response to an Interim-Update that it sent after this call began. */
    void awaitReports() {
        Map<Reporter, Integer> before = new HashMap<>();
        reporters.forEach(reporter -> before.put(reporter, reporter.acknowledged.get()));
        before.forEach((reporter, count) -> {
            await().atMost(NasLab.TIMEOUT)
                    .until(() -> reporter.task.isDone() || reporter.acknowledged.get() >= count + 2);
            assertThat(reporter.task).as("the reports of a session").isNotDone();
        });
    }

    /** Returns the address of each user. */
    Map<String, String> sessions() {
        return Map.copyOf(addresses);
    }

    private static List<Attribute> identity(String user) {
        return List.of(
                Attribute.text(Attribute.USER_NAME, user),
                Attribute.text(Attribute.ACCT_SESSION_ID, user),
                Attribute.text(Attribute.NAS_PORT_ID, user),
                Attribute.text(Attribute.NAS_IDENTIFIER, "impatient"));
    }

    private void report(String user, String address, int status, Duration timeout) {
        List<Attribute> attributes = new ArrayList<>(identity(user));
        attributes.add(AttributeDictionary.encode(RadiusLine.ADDRESS, address));
        attributes.add(Attribute.integer(Attribute.ACCT_STATUS_TYPE, status));
        attributes.add(
                Attribute.integer(Attribute.EVENT_TIMESTAMP, (int) Instant.now().getEpochSecond()));
        exchange(RadiusMessage.ACCOUNTING_REQUEST, attributes, timeout);
    }

    private RadiusMessage exchange(int code, List<Attribute> attributes, Duration timeout) {
        byte[] authenticator = new byte[RadiusMessage.AUTHENTICATOR_BYTES];
        random.nextBytes(authenticator);
        byte[] request = new PacketSigner(AaaServer.SECRET.getBytes(StandardCharsets.US_ASCII))
                .signRequest(new RadiusMessage(code, random.nextInt(256), authenticator, attributes));
        InetSocketAddress to = new InetSocketAddress(server, code == RadiusMessage.ACCESS_REQUEST ? 1812 : 1813);
        DatagramPacket response = new DatagramPacket(new byte[RadiusMessage.BYTES_MAX], RadiusMessage.BYTES_MAX);
        try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress(Lab.addressOnLink(0), 0))) {
            socket.setSoTimeout((int) RETRANSMISSION.toMillis());
            for (long left = timeout.dividedBy(RETRANSMISSION); left > 0 && !timers.isShutdown(); left--) {
                socket.send(new DatagramPacket(request, request.length, to));
                try {
                    socket.receive(response);
                    return RadiusMessage.parse(response.getData(), response.getLength());
                } catch (SocketTimeoutException e) {
                    System.out.println(
                            "[impatient BNG] " + Instant.now() + " no response; " + (left - 1) + " tries left");
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        throw new AssertionError("No response within " + timeout + " to " + AttributeDictionary.decode(attributes));
    }

    @Override
    public void close() {
        timers.shutdownNow();
    }
}
