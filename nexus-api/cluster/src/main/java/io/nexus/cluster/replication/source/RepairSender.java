package io.nexus.cluster.replication.source;

import static io.nexus.cluster.peer.FlowControlledStream.status;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.nexus.cluster.peer.v1.RepairReply;
import io.nexus.cluster.peer.v1.RepairRequest;
import io.nexus.cluster.replication.ReadRateLimiter;
import io.nexus.cluster.replication.repair.RepairMapper;
import io.nexus.cluster.replication.repair.SnapshotRows;
import io.nexus.crdt.repair.KeyRange;
import io.nexus.crdt.repair.RangePrint;
import io.nexus.crdt.repair.RepairSource;
import io.nexus.statemachine.storage.Recount;
import io.nexus.statemachine.storage.SegmentStore.StoreSnapshot;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The source side of a repair. It replies from one snapshot, which it verifies completely first so that corruption
 * cannot spread. Requests arrive on gRPC's threads. A bulk thread replies, and waits up to {@value #REQUEST_TIMEOUT_SECONDS} s
 * for each request.
 */
final class RepairSender implements Runnable, StreamObserver<RepairRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(RepairSender.class);
    private static final long REQUEST_TIMEOUT_SECONDS = 150; // The peer may read all its rows between two requests.
    private static final RepairRequest END = RepairRequest.getDefaultInstance();

    private final int stream;
    private final FeedHub hub;
    private final ServerCallStreamObserver<RepairReply> out;
    /** The peer sends one request at a time. */
    private final BlockingQueue<RepairRequest> requests = new ArrayBlockingQueue<>(2);

    /** Creates the sender for the stream that the first request named. */
    RepairSender(int stream, FeedHub hub, ServerCallStreamObserver<RepairReply> out) {
        this.stream = stream;
        this.hub = hub;
        this.out = out;
    }

    @Override
    public void onNext(RepairRequest request) {
        if (!requests.offer(request)) {
            onCompleted();
        }
    }

    @Override
    public void onError(Throwable cause) {
        onCompleted();
    }

    @Override
    public void onCompleted() {
        requests.clear();
        boolean unused = requests.offer(END);
    }

    @Override
    public void run() {
        try (StoreSnapshot snapshot = hub.snapshot(stream)) {
            if (snapshot == null) {
                throw status(Status.NOT_FOUND, "This node has no usable replica of segment " + stream + ".");
            }
            serve(snapshot);
            out.onCompleted();
        } catch (StatusRuntimeException e) {
            fail(e);
        } catch (InterruptedException | ReadRateLimiter.ScanInterruptedException e) {
            Thread.currentThread().interrupt(); // Only the closing endpoint interrupts.
            fail(status(Status.UNAVAILABLE, "The node is stopping."));
        } catch (RuntimeException e) {
            LOG.atError().addKeyValue("stream", stream).setCause(e).log("Could not serve a repair");
            fail(status(Status.INTERNAL, "This node could not read the segment's rows."));
        }
    }

    @SuppressWarnings("ReferenceEquality") // END is a sentinel.
    private void serve(StoreSnapshot snapshot) throws InterruptedException {
        IntConsumer rateLimiter = new ReadRateLimiter(SnapshotRows.BYTES_PER_SECOND);
        Recount recount = snapshot.recount(rateLimiter);
        if (!recount.intact()) {
            hub.reportCorruption(recount);
            throw status(Status.DATA_LOSS, "This node's replica of segment " + stream + " is corrupt too.");
        }
        RepairSource source = new RepairSource(new SnapshotRows(snapshot, rateLimiter));
        out.onNext(
                RepairMapper.offer(recount.position(), new RangePrint(KeyRange.ALL, recount.rows(), recount.digest())));
        while (!out.isCancelled()) {
            RepairRequest request = requests.poll(REQUEST_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (request == null || request == END) {
                return;
            }
            out.onNext(RepairMapper.reply(source, request));
        }
    }

    private void fail(StatusRuntimeException error) {
        if (!out.isCancelled()) {
            out.onError(error);
        }
    }
}
