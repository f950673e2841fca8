package io.nexus.cluster.replication.records;

import io.grpc.Status;
import io.nexus.cluster.peer.FlowControlledStream;
import io.nexus.cluster.peer.v1.RecordCatchUp;
import io.nexus.cluster.peer.v1.RecordChunk;
import io.nexus.crdt.CorruptBytesException;
import io.nexus.crdt.records.CatchUp;
import io.nexus.crdt.records.RecordReplica;
import io.nexus.crdt.records.RecordSnapshot;
import io.nexus.crdt.records.Revision;
import io.nexus.crdt.records.VersionVector;
import java.util.List;

/** Sends a peer the revisions that it lacks, or all revisions, from one snapshot. Runs on a bulk thread. */
final class RecordSender implements Runnable {
    private static final int CHUNK_BYTES = 64 << 10;

    private final Records records;
    private final RecordCatchUp request;
    private final FlowControlledStream<RecordChunk> out;

    RecordSender(Records records, RecordCatchUp request, FlowControlledStream<RecordChunk> out) {
        this.records = records;
        this.request = request;
        this.out = out;
    }

    @Override
    public void run() {
        out.run(this::send);
    }

    private void send() throws InterruptedException {
        VersionVector peerVector = RecordSyncMapper.vector(request.getVector());
        try (RecordSnapshot snapshot = records.store().snapshot()) {
            if (request.getCorrecting()) {
                requireIntact(snapshot);
            }
            CatchUp.Kind kind = request.getCorrecting()
                    ? CatchUp.Kind.CORRECTION
                    : RecordReplica.kindFor(snapshot.state(), peerVector, request.getEverything());
            RecordSnapshot.Cursor cursor = kind == CatchUp.Kind.NEWS ? snapshot.beyond(peerVector) : snapshot.all();
            RecordChunk.Builder chunk = RecordChunk.newBuilder()
                    .setKind(RecordSyncMapper.kind(kind))
                    .setState(RecordSyncMapper.bytes(snapshot.state()));
            for (List<Revision> page = cursor.next(CHUNK_BYTES); !page.isEmpty(); page = cursor.next(CHUNK_BYTES)) {
                RecordSyncMapper.put(chunk, page);
                out.send(chunk.build());
                chunk.clear();
            }
            out.send(chunk.setLast(true).build());
        }
    }

    /** Verifies the snapshot, because the peer will overwrite its own records with it. */
    private static void requireIntact(RecordSnapshot snapshot) {
        boolean isIntact;
        try {
            isIntact = RecordChecksum.of(snapshot, bytes -> {}).matches(snapshot.state());
        } catch (CorruptBytesException e) {
            isIntact = false;
        }
        if (!isIntact) {
            throw FlowControlledStream.status(
                    Status.FAILED_PRECONDITION, "The records on this node's disk are corrupt too.");
        }
    }
}
