package io.nexus.cli.system.nemesis;

import io.nexus.api.client.ClientSecurity;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.CreateCredentialRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.CredentialServiceGrpc;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.system.lab.Lab;
import io.nexus.cli.system.lab.LabNode;
import io.nexus.cli.system.nemesis.RevocationChecker.LateWrite;
import io.nexus.cli.system.nemesis.RevocationChecker.Outage;
import io.nexus.cluster.common.ApiKeys;
import io.nexus.crdt.BaseSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A cluster under load, to which faults are done, and whose whole history is checked in the end. One thread. */
@SuppressWarnings("try")
final class Nemesis implements AutoCloseable {
    /** Allows for TCP's backoff and an election. */
    private static final Duration RESUME_AFTER_LOSS = Duration.ofSeconds(15);

    static final String POOL = "nemesis-main";
    private static final String SMALL_POOL = "nemesis-small";
    private static final String LEASE_POOL = "nemesis-leases";
    private static final Duration READY = Scene.READY;
    /** Hosts for nodes that join. */
    private static final int SPARES = 1;

    /** Longer than any fault may leave the meta group without a leader. */
    private static final Duration REVOCATION_WINDOW = Patience.ofSeconds(60);

    private static final int WORKERS = 8;
    private static final int WORKERS_OF_SMALL = 3;

    private final Path dir;
    private final Settings settings;
    private final Random random;
    private final Report report;
    private final Lab lab;
    private final Workload load;
    private final Leases leases;
    private final ProxyLoad proxyLoad;
    private final GatewayLoad gateways;
    private final LookupProbe lookups;
    private final Scene scene;
    private final String loadKey = ApiKeys.generate();
    private final Usages usages = new Usages();
    private final List<Outage> outages = new ArrayList<>();
    /** Null in a plaintext run. */
    private @Nullable RevocationLoad revocations;

    /**
     * How a run is set up.
     *
     * @param seconds about how long; only bounds what is recorded
     * @param segments of the cluster; fewer are less work for a machine that has many nodes
     * @param secure true for TLS on all ports, and a stored key with the role bng for the load
     */
    record Settings(int nodes, int segments, long seconds, long seed, Path launcher, boolean secure) {
        static final long MINUTES = Long.getLong("nexus.nemesis.minutes", 5);

        static Settings ofProperties() {
            return new Settings(
                    Integer.getInteger("nexus.nemesis.nodes", 3),
                    Integer.getInteger("nexus.nemesis.segments", 12),
                    Long.getLong("nexus.nemesis.pace", MINUTES) * 60,
                    Long.getLong("seed", BaseSeed.get()),
                    Path.of(System.getProperty("nexus.launcher")),
                    Boolean.parseBoolean(System.getProperty("nexus.nemesis.secure", "true")));
        }

        Settings withLauncher(Path other) {
            return new Settings(nodes, segments, seconds, seed, other, secure);
        }
    }

    /** Starts the cluster and the load. */
    Nemesis(Path dir, Settings settings, Report report) throws IOException {
        this.dir = dir;
        this.settings = settings;
        this.random = new Random(settings.seed);
        this.report = report;
        Path radiusClients = dir.resolve("radius.yaml");
        Map<String, String> configuration = Map.of(
                "NEXUS_RADIUS_CLIENTS_FILE",
                radiusClients.toString(),
                "NEXUS_SEGMENTS",
                "" + settings.segments,
                "NEXUS_REPLICATION",
                "3", // so that a run with five nodes has read replicas
                "NEXUS_REVOCATION_WINDOW",
                REVOCATION_WINDOW.toSeconds() + "s");
        this.lab = new Lab(
                dir,
                new Lab.Setup(
                        settings.nodes, SPARES, settings.launcher, settings.seed, configuration, settings.secure));
        report.setup(lab, settings);
        ClientSecurity security =
                settings.secure ? lab.adminSecurity().withApiKey(loadKey) : ClientSecurity.plaintext();
        this.load = new Workload(lab.servers(), security, POOL, WORKERS + WORKERS_OF_SMALL, settings.seconds);
        this.leases = new Leases(load, LEASE_POOL);
        this.lookups = new LookupProbe(security, POOL);
        this.scene = new Scene(lab, load, POOL, random, report);
        try {
            this.proxyLoad = new ProxyLoad(lab, load, radiusClients, settings.seed + 3);
            begin();
            this.gateways = startGateways(security);
            scene.letLoadRun(2000);
            usages.sample(lab);
        } catch (IOException | RuntimeException e) {
            lab.close();
            throw e;
        }
    }

    private void begin() {
        lab.cluster().start();
        lab.cluster().awaitReady(READY, text -> {});
        try (NexusClient client = scene.client()) {
            client.createPool(pool(POOL, "10.20.0.0/20")).join();
            client.createPool(pool(SMALL_POOL, "10.30.0.0/28")).join();
            client.createPool(pool(LEASE_POOL, "10.31.0.0/24")).join();
            client.createPool(pool(ProxyLoad.POOL, ProxyLoad.CIDR)).join();
            if (settings.secure) {
                client.createPool(pool(RevocationLoad.TARGET.pool(), RevocationLoad.TARGET.cidr()))
                        .join();
                storeLoadKey(client);
            }
            lookups.allocate(client);
        }
        load.absent(lab.spare().grpcAddress());
        load.start(POOL, WORKERS, 60, settings.seed);
        load.start(SMALL_POOL, WORKERS_OF_SMALL, 8, settings.seed + 1);
        leases.start();
        proxyLoad.start();
        if (settings.secure) {
            revocations = new RevocationLoad(lab, load, settings.seed + 2);
        }
    }

    private GatewayLoad startGateways(ClientSecurity security) {
        try (NexusClient admin = scene.client()) {
            return new GatewayLoad(lab, load, security, GatewayLoad.createPoolBeside(POOL, admin), settings.seed + 7);
        }
    }

    /** The key is in no node's configuration, so every node must check it against its own replica. */
    private void storeLoadKey(NexusClient admin) {
        CreateCredentialRequest request = CreateCredentialRequest.newBuilder()
                .setName("load")
                .setKind("api_key")
                .setRole("bng")
                .setKeyHash(ApiKeys.hash(loadKey))
                .build();
        admin.ask(CredentialServiceGrpc.getCreateCredentialMethod(), request).join();
        if (!lab.cluster().awaitConvergence(READY)) {
            throw new IllegalStateException("The load's key did not reach every node.");
        }
    }

    private static CreatePoolRequest pool(String id, String cidr) {
        return CreatePoolRequest.newBuilder()
                .setSpec(PoolSpec.newBuilder().setId(id).setCidr(cidr))
                .build();
    }

    Random random() {
        return random;
    }

    Lab lab() {
        return lab;
    }

    /** What can be done to this cluster on this machine; what cannot is told in the report. */
    List<Fault> possible(List<Fault> all) {
        List<Fault> possible = new ArrayList<>();
        for (Fault fault : all) {
            if (fault.possibleOn(lab.machine(), lab.size())) {
                possible.add(fault);
            } else {
                report.leftOut(fault, lab);
            }
        }
        return possible;
    }

    /**
     * Does these faults to one node at once, lets them last, and puts it right again in the reverse order; the network
     * first, because a node that is brought back needs the others.
     */
    void step(List<Fault> faults) throws Exception {
        scene.awaitInStep();
        endOutage();
        gateways.awaitProgress();
        LabNode victim = victim(faults);
        Scene injected = faults.size() > 1 && lab.size() >= 5 ? scene.sparingVotersBeside(victim) : scene;
        String name = Report.name(faults);
        ServiceProbe service = cutsLinksOnly(faults) ? new ServiceProbe(lab) : null;
        report.begin(name, victim.name());
        load.pauses().watch();
        long now = System.nanoTime();
        boolean affectsNetwork = faults.stream().anyMatch(fault -> fault.layer() == Fault.Layer.NETWORK);
        outages.add(new Outage(now, now + Long.MAX_VALUE / 2, affectsNetwork));
        for (Fault fault : faults) {
            fault.inject().on(injected, victim);
        }
        load.pauses().mark();
        Duration limit = limit(faults);
        boolean resumed = Scene.await(limit, () -> load.pauses().firstMillis() > 0);
        if (service != null) {
            service.awaitService().forEach(problem -> report.violation("during " + name + ", " + problem));
        }
        int hold = faults.stream().mapToInt(Fault::holdMillis).max().orElse(0);
        scene.letLoadRun(hold + (hold == 0 ? 0 : random.nextInt(hold)));
        if (faults.stream().allMatch(fault -> fault.layer() == Fault.Layer.NETWORK)) {
            lab.nodes().forEach(node -> lookups.check(node).ifPresent(report::violation));
        }
        List<Fault> back = new ArrayList<>(faults);
        Collections.reverse(back);
        back.sort(Comparator.comparing(fault -> fault.layer() != Fault.Layer.NETWORK));
        for (Fault fault : back) {
            fault.heal().on(scene, victim);
            if (fault.has(Fault.Trait.DEGRADES_ALL_LINKS) && !victim.process().running()) {
                // TCP's retransmissions outlast the election timeout, so the limit starts when the links are repaired.
                limit = Patience.of(RESUME_AFTER_LOSS).plusNanos(System.nanoTime() - now);
                load.pauses().mark();
                resumed = Scene.await(
                        Patience.of(RESUME_AFTER_LOSS), () -> load.pauses().firstMillis() > 0);
            }
        }
        lab.nodes().forEach(scene::bringBack);
        gateways.markHealed();
        scene.letLoadRun(1000);
        report.end(name, load.pauses().longestMillis(), resumed, limit);
        usages.sample(lab);
    }

    private static boolean cutsLinksOnly(List<Fault> faults) {
        return faults.stream()
                .allMatch(fault -> fault.layer() == Fault.Layer.NETWORK && !fault.has(Fault.Trait.DEGRADES_ALL_LINKS));
    }

    /** The last fault's outage stays open until the replicas have caught up. */
    private void endOutage() {
        if (!outages.isEmpty()) {
            Outage open = outages.remove(outages.size() - 1);
            outages.add(new Outage(open.fromNanos(), System.nanoTime(), open.affectsNetwork()));
        }
    }

    private LabNode victim(List<Fault> faults) {
        if (faults.stream().anyMatch(fault -> fault.has(Fault.Trait.HITS_FOLLOWER))) {
            return scene.follower();
        }
        boolean leader = faults.stream().anyMatch(fault -> fault.has(Fault.Trait.HITS_LEADER));
        return leader || random.nextInt(10) < 6 ? scene.owner() : lab.node(random.nextInt(lab.size()));
    }

    /** Returns what the checkers find in the calls so far. The load pauses, because a call in progress is not recorded yet. */
    List<String> violationsSoFar() {
        List<String> found = new ArrayList<>(report.violations());
        load.whileSuspended(() -> {
            found.addAll(new HistoryChecker().check(load.histories()));
            found.addAll(new AddressChecker().check(load.histories(), load.addressReads()));
            found.addAll(gateways.violations());
        });
        return found;
    }

    /** Two faults at once may each cost an election. */
    private Duration limit(List<Fault> faults) {
        return Patience.of(faults.stream().map(Fault::resume).reduce(Duration.ZERO, Duration::plus));
    }

    /** Ends the load and holds the cluster to its word; what is wrong is in the report. */
    void finish() throws InterruptedException {
        lab.healNetwork();
        lab.nodes().forEach(scene::bringBack);
        scene.letLoadRun(2000);
        gateways.finish();
        Map<String, List<Op>> histories = checkHistory();
        if (!lab.cluster().awaitConvergence(READY)) {
            report.violation("the stores are not equal in the end");
        }
        lab.nodes().forEach(node -> checkEnd(node, histories));
        if (revocations != null) {
            checkRevocations(revocations);
        }
    }

    private void checkRevocations(RevocationLoad ended) {
        Set<String> stored = new HashSet<>();
        for (LabNode node : lab.nodes()) {
            try (NexusClient admin = lab.adminClient(List.of(node.grpcAddress()), READY)) {
                stored.addAll(WriteKind.storedNames(admin, RevocationLoad.TARGET));
            }
        }
        List<LateWrite> writes = ended.lateWrites();
        report.violations(new RevocationChecker(REVOCATION_WINDOW, outages).check(writes, stored));
        ended.neverAccepted().forEach(kind -> report.violation("no valid key could write a " + kind));
        report.tally("writes with a revoked key", writes.size());
        report.tally("writes with a revoked key that took effect", (int)
                writes.stream().map(LateWrite::name).filter(stored::contains).count());
    }

    private void stopLoad() throws InterruptedException {
        gateways.stop();
        leases.close();
        load.close();
        proxyLoad.stop();
        if (revocations != null) {
            revocations.stop();
        }
    }

    /** Ends the load, and checks what was recorded. */
    Map<String, List<Op>> checkHistory() throws InterruptedException {
        stopLoad();
        Map<String, List<Op>> histories = load.histories();
        report.violations(new HistoryChecker().check(histories));
        report.violations(new AddressChecker().check(histories, load.addressReads()));
        report.violations(leases.violations());
        proxyLoad.check(report);
        gateways.check(report);
        report.violations(usages.violations());
        report.counts(
                load.operations(),
                HistoryChecker.counts(histories),
                load.addressReads().size(),
                leases.renewals());
        report.usage(usages.toString());
        return histories;
    }

    private void checkEnd(LabNode node, Map<String, List<Op>> histories) {
        try (NexusClient client = load.client(List.of(node.grpcAddress()), Duration.ofSeconds(10))) {
            histories.forEach((subscriber, ops) -> {
                LookupResponse answer = client.lookupBySubscriber(LookupRequest.newBuilder()
                                .setSubscriberId(subscriber)
                                .build())
                        .join();
                Optional<String> address =
                        answer.getAllocationsList().stream().findFirst().map(Workload::address);
                Set<String> possible = HistoryChecker.possibleEnd(ops);
                if (!HistoryChecker.allows(possible, address.orElse(null))) {
                    report.violation(String.format(
                            Locale.ROOT,
                            "in the end %s says %s holds %s, possible: %s",
                            node.name(),
                            subscriber,
                            address,
                            possible));
                }
            });
        }
    }

    /** Ends everything, whatever the state. Of a run that found something the history is kept beside the logs. */
    @Override
    public void close() throws InterruptedException, IOException {
        try {
            stopLoad();
            if (!report.violations().isEmpty()) {
                keepHistory();
            }
        } finally {
            lab.close();
        }
    }

    private void keepHistory() throws IOException {
        List<String> lines = new ArrayList<>();
        load.histories().values().forEach(ops -> ops.forEach(op -> lines.add(op.toString())));
        proxyLoad.histories().values().forEach(ops -> ops.forEach(op -> lines.add(op.toString())));
        gateways.sessions().forEach(session -> lines.add(session.toString()));
        load.addressReads().forEach(read -> lines.add(read.toString()));
        if (revocations != null) {
            revocations.lateWrites().forEach(write -> lines.add(write.toString()));
            outages.forEach(outage -> lines.add(outage.toString()));
        }
        Files.write(dir.resolve("history.txt"), lines);
    }
}
