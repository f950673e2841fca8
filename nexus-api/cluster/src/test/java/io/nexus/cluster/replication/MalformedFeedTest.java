package io.nexus.cluster.replication;

import static io.nexus.cluster.replication.FeedNetworkTest.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.nexus.cluster.peer.v1.CatchUpChunk;
import io.nexus.cluster.peer.v1.CatchUpRequest;
import io.nexus.cluster.peer.v1.FeedServiceGrpc;
import io.nexus.cluster.peer.v1.RepairReply;
import io.nexus.cluster.peer.v1.TailBatch;
import io.nexus.cluster.peer.v1.TailRequest;
import io.nexus.cluster.replication.repair.RepairMapper;
import io.nexus.crdt.CorruptBytesException;
import io.nexus.crdt.Digest;
import io.nexus.crdt.Position;
import io.nexus.crdt.RowChange;
import io.nexus.crdt.Step;
import io.nexus.crdt.StepCodec;
import io.nexus.crdt.repair.KeyRange;
import io.nexus.crdt.repair.RangePrint;
import io.nexus.statemachine.catalogue.CatalogueKeys;
import io.nexus.statemachine.rows.RowKeys;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Data with a valid checksum but invalid content ends the call, and neither reaches the store nor stops the node. */
final class MalformedFeedTest {
    private static final byte[] JUNK = {9};
    private static final Position NEGATIVE_SEQ = position(2, -5, Digest.ZERO);

    private final FeedLab lab = new FeedLab();

    @AfterEach
    void closeLab() throws InterruptedException {
        lab.closeSound();
    }

    static Stream<RowChange> invalidRows() {
        return Stream.of(
                new RowChange(new byte[0], JUNK),
                new RowChange(RowKeys.branches(), JUNK),
                new RowChange(RowKeys.counters(1), JUNK),
                new RowChange(CatalogueKeys.plan(), JUNK),
                new RowChange(CatalogueKeys.changes(), JUNK));
    }

    static Stream<CatchUpChunk> invalidChunks() {
        return Stream.concat(
                Stream.concat(invalidRows(), Stream.of(new RowChange(FeedNode.key(1), null)))
                        .map(row -> FeedMapper.chunk(List.of(row))),
                Stream.of(FeedMapper.lastChunk(NEGATIVE_SEQ)));
    }

    @ParameterizedTest
    @MethodSource("invalidRows")
    void changeSetWithAnInvalidRow_endsTheTailCall(RowChange row) {
        Step step = new Step(position(1, 1, Digest.of(row.key(), row.value())), List.of(row));
        TailBatch.Builder batch = TailBatch.newBuilder().addSteps(ByteString.copyFrom(StepCodec.encode(step)));

        assertRefused(new FaultyFeed(batch, null));
    }

    @ParameterizedTest
    @MethodSource("invalidChunks")
    void invalidSnapshotChunk_endsTheTransfer(CatchUpChunk chunk) {
        assertRefused(new FaultyFeed(TailBatch.newBuilder().setVerdict(TailBatch.Verdict.TOO_OLD), chunk));
    }

    @ParameterizedTest
    @MethodSource("invalidRows")
    void repairReplyWithAnInvalidRow_isCorrupt(RowChange row) {
        CatchUpChunk rows = FeedMapper.chunk(List.of(row));
        RepairReply reply = RepairReply.newBuilder()
                .setRows(rows.getRows())
                .setCrc32C(rows.getCrc32C())
                .build();

        assertThatThrownBy(() -> RepairMapper.rows(reply)).isInstanceOf(CorruptBytesException.class);
    }

    @Test
    void repairOfferOutOfRange_isCorrupt() {
        RepairReply offer = RepairMapper.offer(NEGATIVE_SEQ, new RangePrint(KeyRange.ALL, 0, Digest.ZERO));

        assertThatThrownBy(() -> RepairMapper.position(offer)).isInstanceOf(CorruptBytesException.class);
    }

    private void assertRefused(FaultyFeed feed) {
        lab.impostor("leader", feed);
        FeedNode replica = lab.follower("replica");

        replica.follow();

        await("the end of the call", () -> feed.cancelled.get() || replica.fatal.get() != null);
        assertThat(replica.fatal.get()).isNull();
        assertThat(replica.segment().position()).isEqualTo(FeedLab.GENESIS);
    }

    private static Position position(int incarnation, long seq, Digest digest) {
        return new Position(FeedLab.STREAM, incarnation, FeedLab.GENESIS.nonce(), seq, 1, 1, 0, digest, 0);
    }

    /** Responds to a subscription with the batch, and to a snapshot request with the chunk, if there is one. */
    private static final class FaultyFeed extends FeedServiceGrpc.FeedServiceImplBase {
        private final TailBatch batch;
        private final CatchUpChunk chunk;
        private final AtomicBoolean cancelled = new AtomicBoolean();

        FaultyFeed(TailBatch.Builder batch, CatchUpChunk chunk) {
            this.batch = batch.setStream(FeedLab.STREAM).build();
            this.chunk = chunk;
        }

        @Override
        public StreamObserver<TailRequest> tail(StreamObserver<TailBatch> responses) {
            return new StreamObserver<>() {
                @Override
                public void onNext(TailRequest request) {
                    if (request.getSubscribeCount() > 0) {
                        responses.onNext(batch);
                    }
                }

                @Override
                public void onError(Throwable cause) {
                    cancelled.compareAndSet(false, chunk == null);
                }

                @Override
                public void onCompleted() {}
            };
        }

        @Override
        public void catchUp(CatchUpRequest request, StreamObserver<CatchUpChunk> responses) {
            ((ServerCallStreamObserver<CatchUpChunk>) responses).setOnCancelHandler(() -> cancelled.set(true));
            responses.onNext(chunk);
        }
    }
}
