package io.nexus.api.admin.recovery;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nexus.api.admin.recovery.replay.LogReader;
import io.nexus.api.admin.recovery.replay.LogSummary;
import io.nexus.api.admin.recovery.replay.NodeLogs;
import io.nexus.api.error.Problem;
import io.nexus.api.raft.LogEntry;
import io.nexus.api.replication.sink.ReplicaRowCursor;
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
import io.nexus.crdt.Branches;
import io.nexus.crdt.PositionCodec;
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
final class Survey implements Orphans.Nodes, TailReplay.Survivors {
    private static final long ANSWER_SECONDS = 5;
    /** Long, because a node reads its whole log to summarize it. */
    private static final long LOG_SECONDS = 120;
    /** Fits all pools of a full catalogue, which is by far the largest response. */
    private static final int ANSWER_BYTES_MAX = 64 << 20;

    private final RecoveryContext ports;
    private final LocalReplicaInspector own;
    private final NodeLogs ownLogs;

    Survey(RecoveryContext ports) {
        this.ports = ports;
        this.own = new LocalReplicaInspector(ports);
        this.ownLogs = new NodeLogs(ports.raftDirectory(), ports.files());
    }

    List<NodeEntry> roster() {
        return ports.layout().current().nodes();
    }

    /** Returns the reply of each reachable node, by node id. */
    Map<String, InspectReply> inspect(List<Integer> segments, boolean pools) {
        InspectRequest request = InspectRequest.newBuilder()
                .setClusterId(ports.layout().current().clusterId())
                .addAllSegments(segments)
                .setPools(pools)
                .build();
        Map<String, InspectReply> replies = new ConcurrentHashMap<>();
        // Query in parallel, because a request to a powered-off machine fails only by timing out.
        roster().parallelStream().forEach(node -> {
            InspectReply reply = node.nodeId().equals(ports.selfId()) ? own.look(request) : ask(node, request);
            if (reply != null) {
                replies.put(node.nodeId(), reply);
            }
        });
        return replies;
    }

    private @Nullable InspectReply ask(NodeEntry node, InspectRequest request) {
        RecoveryPeerServiceGrpc.RecoveryPeerServiceBlockingStub stub = stub(node.nodeId());
        try {
            return stub == null ? null : stub.inspect(request);
        } catch (StatusRuntimeException e) {
            return null; // A node that does not respond counts as lost.
        }
    }

    /** Asks a node to accept a new incarnation of the meta group. Returns null if it does, and otherwise the reason. */
    @Nullable
    String agree(String nodeId, Incarnation next) {
        if (nodeId.equals(ports.selfId())) {
            return ports.files().agree(next);
        }
        RecoveryPeerServiceGrpc.RecoveryPeerServiceBlockingStub stub = stub(nodeId);
        if (stub == null) {
            return "it is not a member of the cluster";
        }
        try {
            AgreeMetaReply reply = stub.agreeMeta(AgreeMetaRequest.newBuilder()
                    .setClusterId(ports.layout().current().clusterId())
                    .setIncarnation(ByteString.copyFrom(IncarnationCodec.encode(next)))
                    .build());
            return reply.getRefusal().isEmpty() ? null : reply.getRefusal();
        } catch (StatusRuntimeException e) {
            return e.getStatus().toString();
        }
    }

    /** Copies a page of orphans to every other reachable node, so that any of them can resume the recovery. */
    void share(FoundPage page) {
        FoundPage named = page.toBuilder()
                .setClusterId(ports.layout().current().clusterId())
                .build();
        others().forEach(node -> {
            try {
                var unused = node.keepFound(named);
            } catch (StatusRuntimeException e) {
                return; // Best effort: a resumed recovery asks every node for the page.
            }
        });
    }

    @Override
    public ReplicaRowCursor open(ReplicaReport copy, int segment) throws IOException {
        return ReplicaRowCursor.open(
                copy.nodeId(), segment, ports.layout().current().clusterId(), ports.peers(), ports.store());
    }

    /**
     * Adds the log summaries to the reports. Fails if a reachable node does not deliver them, because its log would be
     * ignored.
     */
    List<ReplicaReport> withLogs(int segment, List<ReplicaReport> copies) {
        List<ReplicaReport> described = new ArrayList<>();
        for (ReplicaReport copy : copies) {
            try {
                List<LogSummary> logs = copy.reachable() ? logs(copy, segment) : null;
                described.add(
                        logs == null
                                ? copy
                                : copy.withLogs(logs, ports.genesis().apply(segment)));
            } catch (IOException | StatusRuntimeException e) {
                throw Problem.of(
                                Reason.OWNER_UNREACHABLE,
                                "Cannot read the log of segment %d on %s: %s. Repeat the command, or stop that node to"
                                        + " recover without it.",
                                segment,
                                copy.name(),
                                String.valueOf(e.getMessage()))
                        .exception();
            }
        }
        return described;
    }

    /** Returns null if the node's version cannot send its logs. */
    private @Nullable List<LogSummary> logs(ReplicaReport copy, int segment) throws IOException {
        if (copy.nodeId().equals(ports.selfId())) {
            return ownLogs.summaries(segment);
        }
        try {
            return logStub(copy)
                    .describeLogs(DescribeLogsRequest.newBuilder()
                            .setClusterId(ports.layout().current().clusterId())
                            .setSegment(segment)
                            .build())
                    .getLogsList()
                    .stream()
                    .map(LogSummary::of)
                    .toList();
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
                return null;
            }
            throw e;
        }
    }

    @Override
    public LogReader log(ReplicaReport copy, int segment, int incarnation) {
        if (copy.nodeId().equals(ports.selfId())) {
            return ownLogs.reader(segment, incarnation);
        }
        ReadLogRequest.Builder request = ReadLogRequest.newBuilder()
                .setClusterId(ports.layout().current().clusterId())
                .setSegment(segment)
                .setIncarnation(incarnation);
        return from -> {
            try {
                return logStub(copy).readLog(request.setFromIndex(from).build()).getEntriesList().stream()
                        .map(entry -> new LogEntry(entry.getTerm(), entry.getIndex(), entry.getBatch()))
                        .toList();
            } catch (StatusRuntimeException e) {
                throw new IOException("cannot read the log of " + copy.name() + ": " + e.getMessage(), e);
            }
        };
    }

    private RecoveryPeerServiceGrpc.RecoveryPeerServiceBlockingStub logStub(ReplicaReport copy) throws IOException {
        Channel channel = ports.peers().bulk(copy.nodeId());
        if (channel == null) {
            throw new IOException(copy.name() + " left the cluster");
        }
        return RecoveryPeerServiceGrpc.newBlockingStub(channel)
                .withMaxInboundMessageSize(ANSWER_BYTES_MAX)
                .withDeadlineAfter(LOG_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public boolean fetch(PendingOrphanStore.Rebuilt rebuilt) {
        return others().anyMatch(node -> fetch(node, rebuilt));
    }

    private boolean fetch(
            RecoveryPeerServiceGrpc.RecoveryPeerServiceBlockingStub node, PendingOrphanStore.Rebuilt rebuilt) {
        int pages = 1;
        for (int number = 1; number <= pages; number++) {
            FoundPage page;
            try {
                page = node.withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
                        .tellFound(TellFoundRequest.newBuilder()
                                .setClusterId(ports.layout().current().clusterId())
                                .setSegment(rebuilt.segment())
                                .setIncarnation(rebuilt.incarnation())
                                .setNonce(rebuilt.nonce())
                                .setPage(number)
                                .build());
            } catch (StatusRuntimeException e) {
                return false;
            }
            if (page.getPages() == 0) {
                return false;
            }
            PendingOrphanStore.keep(ports.files(), page);
            pages = page.getPages();
        }
        return true;
    }

    private Stream<RecoveryPeerServiceGrpc.RecoveryPeerServiceBlockingStub> others() {
        return roster().stream()
                .filter(node -> !node.nodeId().equals(ports.selfId()))
                .map(node -> stub(node.nodeId()))
                .filter(Objects::nonNull)
                .map(Objects::requireNonNull);
    }

    private RecoveryPeerServiceGrpc.@Nullable RecoveryPeerServiceBlockingStub stub(String nodeId) {
        Channel channel = ports.peers().live(nodeId);
        return channel == null
                ? null
                : RecoveryPeerServiceGrpc.newBlockingStub(channel)
                        .withMaxInboundMessageSize(ANSWER_BYTES_MAX)
                        .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS);
    }

    /** Returns one report for each node of the cluster, reachable or not. */
    List<ReplicaReport> copies(int segment, Map<String, InspectReply> replies) {
        List<ReplicaReport> copies = new ArrayList<>();
        for (NodeEntry node : roster()) {
            InspectReply reply = replies.get(node.nodeId());
            InspectedCopy copy = reply == null
                    ? null
                    : reply.getCopiesList().stream()
                            .filter(each -> each.getSegment() == segment)
                            .findFirst()
                            .orElse(null);
            copies.add(copy == null ? ReplicaReport.gone(node.nodeId(), node.name()) : found(node, copy));
        }
        return copies;
    }

    private static ReplicaReport found(NodeEntry node, InspectedCopy copy) {
        return new ReplicaReport(
                node.nodeId(),
                node.name(),
                true,
                copy.getPosition().isEmpty()
                        ? null
                        : PositionCodec.decode(copy.getPosition().toByteArray()),
                copy.getIntact(),
                copy.getBranches().isEmpty()
                        ? Branches.NONE
                        : BranchesRow.decode(copy.getBranches().toByteArray()),
                copy.getHosted(),
                copy.getReady(),
                copy.getLogEnd(),
                copy.getHeard(),
                copy.getUnsettled(),
                copy.getFindingsList().stream()
                        .map(kept -> new PendingOrphanStore.Rebuilt(
                                copy.getSegment(), kept.getIncarnation(), kept.getNonce()))
                        .toList(),
                null);
    }

    /**
     * Returns the segment's highest known incarnation number. For the meta group, this includes numbers that a
     * reachable node has accepted.
     */
    int lastNumber(int segment, Map<String, InspectReply> replies) {
        int agreed = segment == 0
                ? replies.values().stream()
                        .mapToInt(InspectReply::getAgreedMeta)
                        .max()
                        .orElse(0)
                : 0;
        return Math.max(agreed, ports.incarnations().number(segment));
    }
}
