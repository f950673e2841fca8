package io.nexus.server.admin.recovery;

import com.google.protobuf.ByteString;
import io.nexus.api.v1.InspectReply;
import io.nexus.api.v1.InspectRequest;
import io.nexus.api.v1.InspectedCopy;
import io.nexus.api.v1.KeptFindings;
import io.nexus.cluster.membership.PeerReport;
import io.nexus.cluster.membership.PeerReports;
import io.nexus.cluster.membership.ReplicaIntegrity;
import io.nexus.cluster.membership.TopologyTracker;
import io.nexus.cluster.raft.RaftGroupView;
import io.nexus.cluster.raft.RaftGroupView.Condition;
import io.nexus.cluster.raft.group.RecoveryGroupAccess;
import io.nexus.crdt.Position;
import io.nexus.crdt.PositionCodec;
import io.nexus.server.admin.recovery.replay.RecoveryFiles;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.PoolEntryCodec;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.Rows;
import io.nexus.statemachine.storage.SegmentStore;

/** Describes this node's replicas to the node that coordinates a recovery. Thread-safe; blocks on disk. */
final class LocalReplicaInspector {
    private final String selfId;
    private final TopologyTracker topology;
    private final NodeStore store;
    private final RaftGroupView groups;
    private final RecoveryGroupAccess logs;
    private final ReplicaIntegrity integrity;
    private final PeerReports reports;
    private final RecoveryFiles files;

    LocalReplicaInspector(RecoveryContext context) {
        this.selfId = context.selfId();
        this.topology = context.topology();
        this.store = context.store();
        this.groups = context.groups();
        this.logs = context.logs();
        this.integrity = context.integrity();
        this.reports = context.reports();
        this.files = context.files();
    }

    InspectReply inspect(InspectRequest request) {
        Incarnation accepted = files.acceptedMetaIncarnation();
        InspectReply.Builder reply =
                InspectReply.newBuilder().setNodeId(selfId).setAgreedMeta(accepted == null ? 0 : accepted.number());
        request.getSegmentsList().stream()
                .filter(topology.current()::has)
                .forEach(segment -> reply.addCopies(describeReplica(segment)));
        if (request.getPools()) {
            addAllPools(reply);
        }
        return reply.build();
    }

    private InspectedCopy describeReplica(int segment) {
        SegmentStore rows = store.segment(segment);
        Position position = rows.position();
        RaftGroupView.GroupState group = groups.group(segment);
        // A replica counts towards the quorum only if it is in the Raft configuration and has not stopped on an
        // invariant violation.
        boolean isVoter = group.members().contains(selfId) && group.condition() != Condition.STOPPED;
        InspectedCopy.Builder replica = InspectedCopy.newBuilder()
                .setSegment(segment)
                .setIntact(integrity.isIntact(segment))
                .setHosted(isVoter ? logs.incarnation(segment) : 0)
                .setReady(group.leaderReady())
                .setLogEnd(logs.lastLogIndex(segment));
        PendingOrphanStore.savedRecoveries(files, segment)
                .forEach(recovery -> replica.addFindings(KeptFindings.newBuilder()
                        .setIncarnation(recovery.incarnation())
                        .setNonce(recovery.nonce())));
        if (position != null) {
            replica.setPosition(ByteString.copyFrom(PositionCodec.encode(position)))
                    .setHeard(highestPeerSeq(segment, position.incarnation()))
                    .setUnsettled(PendingOrphanStore.isUnsettled(store, segment));
            byte[] branches = rows.get(RowKeys.branches());
            replica.setBranches(branches == null ? ByteString.EMPTY : ByteString.copyFrom(branches));
        }
        return replica.build();
    }

    private long highestPeerSeq(int segment, int incarnation) {
        return reports.reports().stream()
                .map(report -> report.replicas().get(segment))
                .filter(replica -> replica != null && replica.incarnation() == incarnation)
                .mapToLong(PeerReport.Replica::seq)
                .max()
                .orElse(0);
    }

    /**
     * Adds the pools from the segment replicas, not from the catalogue, because the reply serves to rebuild a lost
     * catalogue.
     */
    private void addAllPools(InspectReply.Builder reply) {
        reply.setInstances(nextPoolInstance(store.segment(0)));
        for (int segment = 1; segment < topology.current().groupCount(); segment++) {
            addPools(store.segment(segment), reply);
        }
    }

    /** Adds the pools that one replica of a segment knows. */
    static void addPools(Rows segment, InspectReply.Builder reply) {
        segment.scan(RowKeys.allOf(RowKeys.POOL), (key, value) -> {
            reply.setInstances(Math.max(reply.getInstances(), RowKeys.instance(key) + 1));
            PoolRow row = PoolRow.decode(value.clone());
            if (row.sealed()) {
                reply.addSealed(RowKeys.instance(key));
            } else {
                reply.addPools(ByteString.copyFrom(PoolEntryCodec.encode(row.entry())));
            }
        });
    }

    /** Returns the next pool instance number of this catalogue replica. The replica knows no pool at or above it. */
    static int nextPoolInstance(SegmentStore catalogue) {
        byte[] counter = catalogue.get(CatalogueKeys.nextInstance());
        return counter == null ? 1 : (int) new ByteReader(counter).u32();
    }
}
