package io.nexus.cli.system.nemesis;

import io.nexus.cli.system.lab.Lab;
import io.nexus.cli.system.lab.LabNode;
import io.nexus.cli.system.nemesis.FailoverRadiusClient.Server;
import io.nexus.server.radius.transport.codec.RadiusMessage;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Runs {@link SimulatedBng}s and a {@link MockAaaServer} around the nodes' RADIUS proxy, and checks their sessions. */
final class ProxyLoad {
    static final String POOL = "nemesis-proxy";
    /** Has fewer addresses than the BNGs have lines, so that the addresses change hands. */
    static final String CIDR = "10.29.0.0/28";

    static final String ACCEPTED = "logins accepted";
    static final String LOOKED_UP = "leases looked up";
    private static final String ACKNOWLEDGED = "reports acknowledged";
    private static final int BNGS = 3;

    private final MockAaaServer aaa;
    private final List<Thread> bngs = new ArrayList<>();
    private final Map<String, List<Op>> historyBySession = new ConcurrentHashMap<>();
    private final Map<String, Integer> counts = new ConcurrentHashMap<>();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();

    /** Starts the AAA server, and writes the clients file that the lab's nodes will read. */
    ProxyLoad(Lab lab, Workload load, Path clientsFile, long seed) throws IOException {
        InetAddress address = ownAddress(lab.node(0));
        this.aaa = new MockAaaServer(address, seed);
        thread("aaa", aaa::serve).start();
        aaa.writeClientsFile(clientsFile, POOL);
        List<Server> servers = lab.hosts().stream()
                .map(host -> new Server(
                        host.radiusAuthAddress(), host.radiusAcctAddress(), () -> load.isPresent(host.grpcAddress())))
                .toList();
        for (int i = 0; i < BNGS; i++) {
            Random random = new Random(seed + 1 + i);
            FailoverRadiusClient client = new FailoverRadiusClient(servers, address, random, this::count);
            bngs.add(thread("bng-" + i, new SimulatedBng(this, load, i, client, random)::run));
        }
    }

    /** Returns this process's address in the lab's network. */
    static InetAddress ownAddress(LabNode node) throws IOException {
        try (DatagramSocket probe = new DatagramSocket()) {
            probe.connect(node.radiusAuthAddress());
            return probe.getLocalAddress();
        }
    }

    private Thread thread(String name, Runnable task) {
        Thread thread = new Thread(task, "proxy-load-" + name);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((failed, e) -> violation(name + " failed: " + e));
        return thread;
    }

    void start() {
        bngs.forEach(Thread::start);
    }

    void record(Op op) {
        historyBySession
                .computeIfAbsent(op.subscriber(), session -> new ArrayList<>())
                .add(op);
    }

    void acknowledged(String session, RadiusMessage report) {
        count(ACKNOWLEDGED);
        if (!aaa.hasReceived(report)) {
            violation("a report of " + session + " was acknowledged, but the AAA server lacks it");
        }
    }

    void count(String event) {
        counts.merge(event, 1, Integer::sum);
    }

    void violation(String text) {
        violations.add("RADIUS proxy: " + text);
    }

    /** Returns the history of each session. Call it after {@link #stop}. */
    Map<String, List<Op>> histories() {
        return historyBySession;
    }

    /** Adds the counts and violations to the report. Call it after {@link #stop}. */
    void check(Report report) {
        new HistoryChecker().check(historyBySession).forEach(this::violation);
        for (String event : List.of(ACCEPTED, ACKNOWLEDGED, LOOKED_UP)) {
            if (!counts.containsKey(event)) {
                violation("there were no " + event);
            }
        }
        report.violations(List.copyOf(violations));
        counts.forEach((event, count) -> report.tally("RADIUS proxy, " + event, count));
    }

    /** Waits for the BNGs, which end with the {@link Workload}. */
    void stop() throws InterruptedException {
        for (Thread bng : bngs) {
            bng.join();
        }
        aaa.close();
    }
}
