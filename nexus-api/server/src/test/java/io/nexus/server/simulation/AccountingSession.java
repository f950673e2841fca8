package io.nexus.server.simulation;

import java.util.Map;
import java.util.TreeMap;

/** One accounting session: a Start, an Interim-Update every interval, and a Stop. */
final class AccountingSession {
    private final Run run;
    private final Connection connection;
    private final Map<String, String> attributes;
    private final Map<String, String> addresses;
    private final long startMillis;
    private boolean open = true;
    private boolean acknowledged;
    private boolean hasStopArrived;
    private boolean previousWasReliable;
    private boolean previousWasAnswered;

    /**
     * @param attributes those that all reports of the session have
     * @param addresses those that the session accounts for, by attribute
     */
    AccountingSession(Run run, Connection connection, Map<String, String> attributes, Map<String, String> addresses) {
        this.run = run;
        this.connection = connection;
        this.attributes = attributes;
        this.addresses = addresses;
        this.startMillis = run.loop().now();
    }

    String id() {
        return attributes.get("Acct-Session-Id");
    }

    Map<String, String> addresses() {
        return addresses;
    }

    /** True once Nexus has answered a report of this session. */
    boolean isAcknowledged() {
        return acknowledged;
    }

    boolean hasStopArrived() {
        return hasStopArrived;
    }

    void start() {
        keepAlive("Start");
    }

    private void keepAlive(String type) {
        if (!open) {
            return;
        }
        boolean reliable = !type.equals("Start")
                && (!previousWasReliable
                        || run.random("reports of " + connection.line()).chance(0.3));
        Packet.Delivery delivery = reliable ? Packet.Delivery.RELIABLE : Packet.Delivery.UNRELIABLE;
        if (!type.equals("Start") && !previousWasAnswered) {
            delivery = Packet.Delivery.ESSENTIAL;
        }
        previousWasReliable = reliable;
        connection.keepAliveSent();
        connection.line().request(connection.bng(), report(type), delivery, 0, answer -> {
            previousWasAnswered = answer != null && !answer.equals(Answer.BUFFERED);
            acknowledged |= previousWasAnswered;
            if (previousWasAnswered) {
                connection.acknowledge();
            }
            connection.keepAliveFinished();
            if (answer == null && open && connection.bng().hangsUpOnSilence) {
                run.trace().reached(Scenario.HANG_UP_ON_SILENCE);
                connection.line().hangUp(true);
            }
        });
        run.loop().after(connection.intervalMillis(), () -> keepAlive("Interim-Update"));
    }

    /** @param holdMillis how long the BNG buffers the Stop */
    void stop(long holdMillis) {
        open = false;
        connection
                .line()
                .request(
                        connection.bng(),
                        report("Stop"),
                        Packet.Delivery.UNRELIABLE,
                        holdMillis,
                        answer -> hasStopArrived = answer != null && !answer.equals(Answer.BUFFERED));
    }

    /** Ends the session without a Stop. */
    void abandon() {
        open = false;
    }

    private Map<String, String> report(String type) {
        Map<String, String> report = new TreeMap<>(attributes);
        connection.changedAttributes().forEach(report::replace);
        report.put("Acct-Status-Type", type);
        if (!type.equals("Start")) {
            report.put("Acct-Session-Time", Long.toString((run.loop().now() - startMillis) / 1_000));
        }
        if (connection.links() > 0) {
            report.put("Acct-Link-Count", Integer.toString(connection.links()));
        }
        report.putAll(named(type));
        return report;
    }

    Map<String, String> named(String type) {
        BngProfile profile = connection.bng().profile;
        String ipv4 = addresses.get(Answer.IPV4);
        boolean anonymous = profile.userName() != BngProfile.UserName.AS_LOGIN && !attributes.containsKey("Class");
        boolean namesNothing =
                ipv4 == null && Vendor.POOR.contains(profile.vendor()) && !attributes.containsKey("Class");
        if (namesNothing || (anonymous && (ipv4 == null || ipv4.startsWith(Isp.STATIC_OUTSIDE_POOLS)))) {
            return connection.addresses();
        }
        return switch (profile.addresses()) {
            case ALL -> addresses;
            case IPV4_ONLY -> ipv4 == null ? Map.of() : Map.of(Answer.IPV4, ipv4);
            case INTERIM_ONLY -> type.equals("Interim-Update") ? addresses : Map.of();
            case NONE -> Map.of();
        };
    }
}
