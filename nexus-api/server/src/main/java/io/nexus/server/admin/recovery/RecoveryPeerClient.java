package io.nexus.server.admin.recovery;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.nexus.api.v1.AgreeMetaReply;
import io.nexus.api.v1.AgreeMetaRequest;
import io.nexus.api.v1.DescribeLogsRequest;
import io.nexus.api.v1.FoundPage;
import io.nexus.api.v1.InspectReply;
import io.nexus.api.v1.InspectRequest;
import io.nexus.api.v1.InspectedCopy;
import io.nexus.api.v1.ReadLogRequest;
import io.nexus.api.v1.RecoveryPeerServiceGrpc;
import io.nexus.api.v1.TellFoundRequest;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.raft.LogEntry;
import io.nexus.cluster.replication.sink.ReplicaRowCursor;
import io.nexus.crdt.Branches;
import io.nexus.crdt.PositionCodec;
import io.nexus.server.admin.recovery.replay.LogReader;
import io.nexus.server.admin.recovery.replay.LogSummary;
import io.nexus.server.admin.recovery.replay.NodeLogs;
import io.nexus.statemachine.codec.IncarnationCodec;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.NodeEntry;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.rows.BranchesRow;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The recovery coordinator's client for all nodes of the cluster, including the local one. It inspects their replicas,
 * reads their rows and logs, and distributes orphans and the meta group's recovery decision. Single-threaded; blocks.
 */
final class RecoveryPeerClient implements OrphanCollector.Nodes, TailReplay.Survivors {
    private static final long REQUEST_TIMEOUT_SECONDS = 5;
    /** Long, because a node reads its whole log to summarize it. */
    private static final long LOG_TIMEOUT_SECONDS = 120;
    /** Fits all pools of a full catalogue, which is by far the largest response. */
    private static final int MAX_RESPONSE_BYTES = 64 << 20;

    private final RecoveryContext context;
    private final LocalReplicaInspector localInspector;
    private final NodeLogs localLogs;

    RecoveryPeerClient(RecoveryContext context) {
        this.context = context;
        this.localInspector = new LocalReplicaInspector(context);
        this.localLogs = new NodeLogs(context.raftDirectory(), context.files());
    }

    List<NodeEntry> nodes() {
        return context.topology().current().nodes();
    }

    /** Returns the reply of each reachable node, by node id. */
    Map<String, InspectReply> inspect(List<Integer> segments, boolean pools) {
        InspectRequest request = InspectRequest.newBuilder()
                .setClusterId(context.topology().current().clusterId())
                .addAllSegments(segments)
                .setPools(pools)
                .build();
        Map<String, InspectReply> replies = new ConcurrentHashMap<>();
        // Query in parallel, because a request to a powered-off machine fails only by timing out.
        nodes().parallelStream().forEach(node -> {
            InspectReply reply = node.nodeId().equals(context.selfId())
                    ? localInspector.inspect(request)
                    : inspectPeer(node, request);
            if (reply != null) {
                replies.put(node.nodeId(), reply);
            }
        });
        return replies;
    }

    private @Nullable InspectReply inspectPeer(NodeEntry node, InspectRequest request) {
        RecoveryPeerServiceGrpc.RecoveryPeerServiceBlockingStub stub = stub(node.nodeId());
        try {
            return stub == null ? null : stub.inspect(request);
        } catch (StatusRuntimeException e) {
            return null; // A node that does not respond counts as lost.
        }
    }

    /** Asks a node to accept a new incarnation of the meta group. Returns null if it does, and otherwise the reason. */
    @Nullable
    String proposeMetaIncarnation(String nodeId, Incarnation next) {
        if (nodeId.equals(context.selfId())) {
            return context.files().acceptMetaIncarnation(next);
        }
        RecoveryPeerServiceGrpc.RecoveryPeerServiceBlockingStub stub = stub(nodeId);
        if (stub == null) {
            return "it is not a member of the cluster";
        }
        try {
            AgreeMetaReply reply = stub.agreeMeta(AgreeMetaRequest.newBuilder()
                    .setClusterId(context.topology().current().clusterId())
                    .setIncarnation(ByteString.copyFrom(IncarnationCodec.encode(next)))
                    .build());
            return reply.getRefusal().isEmpty() ? null : reply.getRefusal();
        } catch (StatusRuntimeException e) {
            return e.getStatus().toString();
        }
    }

    /** Copies a page of orphans to every other reachable node, so that any of them can resume the recovery. */
    void replicateOrphans(FoundPage page) {
        FoundPage request = page.toBuilder()
                .setClusterId(context.topology().current().clusterId())
                .build();
        peerStubs().forEach(node -> {
            try {
                var unused = node.keepFound(request);
            } catch (StatusRuntimeException e) {
                return; // Best effort: a resumed recovery asks every node for the page.
            }
        });
    }

    @Override
    public ReplicaRowCursor open(ReplicaReport replica, int segment) throws IOException {
        return ReplicaRowCursor.open(
                replica.nodeId(), segment, context.topology().current().clusterId(), context.peers(), context.store());
    }

    /**
     * Adds the log summaries to the reports. Fails if a reachable node does not deliver them, because its log would be
     * ignored.
     */
    List<ReplicaReport> withLogs(int segment, List<ReplicaReport> replicas) {
        List<ReplicaReport> described = new ArrayList<>();
        for (ReplicaReport replica : replicas) {
            try {
                described.add(
                        replica.reachable()
                                ? replica.withLogs(
                                        logs(replica, segment),
                                        context.genesis().apply(segment))
                                : replica);
            } catch (IOException | StatusRuntimeException e) {
                throw Problem.of(
                                Reason.OWNER_UNREACHABLE,
                                "Cannot read the log of segment %d on %s: %s. Repeat the command, or stop that node to"
                                        + " recover without it.",
                                segment,
                                replica.name(),
                                String.valueOf(e.getMessage()))
                        .exception();
            }
        }
        return described;
    }

    private List<LogSummary> logs(ReplicaReport replica, int segment) throws IOException {
        if (replica.nodeId().equals(context.selfId())) {
            return localLogs.summaries(segment);
        }
        return logStub(replica)
                .describeLogs(DescribeLogsRequest.newBuilder()
                        .setClusterId(context.topology().current().clusterId())
                        .setSegment(segment)
                        .build())
                .getLogsList()
                .stream()
                .map(LogSummary::of)
                .toList();
    }

    @Override
    public LogReader log(ReplicaReport replica, int segment, int incarnation) {
        if (replica.nodeId().equals(context.selfId())) {
            return localLogs.reader(segment, incarnation);
        }
        ReadLogRequest.Builder request = ReadLogRequest.newBuilder()
                .setClusterId(context.topology().current().clusterId())
                .setSegment(segment)
                .setIncarnation(incarnation);
        return from -> {
            try {
                return logStub(replica).readLog(request.setFromIndex(from).build()).getEntriesList().stream()
                        .map(entry -> new LogEntry(entry.getTerm(), entry.getIndex(), entry.getBatch()))
                        .toList();
            } catch (StatusRuntimeException e) {
                throw new IOException("cannot read the log of " + replica.name() + ": " + e.getMessage(), e);
            }
        };
    }

    private RecoveryPeerServiceGrpc.RecoveryPeerServiceBlockingStub logStub(ReplicaReport replica) throws IOException {
        Channel channel = context.peers().bulk(replica.nodeId());
        if (channel == null) {
            throw new IOException(replica.name() + " left the cluster");
        }
        return RecoveryPeerServiceGrpc.newBlockingStub(channel)
                .withMaxInboundMessageSize(MAX_RESPONSE_BYTES)
                .withDeadlineAfter(LOG_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public boolean fetch(PendingOrphanStore.RecoveryId recovery) {
        return peerStubs().anyMatch(node -> fetch(node, recovery));
    }

    private boolean fetch(
            RecoveryPeerServiceGrpc.RecoveryPeerServiceBlockingStub node, PendingOrphanStore.RecoveryId recovery) {
        int pages = 1;
        for (int number = 1; number <= pages; number++) {
            FoundPage page;
            try {
                page = node.withDeadlineAfter(REQUEST_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .tellFound(TellFoundRequest.newBuilder()
                                .setClusterId(context.topology().current().clusterId())
                                .setSegment(recovery.segment())
                                .setIncarnation(recovery.incarnation())
                                .setNonce(recovery.nonce())
                                .setPage(number)
                                .build());
            } catch (StatusRuntimeException e) {
                return false;
            }
            if (page.getPages() == 0) {
                return false;
            }
            PendingOrphanStore.save(context.files(), page);
            pages = page.getPages();
        }
        return true;
    }

    private Stream<RecoveryPeerServiceGrpc.RecoveryPeerServiceBlockingStub> peerStubs() {
        return nodes().stream()
                .filter(node -> !node.nodeId().equals(context.selfId()))
                .map(node -> stub(node.nodeId()))
                .filter(Objects::nonNull)
                .map(Objects::requireNonNull);
    }

    private RecoveryPeerServiceGrpc.@Nullable RecoveryPeerServiceBlockingStub stub(String nodeId) {
        Channel channel = context.peers().live(nodeId);
        return channel == null
                ? null
                : RecoveryPeerServiceGrpc.newBlockingStub(channel)
                        .withMaxInboundMessageSize(MAX_RESPONSE_BYTES)
                        .withDeadlineAfter(REQUEST_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /** Returns one report for each node of the cluster, reachable or not. */
    List<ReplicaReport> replicaReports(int segment, Map<String, InspectReply> replies) {
        List<ReplicaReport> replicas = new ArrayList<>();
        for (NodeEntry node : nodes()) {
            InspectReply reply = replies.get(node.nodeId());
            InspectedCopy replica = reply == null
                    ? null
                    : reply.getCopiesList().stream()
                            .filter(each -> each.getSegment() == segment)
                            .findFirst()
                            .orElse(null);
            replicas.add(
                    replica == null ? ReplicaReport.unreachable(node.nodeId(), node.name()) : toReport(node, replica));
        }
        return replicas;
    }

    private static ReplicaReport toReport(NodeEntry node, InspectedCopy replica) {
        return new ReplicaReport(
                node.nodeId(),
                node.name(),
                true,
                replica.getPosition().isEmpty()
                        ? null
                        : PositionCodec.decode(replica.getPosition().toByteArray()),
                replica.getIntact(),
                replica.getBranches().isEmpty()
                        ? Branches.NONE
                        : BranchesRow.decode(replica.getBranches().toByteArray()),
                replica.getHosted(),
                replica.getReady(),
                replica.getLogEnd(),
                replica.getHeard(),
                replica.getUnsettled(),
                replica.getFindingsList().stream()
                        .map(saved -> new PendingOrphanStore.RecoveryId(
                                replica.getSegment(), saved.getIncarnation(), saved.getNonce()))
                        .toList(),
                null);
    }

    /**
     * Returns the segment's highest known incarnation number. For the meta group, this includes numbers that a
     * reachable node has accepted.
     */
    int highestIncarnation(int segment, Map<String, InspectReply> replies) {
        int accepted = segment == 0
                ? replies.values().stream()
                        .mapToInt(InspectReply::getAgreedMeta)
                        .max()
                        .orElse(0)
                : 0;
        return Math.max(accepted, context.incarnations().number(segment));
    }
}
