package io.nexus.server.admin.verify;

import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nexus.api.v1.AuditRequest;
import io.nexus.api.v1.AuditResponse;
import io.nexus.api.v1.AuditServiceGrpc;
import io.nexus.api.v1.DigestsRequest;
import io.nexus.api.v1.DigestsResponse;
import io.nexus.api.v1.SegmentAudit;
import io.nexus.api.v1.VerifyReport;
import io.nexus.api.v1.VerifyResponse;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.peer.Peers;
import io.nexus.cluster.replication.ReadRateLimiter;
import io.nexus.cluster.replication.source.FeedHub;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.storage.NodeStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Runs audits on request, on this node or on all nodes in parallel. The methods block. They run in the gRPC context of
 * the request, so a client that cancels its call also cancels the audit.
 */
public final class ClusterAudit {
    /** Faster than the background scrub because a client is waiting, but slow enough to protect other requests. */
    private static final long BYTES_PER_SECOND = 64L << 20;

    private static final long DIGESTS_TIMEOUT_SECONDS = 5;
    private static final long AUDIT_TIMEOUT_MINUTES = 60;

    private final Dependencies dependencies;
    private final LocalDigests digests;

    /** The collaborators of a cluster audit. */
    public record Dependencies(Auditor auditor, NodeStore store, FeedHub hub, ClusterView cluster, Peers peers) {}

    public ClusterAudit(Dependencies dependencies) {
        this.dependencies = dependencies;
        this.digests = new LocalDigests(
                dependencies.cluster.selfId(),
                this::groupCount,
                segment -> dependencies.store.segment(segment).position(),
                dependencies.hub::digestAt);
    }

    private int groupCount() {
        return dependencies.cluster.plan().groupCount();
    }

    DigestsResponse digests(DigestsRequest request) {
        return digests.respond(request);
    }

    /**
     * Returns the requested segments in order, or all segments if none is requested.
     *
     * @throws IllegalArgumentException if a requested segment does not exist
     */
    List<Integer> segments(Collection<Integer> requested) {
        for (int segment : requested) {
            if (segment < 0 || segment >= groupCount()) {
                throw new IllegalArgumentException("Segment " + Integer.toUnsignedString(segment)
                        + " does not exist. Use a number from 0 to " + (groupCount() - 1) + ".");
            }
        }
        return requested.isEmpty()
                ? IntStream.range(0, groupCount()).boxed().toList()
                : requested.stream().distinct().sorted().toList();
    }

    /** Audits this node's replicas one after another. */
    void auditLocalReplicas(Collection<Integer> segments, Consumer<SegmentAudit> consumer) {
        Context caller = Context.current();
        ReadRateLimiter rateLimiter = new ReadRateLimiter(BYTES_PER_SECOND);
        IntConsumer throttle = bytes -> {
            rateLimiter.accept(bytes);
            if (caller.isCancelled()) {
                throw new CancellationException("The client cancelled the audit");
            }
        };
        for (int segment : segments) {
            Audit audit = dependencies.auditor.audit(segment, throttle);
            if (audit != null) {
                consumer.accept(AuditMapper.toMessage(dependencies.cluster.selfId(), segment, audit));
            }
        }
    }

    /**
     * Audits all nodes, then compares their replicas.
     *
     * @param executor runs the audits of the nodes in parallel
     * @param out receives progress and the final report, on several threads but never concurrently
     */
    void verify(Collection<Integer> segments, Executor executor, Consumer<VerifyResponse> out) {
        long startNanos = System.nanoTime();
        List<NodeEntry> nodes = dependencies.cluster.plan().nodes();
        VerifyRun run = new VerifyRun(nodes, segments, out);
        List<CompletableFuture<Void>> audits = new ArrayList<>();
        Context caller = Context.current();
        for (NodeEntry node : nodes) {
            audits.add(CompletableFuture.runAsync(caller.wrap(() -> auditNode(node, segments, run)), executor));
        }
        CompletableFuture.allOf(audits.toArray(CompletableFuture[]::new)).join();
        compareReplicas(run, segments);
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        VerifyReport report = run.report(millis);
        out.accept(VerifyResponse.newBuilder().setReport(report).build());
    }

    private void auditNode(NodeEntry node, Collection<Integer> segments, VerifyRun run) {
        if (node.nodeId().equals(dependencies.cluster.selfId())) {
            auditLocalReplicas(segments, run::audited);
            run.finished(node);
            return;
        }
        Channel channel = dependencies.peers.bulk(node.nodeId());
        if (channel == null) {
            run.notReached(node, "it is no longer a member of the cluster");
            return;
        }
        AuditRequest request =
                AuditRequest.newBuilder().addAllSegments(segments).build();
        try {
            var responses = AuditServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(AUDIT_TIMEOUT_MINUTES, TimeUnit.MINUTES)
                    .audit(request);
            while (responses.hasNext()) {
                AuditResponse response = responses.next();
                run.audited(response.getAudit());
            }
            run.finished(node);
        } catch (StatusRuntimeException e) {
            run.notReached(node, describe(e));
        }
    }

    private void compareReplicas(VerifyRun run, Collection<Integer> segments) {
        Map<String, Function<DigestsRequest, DigestsResponse>> reached = new TreeMap<>();
        for (NodeEntry node : run.reached()) {
            Channel channel = dependencies.peers.live(node.nodeId());
            if (node.nodeId().equals(dependencies.cluster.selfId())) {
                reached.put(node.nodeId(), this::digests);
            } else if (channel != null) {
                reached.put(node.nodeId(), request -> requestDigests(node, channel, request, run));
            }
        }
        ReplicaComparisons comparisons = new ReplicaComparisons(reached, segments);
        comparisons.run();
        run.compared(comparisons);
    }

    private static DigestsResponse requestDigests(
            NodeEntry node, Channel channel, DigestsRequest request, VerifyRun run) {
        try {
            return AuditServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(DIGESTS_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .digests(request);
        } catch (StatusRuntimeException e) {
            run.notReached(node, describe(e));
            return DigestsResponse.getDefaultInstance();
        }
    }

    private static String describe(StatusRuntimeException failure) {
        Status status = failure.getStatus();
        String description = status.getDescription();
        String detail = description == null ? status.getCode().name() : description;
        return status.getCode() == Status.Code.UNAVAILABLE ? "it is unreachable: " + detail : detail;
    }
}
