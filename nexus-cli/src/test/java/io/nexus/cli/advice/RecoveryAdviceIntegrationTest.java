package io.nexus.cli.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.FoundPage;
import io.nexus.api.v1.InspectReply;
import io.nexus.api.v1.InspectRequest;
import io.nexus.api.v1.RecoveryPeerServiceGrpc;
import io.nexus.api.v1.StatusResponse;
import io.nexus.cluster.peer.v1.ForwardFrame;
import io.nexus.cluster.peer.v1.ForwardReply;
import io.nexus.cluster.peer.v1.ForwardServiceGrpc;
import io.nexus.cluster.peer.v1.ForwardedCommand;
import io.nexus.crdt.Position;
import io.nexus.crdt.PositionCodec;
import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.codec.OutcomeCodec;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.Incarnation;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Follows the advice of a node on which a forced recovery has broken off. */
final class RecoveryAdviceIntegrationTest extends AdviceScenarios {
    private static final int SEGMENT = 1;
    private static final String WARNING = "until its recovery completes";

    @Override
    Map<String, String> settings() {
        return Map.of("NEXUS_SEGMENTS", "1");
    }

    @Test
    @FollowsAdvice("IncarnationReconciler: segment recover")
    void rebuiltSegment_servesOnceItsRecoveryIsRepeated() throws Exception {
        beginRecovery();
        String status =
                await().atMost(TIMEOUT).until(() -> nexus.run("nexus status").text(), text -> text.contains(WARNING));

        String report = nexus.follow(status, "segment recover");
        nexus.follow(report, "pool resume", "POOL", "others");

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(nexus.ok("nexus status")).doesNotContain(WARNING));
    }

    /** Acts as a node that commits the decision to rebuild the segment, and then stops. */
    private void beginRecovery() throws Exception {
        StatusResponse status;
        try (NexusClient client = new NexusClient(List.of(node.grpc()), TIMEOUT)) {
            status = client.status().join();
        }
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("nexus-cluster-id", Metadata.ASCII_STRING_MARSHALLER), status.getClusterId());
        ManagedChannel peer = ManagedChannelBuilder.forTarget(status.getNodes(0).getPeerAddr())
                .usePlaintext()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
        try {
            InspectReply replica = RecoveryPeerServiceGrpc.newBlockingStub(peer)
                    .inspect(InspectRequest.newBuilder()
                            .setClusterId(status.getClusterId())
                            .addSegments(SEGMENT)
                            .build());
            Position position =
                    PositionCodec.decode(replica.getCopies(0).getPosition().toByteArray());
            Incarnation next = new Incarnation(SEGMENT, 2, 77, position, List.of(status.getNodeId()), true);
            // A recovery first saves the allocations that only other replicas have. Here, there are none.
            FoundPage saved = FoundPage.newBuilder()
                    .setClusterId(status.getClusterId())
                    .setSegment(SEGMENT)
                    .setIncarnation(next.number())
                    .setNonce(next.nonce())
                    .setPage(1)
                    .setPages(1)
                    .build();
            RecoveryPeerServiceGrpc.newBlockingStub(peer).keepFound(saved);
            BlockingClientCall<ForwardFrame, ForwardReply> call =
                    ForwardServiceGrpc.newBlockingV2Stub(peer).forward();
            call.write(ForwardFrame.newBuilder()
                    .setClusterId(status.getClusterId())
                    .addCommands(ForwardedCommand.newBuilder()
                            .setCommandId(next.nonce())
                            .setCommand(ByteString.copyFrom(CommandCodec.encode(new Command.RecoverSegment(next))))
                            .setBudgetMs(TIMEOUT.toMillis()))
                    .build());
            byte[] outcome = call.read().getOutcomes(0).getOutcome().toByteArray();
            assertThat(OutcomeCodec.decode(ByteBuffer.wrap(outcome))).isInstanceOf(Outcome.Accepted.class);
        } finally {
            peer.shutdownNow();
        }
    }
}
