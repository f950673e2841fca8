package io.nexus.api.transport.radius.simulation;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Locale;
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

    final BngProfile profile;

    private final Run run;
    private final EventLoop loop;
    private final RadiusServer server;
    private final Identity identity;
    private final Map<AccessLine, Integer> vlans = new HashMap<>();
    private final BitSet pppUnits = new BitSet();
    private int boots;
    private int nextSessionId = 1;
    private long admitsFromMillis;

    /**
     * How a BNG names itself.
     *
     * @param usual NAS-Identifier, NAS-IP-Address or both
     * @param inAccountingOn some of these, which no other BNG sends
     * @param source the address from which FreeRADIUS receives its packets: its own, or that of a proxy
     */
    record Identity(Map<String, String> usual, Map<String, String> inAccountingOn, String source) {}

    Bng(Run run, RadiusServer server, BngProfile profile, Identity identity) {
        this.run = run;
        this.loop = run.loop();
        this.server = server;
        this.profile = profile;
        this.identity = identity;
    }

    boolean admitsLogins() {
        return loop.now() >= admitsFromMillis;
    }

    /** Every BNG counts from 1, so ids repeat across BNGs. */
    String newSessionId() {
        return String.format(Locale.ROOT, "%08X", nextSessionId++);
    }

    boolean hasReusedSessionIds() {
        return boots > 0 && profile.vendor().restartsSessionIds;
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
        attributes.putAll(profile.vendor().device(line.mac(link)));
        attributes.put("NAS-Port", Integer.toString(profile.stableNasPort() ? vlan : unit));
        attributes.put(
                "NAS-Port-Id",
                switch (profile.vendor().portId) {
                    case PER_LINE -> "1/1/1:" + vlan;
                    case SHARED -> "ether2";
                    case PER_CONNECTION -> "ppp" + unit;
                });
        if (profile.circuitId()) {
            byte[] circuit = (line + "/" + link).getBytes(StandardCharsets.UTF_8);
            attributes.put("ADSL-Agent-Circuit-Id", "0x" + HexFormat.of().formatHex(circuit));
        }
        return attributes;
    }

    /**
     * Transmits a request until it is answered, the transmissions are used up, or the BNG reboots.
     *
     * @param reliable the first transmission reaches the cluster and is processed
     * @param holdMillis how long the BNG buffers the request first
     * @param done called once, with null if no answer came
     */
    void request(
            @Nullable AccessLine line,
            Map<String, String> attributes,
            boolean reliable,
            long holdMillis,
            Consumer<@Nullable Answer> done) {
        Request request = new Request(line, attributes, done);
        loop.after(holdMillis, null, () -> request.transmit(TRANSMISSIONS_MAX, reliable));
    }

    private final class Request {
        private final @Nullable AccessLine line;
        private final Map<String, String> attributes;
        private final Consumer<@Nullable Answer> done;
        private final long eventMillis = loop.now();
        private final int boot = boots;
        private boolean finished;

        Request(@Nullable AccessLine line, Map<String, String> attributes, Consumer<@Nullable Answer> done) {
            this.line = line;
            this.attributes = attributes;
            this.done = done;
        }

        void transmit(int left, boolean reliable) {
            if (finished) {
                return;
            }
            if (left < TRANSMISSIONS_MAX && line != null) {
                line.disturb();
            }
            if (left == 0 || boot != boots) {
                finish(null);
                return;
            }
            Map<String, String> sent = new TreeMap<>(attributes);
            if (profile.delayTime() && sent.containsKey("Acct-Status-Type")) {
                sent.put("Acct-Delay-Time", Long.toString((loop.now() - eventMillis) / 1_000));
            }
            if (profile.eventTimestamp() && sent.containsKey("Acct-Status-Type")) {
                sent.put("Event-Timestamp", DATE.format(Instant.ofEpochMilli(eventMillis)));
            }
            server.send(
                    new Packet(line, sent, identity.source(), reliable, line == null && !profile.eventTimestamp()),
                    this::finish);
            loop.after(RETRANSMIT_MILLIS, null, () -> transmit(left - 1, false));
        }

        private void finish(@Nullable Answer answer) {
            if (!finished) {
                finished = true;
                done.accept(boot == boots ? answer : null);
            }
        }
    }

    /** As FreeRADIUS prints a date. */
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern(
                    "MMM ppd yyyy HH:mm:ss 'UTC'", Locale.ENGLISH)
            .withZone(ZoneOffset.UTC);

    /**
     * Forgets all requests and comes back later. The caller ends the connections.
     *
     * @param announced runs when the Accounting-On has been answered
     */
    void reboot(Runnable announced) {
        run.trace().log(null, () -> identity.usual() + " goes down");
        boots++;
        if (profile.vendor().restartsSessionIds) {
            nextSessionId = 1;
        }
        if (profile.accountingOn() && loop.chance(0.3)) {
            server.send(new Packet(null, status("Accounting-Off"), identity.source(), false, true), answer -> {});
        }
        // Two identical Accounting-On packets may be one that is repeated.
        boolean distinct = boots == 1 || !profile.vendor().restartsSessionIds;
        int downMillis = DRAIN_MILLIS + loop.between(0, 30_000);
        boolean timed = profile.delayTime() || profile.eventTimestamp();
        admitsFromMillis = loop.now()
                + downMillis
                + FIRST_LOGIN_MILLIS
                + (timed || !profile.accountingOn() ? 0 : TRANSMISSIONS_MAX * RETRANSMIT_MILLIS);
        if (profile.accountingOn()) {
            loop.after(
                    downMillis,
                    () -> request(null, status("Accounting-On"), false, 0, answer -> {
                        if (answer != null && distinct) {
                            announced.run();
                        }
                    }));
        }
    }

    private Map<String, String> status(String type) {
        Map<String, String> attributes = new TreeMap<>(identity.inAccountingOn());
        attributes.put("Acct-Status-Type", type);
        attributes.put("Acct-Session-Id", profile.vendor().restartsSessionIds ? "00000000" : newSessionId());
        return attributes;
    }

    @Override
    public String toString() {
        return identity.usual() + " " + profile;
    }
}
