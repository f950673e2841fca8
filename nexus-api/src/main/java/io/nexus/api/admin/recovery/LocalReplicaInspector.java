package io.nexus.api.admin.recovery;

import com.google.protobuf.ByteString;
import io.nexus.api.admin.recovery.replay.RecoveryFiles;
import io.nexus.api.cluster.PeerReport;
import io.nexus.api.cluster.PeerReports;
import io.nexus.api.cluster.TopologyTracker;
import io.nexus.api.raft.RaftGroupView;
import io.nexus.api.raft.RaftGroupView.Condition;
import io.nexus.api.raft.group.RecoveryGroupAccess;
import io.nexus.api.v1.InspectReply;
import io.nexus.api.v1.InspectRequest;
import io.nexus.api.v1.InspectedCopy;
import io.nexus.api.v1.KeptFindings;
import io.nexus.crdt.Position;
import io.nexus.crdt.PositionCodec;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.codec.ByteReader;
import io.nexus.statemachine.codec.PoolEntryCodec;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.rows.PoolRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.Rows;
import io.nexus.statemachine.storage.SegmentStore;
import java.util.function.IntPredicate;

/** Describes this node's replicas to the node that coordinates a recovery. Thread-safe; blocks on disk. */
final class LocalReplicaInspector {
    private final String selfId;
    private final TopologyTracker layout;
    private final NodeStore store;
    private final RaftGroupView groups;
    private final RecoveryGroupAccess logs;
    private final IntPredicate intact;
    private final PeerReports reports;
    private final RecoveryFiles files;

    LocalReplicaInspector(RecoveryContext ports) {
        this.selfId = ports.selfId();
        this.layout = ports.layout();
        this.store = ports.store();
        this.groups = ports.groups();
        this.logs = ports.logs();
        this.intact = ports.intact();
        this.reports = ports.reports();
        this.files = ports.files();
    }

    InspectReply look(InspectRequest request) {
        Incarnation agreed = files.meta();
        InspectReply.Builder reply =
                InspectReply.newBuilder().setNodeId(selfId).setAgreedMeta(agreed == null ? 0 : agreed.number());
        request.getSegmentsList().stream()
                .filter(layout.current()::has)
                .forEach(segment -> reply.addCopies(copy(segment)));
        if (request.getPools()) {
            pools(reply);
        }
        return reply.build();
    }

    private InspectedCopy copy(int segment) {
        SegmentStore rows = store.segment(segment);
        Position position = rows.position();
        RaftGroupView.GroupState group = groups.group(segment);
        // A replica counts towards the quorum only if it is in the Raft configuration and has not stopped on an
        // invariant violation.
        boolean counts = group.members().contains(selfId) && group.condition() != Condition.STOPPED;
        InspectedCopy.Builder copy = InspectedCopy.newBuilder()
                .setSegment(segment)
                .setIntact(intact.test(segment))
                .setHosted(counts ? logs.incarnation(segment) : 0)
                .setReady(group.leaderReady())
                .setLogEnd(logs.lastLogIndex(segment));
        PendingOrphanStore.kept(files, segment)
                .forEach(kept -> copy.addFindings(KeptFindings.newBuilder()
                        .setIncarnation(kept.incarnation())
                        .setNonce(kept.nonce())));
        if (position != null) {
            copy.setPosition(ByteString.copyFrom(PositionCodec.encode(position)))
                    .setHeard(heard(segment, position.incarnation()))
                    .setUnsettled(PendingOrphanStore.is(store, segment));
            byte[] branches = rows.get(RowKeys.branches());
            copy.setBranches(branches == null ? ByteString.EMPTY : ByteString.copyFrom(branches));
        }
        return copy.build();
    }

    private long heard(int segment, int incarnation) {
        return reports.reports().stream()
                .map(report -> report.replicas().get(segment))
                .filter(copy -> copy != null && copy.incarnation() == incarnation)
                .mapToLong(PeerReport.Replica::seq)
                .max()
                .orElse(0);
    }

    /**
     * Adds the pools from the segment replicas, not from the catalogue, because the reply serves to rebuild a lost
     * catalogue.
     */
    private void pools(InspectReply.Builder reply) {
        reply.setInstances(unheardOf(store.segment(0)));
        for (int segment = 1; segment < layout.current().groupCount(); segment++) {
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
    static int unheardOf(SegmentStore catalogue) {
        byte[] counter = catalogue.get(CatalogueKeys.nextInstance());
        return counter == null ? 1 : (int) new ByteReader(counter).u32();
    }
}
