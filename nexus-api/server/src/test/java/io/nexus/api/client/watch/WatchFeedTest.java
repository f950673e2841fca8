package io.nexus.api.client.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.Change;
import io.nexus.api.v1.Changes;
import io.nexus.api.v1.Entries;
import io.nexus.api.v1.KeyValue;
import io.nexus.api.v1.Progress;
import io.nexus.api.v1.Resync;
import io.nexus.api.v1.SnapshotEnd;
import io.nexus.api.v1.WatchRequest;
import io.nexus.api.v1.WatchResponse;
import io.nexus.api.v1.WatchServiceGrpc;
import io.nexus.cluster.error.GrpcErrors;
import io.nexus.cluster.error.Problem;
import io.nexus.statemachine.model.Reason;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a watch does with what nodes send, over real connections to two servers. */
final class WatchFeedTest {
    private final BlockingQueue<Opened> opened = new LinkedBlockingQueue<>();
    private final List<String> heard = new CopyOnWriteArrayList<>();
    private Server one;
    private Server two;
    private NexusClient client;
    private WatchFeed feed;
    private volatile WatchRequest filter =
            WatchRequest.newBuilder().addPools("p").build();

    /** A watch as a server sees it. */
    private record Opened(Server at, WatchRequest request, StreamObserver<WatchResponse> to) {
        void send(WatchResponse.Builder response, String token) {
            to.onNext(response.setResumeToken(token).build());
        }
    }

    @BeforeEach
    void start() throws IOException {
        one = server();
        two = server();
        client = new NexusClient(ClientSettings.only(
                List.of("127.0.0.1:" + one.getPort(), "127.0.0.1:" + two.getPort()), Duration.ofSeconds(5)));
        feed = client.watch(() -> filter, new Recorder());
    }

    @AfterEach
    void stop() {
        feed.close();
        client.close();
        one.shutdownNow();
        two.shutdownNow();
    }

    private Server server() throws IOException {
        Server[] self = new Server[1];
        self[0] = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new WatchServiceGrpc.WatchServiceImplBase() {
                    @Override
                    public void watch(WatchRequest request, StreamObserver<WatchResponse> observer) {
                        opened.add(new Opened(self[0], request, observer));
                    }
                })
                .build()
                .start();
        return self[0];
    }

    private Opened next() throws InterruptedException {
        Opened next = opened.poll(20, TimeUnit.SECONDS);
        assertThat(next).as("a watch was opened").isNotNull();
        return next;
    }

    private void hears(String... expected) {
        Awaitility.await("it is heard")
                .atMost(20, TimeUnit.SECONDS)
                .untilAsserted(() -> assertThat(heard).containsExactly(expected));
        heard.clear();
    }

    @Test
    void beginsWithASnapshot_andGoesOnElsewhereWithTheToken() throws InterruptedException {
        Opened first = next();
        assertThat(first.request().getPoolsList()).containsExactly("p");
        assertThat(first.request().getSnapshot()).isTrue();
        assertThat(first.request().getResumeToken()).isEmpty();
        first.send(entries("a", "b"), "");
        first.send(WatchResponse.newBuilder().setSnapshotEnd(SnapshotEnd.getDefaultInstance()), "t1");
        first.send(change(Change.Type.PUT, "c"), "t2");
        first.send(change(Change.Type.DELETE, "a"), "t3");
        first.send(WatchResponse.newBuilder().setProgress(Progress.newBuilder().setStalenessMs(7)), "t4");
        hears("begins", "put a", "put b", "ends", "put c", "delete a", "progress 7");

        first.to().onError(Status.UNAVAILABLE.withDescription("stopping").asRuntimeException());
        Opened second = next();
        assertThat(second.at()).as("the other node").isNotSameAs(first.at());
        assertThat(second.request().getResumeToken()).isEqualTo("t4");
        assertThat(second.request().getSnapshot())
                .as("if the token is of no use")
                .isTrue();
        second.send(change(Change.Type.PUT, "d"), "t5");
        hears("interrupted stopping", "put d");
    }

    @Test
    void rateLimitedWatch_resumesWithItsToken() throws InterruptedException {
        Opened first = next();
        first.send(WatchResponse.newBuilder().setSnapshotEnd(SnapshotEnd.getDefaultInstance()), "t1");
        first.to().onError(GrpcErrors.of(Problem.retry(Reason.RATE_LIMITED, Duration.ofMillis(1), "slow down")));

        assertThat(next().request().getResumeToken()).isEqualTo("t1");
        hears("begins", "ends", "interrupted slow down");
    }

    @Test
    void snapshotThatBreaksOff_beginsAgain() throws InterruptedException {
        Opened first = next();
        first.send(entries("a"), "");
        hears("begins", "put a");
        first.to().onCompleted();
        assertThat(next().request().getResumeToken()).isEmpty();
        hears("interrupted The node ended the watch.", "begins");
    }

    @Test
    void resync_withASnapshot_staysAtTheNode() throws InterruptedException {
        Opened first = next();
        first.send(WatchResponse.newBuilder().setSnapshotEnd(SnapshotEnd.getDefaultInstance()), "t1");
        first.send(resync(Resync.Reason.REPLACED, true), "");
        first.send(entries("a"), "");
        first.send(WatchResponse.newBuilder().setSnapshotEnd(SnapshotEnd.getDefaultInstance()), "t2");
        hears("begins", "ends", "begins", "put a", "ends");
    }

    @Test
    void resync_ofANodeThatIsBehind_asksAnotherWithTheSameToken() throws InterruptedException {
        Opened first = next();
        first.send(WatchResponse.newBuilder().setSnapshotEnd(SnapshotEnd.getDefaultInstance()), "t1");
        hears("begins", "ends");
        first.to().onError(Status.UNAVAILABLE.withDescription("stopping").asRuntimeException());
        Opened second = next();
        second.send(resync(Resync.Reason.NODE_BEHIND, false), "");
        Opened third = next();
        assertThat(third.request().getResumeToken()).isEqualTo("t1");
        third.send(resync(Resync.Reason.OTHER_CLUSTER, false), "");
        assertThat(next().request().getResumeToken()).as("from the beginning").isEmpty();
        hears("interrupted stopping", "interrupted why", "interrupted why", "begins");
    }

    @Test
    void aNodeThatGrowsOld_isLeftForAFresherOne_andForNoOther() throws InterruptedException {
        Opened first = next();
        first.send(WatchResponse.newBuilder().setSnapshotEnd(SnapshotEnd.getDefaultInstance()), "t1");
        first.send(progress(4_000), "t2");
        first.send(progress(8_000), "t3");
        Opened question = next();
        assertThat(question.at()).isNotSameAs(first.at());
        assertThat(question.request().getPoolsList()).containsExactly("p");
        assertThat(question.request().getSnapshot()).isFalse();
        question.send(progress(7_900), "x");
        hears("begins", "ends", "progress 4000", "progress 8000");

        Opened again = null;
        for (int staleness = 11_000; again == null; staleness += 3_000) {
            first.send(progress(staleness), "t4"); // all were asked: the first of these begins anew
            again = opened.poll(200, TimeUnit.MILLISECONDS);
        }
        again.send(progress(900), "y");
        Opened second = next();
        assertThat(second.at()).as("the fresher one").isSameAs(question.at());
        assertThat(second.request().getResumeToken()).isEqualTo("t4");
        heard.clear();
        second.send(change(Change.Type.PUT, "a"), "t5");
        hears("put a");
    }

    @Test
    void otherFilter_isFollowedFromItsBeginning() throws InterruptedException {
        Opened first = next();
        first.send(WatchResponse.newBuilder().setSnapshotEnd(SnapshotEnd.getDefaultInstance()), "t1");
        hears("begins", "ends");
        filter = WatchRequest.newBuilder().addPools("p").addPools("q").build();
        first.send(change(Change.Type.PUT, "a"), "t2");

        Opened second = next();
        assertThat(second.request().getPoolsList()).containsExactly("p", "q");
        assertThat(second.request().getResumeToken()).isEmpty();
        second.send(entries("c"), "");
        hears("put a", "begins", "put c");
    }

    @Test
    void watchersThatWantSomethingElse_leaveOneByOne() throws InterruptedException {
        List<Opened> all = new ArrayList<>(List.of(next()));
        List<WatchFeed> feeds = new ArrayList<>();
        while (all.size() < 8) {
            feeds.add(client.watch(() -> filter, new Recorder()));
            all.add(next());
        }
        all.forEach(one -> one.send(WatchResponse.newBuilder().setSnapshotEnd(SnapshotEnd.getDefaultInstance()), "t1"));
        filter = WatchRequest.newBuilder().addPools("p").addPools("q").build();
        all.forEach(one -> one.send(change(Change.Type.PUT, "news"), "t2"));
        all.forEach(one -> one.send(change(Change.Type.PUT, "more"), "t3"));
        Awaitility.await("some follow what they had for a while").until(() -> heard.contains("put more"));
        assertThat(next().request().getPoolsList()).containsExactly("p", "q");
        feeds.forEach(WatchFeed::close);
    }

    /** As one that is frozen, or behind a firewall that swallows all. */
    @Test
    void nodeThatTakesNoConnection_isLeftSoon() throws IOException, InterruptedException {
        next();
        try (ServerSocket hanging = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                NexusClient other = new NexusClient(
                        List.of("127.0.0.1:" + hanging.getLocalPort(), "127.0.0.1:" + one.getPort()),
                        Duration.ofSeconds(5))) {
            for (int i = 0; i < 8; i++) { // some begin at the one that hangs
                other.watch(filter, new Recorder());
            }
            for (int i = 0; i < 8; i++) {
                assertThat(opened.poll(10, TimeUnit.SECONDS)).isNotNull();
            }
        }
    }

    @Test
    void whatAListenerThrows_isReported_andTheWatchGoesOn() throws InterruptedException {
        Opened first = next();
        first.send(entries("bad", "good"), "");
        hears("begins", "thrown for bad", "put good");
        assertThat(opened).isEmpty();
    }

    @Test
    void nodesThatRefuse_areNotStormed() throws InterruptedException {
        long begin = System.nanoTime();
        for (int i = 0; i < 8; i++) {
            next().to().onError(Status.RESOURCE_EXHAUSTED.asRuntimeException());
        }
        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThan(Duration.ofMillis(25 + 50 + 100));
    }

    @Test
    void close_endsTheWatch() throws InterruptedException {
        next();
        feed.close();
        assertThat(opened.poll(300, TimeUnit.MILLISECONDS)).isNull();
    }

    private static WatchResponse.Builder entries(String... keys) {
        Entries.Builder entries = Entries.newBuilder();
        for (String key : keys) {
            entries.addEntries(KeyValue.newBuilder().setKey(key));
        }
        return WatchResponse.newBuilder().setSnapshot(entries);
    }

    private static WatchResponse.Builder change(Change.Type type, String key) {
        return WatchResponse.newBuilder()
                .setChanges(Changes.newBuilder()
                        .addChanges(Change.newBuilder()
                                .setType(type)
                                .setEntry(KeyValue.newBuilder().setKey(key))));
    }

    private static WatchResponse.Builder progress(long stalenessMillis) {
        return WatchResponse.newBuilder().setProgress(Progress.newBuilder().setStalenessMs(stalenessMillis));
    }

    private static WatchResponse.Builder resync(Resync.Reason reason, boolean snapshotFollows) {
        return WatchResponse.newBuilder()
                .setResync(
                        Resync.newBuilder().setReason(reason).setMessage("why").setSnapshotFollows(snapshotFollows));
    }

    private final class Recorder implements WatchListener {
        @Override
        public void snapshotBegins() {
            heard.add("begins");
        }

        @Override
        public void snapshotEnds() {
            heard.add("ends");
        }

        @Override
        public void put(KeyValue entry, KeyValue previous) {
            if (entry.getKey().equals("bad")) {
                Thread.currentThread().setUncaughtExceptionHandler((thread, thrown) -> {
                    thread.setUncaughtExceptionHandler(null);
                    heard.add(thrown.getMessage());
                });
                throw new IllegalStateException("thrown for bad");
            }
            heard.add("put " + entry.getKey());
        }

        @Override
        public void delete(String key, KeyValue previous) {
            heard.add("delete " + key);
        }

        @Override
        public void progress(long stalenessMillis) {
            heard.add("progress " + stalenessMillis);
        }

        @Override
        public void interrupted(String why) {
            heard.add("interrupted " + why);
        }
    }
}
