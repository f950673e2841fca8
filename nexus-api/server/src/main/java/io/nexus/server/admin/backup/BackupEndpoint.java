package io.nexus.server.admin.backup;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.nexus.api.v1.BackupServiceGrpc;
import io.nexus.api.v1.DescribeBackupRequest;
import io.nexus.api.v1.DescribeBackupResponse;
import io.nexus.api.v1.ReadRecordsRequest;
import io.nexus.api.v1.ReadSegmentRequest;
import io.nexus.api.v1.RecordBackupRequest;
import io.nexus.api.v1.RecordBackupResponse;
import io.nexus.api.v1.RecordRows;
import io.nexus.api.v1.SegmentRows;
import io.nexus.cluster.common.concurrent.Threads;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.cluster.error.Problems;
import io.nexus.cluster.membership.ClusterView;
import io.nexus.cluster.membership.ReplicaIntegrity;
import io.nexus.cluster.replication.records.RecordChecksum;
import io.nexus.cluster.replication.records.Records;
import io.nexus.crdt.CorruptBytesException;
import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import io.nexus.crdt.PositionCodec;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.records.RecordSnapshot;
import io.nexus.crdt.records.Revision;
import io.nexus.crdt.records.RevisionCodec;
import io.nexus.crdt.records.VersionVector;
import io.nexus.server.alert.BackupMonitor;
import io.nexus.server.service.access.CallContext;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.command.RecordBackup;
import io.nexus.statemachine.model.Reason;
import io.nexus.statemachine.storage.NodeStore;
import io.nexus.statemachine.storage.SegmentStore.StoreSnapshot;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Supplier;

/**
 * Implements {@code nexus.v1.BackupService}, which streams segments and records from store snapshots. At most
 * {@value #MAX_STREAMS} streams run at a time. A slow client gets {@value BackupStreamWriter#TIMEOUT_MINUTES} minutes per
 * stream, because an open snapshot keeps compaction from freeing space.
 */
public final class BackupEndpoint extends BackupServiceGrpc.BackupServiceImplBase implements AutoCloseable {
    private static final int MAX_STREAMS = 2;
    private static final int PAGE_BYTES = 64 << 10;
    private static final Duration RETRY_AFTER = Duration.ofSeconds(2);

    private final NodeStore store;
    private final ClusterView cluster;
    private final Records records;
    private final BackupMonitor monitor;
    private final Supplier<CallContext> contexts;
    private final ThreadPoolExecutor readers = Threads.named("backup").onDemandPool(MAX_STREAMS);
    private final ReplicaIntegrity integrity;

    /**
     * @param cluster has no cluster id until the node has joined a cluster
     * @param integrity a replica that is not intact is not served
     * @param contexts returns the context of the current thread's call
     */
    public BackupEndpoint(
            NodeStore store,
            ClusterView cluster,
            ReplicaIntegrity integrity,
            Records records,
            BackupMonitor monitor,
            Supplier<CallContext> contexts) {
        this.contexts = contexts;
        this.monitor = monitor;
        this.integrity = integrity;
        this.store = store;
        this.cluster = cluster;
        this.records = records;
    }

    /** Returns the highest segment number. Segment 0 is the meta group. */
    private int lastSegment() {
        return cluster.plan().groupCount() - 1;
    }

    @Override
    public void describeBackup(DescribeBackupRequest request, StreamObserver<DescribeBackupResponse> observer) {
        int[] pools = {0};
        store.segment(0).scan(CatalogueKeys.prefix(CatalogueKeys.ENTRY), (key, value) -> pools[0]++);
        DescribeBackupResponse.Builder response = DescribeBackupResponse.newBuilder()
                .setClusterId(cluster.plan().clusterId())
                .setNodeId(cluster.selfId())
                .setSegments(lastSegment())
                .setFeatureLevel(cluster.plan().featureLevel())
                .setNowMs(System.currentTimeMillis())
                .setPools(pools[0]);
        for (int segment = 0; segment <= lastSegment(); segment++) {
            long stalenessMillis =
                    cluster.stalenessMillis(segment); // Read first, so that the position is at least this fresh.
            Position position = store.segment(segment).position();
            if (position != null) {
                response.addPositions(ByteString.copyFrom(PositionCodec.encode(position)))
                        .addAgesMs(stalenessMillis);
            }
        }
        observer.onNext(response.build());
        observer.onCompleted();
    }

    @Override
    public void readSegment(ReadSegmentRequest request, StreamObserver<SegmentRows> observer) {
        ServerCallStreamObserver<SegmentRows> out = (ServerCallStreamObserver<SegmentRows>) observer;
        int segment = request.getSegment();
        if (segment > lastSegment()) {
            out.onError(GrpcErrors.of(Problem.field(
                    "segment", "The segment does not exist. The highest segment number is %d.", lastSegment())));
            return;
        }
        start(out, () -> read(segment, out));
    }

    @Override
    public void readRecords(ReadRecordsRequest request, StreamObserver<RecordRows> observer) {
        ServerCallStreamObserver<RecordRows> out = (ServerCallStreamObserver<RecordRows>) observer;
        start(out, () -> read(out));
    }

    @Override
    public void recordBackup(RecordBackupRequest request, StreamObserver<RecordBackupResponse> observer) {
        long alertAfterSeconds = request.hasAlertAfterSeconds()
                ? Integer.toUnsignedLong(request.getAlertAfterSeconds())
                : RecordBackup.UNCHANGED;
        RestoreEndpoint.respond(
                observer,
                () -> monitor.record(alertAfterSeconds, contexts.get()),
                outcome -> RecordBackupResponse.getDefaultInstance());
    }

    /**
     * Runs a stream on a reader thread.
     *
     * @param read blocks until all rows are sent
     */
    private void start(ServerCallStreamObserver<?> out, Runnable read) {
        out.setOnCancelHandler(() -> {});
        try {
            readers.execute(() -> {
                try {
                    read.run();
                    out.onCompleted();
                } catch (BackupStreamWriter.CallCancelledException e) {
                    return; // The call was cancelled, or the node is stopping.
                } catch (RuntimeException e) {
                    out.onError(GrpcErrors.of(Problems.of(e)));
                }
            });
        } catch (RejectedExecutionException e) {
            out.onError(GrpcErrors.of(Problem.retry(
                    Reason.OVERLOADED,
                    RETRY_AFTER,
                    "This node is already serving %d backup streams. Retry later, or use another node.",
                    MAX_STREAMS)));
        }
    }

    private void read(int segment, ServerCallStreamObserver<SegmentRows> out) {
        long stalenessMillis = cluster.stalenessMillis(segment);
        try (StoreSnapshot snapshot =
                integrity.isIntact(segment) ? store.segment(segment).snapshot() : null) {
            if (snapshot == null) {
                throw Problem.retry(
                                Reason.STALE_READ,
                                RETRY_AFTER,
                                "This node's replica of segment %d is incomplete or under repair. Back up another node.",
                                segment)
                        .exception();
            }
            BackupStreamWriter<SegmentRows> writer = new BackupStreamWriter<>(
                    out, rows -> SegmentRows.newBuilder().setRows(rows).build());
            snapshot.scan(new byte[0], (key, value) -> writer.add(new RowChange(key.clone(), value.clone())));
            writer.end(SegmentRows.newBuilder()
                    .setPosition(ByteString.copyFrom(PositionCodec.encode(snapshot.position())))
                    .setAgeMs(stalenessMillis)
                    .build());
        }
    }

    /** Streams the live records. It omits tombstones and causal contexts, which only replication needs. */
    private void read(ServerCallStreamObserver<RecordRows> out) {
        records.freshness().requireComplete();
        long stalenessMillis = records.freshness().stalenessMillis();
        try (RecordSnapshot snapshot = records.snapshot()) {
            BackupStreamWriter<RecordRows> writer = new BackupStreamWriter<>(
                    out, rows -> RecordRows.newBuilder().setRows(rows).build());
            Digest digest = Digest.ZERO;
            RecordChecksum checksum = new RecordChecksum();
            RecordSnapshot.Cursor cursor = snapshot.all();
            for (List<Revision> page = cursor.next(PAGE_BYTES); !page.isEmpty(); page = cursor.next(PAGE_BYTES)) {
                for (Revision revision : page) {
                    checksum.add(revision);
                    if (revision.live()) {
                        byte[] key = revision.key().getBytes(StandardCharsets.UTF_8);
                        byte[] value = RevisionCodec.encode(revision.withContext(VersionVector.EMPTY));
                        digest = digest.plus(Digest.of(key, value));
                        writer.add(new RowChange(key, value));
                    }
                }
            }
            if (!checksum.matches(snapshot.state())) {
                throw corruptRecords();
            }
            writer.end(RecordRows.newBuilder()
                    .setDigest(ByteString.copyFrom(ByteBuffer.allocate(16)
                            .putLong(digest.hi())
                            .putLong(digest.lo())
                            .array()))
                    .setAgeMs(stalenessMillis)
                    .build());
        } catch (CorruptBytesException e) {
            throw corruptRecords();
        }
    }

    private static ProblemException corruptRecords() {
        return Problem.of(
                        Reason.STALE_READ,
                        "The records on this node's disk are corrupt. Back up another node, and see 'Corrupt"
                                + " records' in docs/operations/disaster-recovery.md.")
                .exception();
    }

    @Override
    public void close() {
        readers.shutdownNow();
    }
}
