package io.nexus.cli.demo;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ClusterServiceGrpc;
import io.nexus.api.v1.CreateJoinTokenRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.SegmentStatus;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cli.local.NodeProcess;
import io.nexus.cluster.membership.identity.JoinInstruction;
import io.nexus.cluster.membership.identity.JoinInstructionFile;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Adds the fourth node, and checks that it answers a lookup from a replica that the CLSet feeds. */
final class NodeJoin {
    private static final String SUBSCRIBER = "after-the-join";
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** The name of a read replica's role in the API. */
    private static final String READ_REPLICA = "follower";

    /** Three segments have nine voters, and the new node takes two of these places. */
    private static final int SEGMENTS_AS_VOTER = 2;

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

    /** @param pools a pool in each segment, because the new node can remain a read replica of any of them */
    void run(List<Pool> pools) throws InterruptedException {
        printer.heading("Add a fourth node, " + joiner.name() + ", with a join token");
        try (NexusClient initialNodes = new NexusClient(cluster.initial().servers(), CALL_TIMEOUT);
                NexusClient newNode = new NexusClient(List.of(joiner.grpcAddress()), CALL_TIMEOUT)) {
            join(initialNodes);
            StatusResponse status = Polling.until(
                    TIMEOUT,
                    () -> newNode.status().join(),
                    now -> hasFinishedMoves(now) && fedByClset(pools, now).isPresent());
            pools.forEach(pool -> printRole(pool, status));
            Optional<Pool> replicated = fedByClset(pools, status);
            if (hasFinishedMoves(status) && replicated.isPresent()) {
                allocateAndLookUp(replicated.get(), initialNodes, newNode, status.getNodeId());
            } else {
                ledger.violation(joiner.name() + " did not become a voter of two segments and a read replica of one");
            }
        }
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
        return asVoter >= SEGMENTS_AS_VOTER && status.getMovesCount() == 0;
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
                "segment %d (%s): %s is a %s",
                segment.getSegment(),
                pool.getSpec().getId(),
                joiner.name(),
                segment.getRole().equals(READ_REPLICA)
                        ? "read replica, and gets the leases from "
                                + DemoCluster.nodeName(status, segment.getUpstream()) + " through the CLSet"
                        : "voter, and gets the leases through Raft");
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
