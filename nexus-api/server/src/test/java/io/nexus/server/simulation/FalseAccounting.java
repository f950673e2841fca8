package io.nexus.server.simulation;

import io.nexus.api.v1.ReleaseRequest;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.rows.AllocationRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stands between the BNGs and FreeRADIUS, and misleads Nexus about which sessions run. It sends Stops for running sessions and
 * Accounting-Ons for running BNGs, replays old reports as if they were new, and drops all reports of a line or a BNG for a while. An
 * operator also releases leases that are in use.
 */
final class FalseAccounting {
    private final Run run;
    private final EventLoop loop;
    private final RandomStream random;
    private final SimulatedCluster cluster;
    private final RadiusServer server;
    private final SessionTables tables;
    private final double earlyStopRate;
    private final List<Packet> reports = new ArrayList<>();
    private final Map<AccessLine, Packet> latestReports = new HashMap<>();
    private final Map<String, Identity> holders = new HashMap<>();

    /** Until when the reports of a line or a BNG are dropped. */
    private final Map<Object, Long> stoppedUntilMillis = new HashMap<>();

    FalseAccounting(Run run, SimulatedCluster cluster, RadiusServer server, SessionTables tables) {
        this.run = run;
        this.loop = run.loop();
        this.random = run.random("false accounting");
        this.cluster = cluster;
        this.server = server;
        this.tables = tables;
        earlyStopRate = random.oneOf(List.of(0.0, 0.2, 0.6));
        cluster.listenToRows((address, row) ->
                holders.compute(address, (key, before) -> row instanceof AllocationRow ? row.holder() : null));
    }

    /** Takes a packet from the {@link Network}. */
    void receive(Packet packet, Consumer<Answer> bng) {
        if (packet.isAccessRequest() || run.isHealed()) {
            server.receive(packet, bng);
            return;
        }
        reports.add(packet);
        if (packet.isOfRunningSession()) {
            latestReports.put(packet.line(), packet);
            // The BNG may not list the session yet, so only the time since the end protects its address.
            if (packet.isStart() && random.chance(earlyStopRate)) {
                loop.after(random.between(1, 10_000), null, () -> {
                    sendStop(packet);
                    maybeStopAccounting(packet.line());
                });
            }
        }
        if (isStopped(packet.bng()) || isStopped(packet.line())) {
            run.trace().reached(ListingScenario.ACCOUNTING_STOPPED);
            bng.accept(Answer.BUFFERED);
        } else {
            server.receive(packet, bng);
        }
    }

    private boolean isStopped(@Nullable Object sender) {
        return loop.now() < stoppedUntilMillis.getOrDefault(sender, 0L);
    }

    void start() {
        injectLater(random.oneOf(List.of(20_000, 60_000, 200_000)));
    }

    private void injectLater(int gapMillisMax) {
        loop.after(random.between(1, gapMillisMax), null, () -> {
            if (run.isHealed()) {
                return;
            }
            if (!tables.current().isEmpty()) {
                inject(random.oneOf(List.copyOf(tables.current())));
            }
            injectLater(gapMillisMax);
        });
    }

    private void inject(AddressUse use) {
        switch (random.between(0, 11)) {
            case 0, 1, 2 -> endFalsely(use);
            case 3, 4 -> {
                endFalsely(use);
                loop.after(random.between(1, 60_000), null, () -> replayFormerUser(use));
            }
            case 5 -> replayFormerUser(use);
            case 6, 7 -> replayOneOf(reports);
            case 8 -> {
                run.trace().reached(ListingScenario.FALSE_ACCOUNTING_ON);
                use.connection.bng().reload();
            }
            case 9 -> stopAccounting(use.connection.bng(), use.connection.bng().name());
            default -> stopAccounting(use.line, use.line.toString());
        }
    }

    private void endFalsely(AddressUse use) {
        Packet latest = latestReports.get(use.line);
        if (latest != null && random.chance(0.7)) {
            sendStop(latest);
        } else {
            release(use.address);
        }
        maybeStopAccounting(use.line);
    }

    /** The next report of a session would correct its false end, so its accounting often stops too. */
    private void maybeStopAccounting(AccessLine line) {
        if (random.chance(0.7)) {
            stopAccounting(line, line.toString());
        }
    }

    private void sendStop(Packet report) {
        if (report.isOfRunningSession()) {
            run.trace().reached(ListingScenario.FALSE_STOP);
            Map<String, String> stop = new TreeMap<>(report.attributes());
            stop.put("Acct-Status-Type", "Stop");
            stop.replace("Acct-Delay-Time", "0");
            stop.replace("Event-Timestamp", report.bng().clock.timestamp());
            send("a false Stop follows", report.withAttributes(stop));
        }
    }

    private void replayFormerUser(AddressUse use) {
        List<Packet> ofOthers = reports.stream()
                .filter(report ->
                        !use.line.equals(report.line()) && report.attributes().containsValue(use.address))
                .toList();
        if (!ofOthers.isEmpty()) {
            run.trace().reached(ListingScenario.REPLAY_FOR_ADDRESS_OF_OTHER_LINE);
        }
        replayOneOf(ofOthers);
    }

    /** Nothing shows the age of a replayed report, unless it keeps its Event-Timestamp. */
    private void replayOneOf(List<Packet> candidates) {
        if (!candidates.isEmpty()) {
            Packet report = random.oneOf(candidates);
            Map<String, String> attributes = new TreeMap<>(report.attributes());
            if (random.chance(0.7)) {
                attributes.remove("Event-Timestamp");
            }
            send("a replay follows", report.withAttributes(attributes));
        }
    }

    private void send(String description, Packet report) {
        run.trace().log(report.line(), () -> description);
        loop.after(0, report, () -> server.receive(report, answer -> {}));
    }

    private void stopAccounting(Object sender, String name) {
        int millis = random.between(30_000, 900_000);
        run.trace()
                .log(
                        sender instanceof Line line ? line : null,
                        () -> "accounting of " + name + " stops for " + millis + " ms");
        stoppedUntilMillis.put(sender, loop.now() + millis);
    }

    private void release(String address) {
        Identity holder = holders.get(address);
        if (holder == null) {
            return;
        }
        run.trace().logRow(null, () -> "the operator releases " + address);
        SimulatedNode node = random.oneOf(cluster.nodes());
        ReleaseRequest request = ReleaseRequest.newBuilder()
                .setSubscriberId(holder.subscriber())
                .setIaid(holder.iaid())
                .setPoolId(cluster.poolOf(address).spec().id())
                .setIp(address)
                .build();
        var unused = node.allocations
                .release(request, node.context())
                .thenRun(() -> run.trace().reached(ListingScenario.LEASE_IN_USE_RELEASED));
    }
}
