package io.nexus.server.simulation;

import io.nexus.statemachine.model.PoolEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The three paths from impatient BNGs to the cluster. A <em>path</em> is a node's UDP endpoint, or a FreeRADIUS server in
 * front of one node. All reports of a session take one path, and a login takes any.
 */
final class AccountingPaths {
    private static final int NONE = -1;
    private static final int DETECTION_MILLIS = 10_000;

    private final Run run;
    private final EventLoop loop;
    private final SimulatedCluster cluster;
    private final ImpatientLimits limits;
    private final Outages outages;
    private final List<RadiusEndpoint> endpoints = new ArrayList<>();
    private final Map<String, Integer> pathBySession = new HashMap<>();
    private final Map<AccessLine, Double> lossByLine = new HashMap<>();
    private int failedPath = NONE;
    private long failureMillis;
    private long failoverEndsMillis;
    /** The cut-off node to which the BNGs have moved the sessions of the next path. */
    private int failoverPath = NONE;

    AccountingPaths(Run run, SimulatedCluster cluster, ImpatientLimits limits, Outages outages) {
        this.run = run;
        this.loop = run.loop();
        this.cluster = cluster;
        this.limits = limits;
        this.outages = outages;
        for (SimulatedNode node : cluster.nodes()) {
            boolean usesUdp =
                    !run.isp().releasedConfiguration() && run.setupRandom().chance(0.5);
            endpoints.add(new RadiusEndpoint(loop, node, run.isp(), "n" + endpoints.size(), usesUdp));
        }
    }

    /** One path delivers nothing for this long, while its node stays in the cluster. */
    void failPath(long millis) {
        int path = anyPath(run.scheduleRandom());
        run.trace().log(null, () -> "path n" + path + " fails for " + millis + " ms");
        failedPath = path;
        failureMillis = millis;
        loop.after(millis, () -> failedPath = NONE);
    }

    void cutOffNode(long millis) {
        int path = anyPath(run.scheduleRandom());
        run.trace().log(null, () -> "node n" + path + " is cut off for " + millis + " ms");
        SimulatedNode node = cluster.nodes().get(path);
        node.cutOff();
        failoverPath = run.scheduleRandom().chance(0.5) ? path : NONE;
        loop.after(DETECTION_MILLIS, cluster::detectFailures);
        loop.after(millis, () -> {
            node.reconnect();
            failoverPath = NONE;
            cluster.detectFailures();
        });
    }

    /** Loses this share of the line's reports, however many in a row. The BNG gets an answer, so its session goes on. */
    void loseReports(AccessLine line, double share, long millis) {
        lossByLine.put(line, share);
        loop.after(millis, () -> lossByLine.remove(line));
    }

    void receive(Packet packet, Consumer<Answer> bng) {
        boolean isReport = packet.line() != null && !packet.isAccessRequest();
        int path = isReport ? pathOf(packet) : anyPath(run.networkRandom(packet));
        if (isReport && run.networkRandom(packet).chance(lossByLine.getOrDefault(packet.line(), 0.0))) {
            run.trace().log(packet.line(), () -> "dropped " + packet.attributes());
            limits.lost(packet);
            packet.noteFault();
            bng.accept(Answer.BUFFERED);
        } else if (path == failedPath && !Outages.spares(packet, failureMillis)) {
            run.trace().reached(Scenario.PATH_FAILED);
        } else if (!outages.drops(packet)) {
            deliver(packet, path, bng);
        }
    }

    /** The leaders of some or all of the login's pools fail before the Start arrives. */
    private void maybeFailOver(Packet login, Answer answer) {
        RandomStream random = run.random("failovers after " + login.line());
        if (!run.model().hasFailovers() || login.line().isRetired() || !random.chance(0.4)) {
            return;
        }
        int millis = random.between(500, 3_000);
        for (String address : answer.addresses().values()) {
            PoolEntry pool = cluster.poolOf(address);
            if (pool != null && random.chance(0.8)) {
                failoverEndsMillis = Math.max(failoverEndsMillis, loop.now() + millis);
                outages.failOver(pool.segment(), millis);
            }
        }
    }

    private int anyPath(RandomStream random) {
        return random.between(0, endpoints.size() - 1);
    }

    private int pathOf(Packet report) {
        int own = pathBySession.computeIfAbsent(report.session(), session -> anyPath(run.networkRandom(report)));
        return failoverPath != NONE && own == (failoverPath + 1) % endpoints.size() ? failoverPath : own;
    }

    private void deliver(Packet packet, int path, Consumer<Answer> bng) {
        run.trace().received(packet, " at n" + path);
        run.publish(observer -> observer.received(packet));
        long receivedMillis = loop.now();
        var unused = endpoints
                .get(path)
                .ask(packet, receivedMillis)
                .thenAccept(answer -> loop.after(0, packet, () -> {
                    run.trace().answered(packet, answer);
                    run.publish(observer -> observer.answered(packet, answer));
                    if (packet.isAccessRequest()) {
                        maybeFailOver(packet, answer);
                    } else if (receivedMillis <= failoverEndsMillis && !answer.isTransient()) {
                        limits.answeredWithoutALeader(packet);
                    }
                    SimulatedNode node = cluster.nodes().get(path);
                    if (!answer.isTransient()) {
                        bng.accept(answer);
                    } else if (endpoints.get(path).mayAcknowledge(packet, receivedMillis)) {
                        if (node.isCutOff()) {
                            run.trace().reached(Scenario.ACKNOWLEDGED_BY_CUT_OFF_NODE);
                        }
                        bng.accept(Answer.BUFFERED);
                    } else if (packet.line() != null && !packet.isAccessRequest()) {
                        limits.failedAt(node, packet);
                        run.publish(observer -> observer.unanswered(packet));
                    }
                }));
    }
}
