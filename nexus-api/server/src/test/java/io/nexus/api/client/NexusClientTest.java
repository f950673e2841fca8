package io.nexus.api.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.nexus.api.client.call.Failure;
import io.nexus.api.client.watch.WatchListener;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.AllocateResponse;
import io.nexus.api.v1.DeletePoolResponse;
import io.nexus.api.v1.KeyValue;
import io.nexus.api.v1.LookupResponse;
import io.nexus.api.v1.WatchRequest;
import io.nexus.cluster.error.Problem;
import io.nexus.statemachine.model.Reason;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** What the client does with nodes that answer badly, late, or not at all. */
final class NexusClientTest extends ClientFixture {
    /* --------------- what is repeated --------------- */

    @Test
    void rejected_isNeverRepeated_andSaysWhy() {
        one.always(ScriptedNode.fails(Problem.of(Reason.POOL_EXHAUSTED, "full")));
        two.always(ScriptedNode.fails(Problem.of(Reason.POOL_EXHAUSTED, "full")));
        Outcome<AllocateResponse> outcome = outcome(client(one, two).allocate(WALTER));

        assertThat(outcome).isEqualTo(new Outcome.Rejected<>("POOL_EXHAUSTED", "", "full"));
        assertThat(one.allocates.size() + two.allocates.size()).isEqualTo(1);
    }

    @Test
    void noLeader_goesToTheNextNodeAtOnce_underTheSameRequestId() {
        one.always(ScriptedNode.fails(Problem.retry(Reason.NO_LEADER, Duration.ofSeconds(30), "no owner")));
        NexusClient client = client(one, two);
        for (int i = 0; i < 20; i++) {
            assertThat(outcome(client.allocate(WALTER)).value().getIp()).isEqualTo("two");
        }
        assertThat(one.allocates).as("the node is healthy and asked again").isNotEmpty();
        assertThat(two.allocates)
                .extracting(AllocateRequest::getRequestId)
                .doesNotContain("")
                .doesNotHaveDuplicates()
                .containsAll(one.allocates.stream()
                        .map(AllocateRequest::getRequestId)
                        .toList());
    }

    @Test
    void requestId_ofTheCaller_isKept() {
        outcome(client(one).allocate(WALTER.toBuilder().setRequestId("mine").build()));
        assertThat(one.allocates.get(0).getRequestId()).isEqualTo("mine");
    }

    @Test
    void overloaded_isAskedAgainAfterTheTimeThatTheNodeGave_andNotThroughAnother() {
        one.then(ScriptedNode.fails(busy(400)));
        two.then(ScriptedNode.fails(busy(400)));
        NexusClient client = client(one, two);
        long begin = System.nanoTime();
        outcome(client.allocate(WALTER)).value();

        assertThat(Duration.ofNanos(System.nanoTime() - begin))
                .isGreaterThanOrEqualTo(
                        Duration.ofMillis(400 * client.stats().calls().retries()));
        assertThat(client.stats().calls().retries()).isPositive();
    }

    @Test
    void silentNode_isLeftForTheNext_andAvoidedAfterwards() {
        one.always(ScriptedNode.SILENCE);
        NexusClient client = keep(new NexusClient(settings(one, two).withAttemptTimeout(Duration.ofMillis(200))));
        for (int i = 0; i < 30; i++) {
            assertThat(outcome(client.allocate(WALTER)).value().getIp()).isEqualTo("two");
        }
        assertThat(one.allocates.size())
                .as("asked once or twice, then left alone")
                .isBetween(1, 5);
        assertThat(client.stats().nodes())
                .filteredOn(node -> node.address().equals(one.address()))
                .allMatch(node -> node.failures() == one.allocates.size());
    }

    /* --------------- what is known of the effect --------------- */

    @Test
    void nobodyThere_isNotDone() throws IOException {
        Outcome<AllocateResponse> outcome =
                outcome(keep(new NexusClient(List.of("127.0.0.1:" + closedPort()), Duration.ofMillis(700)))
                        .allocate(WALTER));
        assertThat(outcome).isInstanceOf(Outcome.NotDone.class);
        assertThat(((Outcome.NotDone<AllocateResponse>) outcome).message()).startsWith("Cannot reach a node");
    }

    @Test
    void silence_isUnknown_andNamesTheRequestToRepeat() {
        one.always(ScriptedNode.SILENCE);
        Outcome<AllocateResponse> outcome =
                outcome(keep(new NexusClient(List.of(one.address()), Duration.ofMillis(300)))
                        .allocate(WALTER));
        assertThat(outcome).isInstanceOf(Outcome.Unknown.class);
        assertThat(((Outcome.Unknown<AllocateResponse>) outcome).requestId())
                .isEqualTo(one.allocates.get(0).getRequestId())
                .hasSize(24);
    }

    @Test
    void silenceAndThenNoLeader_isStillUnknown() {
        one.then(ScriptedNode.SILENCE).always(ScriptedNode.fails(busy(100)));
        two.then(ScriptedNode.SILENCE).always(ScriptedNode.fails(busy(100)));
        NexusClient client =
                keep(new NexusClient(ClientSettings.only(List.of(one.address(), two.address()), Duration.ofMillis(900))
                        .withAttemptTimeout(Duration.ofMillis(100))));
        Outcome<AllocateResponse> outcome = outcome(client.allocate(WALTER));
        assertThat(outcome).isInstanceOf(Outcome.Unknown.class);
        assertThat(one.allocates.size() + two.allocates.size()).isGreaterThan(2);
    }

    @Test
    void noLeaderToTheEnd_isNotDone_inTheWordsOfTheNode() {
        one.always(ScriptedNode.fails(Problem.retry(Reason.NO_LEADER, Duration.ofMillis(100), "no owner in reach")));
        NexusClient client = keep(new NexusClient(List.of(one.address()), Duration.ofMillis(600)));
        Outcome<AllocateResponse> outcome = outcome(client.allocate(WALTER));
        assertThat(outcome)
                .isEqualTo(
                        new Outcome.NotDone<>("NO_LEADER", "no owner in reach", Optional.of(Duration.ofMillis(100))));
        assertThat(one.allocates.size()).isBetween(2, 7);
    }

    @Test
    void lookup_isNeverUnknown() {
        one.always(ScriptedNode.SILENCE);
        Outcome<LookupResponse> outcome = outcome(keep(new NexusClient(List.of(one.address()), Duration.ofMillis(200)))
                .lookupBySubscriber("walter", ReadAt.LOCAL));
        assertThat(outcome).isInstanceOf(Outcome.NotDone.class);
    }

    @Test
    void deletePool_isNotRepeated_whereItMayHaveHappened() {
        one.always(ScriptedNode.SILENCE);
        two.always(ScriptedNode.SILENCE);
        NexusClient client = keep(new NexusClient(settings(one, two).withAttemptTimeout(Duration.ofMillis(150))));
        Outcome<DeletePoolResponse> outcome = outcome(client.deletePool("p"));
        assertThat(outcome).isInstanceOf(Outcome.Unknown.class);
        assertThat(one.deletes.size() + two.deletes.size()).isEqualTo(1);
    }

    @Test
    void writeOfARecord_isNotRepeated_whereItMayHaveHappened() {
        one.always(ScriptedNode.SILENCE);
        two.always(ScriptedNode.SILENCE);
        NexusClient client = keep(new NexusClient(settings(one, two).withAttemptTimeout(Duration.ofMillis(150))));
        assertThat(outcome(client.records().deleteSubscriber("walter", ""))).isInstanceOf(Outcome.Unknown.class);
        assertThat(one.recordDeletes.size() + two.recordDeletes.size()).isEqualTo(1);
    }

    @Test
    void oneDeadline_coversAttemptsAndPauses() {
        one.always(ScriptedNode.fails(Status.UNAVAILABLE.asRuntimeException()));
        long begin = System.nanoTime();
        outcome(keep(new NexusClient(List.of(one.address()), Duration.ofMillis(500)))
                .allocate(WALTER));
        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofMillis(1_500));
    }

    /* --------------- limits and closing --------------- */

    @Test
    void moreCallsThanTheLimit_areRefusedAtOnce() {
        one.always(ScriptedNode.SILENCE);
        NexusClient client = keep(new NexusClient(settings(one).withUnderWayMax(2)));
        client.allocate(WALTER);
        client.allocate(WALTER);
        Outcome<AllocateResponse> third = outcome(client.allocate(WALTER));
        assertThat(((Outcome.NotDone<AllocateResponse>) third).reason()).isEqualTo(Failure.CLIENT_BUSY);
        assertThat(client.stats().underWay()).isEqualTo(2);
        assertThat(client.stats().calls().refused()).isEqualTo(1);
    }

    @Test
    void cancelledCall_endsAtTheNodeToo_andLeavesItsPlace() {
        CompletableFuture<StreamObserver<?>> asked = new CompletableFuture<>();
        one.then(asked::complete);
        NexusClient client = keep(new NexusClient(settings(one).withUnderWayMax(1)));
        CompletableFuture<AllocateResponse> call = client.allocate(WALTER);
        var atTheNode = (ServerCallStreamObserver<?>)
                asked.orTimeout(20, TimeUnit.SECONDS).join();
        call.cancel(false);

        assertThat(client.stats().underWay()).isZero();
        Awaitility.await("the node hears of it").until(atTheNode::isCancelled);
        assertThat(outcome(client.allocate(WALTER)).value().getIp()).isEqualTo("one");
    }

    @Test
    void silentNode_isAvoided_alsoByCallersWithTimeoutsOfTheirOwn() {
        one.always(ScriptedNode.SILENCE);
        NexusClient client = client(one, two);
        for (int i = 0; i < 30; i++) {
            client.allocate(WALTER)
                    .orTimeout(200, TimeUnit.MILLISECONDS)
                    .exceptionally(late -> AllocateResponse.getDefaultInstance())
                    .join();
        }
        assertThat(one.allocates.size()).isBetween(1, 10);
    }

    @Test
    void close_endsEveryCall_alsoThoseThatPause() {
        one.always(ScriptedNode.fails(busy(4_000)));
        two.always(ScriptedNode.SILENCE);
        NexusClient pausing = client(one);
        NexusClient waiting = client(two);
        CompletableFuture<AllocateResponse> paused = pausing.allocate(WALTER);
        CompletableFuture<AllocateResponse> underWay = waiting.allocate(WALTER);
        Awaitility.await("both got there").until(() -> !one.allocates.isEmpty() && !two.allocates.isEmpty());
        pausing.close();
        waiting.close();

        assertThat(outcome(paused)).isInstanceOf(Outcome.NotDone.class);
        assertThat(outcome(underWay)).as("the node has it").isInstanceOf(Outcome.Unknown.class);
        assertThat(outcome(waiting.allocate(WALTER)).toString()).contains(Failure.CLIENT_CLOSED);
        assertThat(waiting.stats().underWay()).isZero();
    }

    @Test
    void blockingCall_inAContinuation_isRefused() {
        CompletableFuture<StreamObserver<?>> asked = new CompletableFuture<>();
        one.then(asked::complete);
        BlockingNexus blocking = client(one).blocking();
        CompletableFuture<?> inside = client(one)
                .allocate(WALTER)
                .handle((response, failure) -> blocking.allocate(WALTER).value());
        asked.orTimeout(20, TimeUnit.SECONDS).join().onError(Status.NOT_FOUND.asRuntimeException());

        assertThatThrownBy(inside::join).hasRootCauseInstanceOf(IllegalStateException.class);
        assertThat(blocking.allocate(WALTER).value().getIp())
                .as("here it may wait")
                .isEqualTo("one");
    }

    @Test
    void blockingCall_ofAnInterruptedThread_isAnswered_andLeavesItInterrupted() {
        BlockingNexus blocking = client(one).blocking();
        Thread.currentThread().interrupt();
        Outcome<AllocateResponse> outcome = blocking.allocate(WALTER);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(outcome.value().getIp()).isEqualTo("one");
    }

    @Test
    void blockingCall_onTheTimer_orInAListener_isRefused() {
        NexusClient client = client(one);
        CompletableFuture<AllocateResponse> later = new CompletableFuture<>();
        client.later(() -> waits(client, later), Duration.ZERO);
        assertThatThrownBy(later::join).hasCauseInstanceOf(IllegalStateException.class);

        CompletableFuture<AllocateResponse> told = new CompletableFuture<>();
        keep(client.watch(WatchRequest.getDefaultInstance(), new BeginningListener(() -> waits(client, told))));
        assertThatThrownBy(told::join).hasCauseInstanceOf(IllegalStateException.class);
    }

    private static void waits(NexusClient client, CompletableFuture<AllocateResponse> answer) {
        try {
            answer.complete(client.blocking().allocate(WALTER).value());
        } catch (IllegalStateException refused) {
            answer.completeExceptionally(refused);
        }
    }

    /** Cares for nothing but the beginning. */
    private record BeginningListener(Runnable onBeginning) implements WatchListener {
        @Override
        public void snapshotBegins() {
            onBeginning.run();
        }

        @Override
        public void snapshotEnds() {}

        @Override
        public void put(KeyValue entry, KeyValue previous) {}

        @Override
        public void delete(String key, KeyValue previous) {}

        @Override
        public void progress(long stalenessMillis) {}

        @Override
        public void interrupted(String why) {}
    }
}
