package io.nexus.cluster.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cluster.raft.group.RatisSettings;
import io.nexus.cluster.raft.transport.RaftTransport;
import io.nexus.crdt.TestPorts;
import io.nexus.statemachine.ratis.SyncedLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongBiFunction;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real follower whose disk does not finish a sync, and a leader, played by the test, that sends an entry twice. */
class DurableRepliesTest {
    private static final int LIMIT_SECONDS = 30;
    /** So late that the follower's own elections do not reach it. */
    private static final long TERM = 1_000_000;

    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 1));

    @TempDir
    Path directory;

    @Test
    void repeatedEntry_isNotOnDiskYet_answeredOnlyAfterTheSync() throws Exception {
        try (SlowFollower follower = new SlowFollower(directory, DurableRepliesTest::synced)) {
            Link first = follower.connect();
            first.send(entry(TERM, 0));
            assertThat(follower.syncing.await(LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
            awaitBeats(first, TERM);
            Link second = follower.connect();
            second.send(entry(TERM, 0));
            awaitBeats(second, TERM);
            follower.disk.countDown();
            for (Link each : List.of(first, second)) {
                AppendEntriesReplyProto stored = each.next();
                assertThat(stored.getResult()).isEqualTo(AppendResult.SUCCESS);
                assertThat(stored.getIsHearbeat()).isFalse();
                assertThat(synced(follower.server, GROUP)).isEqualTo(stored.getMatchIndex());
            }
        }
    }

    /** A new leader replaces what is on disk already: its entries are not, before the old ones are gone. */
    @Test
    void repeatedEntry_replacesOneThatIsOnDisk_answeredOnlyAfterTheCut() throws Exception {
        try (SlowFollower follower = new SlowFollower(directory, DurableRepliesTest::synced)) {
            follower.disk.countDown();
            Link old = follower.connect();
            for (int index = 0; index < 3; index++) {
                old.send(entry(TERM, index));
                assertThat(old.next().getMatchIndex()).isEqualTo(index);
            }
            CountDownLatch stalled = follower.stall();
            old.send(entry(TERM, 3));
            assertThat(stalled.await(LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
            Link next = follower.connect();
            next.send(entry(TERM + 1, 1));
            awaitBeats(next, TERM + 1);
            Link again = follower.connect();
            again.send(entry(TERM + 1, 1));
            awaitBeats(again, TERM + 1);
            follower.disk.countDown();
            assertThat(again.next().getMatchIndex()).isEqualTo(1);
            assertThat(synced(follower.server, GROUP)).isEqualTo(1);
        }
    }

    /** Why the class exists. When this fails after an upgrade, Ratis has been mended. */
    @Test
    void repeatedEntry_withRatisAlone_answeredFromMemory() throws Exception {
        try (SlowFollower follower = new SlowFollower(directory, (server, group) -> Long.MAX_VALUE)) {
            Link first = follower.connect();
            first.send(entry(TERM, 0));
            assertThat(follower.syncing.await(LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
            awaitBeats(first, TERM);
            Link second = follower.connect();
            second.send(entry(TERM, 0));
            AppendEntriesReplyProto early = second.next();
            assertThat(early.getResult()).isEqualTo(AppendResult.SUCCESS);
            assertThat(synced(follower.server, GROUP)).isLessThan(early.getMatchIndex());
        }
    }

    private static long synced(RaftServer server, RaftGroupId group) {
        try {
            return SyncedLog.end(server.getDivision(group));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Time enough for an early answer, which would come among those to the heartbeats. What was sent before them on the
     * connection is in the log's memory then: Ratis refuses two appends at once.
     */
    private static void awaitBeats(Link link, long term) throws InterruptedException {
        for (int beats = 0; beats < 50; beats++) {
            link.send(request(term).build());
            AppendEntriesReplyProto beat = link.next();
            assertThat(beat.getIsHearbeat())
                    .as("the entry is only in memory: %s", beat)
                    .isTrue();
        }
    }

    private static AppendEntriesRequestProto entry(long term, long index) {
        AppendEntriesRequestProto.Builder request = request(term)
                .addEntries(LogEntryProto.newBuilder()
                        .setTerm(term)
                        .setIndex(index)
                        .setMetadataEntry(MetadataProto.getDefaultInstance()));
        if (index > 0) {
            request.setPreviousLog(TermIndexProto.newBuilder().setTerm(TERM).setIndex(index - 1));
        }
        return request.build();
    }

    private static AppendEntriesRequestProto.Builder request(long term) {
        return AppendEntriesRequestProto.newBuilder()
                .setLeaderTerm(term)
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8("leader"))
                        .setReplyId(ByteString.copyFromUtf8("follower"))
                        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(GROUP.toByteString())));
    }

    /** Ratis with our transport, whose syncs of the log take until the test lets the disk go on. */
    private static final class SlowFollower implements AutoCloseable {
        volatile CountDownLatch syncing = new CountDownLatch(1);
        volatile CountDownLatch disk = new CountDownLatch(1);
        final RaftServer server;
        private final RaftTransport transport;
        private final ManagedChannel channel;

        SlowFollower(Path directory, ToLongBiFunction<RaftServer, RaftGroupId> synced) throws IOException {
            int port = TestPorts.single();
            RaftPeer self = peer("follower", port);
            AtomicReference<RaftServer> started = new AtomicReference<>();
            transport = new RaftTransport(
                    "follower",
                    group -> synced.applyAsLong(started.get(), group),
                    group -> null,
                    new ElectionGuard(() -> false, group -> null, new TornAppendTracker(group -> null)),
                    ended -> {},
                    () -> 0,
                    null,
                    source -> null);
            Parameters parameters = new Parameters();
            transport.customize(parameters);
            server = RaftServer.newBuilder()
                    .setServerId(self.getId())
                    .setGroup(RaftGroup.valueOf(GROUP, self, peer("leader", 1)))
                    .setStateMachineRegistry(group -> new SlowDisk())
                    .setProperties(RatisSettings.properties(directory, "127.0.0.1", port, Map.of()))
                    .setParameters(parameters)
                    .build();
            started.set(server);
            server.start();
            channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                    .usePlaintext()
                    .build();
        }

        /** Gives what is counted down when the next sync hangs. */
        CountDownLatch stall() {
            syncing = new CountDownLatch(1);
            disk = new CountDownLatch(1);
            return syncing;
        }

        Link connect() {
            return new Link(channel);
        }

        @Override
        public void close() throws IOException {
            disk.countDown();
            channel.shutdownNow();
            server.close();
            transport.close();
        }

        private static RaftPeer peer(String id, int port) {
            return RaftPeer.newBuilder()
                    .setId(id)
                    .setAddress("127.0.0.1:" + port)
                    .build();
        }

        private final class SlowDisk extends BaseStateMachine {
            private final SyncedLog log = new SyncedLog() {
                @Override
                public CompletableFuture<Void> flush(long index) {
                    syncing.countDown();
                    try {
                        disk.await();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                    return super.flush(index);
                }
            };

            @Override
            public DataApi data() {
                return log;
            }
        }
    }

    /** One connection of the leader. */
    private static final class Link implements StreamObserver<AppendEntriesReplyProto> {
        private final BlockingQueue<AppendEntriesReplyProto> replies = new LinkedBlockingQueue<>();
        private final StreamObserver<AppendEntriesRequestProto> requests;

        Link(ManagedChannel channel) {
            requests = RaftServerProtocolServiceGrpc.newStub(channel).appendEntries(this);
        }

        void send(AppendEntriesRequestProto request) {
            requests.onNext(request);
        }

        AppendEntriesReplyProto next() throws InterruptedException {
            AppendEntriesReplyProto reply = replies.poll(LIMIT_SECONDS, TimeUnit.SECONDS);
            assertThat(reply).as("an answer within %s s", LIMIT_SECONDS).isNotNull();
            return reply;
        }

        @Override
        public void onNext(AppendEntriesReplyProto reply) {
            replies.add(reply);
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    }
}
