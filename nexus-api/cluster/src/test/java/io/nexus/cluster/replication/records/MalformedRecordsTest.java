package io.nexus.cluster.replication.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import io.nexus.cluster.peer.v1.RecordCatchUp;
import io.nexus.cluster.peer.v1.RecordChunk;
import io.nexus.cluster.peer.v1.RecordFollow;
import io.nexus.cluster.peer.v1.RecordFrame;
import io.nexus.cluster.peer.v1.RecordSyncServiceGrpc;
import io.nexus.crdt.Digest;
import io.nexus.crdt.records.Dot;
import io.nexus.crdt.records.Origin;
import io.nexus.crdt.records.RecordState;
import io.nexus.crdt.records.Revision;
import io.nexus.crdt.records.RevisionCodec;
import io.nexus.crdt.records.VersionVector;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A peer's invalid record frame ends that call, and the node keeps writing records. */
final class MalformedRecordsTest {
    private static final Origin PEER = new Origin(UUID.fromString(RecordLab.id(2)), 1);

    private final FaultyPeer peer = new FaultyPeer();
    private RecordLab lab;
    private RecordLab.Node node;
    private Server server;
    private Dot ownWrite;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        lab = new RecordLab(directory);
        node = lab.start(1);
        ownWrite = node.put("own", "one").dot();
    }

    @AfterEach
    void stop() throws InterruptedException {
        lab.close();
        server.shutdownNow();
    }

    @Test
    void truncatedOrigin_endsTheCall() throws Exception {
        receive(RecordFrame.newBuilder().setOrigin(ByteString.copyFromUtf8("short")));

        assertStillWritable();
    }

    @Test
    void writeUnderTheReceiversOrigin_endsTheCall() throws Exception {
        receive(frame(1, new Dot(ownWrite.origin(), ownWrite.seq() + 5)));

        assertStillWritable();
    }

    @Test
    void causalLengthThatWouldOverflow_endsTheCall() throws Exception {
        receive(frame(Integer.MAX_VALUE, new Dot(PEER, 1)));

        assertStillWritable();
    }

    @Test
    void transferThatAdvancesTheReceiversOwnSequence_startsANewIncarnation() throws Exception {
        VersionVector ahead = VersionVector.of(new Dot(ownWrite.origin(), ownWrite.seq() + 5));
        RecordState state = new RecordState(ahead, VersionVector.EMPTY, VersionVector.EMPTY, Digest.ZERO, 0, 0);
        peer.chunk = RecordChunk.newBuilder()
                .setState(RecordSyncMapper.bytes(state))
                .setLast(true)
                .build();

        receive(frame(1, new Dot(PEER, 1)).setTooOld(true));
        await().until(() -> node.records.state().vector().covers(ahead));

        assertThat(node.put("own", "two").dot().origin()).isNotEqualTo(ownWrite.origin());
        assertThat(node.failure.get()).isNull();
    }

    private static RecordFrame.Builder frame(int causalLength, Dot dot) {
        Revision revision = new Revision("foreign", causalLength, 1, dot, VersionVector.EMPTY, new byte[] {1});
        RecordFrame.Builder frame = RecordFrame.newBuilder().setOrigin(ByteString.copyFrom(RevisionCodec.encode(PEER)));
        RecordSyncMapper.put(frame, List.of(RevisionCodec.encode(revision)));
        return frame;
    }

    private void receive(RecordFrame.Builder frame) throws IOException, InterruptedException {
        peer.frame = frame.build();
        server = lab.impostor(2, peer);
        await().atMost(Duration.ofSeconds(30)).until(() -> peer.cancelled || node.failure.get() != null);
    }

    private void assertStillWritable() {
        assertThat(node.failure.get()).isNull();
        assertThat(node.get("foreign")).isNull();
        assertThat(node.put("own", "two").dot()).isEqualTo(new Dot(ownWrite.origin(), ownWrite.seq() + 1));
    }

    private static final class FaultyPeer extends RecordSyncServiceGrpc.RecordSyncServiceImplBase {
        private volatile RecordFrame frame;
        private volatile RecordChunk chunk;
        private volatile boolean cancelled;

        @Override
        public StreamObserver<RecordFollow> follow(StreamObserver<RecordFrame> responses) {
            responses.onNext(frame);
            return new StreamObserver<>() {
                @Override
                public void onNext(RecordFollow request) {}

                @Override
                public void onError(Throwable cause) {
                    cancelled = true;
                }

                @Override
                public void onCompleted() {}
            };
        }

        @Override
        public void catchUp(RecordCatchUp request, StreamObserver<RecordChunk> responses) {
            responses.onNext(chunk);
            responses.onCompleted();
        }
    }
}
