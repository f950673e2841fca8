package io.nexus.cli.demo;

import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.call.CallCounters;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.UpdatePoolRequest;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.output.ProgressBar;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs the steps of the quickstart in their order: allocations and lookups, a failover, a BNG that synchronizes, a lost quorum and
 * a fourth node. It measures each result that it prints, and records failures as violations in the ledger.
 */
public final class DemoTour {
    static final String POOL_V4 = "demo-v4";
    static final String POOL_V6 = "demo-v6";
    private static final int IN_FLIGHT = 64;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int LOOKUP_SAMPLE_SIZE = 2_000;
    private static final int ALLOCATIONS_AFTER_KILL = 500;
    private static final int BNG_SESSIONS = 200;

    /** Shorter than the outage, so that the demo shows that a BNG which synchronizes does not depend on the lease time. */
    private static final int BNG_LEASE_SECONDS = 5;

    private final DemoCluster nodes;
    private final LocalCluster cluster;
    private final Ledger ledger = new Ledger();
    private final DemoIsp isp;
    private final StepPrinter printer;

    public DemoTour(DemoCluster nodes, DemoIsp isp, StepPrinter printer) {
        this.nodes = nodes;
        this.cluster = nodes.initial();
        this.isp = isp;
        this.printer = printer;
    }

    /** Runs all steps and returns the violations, of which there should be none. */
    public List<String> run(List<DemoSubscriber> subscribers) throws InterruptedException {
        start();
        List<Pool> pools = createPools();
        isp.admitNextGuest();
        allocate(subscribers);
        isp.admitNextGuest();
        lookUpEverywhere();
        isp.admitNextGuest();
        failover();
        try (DemoBng bng = new DemoBng(cluster.servers(), ledger)) {
            startSessions(bng);
            QuorumLoss outage = new QuorumLoss(cluster, bng, ledger, printer);
            restart(outage.begin(leaderOf(DemoBng.POOL)));
            outage.checkRecovery();
            new NodeJoin(nodes, ledger, printer).run(pools);
            verify();
            printer.heading("Shut down " + DemoBng.ID + ", which runs only as long as this command");
            printer.line("it released %d leases, because a silent BNG with leases raises an alert", bng.releaseAll());
        }
        lengthenLeaseTime();
        addIsp();
        new HealthCheck(nodes.all().servers(), ledger, printer).run(isp.hasFaults());
        printer.verdict(ledger.violations());
        return ledger.violations();
    }

    private void start() {
        printer.heading("Start three nodes");
        long begin = System.nanoTime();
        ProgressBar bar = printer.progressBar("waiting until they are ready", 3);
        cluster.start();
        int ready = 0;
        for (NodeProcess node : cluster.nodes()) {
            bar.update(ready, "");
            cluster.awaitReady(node, Duration.ofSeconds(90));
            ready++;
        }
        bar.result(String.format(Locale.ROOT, "ready after %.1f s", (System.nanoTime() - begin) / 1e9));
        for (NodeProcess node : cluster.nodes()) {
            printer.line(
                    "%s  process %d, gRPC %s, HTTP %s",
                    node.name(), node.pid().orElse(0L), node.grpcAddress(), node.httpAddress());
        }
    }

    /** Each of the three segments gets one of the pools, as {@link NodeJoin} needs. */
    private List<Pool> createPools() {
        printer.heading("Create two IPv4 pools and an IPv6 pool");
        List<PoolSpec.Builder> specs = List.of(
                PoolSpec.newBuilder()
                        .setId(DemoBng.POOL)
                        .setCidr("100.65.0.0/20")
                        .setDefaultTtlSeconds(BNG_LEASE_SECONDS),
                PoolSpec.newBuilder()
                        .setId(POOL_V4)
                        .setCidr("100.64.0.0/16")
                        .setGateway("100.64.0.1")
                        .addExclusions("100.64.255.0/24")
                        .addDns("100.64.0.1"),
                PoolSpec.newBuilder().setId(POOL_V6).setCidr("2001:db8::/32").setPrefixLength(56));
        List<Pool> pools = new ArrayList<>();
        try (NexusClient client = client(cluster.servers())) {
            for (PoolSpec.Builder spec : specs) {
                Pool pool = client.createPool(
                                CreatePoolRequest.newBuilder().setSpec(spec).build())
                        .join();
                printer.line(
                        "%-10s  %s, %,d allocatable as /%d, segment %d, leader %s",
                        pool.getSpec().getId(),
                        pool.getSpec().getCidr(),
                        pool.getSize(),
                        pool.getSpec().getPrefixLength(),
                        pool.getSegment(),
                        nodes.nodeName(pool.getOwner()));
                pools.add(pool);
            }
        }
        return pools;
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
        printer.heading(String.format(
                Locale.ROOT,
                "Allocate for %,d subscribers (%,d requests, %d in flight) at each pool's leader",
                subscribers.size(),
                requests.size(),
                IN_FLIGHT));
        try (NexusClient client = new NexusClient(ClientSettings.of(cluster.servers(), TIMEOUT))) {
            ProgressBar bar = printer.progressBar("allocating", requests.size());
            ConcurrentCalls.Result result = ConcurrentCalls.run(
                    requests,
                    IN_FLIGHT,
                    (request, i) -> allocateOne(client, request),
                    done -> bar.update(done, String.format(Locale.ROOT, "%,.0f/s", done / bar.seconds())));
            bar.result(String.format(Locale.ROOT, "%,.0f/s, %s", result.perSecond(), result.latency()));
            CallCounters.Totals calls = client.stats().calls();
            printer.line("%,d went directly to the leader, %,d through another node", calls.direct(), calls.fallback());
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
        printer.heading("Look up subscribers on every node, by id and by address");
        List<Ledger.Entry> sample = new ArrayList<>(ledger.entries());
        Collections.shuffle(sample, new Random(1));
        List<Ledger.Entry> subset = sample.subList(0, Math.min(LOOKUP_SAMPLE_SIZE, sample.size()));
        for (NodeProcess node : cluster.nodes()) {
            try (LedgerLookups lookups = new LedgerLookups(ledger, node)) {
                ConcurrentCalls.Result byId = lookups.bySubscriber(subset, done -> {});
                ConcurrentCalls.Result byIp = lookups.byAddress(subset);
                printer.line(
                        "%s  by id %,.0f/s (%s), by address %,.0f/s (%s)",
                        node.name(), byId.perSecond(), byId.latency(), byIp.perSecond(), byIp.latency());
            }
        }
    }

    /** Waits for the end of an election, which can follow the restart of a node. */
    private NodeProcess leaderOf(String pool) throws InterruptedException {
        try (NexusClient client = client(cluster.servers())) {
            String leader =
                    Polling.until(TIMEOUT, () -> client.getPool(pool).join().getOwner(), id -> !id.isEmpty());
            return cluster.node(nodes.nodeName(leader));
        }
    }

    private void failover() throws InterruptedException {
        NodeProcess leader = leaderOf(POOL_V4);
        printer.heading("Kill " + leader.name() + ", the leader of " + POOL_V4 + ", with SIGKILL");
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
            printer.line(
                    "lookups on %s during the failover: %,d answered, %d failed, longest gap %d ms",
                    survivors.get(i).name(), probe.answered(), probe.failed(), probe.longestGapMillis());
            if (probe.failed() > 0 || probe.answered() == 0) {
                ledger.violation(Plurals.count(probe.failed(), "lookup") + " failed on "
                        + survivors.get(i).name() + " while " + leader.name() + " was down");
            }
        }
        restart(List.of(leader));
    }

    private void allocateAfterKill(List<NodeProcess> survivors, long killedNanos) throws InterruptedException {
        try (NexusClient client =
                new NexusClient(survivors.stream().map(NodeProcess::grpcAddress).toList(), Duration.ofSeconds(20))) {
            AllocateResponse first = allocateOne(client, afterKill(0)).join();
            printer.line(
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
            printer.line(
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

    private void restart(List<NodeProcess> killed) {
        String names = killed.stream().map(NodeProcess::name).collect(Collectors.joining(" and "));
        printer.heading("Restart " + names);
        long begin = System.nanoTime();
        killed.forEach(NodeProcess::start);
        killed.forEach(node -> cluster.awaitReady(node, Duration.ofSeconds(60)));
        double ready = (System.nanoTime() - begin) / 1e9;
        boolean caughtUp = cluster.awaitConvergence(Duration.ofSeconds(60));
        printer.line(
                "ready after %.1f s, %s after %.1f s",
                ready,
                caughtUp ? "caught up in every segment (same position and digest)" : "NOT caught up",
                (System.nanoTime() - begin) / 1e9);
        if (!caughtUp) {
            ledger.violation(names + " did not catch up within a minute");
        }
    }

    private void startSessions(DemoBng bng) throws InterruptedException {
        printer.heading("Connect " + DemoBng.ID + ", a BNG that uses gRPC and synchronizes its session table");
        bng.connectAll(IntStream.rangeClosed(1, BNG_SESSIONS)
                .mapToObj(i -> "pppoe-" + i)
                .toList());
        printer.line("it started %d sessions in %s with Allocate", bng.sessions(), DemoBng.POOL);
        printer.line(
                "it uploaded its session table with SyncGateway, and Nexus agreed on %d sessions",
                bng.uploadTable().getAgreed());
        printer.line("it never renews a lease, although the pool's lease time is only %d s", BNG_LEASE_SECONDS);
    }

    private void lengthenLeaseTime() {
        try (NexusClient client = client(cluster.servers())) {
            client.updatePool(UpdatePoolRequest.newBuilder()
                            .setSpec(PoolSpec.newBuilder().setId(DemoBng.POOL).setDefaultTtlSeconds(3_600))
                            .addFields("default_ttl_seconds")
                            .build())
                    .join();
        }
        printer.line("its pool now has a lease time of 1 h, because one of seconds raises an alert too");
    }

    private void verify() throws InterruptedException {
        List<Ledger.Entry> all = ledger.entries();
        printer.heading(String.format(Locale.ROOT, "Verify all %,d allocations on every node", all.size()));
        for (NodeProcess node : nodes.all().nodes()) {
            try (LedgerLookups lookups = new LedgerLookups(ledger, node)) {
                ProgressBar bar = printer.progressBar(node.name(), all.size());
                ConcurrentCalls.Result result = lookups.bySubscriber(all, done -> bar.update(done, ""));
                bar.result(String.format(Locale.ROOT, "%,d found", result.succeeded()));
            }
        }
    }

    private void addIsp() {
        printer.heading("Add a sample ISP with RADIUS sessions, for the status page");
        isp.admitNextGuest();
        isp.create().forEach(line -> printer.line("%s", line));
        try (NexusClient client = client(cluster.servers())) {
            DemoUsageHistory.write(nodes.all(), client.listPools("").join().getPoolsList(), Instant.now());
        }
        printer.line("added %d days of invented utilization history", DemoUsageHistory.DAYS);
    }

    private static NexusClient client(List<String> servers) {
        return new NexusClient(servers, TIMEOUT);
    }
}
