package io.nexus.cli.system.nemesis;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.Consistency;
import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.cli.system.nemesis.Op.Kind;
import io.nexus.cli.system.nemesis.Op.Read;
import io.nexus.cli.system.nemesis.Op.Result;
import io.nexus.server.radius.transport.codec.Attribute;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A BNG whose lines log in through the RADIUS proxy, report, stop and redial. It records each session as the history of a
 * subscriber that holds its address from the Access-Accept until the first Stop is sent. Used by one thread.
 */
final class SimulatedBng {
    private static final int LINES = 9;
    private static final long PAUSE_NANOS = 30_000_000;
    private static final int START = 1;
    private static final int STOP = 2;
    private static final int INTERIM_UPDATE = 3;

    private final ProxyLoad proxy;
    private final Workload load;
    private final int number;
    private final FailoverRadiusClient radius;
    private final Random random;
    private final Map<Integer, Session> sessionByLine = new HashMap<>();
    private int logins;

    /** A session, and the attributes that each of its reports has. */
    private record Session(String id, String user, String ip, List<Attribute> attributes) {}

    SimulatedBng(ProxyLoad proxy, Workload load, int number, FailoverRadiusClient radius, Random random) {
        this.proxy = proxy;
        this.load = load;
        this.number = number;
        this.radius = radius;
        this.random = random;
    }

    void run() {
        try (radius;
                NexusClient reader = load.client(load.servers(), Duration.ofSeconds(4))) {
            while (!load.stopped()) {
                load.unlessSuspended(() -> step(reader, random.nextInt(LINES)));
                LockSupport.parkNanos(PAUSE_NANOS);
            }
            sessionByLine.values().forEach(session -> lookUp(reader, session));
        }
    }

    private void step(NexusClient reader, int line) {
        Session session = sessionByLine.get(line);
        if (session == null) {
            logIn(line, random.nextInt(20) == 0 ? MockAaaServer.UNKNOWN_USER : "bng" + number + "-user" + line);
        } else if (random.nextInt(3) == 0) {
            report(session, INTERIM_UPDATE);
        } else {
            lookUp(reader, session);
            sessionByLine.remove(line);
            // Nexus keeps a lease if the Stop is ambiguous, so not even an acknowledgement proves a release.
            record(session, Kind.RELEASE, System.nanoTime(), Result.UNKNOWN, session.ip);
            report(session, STOP);
        }
    }

    private void logIn(int line, String user) {
        String id = "bng" + number + "-session" + ++logins;
        List<Attribute> attributes = new ArrayList<>(List.of(
                Attribute.text(Attribute.USER_NAME, user),
                Attribute.text(Attribute.ACCT_SESSION_ID, id),
                Attribute.text(Attribute.NAS_IDENTIFIER, "bng" + number),
                Attribute.integer(Attribute.NAS_IP_ADDRESS, 0xc0000201 + number), // from 192.0.2.1
                Attribute.text(Attribute.NAS_PORT_ID, "ae0:" + line),
                Attribute.text(Attribute.CALLING_STATION_ID, "02:00:00:00:0" + number + ":0" + line)));
        long start = System.nanoTime();
        long endedRecoveries = load.endedRecoveries();
        RadiusMessage response = radius.exchange(RadiusMessage.ACCESS_REQUEST, attributes);
        if (response == null) {
            return;
        }
        Attribute address = response.first(Attribute.FRAMED_IP_ADDRESS);
        if (response.code() != RadiusMessage.ACCESS_ACCEPT) {
            rejected(id, user, response, load.recoveries() > endedRecoveries);
        } else if (address == null || user.equals(MockAaaServer.UNKNOWN_USER)) {
            proxy.violation(id + " of " + user + " was accepted without an address or the AAA server's consent");
        } else {
            attributes.add(address);
            attributes.addAll(response.all(Attribute.CLASS));
            Session session = new Session(id, user, dotted(address.value()), attributes);
            sessionByLine.put(line, session);
            record(session, Kind.ALLOCATE, start, Result.OK, session.ip);
            proxy.count(ProxyLoad.ACCEPTED);
            report(session, START);
        }
    }

    private static String dotted(byte[] octets) {
        return (octets[0] & 0xff) + "." + (octets[1] & 0xff) + "." + (octets[2] & 0xff) + "." + (octets[3] & 0xff);
    }

    /** A node may reject a new login only if every node would: the pool is full, or it learns after a recovery. */
    private void rejected(String id, String user, RadiusMessage reject, boolean overlapsRecovery) {
        Attribute message = reject.first(Attribute.REPLY_MESSAGE);
        String reason = message == null ? "" : new String(message.value(), StandardCharsets.UTF_8);
        if (user.equals(MockAaaServer.UNKNOWN_USER)) {
            proxy.count("logins that the AAA server rejected");
        } else if (reason.contains("POOL_EXHAUSTED")) {
            proxy.count("logins rejected by the full pool");
        } else if (overlapsRecovery && reason.contains("SEGMENT_RECOVERING")) {
            proxy.count("logins rejected by the learning pool");
        } else {
            proxy.violation(id + " was rejected: " + reason);
        }
    }

    private void report(Session session, int status) {
        List<Attribute> attributes = new ArrayList<>(session.attributes);
        attributes.add(Attribute.integer(Attribute.ACCT_STATUS_TYPE, status));
        attributes.add(
                Attribute.integer(Attribute.EVENT_TIMESTAMP, (int) Instant.now().getEpochSecond()));
        if (radius.exchange(RadiusMessage.ACCOUNTING_REQUEST, attributes) != null) {
            proxy.acknowledged(session.id, new RadiusMessage(RadiusMessage.ACCOUNTING_REQUEST, 0, attributes));
        }
    }

    /** Asks the leader whether the session's user holds its address. */
    private void lookUp(NexusClient reader, Session session) {
        long start = System.nanoTime();
        try {
            boolean holds = reader
                    .lookupByIp(LookupByIPRequest.newBuilder()
                            .setIp(session.ip)
                            .setConsistency(Consistency.newBuilder().setOwner(true))
                            .build())
                    .join()
                    .getAllocationsList()
                    .stream()
                    .anyMatch(lease -> lease.getSubscriberId().equals(session.user));
            record(session, Kind.LOOKUP, start, Result.OK, holds ? session.ip : null);
            proxy.count(ProxyLoad.LOOKED_UP);
        } catch (CompletionException e) {
            record(session, Kind.LOOKUP, start, Result.FAILED, null);
        }
    }

    private void record(Session session, Kind kind, long start, Result result, @Nullable String ip) {
        proxy.record(new Op(
                kind,
                ProxyLoad.POOL,
                session.id,
                "any",
                start,
                System.nanoTime(),
                result,
                ip,
                kind == Kind.ALLOCATE,
                Read.OWNER,
                -1,
                session.user));
    }
}
