package io.nexus.cli.demo;

import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.call.CallCounters;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.LookupByIPRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.output.Colors;
import io.nexus.cli.output.ProgressBar;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the quickstart demonstration: it allocates addresses, looks them up on every node, kills a leader, restarts it
 * and verifies every allocation. It measures each result that it prints, and records failures as violations in the
 * ledger.
 */
public final class DemoTour {
    static final String POOL_V4 = "demo-v4";
    static final String POOL_V6 = "demo-v6";
    private static final int IN_FLIGHT = 64;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int LOOKUP_SAMPLE_SIZE = 2_000;
    private static final int ALLOCATIONS_AFTER_KILL = 500;

    private final LocalCluster cluster;
    private final Ledger ledger = new Ledger();
    private final DemoIsp isp;
    private final PrintWriter out;
    private final Colors colors;
    private int step;

    public DemoTour(LocalCluster cluster, DemoIsp isp, PrintWriter out, Colors colors) {
        this.cluster = cluster;
        this.isp = isp;
        this.out = out;
        this.colors = colors;
    }

    /** Runs all steps and returns the violations, of which there should be none. */
    public List<String> run(List<DemoSubscriber> subscribers) throws InterruptedException {
        start();
        Pool pool = createPools();
        isp.admitNextGuest();
        allocate(subscribers);
        isp.admitNextGuest();
        lookUpEverywhere();
        isp.admitNextGuest();
        failover(pool);
        addIsp();
        verify();
        addUsageHistory();
        return ledger.violations();
    }

    private void start() {
        heading("Start three nodes");
        long begin = System.nanoTime();
        ProgressBar bar = new ProgressBar(out, colors.on(), "waiting until they are ready", 3);
        cluster.start();
        int ready = 0;
        for (NodeProcess node : cluster.nodes()) {
            bar.update(ready, "");
            cluster.awaitReady(node, Duration.ofSeconds(90));
            ready++;
        }
        bar.result(String.format(Locale.ROOT, "ready after %.1f s", (System.nanoTime() - begin) / 1e9));
        for (NodeProcess node : cluster.nodes()) {
            printLine(
                    "%s  process %d, gRPC %s, HTTP %s",
                    node.name(), node.pid().orElse(0L), node.grpcAddress(), node.httpAddress());
        }
    }

    private Pool createPools() {
        heading("Create an IPv4 and an IPv6 pool");
        try (NexusClient client = client(cluster.servers())) {
            Pool v4 = client.createPool(CreatePoolRequest.newBuilder()
                            .setSpec(PoolSpec.newBuilder()
                                    .setId(POOL_V4)
                                    .setCidr("100.64.0.0/16")
                                    .setGateway("100.64.0.1")
                                    .addExclusions("100.64.255.0/24")
                                    .addDns("100.64.0.1"))
                            .build())
                    .join();
            Pool v6 = client.createPool(CreatePoolRequest.newBuilder()
                            .setSpec(PoolSpec.newBuilder()
                                    .setId(POOL_V6)
                                    .setCidr("2001:db8::/32")
                                    .setPrefixLength(56))
                            .build())
                    .join();
            for (Pool pool : List.of(v4, v6)) {
                printLine(
                        "%s  %s, %,d allocatable as /%d, segment %d, leader %s",
                        pool.getSpec().getId(),
                        pool.getSpec().getCidr(),
                        pool.getSize(),
                        pool.getSpec().getPrefixLength(),
                        pool.getSegment(),
                        nodeName(pool.getOwner()));
            }
            return v4;
        }
    }

    private void allocate(List<DemoSubscriber> subscribers) throws InterruptedException {
        List<AllocateRequest> requests = new ArrayList<>();
        for (DemoSubscriber subscriber : subscribers) {
            requests.add(AllocateRequest.newBuilder()
                    .setSubscriberId(subscriber.id())
                    .setPoolId(POOL_V4)
                    .setMac(subscriber.mac())
                    .build());
            if (subscriber.wantsIpv6()) {
                requests.add(AllocateRequest.newBuilder()
                        .setSubscriberId(subscriber.id())
                        .setPoolId(POOL_V6)
                        .setDuid(subscriber.duid())
                        .setIaid(subscriber.iaid())
                        .build());
            }
        }
        heading(String.format(
                Locale.ROOT,
                "Allocate for %,d subscribers (%,d requests, %d in flight) at each pool's leader",
                subscribers.size(),
                requests.size(),
                IN_FLIGHT));
        try (NexusClient client = new NexusClient(ClientSettings.of(cluster.servers(), TIMEOUT))) {
            ProgressBar bar = new ProgressBar(out, colors.on(), "allocating", requests.size());
            ConcurrentCalls.Result result = ConcurrentCalls.run(
                    requests,
                    IN_FLIGHT,
                    (request, i) -> allocateOne(client, request),
                    done -> bar.update(done, String.format(Locale.ROOT, "%,.0f/s", done / bar.seconds())));
            bar.result(String.format(Locale.ROOT, "%,.0f/s, %s", result.perSecond(), result.latency()));
            CallCounters.Totals calls = client.stats().calls();
            printLine("%,d went directly to the leader, %,d through another node", calls.direct(), calls.fallback());
            if (result.failed() > 0) {
                ledger.violation(Plurals.count(result.failed(), "allocation") + " failed on a healthy cluster");
            }
        }
    }

    private CompletableFuture<AllocateResponse> allocateOne(NexusClient client, AllocateRequest request) {
        return client.allocate(request).whenComplete((response, failure) -> {
            if (response != null) {
                ledger.acknowledged(response.getAllocation());
            }
        });
    }

    private void lookUpEverywhere() throws InterruptedException {
        heading("Look up subscribers on every node, by id and by address");
        List<Ledger.Entry> sample = new ArrayList<>(ledger.entries());
        Collections.shuffle(sample, new Random(1));
        List<Ledger.Entry> subset = sample.subList(0, Math.min(LOOKUP_SAMPLE_SIZE, sample.size()));
        for (NodeProcess node : cluster.nodes()) {
            try (NexusClient client = client(List.of(node.grpcAddress()))) {
                ConcurrentCalls.Result byId = ConcurrentCalls.run(
                        subset, IN_FLIGHT, (entry, i) -> bySubscriber(node, client, entry), n -> {});
                ConcurrentCalls.Result byIp =
                        ConcurrentCalls.run(subset, IN_FLIGHT, (entry, i) -> byAddress(node, client, entry), n -> {});
                printLine(
                        "%s  by id %,.0f/s (%s), by address %,.0f/s (%s)",
                        node.name(), byId.perSecond(), byId.latency(), byIp.perSecond(), byIp.latency());
                if (byId.failed() + byIp.failed() > 0) {
                    ledger.violation(
                            Plurals.count(byId.failed() + byIp.failed(), "lookup") + " failed on " + node.name());
                }
            }
        }
    }

    private CompletableFuture<?> bySubscriber(NodeProcess node, NexusClient client, Ledger.Entry entry) {
        LookupRequest request = LookupRequest.newBuilder()
                .setSubscriberId(entry.subscriber())
                .setPoolId(entry.pool())
                .build();
        return client.lookupBySubscriber(request)
                .thenAccept(response -> ledger.check(node.name(), entry, response.getAllocationsList()));
    }

    private CompletableFuture<?> byAddress(NodeProcess node, NexusClient client, Ledger.Entry entry) {
        LookupByIPRequest request = LookupByIPRequest.newBuilder()
                .setIp(entry.address().substring(0, entry.address().indexOf('/')))
                .build();
        return client.lookupByIp(request)
                .thenAccept(response -> ledger.check(node.name(), entry, response.getAllocationsList()));
    }

    private void failover(Pool pool) throws InterruptedException {
        String leaderName;
        try (NexusClient client = client(cluster.servers())) {
            leaderName = nodeName(client.getPool(pool.getSpec().getId()).join().getOwner());
        }
        heading("Kill " + leaderName + ", the leader of " + POOL_V4 + ", with SIGKILL");
        NodeProcess leader = cluster.node(leaderName);
        List<NodeProcess> survivors =
                cluster.nodes().stream().filter(node -> node != leader).toList();
        List<LookupProbe> probes = survivors.stream()
                .map(node -> new LookupProbe(node.grpcAddress(), ledger.entries()))
                .toList();
        probes.forEach(LookupProbe::start);
        leader.kill();
        long killed = System.nanoTime();
        allocateAfterKill(survivors, killed);
        for (int i = 0; i < probes.size(); i++) {
            LookupProbe probe = probes.get(i);
            probe.close();
            printLine(
                    "lookups on %s during the failover: %,d answered, %d failed, longest gap %d ms",
                    survivors.get(i).name(), probe.answered(), probe.failed(), probe.longestGapMillis());
            if (probe.failed() > 0 || probe.answered() == 0) {
                ledger.violation(Plurals.count(probe.failed(), "lookup") + " failed on "
                        + survivors.get(i).name() + " while " + leaderName + " was down");
            }
        }
        restart(leader);
    }

    private void allocateAfterKill(List<NodeProcess> survivors, long killedNanos) throws InterruptedException {
        try (NexusClient client =
                new NexusClient(survivors.stream().map(NodeProcess::grpcAddress).toList(), Duration.ofSeconds(20))) {
            AllocateResponse first = allocateOne(client, afterKill(0)).join();
            printLine(
                    "allocation resumed %.2f s after the kill: %s got %s",
                    (System.nanoTime() - killedNanos) / 1e9,
                    first.getAllocation().getSubscriberId(),
                    first.getIp());
            List<AllocateRequest> more = new ArrayList<>();
            for (int i = 1; i < ALLOCATIONS_AFTER_KILL; i++) {
                more.add(afterKill(i));
            }
            ConcurrentCalls.Result result =
                    ConcurrentCalls.run(more, IN_FLIGHT, (request, i) -> allocateOne(client, request), n -> {});
            printLine(
                    "%,d more allocated on two nodes, %,.0f/s, %s",
                    result.succeeded(), result.perSecond(), result.latency());
            if (result.failed() > 0) {
                ledger.violation(Plurals.count(result.failed(), "allocation") + " failed after the failover");
            }
        }
    }

    private static AllocateRequest afterKill(int i) {
        return AllocateRequest.newBuilder()
                .setSubscriberId("after-the-kill-" + i)
                .setPoolId(POOL_V4)
                .build();
    }

    private void restart(NodeProcess leader) {
        heading("Restart " + leader.name());
        long begin = System.nanoTime();
        leader.start();
        cluster.awaitReady(leader, Duration.ofSeconds(60));
        double ready = (System.nanoTime() - begin) / 1e9;
        boolean caughtUp = cluster.awaitConvergence(Duration.ofSeconds(60));
        printLine(
                "ready after %.1f s, %s after %.1f s",
                ready,
                caughtUp ? "caught up in every segment (same position and digest)" : "NOT caught up",
                (System.nanoTime() - begin) / 1e9);
        if (!caughtUp) {
            ledger.violation(leader.name() + " did not catch up within a minute");
        }
    }

    private void addIsp() {
        heading("Add a sample ISP with RADIUS sessions, for the status page");
        isp.admitNextGuest();
        isp.create().forEach(line -> printLine("%s", line));
    }

    private void verify() throws InterruptedException {
        List<Ledger.Entry> all = ledger.entries();
        heading(String.format(Locale.ROOT, "Verify all %,d allocations on every node", all.size()));
        for (NodeProcess node : cluster.nodes()) {
            try (NexusClient client = client(List.of(node.grpcAddress()))) {
                ProgressBar bar = new ProgressBar(out, colors.on(), node.name(), all.size());
                ConcurrentCalls.Result result = ConcurrentCalls.run(
                        all, IN_FLIGHT, (entry, i) -> bySubscriber(node, client, entry), done -> bar.update(done, ""));
                bar.result(String.format(Locale.ROOT, "%,d found", result.succeeded()));
                if (result.failed() > 0) {
                    ledger.violation(Plurals.count(result.failed(), "lookup") + " failed on " + node.name());
                }
            }
        }
        List<String> violations = ledger.violations();
        if (violations.isEmpty()) {
            printLine("%s", colors.green("no address was allocated twice, and no allocation was lost"));
        } else {
            violations.stream().limit(20).forEach(violation -> printLine("%s", colors.red("VIOLATION: " + violation)));
        }
    }

    private void addUsageHistory() {
        try (NexusClient client = client(cluster.servers())) {
            DemoUsageHistory.write(cluster, client.listPools("").join().getPoolsList(), Instant.now());
        }
        printLine("added %d days of invented utilization history for the status page", DemoUsageHistory.DAYS);
    }

    private String nodeName(String nodeId) {
        return cluster.nodes().stream()
                .filter(NodeProcess::running)
                .flatMap(node -> LocalCluster.status(node).getNodesList().stream())
                .filter(node -> node.getNodeId().equals(nodeId))
                .findFirst()
                .map(io.nexus.api.v1.NodeStatus::getName)
                .orElse("unknown");
    }

    private static NexusClient client(List<String> servers) {
        return new NexusClient(servers, TIMEOUT);
    }

    private void heading(String text) {
        step++;
        out.println();
        out.println(colors.bold(step + ". " + text));
        out.flush();
    }

    private void printLine(String format, Object... args) {
        out.println("  " + String.format(Locale.ROOT, format, args));
        out.flush();
    }
}
