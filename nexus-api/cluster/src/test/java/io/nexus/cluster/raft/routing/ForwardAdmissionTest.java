package io.nexus.cluster.raft.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.nexus.cluster.peer.v1.ForwardFrame;
import io.nexus.cluster.peer.v1.ForwardReply;
import io.nexus.cluster.peer.v1.ForwardServiceGrpc;
import io.nexus.cluster.peer.v1.ForwardedCommand;
import io.nexus.cluster.peer.v1.ForwardedOutcome;
import io.nexus.cluster.raft.FakeLog;
import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.model.FeatureLevel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A leader checks a forwarded command itself, whatever the sender has checked. */
@Timeout(60)
final class ForwardAdmissionTest {
    private static final Command VALID = new Command.FindPool("p1");
    private static final Command OUT_OF_RANGE = new Command.RaiseFeatureLevel(FeatureLevel.HIGHEST + 1, List.of());

    private final RoutingNode leader = new RoutingNode("a", List.of("a"));
    private final FakeLog log = new FakeLog().answering();

    @BeforeEach
    void start() {
        RoutingNode.connect(leader.start());
        leader.host(1, log);
        log.leader("a");
        leader.knowOwner(1, "a");
    }

    @AfterEach
    void close() {
        leader.close();
    }

    @Test
    void inadmissibleCommands_areRefused_andTheLeaderKeepsServing() {
        assertThat(forward(1, CommandCodec.encode(OUT_OF_RANGE))).isEqualTo("NOT_READY");
        assertThat(forward(1, CommandCodec.encode(new Command.FindPool("p".repeat(2_000)))))
                .isEqualTo("NOT_READY");
        assertThat(forward(1, new byte[] {2, -1})).isEqualTo("CLOSED");
        assertThat(forward(-1, CommandCodec.encode(VALID))).isEqualTo("CLOSED");
        assertThat(log.proposals()).isEmpty();

        assertThat(forward(1, CommandCodec.encode(VALID))).isEmpty();
        assertThat(log.proposals()).hasSize(1);
    }

    @Test
    void writeBelowTheServedLevel_passesOnceTheLeaderKnowsThatTheUpgradeIsFinalized() {
        byte[] write = CommandCodec.encode(new Command.RemovePool(1));
        leader.router().clusterLevel(() -> FeatureLevel.LOWEST_SERVED - 1);
        assertThat(forward(1, write)).isEqualTo("NOT_READY");
        assertThat(log.proposals()).isEmpty();

        leader.router().clusterLevel(() -> FeatureLevel.HIGHEST);

        assertThat(forward(1, write)).isEmpty();
    }

    @Test
    void localCommandOutOfRange_failsWithTheFieldName() {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);

        assertThatThrownBy(() ->
                        leader.router().submit(1, 1, OUT_OF_RANGE, deadline).join())
                .hasMessageContaining("level")
                .hasMessageContaining("out of range");
        assertThat(log.proposals()).isEmpty();
    }

    /** Returns the name of the failure, which is empty if the command was applied. */
    private String forward(int segment, byte[] command) {
        CompletableFuture<ForwardedOutcome> outcome = new CompletableFuture<>();
        StreamObserver<ForwardFrame> frames = ForwardServiceGrpc.newStub(leader.live("a"))
                .forward(new StreamObserver<>() {
                    @Override
                    public void onNext(ForwardReply reply) {
                        outcome.complete(reply.getOutcomes(0));
                    }

                    @Override
                    public void onError(Throwable cause) {
                        outcome.completeExceptionally(cause);
                    }

                    @Override
                    public void onCompleted() {}
                });
        frames.onNext(ForwardFrame.newBuilder()
                .setClusterId(RoutingNode.CLUSTER)
                .addCommands(ForwardedCommand.newBuilder()
                        .setSegment(segment)
                        .setCommand(ByteString.copyFrom(command))
                        .setBudgetMs(30_000))
                .build());
        String failure = outcome.join().getFailure();
        frames.onCompleted();
        return failure;
    }
}
