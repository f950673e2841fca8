package io.nexus.cli.system.nemesis;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cli.system.lab.Lab;
import io.nexus.cli.system.lab.LabNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** What a fault has to do with: the nodes, the load that goes on, and the dice. One thread. */
record Scene(Lab lab, Workload load, String pool, Random random, Report report, List<LabNode> sparedVoters) {
    static final Duration READY = Patience.ofSeconds(120);
    private static final Duration IN_STEP = Patience.ofSeconds(30);
    private static final long OLD_MILLIS = 3_000;

    Scene(Lab lab, Workload load, String pool, Random random, Report report) {
        this(lab, load, pool, random, report, List.of());
    }

    void say(String text) {
        report.say(text);
    }

    /** Load goes on for a while: the length of a phase, not a way to wait for something. */
    void letLoadRun(long millis) {
        long until = System.nanoTime() + millis * 1_000_000;
        for (long left = millis * 1_000_000; left > 0; left = until - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }

    static boolean await(Duration limit, BooleanSupplier condition) {
        long until = System.nanoTime() + limit.toNanos();
        boolean holds = condition.getAsBoolean();
        while (!holds && System.nanoTime() - until < 0) {
            LockSupport.parkNanos(250_000_000);
            holds = condition.getAsBoolean();
        }
        return holds;
    }

    /** Waits until all copies follow their owners again: what is done next is not to be met by what still heals. */
    void awaitInStep() {
        boolean isInStep = await(
                IN_STEP,
                () -> lab.cluster().nodes().stream()
                        .filter(NodeProcess::running)
                        .allMatch(Scene::isInStep));
        if (!isInStep) {
            say("  not all copies are in step after " + IN_STEP.toSeconds() + " s");
        }
    }

    private static boolean isInStep(NodeProcess node) {
        try {
            return LocalCluster.status(node).getSegmentsList().stream()
                    .allMatch(copy -> copy.getCondition().equals("live")
                            && copy.getStalenessMs() >= 0
                            && copy.getStalenessMs() < OLD_MILLIS);
        } catch (CompletionException e) {
            return false;
        }
    }

    /** Starts it if it does not run, and waits until it is ready and a member again wherever it was one. */
    void bringBack(LabNode node) {
        if (!node.process().running()) {
            node.process().start();
        }
        awaitReplicas(node);
    }

    void awaitReplicas(LabNode node) {
        lab.cluster().awaitReady(node.process(), READY);
        if (!await(READY, () -> hasItsReplicas(node))) {
            throw new AssertionError(node.name() + " is not a live member again; see "
                    + node.process().log());
        }
    }

    /** With more nodes than members it has a replica in some segments and follows the others. */
    static boolean hasItsReplicas(LabNode node) {
        try {
            StatusResponse status = LocalCluster.status(node.process());
            return status.getSegmentsList().stream()
                    .allMatch(s -> s.getCondition().equals("live")
                            && s.getMembersList().contains(status.getNodeId())
                                    != s.getRole().equals("follower"));
        } catch (CompletionException e) {
            return false;
        }
    }

    List<LabNode> shuffled() {
        List<LabNode> nodes = new ArrayList<>(lab.nodes());
        Collections.shuffle(nodes, random);
        return nodes;
    }

    /** The owner of the measured pool; some node if nobody can say. */
    LabNode owner() {
        try (NexusClient client = client()) {
            String ownerId = client.getPool(pool).join().getOwner();
            return lab.nodes().stream()
                    .filter(node -> node.nodeId().equals(ownerId))
                    .findFirst()
                    .orElseGet(() -> lab.node(0));
        }
    }

    /** Returns a node that is a Raft follower in the measured pool's segment. */
    LabNode follower() {
        return withRole(Set.of("member")).stream()
                .findFirst()
                .orElseThrow(() -> new AssertionError("The segment of pool " + pool + " has no follower."));
    }

    /**
     * Returns a scene whose partitions keep two other voters connected. With read replicas, a partition and a stopped victim could
     * otherwise leave the measured pool without a quorum.
     */
    Scene sparingVotersBeside(LabNode victim) {
        return new Scene(
                lab,
                load,
                pool,
                random,
                report,
                withRole(Set.of("owner", "member")).stream()
                        .filter(node -> node != victim)
                        .limit(2)
                        .toList());
    }

    private List<LabNode> withRole(Set<String> roles) {
        try (NexusClient client = client()) {
            int segment = client.getPool(pool).join().getSegment();
            return shuffled().stream()
                    .filter(node -> LocalCluster.status(node.process()).getSegmentsList().stream()
                            .anyMatch(replica -> replica.getSegment() == segment && roles.contains(replica.getRole())))
                    .toList();
        }
    }

    List<LabNode> others(LabNode node) {
        return lab.nodes().stream().filter(other -> other != node).toList();
    }

    NexusClient client() {
        return lab.adminClient(lab.servers(), Duration.ofSeconds(20));
    }
}
