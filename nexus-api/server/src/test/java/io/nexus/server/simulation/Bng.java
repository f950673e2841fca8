package io.nexus.server.simulation;

import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One BNG: its identity, its RADIUS client with retransmissions, and its reboots. */
final class Bng {
    static final int RETRANSMIT_MILLIS = 5_000;
    static final int TRANSMISSIONS_MAX = 4;
    /** Longer than any packet stays in the network and the cluster. */
    static final int DRAIN_MILLIS = 40_000;
    /** Acct-Delay-Time and Event-Timestamp count whole seconds. */
    private static final int FIRST_LOGIN_MILLIS = 2_000;

    static final String REMOTE_ID = "ADSL-Agent-Remote-Id";
    static final String SECOND_PROXY = "203.0.113.98";

    final BngProfile profile;
    /** The BNG gives up after two transmissions in six seconds, and then ends the session, as accel-ppp does. */
    final boolean hangsUpOnSilence;

    final BngClock clock;
    final SessionIds sessionIds;

    private final Run run;
    private final EventLoop loop;
    private final RandomStream random;
    private final Network network;
    private final Identity identity;
    private final Map<AccessLine, Integer> vlans = new HashMap<>();
    private final Map<AccessLine, String> lastAddresses = new HashMap<>();
    private final BitSet pppUnits = new BitSet();
    private int boots;
    private boolean hasReloaded;

    private long admitsFromMillis;
    /** The latest boot whose Accounting-On took the second proxy, and so may seem to be that of another BNG. */
    private int bootOfSecondProxy;

    /**
     * How a BNG names itself.
     *
     * @param usual NAS-Identifier, NAS-IP-Address or both
     * @param inAccountingOn some of these, which no other BNG sends
     * @param source the address from which FreeRADIUS receives its packets: its own, or that of a proxy
     */
    record Identity(Map<String, String> usual, Map<String, String> inAccountingOn, String source) {}

    Bng(Run run, Network network, BngProfile profile, Identity identity) {
        this.run = run;
        this.loop = run.loop();
        this.random = run.random("BNG " + identity.usual());
        this.network = network;
        this.profile = profile;
        this.identity = identity;
        this.clock = new BngClock(run, random);
        this.sessionIds = new SessionIds(run, clock);
        this.hangsUpOnSilence = run.model().isImpatient() && random.chance(0.4);
    }

    String name() {
        return identity.usual().toString();
    }

    /** The interval of a session is the BNG's own, or a third of the shortest lease time of its login. */
    long longestIntervalMillis() {
        return intervalMillis(run.isp().longestLeaseMillis() / 3);
    }

    long shortestIntervalMillis() {
        return intervalMillis(run.isp().shortestLeaseMillis() / 3);
    }

    long intervalMillis(long requestedMillis) {
        return profile.ownIntervalSeconds() == 0 ? requestedMillis : 1_000L * profile.ownIntervalSeconds();
    }

    boolean datesReportsCorrectly() {
        return profile.eventTimestamp() && clock.isAlwaysRight();
    }

    /** True if the session id of a report always names one login. */
    boolean tiesReportsToLogins() {
        return profile.sessionIdInLogin()
                && profile.sessions() == BngProfile.Sessions.SINGLE
                && !profile.reusesSessionIds()
                && !profile.restartsSessionIds();
    }

    boolean admitsLogins() {
        return loop.now() >= admitsFromMillis;
    }

    String newSessionId() {
        return sessionIds.fresh();
    }

    String sessionIdForLogin(AccessLine line) {
        return profile.reusesSessionIds() && line.random.chance(0.8)
                ? sessionIds.reusedOrFresh(profile.delayTime())
                : sessionIds.fresh();
    }

    boolean hasReusedSessionIds() {
        return profile.reusesSessionIds() || (boots > 0 && profile.restartsSessionIds());
    }

    void rememberAddress(AccessLine line, @Nullable String ipv4) {
        lastAddresses.put(line, ipv4);
    }

    /** Returns the address that a new login of the line names as a hint, or null. */
    @Nullable
    String hintFor(AccessLine line) {
        return profile.namesAddressInLogin() && line.random.chance(0.5) ? lastAddresses.get(line) : null;
    }

    int openPort() {
        int unit = pppUnits.nextClearBit(0);
        pppUnits.set(unit);
        return unit;
    }

    void closePort(int unit) {
        pppUnits.clear(unit);
    }

    /**
     * The attributes that name the BNG, the line and the device.
     *
     * @param link 0, or the number of a further link that has a physical line of its own
     */
    Map<String, String> portAttributes(AccessLine line, int unit, int link) {
        int vlan = vlans.computeIfAbsent(line, added -> 100 + vlans.size()) + 100 * link;
        Map<String, String> attributes = new TreeMap<>(identity.usual());
        attributes.putAll(profile.vendor().device(line, link));
        switch (profile.nasPort()) {
            case LINE -> attributes.put("NAS-Port", Integer.toString(vlan));
            case CONNECTION -> attributes.put("NAS-Port", Integer.toString(unit));
            case ALWAYS_ZERO -> attributes.put("NAS-Port", "0");
            case ALWAYS_ONE -> attributes.put("NAS-Port", "1");
            case MISSING -> {}
        }
        switch (profile.vendor().portId) {
            case PER_LINE -> attributes.put("NAS-Port-Id", "1/1/1:" + vlan);
            case SHARED -> attributes.put("NAS-Port-Id", "ether2");
            case PER_CONNECTION -> attributes.put("NAS-Port-Id", "ppp" + unit);
            case NONE -> {}
        }
        if (profile.circuitId()) {
            byte[] circuit = (line + "/" + link).getBytes(StandardCharsets.UTF_8);
            attributes.put("ADSL-Agent-Circuit-Id", "0x" + HexFormat.of().formatHex(circuit));
            if (run.model().has(Hazard.REAUTHENTICATION)) {
                attributes.put(REMOTE_ID, line.remoteId());
            }
        }
        return attributes;
    }

    /**
     * Transmits a request until it is answered, the transmissions are used up, or the BNG reboots.
     *
     * @param delivery of the first transmission
     * @param holdMillis how long the BNG buffers the request first
     * @param done called once, with null if no answer came
     */
    void request(
            @Nullable AccessLine line,
            Map<String, String> attributes,
            Packet.Delivery delivery,
            long holdMillis,
            Consumer<@Nullable Answer> done) {
        Request request = new Request(line, attributes, done);
        loop.after(holdMillis, null, () -> request.transmit(TRANSMISSIONS_MAX, delivery));
    }

    private final class Request {
        private final @Nullable AccessLine line;
        private final Map<String, String> attributes;
        private final Consumer<@Nullable Answer> done;
        private final long eventMillis = loop.now();
        private final String timestamp = clock.timestamp();
        private final int boot = boots;
        private boolean finished;

        Request(@Nullable AccessLine line, Map<String, String> attributes, Consumer<@Nullable Answer> done) {
            this.line = line;
            this.attributes = attributes;
            this.done = done;
        }

        void transmit(int left, Packet.Delivery delivery) {
            if (finished) {
                return;
            }
            if (left < TRANSMISSIONS_MAX && line != null) {
                line.doubt(Exemption.FAULT);
            }
            if (left == (hangsUpOnSilence ? TRANSMISSIONS_MAX - 2 : 0) || boot != boots) {
                finish(null);
                return;
            }
            Map<String, String> sent = new TreeMap<>(attributes);
            if (profile.delayTime() && sent.containsKey("Acct-Status-Type")) {
                sent.put("Acct-Delay-Time", Long.toString((loop.now() - eventMillis) / 1_000));
            }
            if (profile.eventTimestamp() && sent.containsKey("Acct-Status-Type")) {
                sent.put("Event-Timestamp", timestamp);
            }
            String source = identity.source();
            RandomStream route = run.random("proxies of " + (line == null ? name() : line));
            if (run.meets(route, Hazard.SECOND_PROXY, left == TRANSMISSIONS_MAX ? 0.1 : 0.6)) {
                run.trace().reached(Scenario.PACKET_THROUGH_SECOND_PROXY);
                source = SECOND_PROXY;
                if (line != null) {
                    line.takeSecondProxy();
                } else {
                    bootOfSecondProxy = boots;
                }
                if (route.chance(0.5)) {
                    sent.computeIfPresent("Packet-Authentication-Vector", (name, vector) -> vector + "0" + left);
                }
            }
            network.send(
                    new Packet(Bng.this, line, sent, source, delivery, line == null && !datesReportsCorrectly()),
                    this::finish);
            loop.after(
                    hangsUpOnSilence ? 3_000 : RETRANSMIT_MILLIS,
                    null,
                    () -> transmit(left - 1, Packet.Delivery.UNRELIABLE));
        }

        private void finish(@Nullable Answer answer) {
            if (!finished) {
                finished = true;
                done.accept(boot == boots ? answer : null);
            }
        }
    }

    /**
     * Forgets all requests and comes back later. The caller ends the connections.
     *
     * @param announced runs when the Accounting-On has been answered
     */
    void reboot(Runnable announced) {
        run.trace().log(null, () -> identity.usual() + " goes down");
        boots++;
        sessionIds.reboot(profile.restartsSessionIds());
        clock.reboot();
        if (profile.accountingOn() && random.chance(0.3)) {
            Map<String, String> off = status("Accounting-Off");
            if (datesReportsCorrectly()) {
                off.put("Event-Timestamp", clock.timestamp());
            }
            network.send(
                    new Packet(this, null, off, identity.source(), Packet.Delivery.UNRELIABLE, true), answer -> {});
        }
        // Two identical Accounting-On packets may be one that is repeated.
        boolean distinct = (boots == 1 && !hasReloaded) || !profile.restartsSessionIds();
        int downMillis = DRAIN_MILLIS + random.between(0, 30_000);
        boolean timed = profile.delayTime() || datesReportsCorrectly();
        // A timestamp from a clock that is somewhat slow looks like that of an old packet.
        boolean credible = !profile.eventTimestamp() || clock.isAlwaysRight() || clock.isYearsOff();
        admitsFromMillis = loop.now()
                + downMillis
                + FIRST_LOGIN_MILLIS
                + (timed || !profile.accountingOn() ? 0 : TRANSMISSIONS_MAX * RETRANSMIT_MILLIS);
        if (profile.accountingOn()) {
            loop.after(
                    downMillis,
                    () -> request(null, status("Accounting-On"), Packet.Delivery.UNRELIABLE, 0, answer -> {
                        if (answer != null
                                && !answer.equals(Answer.BUFFERED)
                                && distinct
                                && credible
                                && bootOfSecondProxy != boots) {
                            announced.run();
                        }
                    }));
        }
    }

    /** Dies without a word, and reboots after this time. The caller ends the connections. */
    void fail(int downMillis) {
        run.trace().log(null, () -> identity.usual() + " fails");
        boots++;
        admitsFromMillis = Long.MAX_VALUE;
        loop.after(downMillis, () -> reboot(() -> {}));
    }

    /** Sends Accounting-On while all sessions go on, as accel-ppp does when it reloads its configuration. */
    void reload() {
        run.trace().log(null, () -> identity.usual() + " reloads");
        hasReloaded = true;
        request(null, status("Accounting-On"), Packet.Delivery.UNRELIABLE, 0, answer -> {});
    }

    private Map<String, String> status(String type) {
        Map<String, String> attributes = new TreeMap<>(identity.inAccountingOn());
        attributes.put("Acct-Status-Type", type);
        attributes.put("Acct-Session-Id", profile.restartsSessionIds() ? "00000000" : newSessionId());
        return attributes;
    }

    @Override
    public String toString() {
        return identity.usual() + " " + profile + (clock.isAlwaysRight() ? "" : " with a wrong clock");
    }
}
