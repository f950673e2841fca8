package io.nexus.cli.system.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.Consistency;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.GetPoolRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.system.lab.LabNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;

/**
 * One run of a {@link MinorityFaults minority fault}: crashes all nodes under load, restarts one of them, and checks what
 * that survivor serves without a quorum. Every single-replica pool of the cluster is probed too, so the survivor is the
 * sole voter of one and a read replica of the others. One thread.
 */
final class MinorityRestart {
    private static final String POOL = "nemesis-counter";
    private static final Counter.Allocations REPLICATED = new Counter.Allocations(POOL);
    private static final Counter RECORD = new Counter.SubscriberRecord("nemesis-counter");
    private static final Duration REFUSED_CALL = Patience.of(Duration.ofMillis(500));
    private static final Duration CALL = Patience.ofSeconds(15);

    enum Crash {
        KILL(Duration.ZERO),
        POWER_CUT(Duration.ofSeconds(1));

        /** The node may forget what it served within this time before the crash. */
        private final Duration tolerance;

        Crash(Duration tolerance) {
            this.tolerance = tolerance;
        }
    }

    private final Scene scene;
    private final LabNode survivor;
    private final List<LabNode> others;
    private final Crash crash;
    private final List<Pool> pools;
    private final List<Counter> counters = new ArrayList<>(List.of(REPLICATED, new Counter.PoolSetting(POOL), RECORD));

    MinorityRestart(Scene scene, LabNode survivor, Crash crash) {
        this.scene = scene;
        this.survivor = survivor;
        this.others =
                scene.shuffled().stream().filter(node -> !node.equals(survivor)).toList();
        this.crash = crash;
        try (NexusClient client = scene.client()) {
            if (client.listPools("").join().getPoolsList().stream().noneMatch(pool -> id(pool).equals(POOL))) {
                PoolSpec.Builder spec = PoolSpec.newBuilder().setId(POOL).setCidr("10.32.0.0/22");
                client.createPool(CreatePoolRequest.newBuilder().setSpec(spec).build())
                        .join();
                RECORD.write(client, 0);
            }
            this.pools = client.listPools("").join().getPoolsList();
        }
        pools.stream()
                .filter(MinorityRestart::isSingleReplica)
                .forEach(pool -> counters.add(new Counter.Allocations(id(pool))));
    }

    /** The other nodes return with their disks. */
    void withOthersReturning() throws InterruptedException {
        List<Observation> alone = crashAndRestartSurvivor(List.of());
        others.forEach(node -> node.process().start());
        scene.lab().nodes().forEach(scene::bringBack);
        checkStillServed(alone);
    }

    /**
     * The other nodes lose their disks. One of them crashes early, so that every later quorum includes the survivor: all
     * acknowledged writes are then in its Raft log, and the checkers of the whole history tolerate no loss.
     */
    void withRecovery() throws InterruptedException {
        List<Observation> alone = crashAndRestartSurvivor(others.subList(1, others.size()));
        scene.load().recoveryBegins();
        survivor.operator()
                .succeed("segment", "recover", "--execute", "--accept-data-loss", "-s", survivor.grpcAddress());
        // The pool of the RADIUS proxy would otherwise refuse logins for the rest of the run.
        survivor.operator()
                .succeed(
                        "pool",
                        "resume",
                        "--all",
                        "--complete",
                        "--accept-risk",
                        "--timeout",
                        "30",
                        "-s",
                        survivor.grpcAddress());
        scene.load().recoveryEnds();
        scene.say("  " + survivor.name() + " has recovered the segments");
        checkStillServed(alone);
        others.forEach(scene.lab()::letGo);
        for (LabNode node : others) {
            node.wipeDisk();
            scene.lab().takeIn(node);
            node.process().start();
            scene.lab().cluster().awaitReady(node.process(), Scene.READY);
        }
        assertThat(Scene.await(Scene.READY, this::isFullyReplicated))
                .as("the recovered segments have all their voters again")
                .isTrue();
    }

    /** Returns the survivor's answers after its restart. */
    private List<Observation> crashAndRestartSurvivor(List<LabNode> early) throws InterruptedException {
        RestartProbe probe = new RestartProbe(scene, counters, others.get(0), survivor);
        long crashNanos;
        try {
            assertThat(Scene.await(Scene.READY, probe::sawProgress))
                    .as("%s serves new versions of %s", survivor.name(), counters)
                    .isTrue();
            if (!early.isEmpty()) {
                crash(early);
                awaitSurvivorCaughtUp();
            }
            scene.letLoadRun(crash.tolerance.toMillis() + scene.random().nextInt(500));
            List<LabNode> running = new ArrayList<>(List.of(survivor));
            others.stream().filter(node -> !early.contains(node)).forEach(running::add);
            crashNanos = System.nanoTime();
            crash(running);
        } finally {
            probe.stop();
        }
        long allDownNanos = System.nanoTime();
        survivor.process().start();
        try (NexusClient client = clientOfSurvivor(CALL);
                NexusClient impatient = clientOfSurvivor(REFUSED_CALL)) {
            assertThat(Scene.await(Scene.READY, () -> hasStarted(impatient)))
                    .as(
                            "%s starts alone; see %s",
                            survivor.name(), survivor.process().log())
                    .isTrue();
            List<Observation> alone = RestartProbe.observe(counters, client);
            assertThat(RestartChecker.check(probe.observations(), crashNanos, crash.tolerance, alone))
                    .as("answers of %s after its restart", survivor.name())
                    .isEmpty();
            checkHolderIsServedAsStale(client, allDownNanos);
            checkReleasedIsNotServed(impatient, probe.versions(REPLICATED).get(0));
            allocateInOwnPools(client);
            scene.say("  " + survivor.name() + " serves alone what it served before");
            return alone;
        }
    }

    /** All disks go before any process, so that no node outlives the others for long. */
    private void crash(List<LabNode> nodes) {
        if (crash == Crash.POWER_CUT) {
            nodes.forEach(LabNode::cutDisk);
        }
        nodes.forEach(node -> node.process().kill());
        if (crash == Crash.POWER_CUT) {
            nodes.forEach(LabNode::mountDiskAgain);
        }
    }

    /** A linearizable read returns once the survivor has applied every write that was acknowledged before it. */
    private void awaitSurvivorCaughtUp() {
        try (NexusClient client = clientOfSurvivor(CALL)) {
            pools.stream()
                    .filter(pool -> !isSingleReplica(pool))
                    .forEach(pool -> client.getPool(GetPoolRequest.newBuilder()
                                    .setId(id(pool))
                                    .setConsistency(Consistency.newBuilder().setOwner(true))
                                    .build())
                            .join());
        }
    }

    private static boolean hasStarted(NexusClient node) {
        try {
            lookup(node, 0);
            return true;
        } catch (CompletionException e) {
            return e.getCause() instanceof NexusClientException refusal
                    && (refusal.reason().equals("OWNER_UNREACHABLE")
                            || refusal.reason().equals("STALE_READ"));
        }
    }

    private static void checkHolderIsServedAsStale(NexusClient node, long allDownNanos) {
        long downMillis = Duration.ofNanos(System.nanoTime() - allDownNanos).toMillis();
        LookupResponse answer = lookup(node, REPLICATED.read(node));
        assertThat(answer.getFound()).as("the newest holder is found").isTrue();
        assertThat(answer.getStalenessMs())
                .as("the stated age, %d ms after the last leader crashed", downMillis)
                .matches(age -> age == -1 || age >= downMillis);
    }

    /** Without the leader's confirmation, the node may say neither the old address nor "not found". */
    private static void checkReleasedIsNotServed(NexusClient node, long version) {
        assertThatThrownBy(() -> lookup(node, version))
                .as("lookup of a released subscriber")
                .hasCauseInstanceOf(NexusClientException.class);
    }

    private void allocateInOwnPools(NexusClient node) {
        for (Pool pool : pools) {
            if (isSingleReplica(pool) && pool.getNode().equals(survivor.name())) {
                // After a power cut the read may be behind the Raft log, so the version is not consecutive.
                Counter own = new Counter.Allocations(id(pool));
                long next = own.read(node) + 1_000;
                own.write(node, next);
                assertThat(own.read(node)).as(own.subject()).isEqualTo(next);
            }
        }
    }

    /** An uncommitted entry that the survivor had served would be gone by now. */
    private void checkStillServed(List<Observation> alone) {
        try (NexusClient client = clientOfSurvivor(CALL)) {
            List<Observation> now = RestartProbe.observe(counters, client);
            assertThat(RestartChecker.check(alone, System.nanoTime(), Duration.ZERO, now))
                    .as("answers of %s once it has a quorum again", survivor.name())
                    .isEmpty();
        }
    }

    private boolean isFullyReplicated() {
        List<Integer> single = pools.stream()
                .filter(MinorityRestart::isSingleReplica)
                .map(Pool::getSegment)
                .toList();
        try {
            StatusResponse status = LocalCluster.status(survivor.process());
            return status.getMovesCount() == 0
                    && status.getNodesCount() == scene.lab().size()
                    && status.getSegmentsList().stream()
                            .allMatch(segment -> single.contains(segment.getSegment())
                                    || segment.getMembersCount() == scene.lab().size());
        } catch (CompletionException e) {
            return false;
        }
    }

    private static LookupResponse lookup(NexusClient node, long version) {
        return node.lookupBySubscriber(LookupRequest.newBuilder()
                        .setSubscriberId(Counter.Allocations.subscriber(version))
                        .setPoolId(POOL)
                        .build())
                .join();
    }

    private NexusClient clientOfSurvivor(Duration timeout) {
        return scene.load().client(List.of(survivor.grpcAddress()), timeout);
    }

    private static boolean isSingleReplica(Pool pool) {
        return pool.getSpec().getReplicas() == 1;
    }

    private static String id(Pool pool) {
        return pool.getSpec().getId();
    }
}
