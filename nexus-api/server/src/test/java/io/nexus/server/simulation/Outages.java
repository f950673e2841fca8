package io.nexus.server.simulation;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The times at which a component is down. An outage lasts from seconds to several lease times, and may repeat after
 * short breaks. The outages of different components may overlap.
 */
final class Outages {
    enum Component {
        CLUSTER(Scenario.CLUSTER_OUTAGE),
        SEGMENT(Scenario.SEGMENT_OUTAGE),
        RADIUS_SERVER(Scenario.RADIUS_SERVER_OUTAGE),
        /** FreeRADIUS passes on logins, but no reports. */
        ACCOUNTING(Scenario.ACCOUNTING_OUTAGE),
        BNG_ACCOUNTING(Scenario.BNG_ACCOUNTING_OUTAGE),
        /** A BNG sends nothing; see {@link SkippedServers}. No run plans this outage. */
        BNG_SERVERS(Scenario.ALL_SERVERS_SKIPPED);

        private final Scenario scenario;

        Component(Scenario scenario) {
            this.scenario = scenario;
        }
    }

    /** One outage. Only a segment's outage uses {@code segment}, and only a BNG's uses {@code bng}. */
    private record Outage(Component component, int segment, Bng bng, long fromMillis, long untilMillis) {
        boolean stops(int raftGroup) {
            return component == Component.CLUSTER || (component == Component.SEGMENT && segment == raftGroup);
        }

        boolean drops(Packet packet) {
            return component == Component.RADIUS_SERVER
                    || (component == Component.BNG_SERVERS && bng.equals(packet.bng()))
                    || (!packet.isAccessRequest() && dropsReportsOf(packet.bng()));
        }

        boolean dropsReportsOf(Bng sender) {
            return component == Component.ACCOUNTING || (component == Component.BNG_ACCOUNTING && bng.equals(sender));
        }

        @Override
        public String toString() {
            return "outage of " + component
                    + switch (component) {
                        case SEGMENT -> " " + segment;
                        case BNG_ACCOUNTING, BNG_SERVERS -> " " + bng.name();
                        default -> "";
                    };
        }
    }

    private final Run run;
    private final EventLoop loop;
    private final RandomStream random;
    private final List<Outage> outages = new ArrayList<>();
    private final Set<Integer> lostSegments = new HashSet<>();

    Outages(Run run) {
        this.run = run;
        this.loop = run.loop();
        this.random = run.scheduleRandom();
    }

    /** Plans the outages of a run. All of them end before the lines stop dialling. */
    void plan(List<Bng> bngs, List<Integer> segments) {
        long endMillis = loop.now() + run.model().trafficMillis();
        for (int series = random.between(1, 3); series > 0; series--) {
            Component component = random.oneOf(List.copyOf(EnumSet.range(Component.CLUSTER, Component.BNG_ACCOUNTING)));
            int segment = random.chance(0.1) ? 0 : random.oneOf(segments);
            Bng bng = random.oneOf(bngs);
            boolean flaps = random.chance(0.35);
            int secondsMax = random.oneOf(flaps ? List.of(20, 60, 150, 300) : List.of(50, 200, 500, 1_400));
            int breakSecondsMax = random.oneOf(List.of(5, 40, 150));
            long from = loop.now() + random.between(0, run.model().trafficMillis() * 2 / 3);
            for (int left = flaps ? random.between(3, 10) : 1; left > 0 && from < endMillis; left--) {
                long until = Math.min(endMillis, from + random.between(secondsMax * 200, secondsMax * 1_000));
                add(new Outage(component, segment, bng, from, until), flaps);
                from = until + random.between(500, breakSecondsMax * 1_000);
            }
        }
    }

    /** The segment has no leader from now on, for this long. */
    void failOver(int segment, long millis) {
        add(new Outage(Component.SEGMENT, segment, null, loop.now(), loop.now() + millis), false);
    }

    void skipServers(Bng bng, long millis) {
        add(new Outage(Component.BNG_SERVERS, 0, bng, loop.now(), loop.now() + millis), false);
    }

    /** These segments have no leader until the next call. */
    void setLostSegments(Set<Integer> segments) {
        lostSegments.clear();
        lostSegments.addAll(segments);
    }

    private void add(Outage outage, boolean flaps) {
        outages.add(outage);
        loop.after(outage.fromMillis - loop.now(), () -> run.trace().log(null, () -> outage + " begins"));
        loop.after(outage.untilMillis - loop.now(), () -> {
            run.trace().log(null, () -> outage + " ends");
            run.trace().reached(outage.component.scenario);
            if (flaps) {
                run.trace().reached(Scenario.FLAPPING);
            } else if (outage.untilMillis - outage.fromMillis > run.isp().longestLeaseMillis()) {
                run.trace().reached(Scenario.OUTAGE_LONGER_THAN_LEASE);
            }
        });
    }

    /** True if the packet does not get past FreeRADIUS now. */
    boolean drops(Packet packet) {
        return hits(packet, outage -> outage.drops(packet));
    }

    /**
     * True if the segment's Raft group has no leader now.
     *
     * @param cause the packet that needs the leader, or null
     */
    boolean stops(int segment, @Nullable Packet cause) {
        return lostSegments.contains(segment) || hits(cause, outage -> outage.stops(segment));
    }

    private boolean hits(@Nullable Packet packet, Predicate<Outage> applies) {
        for (Outage outage : outages) {
            boolean isCurrent = outage.fromMillis <= loop.now() && loop.now() < outage.untilMillis;
            if (isCurrent && applies.test(outage) && !spares(packet, outage.untilMillis - outage.fromMillis)) {
                if (packet != null) {
                    packet.noteFault();
                }
                return true;
            }
        }
        return false;
    }

    /**
     * A short interruption may miss the reports of all other sessions. If it took a session's second report in a row,
     * the server would see the same packets as after a lost Stop.
     */
    static boolean spares(@Nullable Packet packet, long interruptionMillis) {
        return packet != null
                && packet.delivery() == Packet.Delivery.ESSENTIAL
                && interruptionMillis
                        < Math.max(packet.bng().longestIntervalMillis(), ownIntervalMillis(packet) * 3 / 2)
                                + Bng.DRAIN_MILLIS;
    }

    private static long ownIntervalMillis(Packet report) {
        Connection connection = report.line().connection();
        return connection == null ? 0 : connection.ownIntervalMillis;
    }

    /** True if an outage since the given time may have kept a packet of the BNG from a pool. */
    boolean hasAffected(Bng bng, long sinceMillis) {
        return outages.stream()
                .filter(outage -> outage.component != Component.BNG_ACCOUNTING || outage.bng.equals(bng))
                .anyMatch(outage -> outage.fromMillis <= loop.now() && outage.untilMillis >= sinceMillis);
    }
}
