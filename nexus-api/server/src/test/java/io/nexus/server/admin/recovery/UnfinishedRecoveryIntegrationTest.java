package io.nexus.server.admin.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.AgreeMetaReply;
import io.nexus.api.v1.AgreeMetaRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.InspectReply;
import io.nexus.api.v1.InspectRequest;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.RecoverRequest;
import io.nexus.api.v1.RecoveryPeerServiceGrpc;
import io.nexus.cluster.peer.v1.ForwardFrame;
import io.nexus.cluster.peer.v1.ForwardReply;
import io.nexus.cluster.peer.v1.ForwardServiceGrpc;
import io.nexus.cluster.peer.v1.ForwardedCommand;
import io.nexus.crdt.Position;
import io.nexus.crdt.PositionCodec;
import io.nexus.server.admin.recovery.replay.OrphanSearch;
import io.nexus.server.local.LocalNodes;
import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.codec.IncarnationCodec;
import io.nexus.statemachine.codec.OutcomeCodec;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.model.Incarnation;
import io.nexus.statemachine.model.Orphan;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.AllocationRowBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An earlier recovery broke off: one real node, which the test tells what the others would have told it. */
final class UnfinishedRecoveryIntegrationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir
    Path dir;

    private LocalNodes nodes;
    private NexusClient client;
    private String cluster;
    private ManagedChannel peer;

    @BeforeEach
    void start() {
        nodes = new LocalNodes(1, dir);
        client = new NexusClient(nodes.grpcAddresses(), TIMEOUT);
        cluster = client.status().join().getClusterId();
        Metadata sameCluster = new Metadata();
        sameCluster.put(Metadata.Key.of("nexus-cluster-id", Metadata.ASCII_STRING_MARSHALLER), cluster);
        peer = ManagedChannelBuilder.forTarget("127.0.0.1:" + (nodes.grpcPort(0) + 2))
                .usePlaintext()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(sameCluster))
                .build();
    }

    @AfterEach
    void stop() {
        peer.shutdownNow();
        client.close();
        nodes.close();
    }

    private InspectReply inspect(int segment) {
        return RecoveryPeerServiceGrpc.newBlockingStub(peer)
                .inspect(InspectRequest.newBuilder()
                        .setClusterId(cluster)
                        .addSegments(segment)
                        .build());
    }

    private static Position position(InspectReply reply) {
        return PositionCodec.decode(reply.getCopies(0).getPosition().toByteArray());
    }

    /** The meta group was rebuilt, and the node that was asked stopped before it had told the catalogue of the pools. */
    @Test
    void catalogueThatWasLeftUnsettled_isSettled_whateverSegmentIsNamed() {
        InspectReply before = inspect(0);
        assertThat(before.getCopies(0).getUnsettled()).isFalse();
        Incarnation next = new Incarnation(0, 2, 77, position(before), List.of(before.getNodeId()), true);
        AgreeMetaReply agreed = RecoveryPeerServiceGrpc.newBlockingStub(peer)
                .agreeMeta(AgreeMetaRequest.newBuilder()
                        .setClusterId(cluster)
                        .setIncarnation(ByteString.copyFrom(IncarnationCodec.encode(next)))
                        .build());
        assertThat(agreed.getRefusal()).isEmpty();
        Awaitility.await("the new group has begun")
                .atMost(TIMEOUT)
                .until(() -> inspect(0).getCopies(0).getUnsettled());

        RecoveryIntegrationTest.recover(
                nodes,
                0,
                RecoverRequest.newBuilder().addSegments(2).setExecute(true).build());

        RecoveryIntegrationTest.createPools(client);
        assertThat(inspect(0).getCopies(0).getUnsettled()).isFalse();
    }

    /** Anna's address was on a copy that is gone too, like the one that was to be gone on from. */
    @Test
    void whatWasFound_isItsOwners_alsoIfOnlyOlderCopiesAreLeft() throws Exception {
        Pool pool = client.createPool(CreatePoolRequest.newBuilder()
                        .setSpec(PoolSpec.newBuilder().setId("p").setCidr("100.64.0.0/24"))
                        .build())
                .join();
        InspectReply here = inspect(pool.getSegment());
        Position old = position(here);
        Position gone = new Position(
                old.stream(),
                old.incarnation(),
                old.nonce(),
                old.seq() + 1,
                old.term(),
                old.index() + 1,
                old.clockMillis(),
                old.digest(),
                old.live());
        Incarnation lost = new Incarnation(pool.getSegment(), 2, 77, gone, List.of(here.getNodeId()), true);
        writeDown(lost, pool.getInstance(), 9, "anna");
        decide(lost);
        RecoverRequest look =
                RecoverRequest.newBuilder().addSegments(pool.getSegment()).build();
        Awaitility.await("the old group is over")
                .atMost(TIMEOUT)
                .until(() -> RecoveryIntegrationTest.recover(nodes, 0, look)
                        .get(0)
                        .getSurvey()
                        .getVerdict()
                        .equals("LOST"));

        RecoveryIntegrationTest.recover(
                nodes,
                0,
                look.toBuilder().setExecute(true).setAcceptDataLoss(true).build());

        assertThat(client.lookupBySubscriber("anna", ReadAt.OWNER).join().getAllocationsList())
                .extracting(Allocation::getIp)
                .containsExactly("100.64.0.9");
    }

    private void writeDown(Incarnation rebuilt, int instance, long unit, String subscriber) {
        Identity owner = Identity.of(subscriber);
        AllocationRow row =
                new AllocationRowBuilder(AllocType.PERMANENT, 1, 1, 5, 7, owner, new byte[0], 10, 10, 0).build();
        OrphanSearch.Candidate found = new OrphanSearch.Candidate(new Orphan(instance, unit, row.encode()), owner);
        PendingOrphanStore.toPages(rebuilt, Map.of(found, ReplicaReport.unreachable("", "gone")))
                .forEach(page -> assertThat(RecoveryPeerServiceGrpc.newBlockingStub(peer)
                                .keepFound(
                                        page.toBuilder().setClusterId(cluster).build()))
                        .isNotNull());
    }

    private void decide(Incarnation next) throws IOException, InterruptedException, StatusException {
        BlockingClientCall<ForwardFrame, ForwardReply> commands =
                ForwardServiceGrpc.newBlockingV2Stub(peer).forward();
        commands.write(ForwardFrame.newBuilder()
                .setClusterId(cluster)
                .addCommands(ForwardedCommand.newBuilder()
                        .setCommandId(next.nonce())
                        .setCommand(ByteString.copyFrom(CommandCodec.encode(new Command.RecoverSegment(next))))
                        .setBudgetMs(TIMEOUT.toMillis()))
                .build());
        byte[] outcome = commands.read().getOutcomes(0).getOutcome().toByteArray();
        assertThat(OutcomeCodec.decode(ByteBuffer.wrap(outcome))).isInstanceOf(Outcome.Accepted.class);
        commands.halfClose();
    }
}
