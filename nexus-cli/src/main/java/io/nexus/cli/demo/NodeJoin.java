package io.nexus.cli.demo;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.CreateJoinTokenRequest;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.SegmentStatus;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cluster.membership.identity.JoinInstruction;
import io.nexus.cluster.membership.identity.JoinInstructionFile;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Adds the fourth node, and checks that it leads a pool, and that it answers a lookup from a replica that the CLSet feeds. */
final class NodeJoin {
    private static final String POOL = "growth";
    private static final String SUBSCRIBER = "after-the-join";
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** The name of a read replica's role in the API. */
    private static final String READ_REPLICA = "follower";

    /** The ring gains a segment for the new node. */
    private static final int SEGMENTS = DemoCluster.NODE_COUNT;

    /** Four segments have twelve voters, and each node takes three of these places. */
    private static final int SEGMENTS_AS_VOTER = 3;

    private final DemoCluster cluster;
    private final NodeProcess joiner;
    private final Ledger ledger;
    private final StepPrinter printer;

    NodeJoin(DemoCluster cluster, Ledger ledger, StepPrinter printer) {
        this.cluster = cluster;
        this.joiner = cluster.joiner();
        this.ledger = ledger;
        this.printer = printer;
    }

    /** @param earlierPools a pool in each of the first segments, because the new node can remain a read replica of any of them */
    void run(List<Pool> earlierPools) throws InterruptedException {
        printer.heading("Add a fourth node, " + joiner.name() + ", with a join token");
        try (NexusClient initialNodes = new NexusClient(cluster.initial().servers(), CALL_TIMEOUT);
                NexusClient newNode = new NexusClient(List.of(joiner.grpcAddress()), CALL_TIMEOUT)) {
            join(initialNodes);
            if (!hasFinishedMoves(Polling.until(TIMEOUT, () -> newNode.status().join(), NodeJoin::hasFinishedMoves))) {
                ledger.violation(joiner.name() + " did not become a voter of three out of four segments");
                return;
            }
            List<Pool> pools = Stream.concat(earlierPools.stream(), Stream.of(createPool(initialNodes)))
                    .toList();
            StatusResponse status = Polling.until(
                    TIMEOUT,
                    () -> newNode.status().join(),
                    now -> leadsAny(pools, now) && fedByClset(pools, now).isPresent());
            pools.forEach(pool -> printRole(pool, status));
            Optional<Pool> replicated = fedByClset(pools, status);
            if (leadsAny(pools, status) && replicated.isPresent()) {
                allocateAndLookUp(replicated.get(), initialNodes, newNode, status.getNodeId());
            } else {
                ledger.violation(
                        joiner.name() + " did not become the leader of one pool and a read replica of another");
            }
        }
    }

    private Pool createPool(NexusClient client) {
        PoolSpec.Builder spec = PoolSpec.newBuilder().setId(POOL).setCidr("100.66.0.0/20");
        Pool pool = client.createPool(
                        CreatePoolRequest.newBuilder().setSpec(spec).build())
                .join();
        printer.line("the ring has gained segment %d, which gets the new pool %s", pool.getSegment(), POOL);
        return pool;
    }

    private static boolean leadsAny(List<Pool> pools, StatusResponse status) {
        return pools.stream().anyMatch(pool -> leads(pool, status));
    }

    private static boolean leads(Pool pool, StatusResponse status) {
        return status.getSegments(pool.getSegment()).getOwner().equals(status.getNodeId());
    }

    /** Does the same as {@code nexus token create} and {@code nexus join}. */
    private void join(NexusClient initialNodes) {
        long begin = System.nanoTime();
        String token = initialNodes
                .ask(ClusterServiceGrpc.getCreateJoinTokenMethod(), CreateJoinTokenRequest.getDefaultInstance())
                .join()
                .getToken();
        new JoinInstructionFile(joiner.dir().resolve("data"))
                .write(new JoinInstruction(cluster.initial().servers().get(0), token));
        joiner.start();
        cluster.all().awaitReady(joiner, TIMEOUT);
        printer.line(
                "ready after %.1f s: process %d, gRPC %s, HTTP %s",
                (System.nanoTime() - begin) / 1e9, joiner.pid().orElse(0L), joiner.grpcAddress(), joiner.httpAddress());
    }

    private static boolean hasFinishedMoves(StatusResponse status) {
        long asVoter = status.getSegmentsList().stream()
                .filter(segment -> segment.getSegment() != 0) // the meta group has no pools
                .filter(segment -> segment.getMembersList().contains(status.getNodeId()))
                .count();
        return status.getSegmentsCount() > SEGMENTS && asVoter >= SEGMENTS_AS_VOTER && status.getMovesCount() == 0;
    }

    private static Optional<Pool> fedByClset(List<Pool> pools, StatusResponse status) {
        return pools.stream()
                .filter(pool -> isFedByClset(status.getSegments(pool.getSegment())))
                .findFirst();
    }

    private static boolean isFedByClset(SegmentStatus segment) {
        return segment.getRole().equals(READ_REPLICA) && !segment.getUpstream().isEmpty();
    }

    private void printRole(Pool pool, StatusResponse status) {
        SegmentStatus segment = status.getSegments(pool.getSegment());
        printer.line(
                "segment %d (%s): %s is %s",
                segment.getSegment(),
                pool.getSpec().getId(),
                joiner.name(),
                segment.getRole().equals(READ_REPLICA)
                        ? "a read replica, and gets the leases from "
                                + DemoCluster.nodeName(status, segment.getUpstream()) + " through the CLSet"
                        : leads(pool, status)
                                ? "the leader, and decides the allocations"
                                : "a voter, and gets the leases through Raft");
    }

    private void allocateAndLookUp(Pool pool, NexusClient initialNodes, NexusClient newNode, String newNodeId)
            throws InterruptedException {
        Allocation allocation = initialNodes
                .allocate(AllocateRequest.newBuilder()
                        .setSubscriberId(SUBSCRIBER)
                        .setPoolId(pool.getSpec().getId())
                        .setAllocType(AllocType.ALLOC_TYPE_PERMANENT)
                        .build())
                .join()
                .getAllocation();
        Ledger.Entry entry = ledger.acknowledged(allocation);
        printer.line("a new subscriber got %s from %s", entry.address(), entry.pool());
        LookupRequest request = LookupRequest.newBuilder()
                .setSubscriberId(SUBSCRIBER)
                .setPoolId(entry.pool())
                .build();
        // A node forwards a miss to the leader, so the first answers may not come from its own replica.
        LookupResponse response = Polling.until(
                CALL_TIMEOUT,
                () -> newNode.lookupBySubscriber(request).join(),
                answer -> isFromReadReplica(answer, newNodeId));
        if (!isFromReadReplica(response, newNodeId)) {
            ledger.violation(joiner.name() + " did not answer from its read replica: " + response.getAsOfList());
        } else if (ledger.check(joiner.name(), entry, response.getAllocationsList())) {
            printer.line("%s answered the lookup of that subscriber from its own read replica", joiner.name());
        }
    }

    private static boolean isFromReadReplica(LookupResponse response, String nodeId) {
        return response.getFound()
                && response.getAnsweredBy().equals(nodeId)
                && response.getAsOfList().stream()
                        .anyMatch(
                                read -> read.getSegment() != 0 && read.getRole().equals(READ_REPLICA));
    }
}
