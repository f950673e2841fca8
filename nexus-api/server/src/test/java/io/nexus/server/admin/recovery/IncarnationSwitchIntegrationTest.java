package io.nexus.server.admin.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cluster.raft.group.RatisGroups;
import io.nexus.cluster.replication.sink.FeedClient;
import io.nexus.server.local.LocalNodes;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.model.Incarnation;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The replica placement changes a segment's replica while a recovery replaces its Raft group. Each test pauses the
 * thread of the {@link IncarnationReconciler} of one real node, to fix the order of the events.
 */
@Timeout(120)
final class IncarnationSwitchIntegrationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private LocalNodes nodes;
    private NexusClient client;
    private Object node;
    private RecoveryContext context;
    private int segment;
    private String address;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        nodes = new LocalNodes(1, dir);
        client = new NexusClient(nodes.grpcAddresses(), TIMEOUT);
        segment = client.createPool(CreatePoolRequest.newBuilder()
                        .setSpec(PoolSpec.newBuilder().setId("p").setCidr("100.64.0.0/24"))
                        .build())
                .join()
                .getSegment();
        address = allocate("anna");
        node = field(nodes.node(0), "running");
        context = (RecoveryContext) field(node, "recovery");
    }

    @AfterEach
    void stop() {
        resumed.complete(null);
        client.close();
        nodes.close();
    }

    /** A node that has just joined the cluster has an empty replica of the old incarnation. */
    @Test
    void creation_whileTheOldReplicaRuns() throws Exception {
        context.control().removeGroup(segment, 1).join();
        context.control().createEmpty(segment).join();
        pauseReconciler();
        decideNewIncarnation();

        assertNewGroupServesAfter(context.control().createEmpty(segment));
    }

    @Test
    void creation_whileTheOldReplicaIsBeingCreated() throws Exception {
        context.control().removeGroup(segment, 1).join();
        pauseReconciler();
        var old = context.control()
                .createGroup(segment, context.topology().current().nodes());
        decideNewIncarnation();

        assertNewGroupServesAfter(old, context.control().createEmpty(segment));
    }

    /** The caller of a slow removal times out and asks again. */
    @Test
    void repeatedRemoval_sparesTheNewReplica() throws Exception {
        pauseReconciler();
        decideNewIncarnation();

        assertNewGroupServesAfter(
                context.control().removeGroup(segment, 1),
                context.control().createEmpty(segment),
                context.control().removeGroup(segment, 1));
    }

    /** The thread that has found the old replica obsolete stalls until the new one runs. */
    @Test
    void lateRemoval_sparesTheNewReplica() {
        decideNewIncarnation();
        await().atMost(TIMEOUT).until(() -> context.files().isGroupCreated(segment, 2));

        context.control().removeGroup(segment, 1).join();

        assertServes(2);
    }

    /** A crash during the bootstrap leaves a replica without a configuration. */
    @Test
    void interruptedBootstrap_isRepeated() throws Exception {
        context.control().removeGroup(segment, 1).join();
        pauseReconciler();
        decideNewIncarnation();
        ((RatisGroups) context.groups()).createEmpty(segment, 2).join();

        assertNewGroupServesAfter();
    }

    @Test
    void failingCreation_delaysNoOtherSegment() throws Exception {
        context.control().removeGroup(1, 1).join();
        context.control().removeGroup(2, 1).join();
        pauseReconciler();
        decide(1, 2);
        decide(2, 2);
        createUnformattedDirectory(1);
        resumed.complete(null);

        await().atMost(TIMEOUT).until(() -> context.groups().group(2).leaderReady());
        assertThat(context.logs().incarnation(1)).isZero();
    }

    @Test
    void failedCreation_returnsTheSegmentToTheFeed() throws Exception {
        context.control().removeGroup(segment, 1).join();
        pauseReconciler();
        decideNewIncarnation();
        createUnformattedDirectory(segment);
        var creation = context.control().createEmpty(segment);
        resumed.complete(null);

        assertThat(creation).failsWithin(TIMEOUT).withThrowableThat().withMessageContaining("NOT_FORMATTED");
        FeedClient feed = (FeedClient) field(node, "feed");
        await().atMost(TIMEOUT).until(() -> feed.state(segment) != null);
    }

    /** The creation fails after the replica has started, unless Ratis is elected first and saves the configuration itself. */
    @Test
    void unsavedConfiguration_doesNotBlockTheNextRecovery() throws Exception {
        context.control().removeGroup(segment, 1).join();
        pauseReconciler();
        decideNewIncarnation();
        Path directory = createUnformattedDirectory(segment);
        Files.writeString(directory.resolve("raft-meta"), "term=0\nvotedFor=\n");
        Files.createDirectories(directory.resolve("raft-meta.conf.new/obstacle"));
        ((FeedClient) field(node, "feed")).unfollow(segment).join();
        var creation = ((RatisGroups) context.groups())
                .createGroup(segment, 2, context.topology().current().nodes());
        await().atMost(TIMEOUT).until(creation::isDone);

        decide(segment, 3);
        resumed.complete(null);

        assertServes(3);
    }

    /** Ratis refuses to start a replica in this directory. */
    private Path createUnformattedDirectory(int broken) throws Exception {
        Path directory = ((RatisGroups) context.groups()).directory(broken).resolve("current");
        Files.createDirectories(directory.resolve("obstacle"));
        return directory;
    }

    private void assertNewGroupServesAfter(CompletableFuture<?>... changes) throws Exception {
        // The feed serves its requests in order, so each creation that has begun is now waiting for the reconciler.
        ((FeedClient) field(node, "feed")).unfollow(segment).join();
        resumed.complete(null);
        assertThat(CompletableFuture.allOf(changes)).succeedsWithin(TIMEOUT);
        assertServes(2);
    }

    private void assertServes(int incarnation) {
        await("the new Raft group")
                .atMost(TIMEOUT)
                .until(() -> context.logs().incarnation(segment) == incarnation
                        && context.groups().group(segment).leaderReady());
        assertThat(allocate("bert")).isNotEqualTo(address);
        assertThat(client.lookupBySubscriber("anna", ReadAt.OWNER).join().getAllocationsList())
                .extracting(Allocation::getIp)
                .containsExactly(address);
        assertThat(nodes.fatalities()).isEmpty();
    }

    private void pauseReconciler() throws Exception {
        CompletableFuture<Void> paused = new CompletableFuture<>();
        ((Executor) field(field(node, "incarnationReconciler"), "executor")).execute(() -> {
            paused.complete(null);
            resumed.join();
        });
        paused.join();
    }

    private void decideNewIncarnation() {
        decide(segment, 2);
    }

    private void decide(int segment, int number) {
        Incarnation next = new Incarnation(
                segment,
                number,
                10L * segment + number,
                context.store().segment(segment).position(),
                List.of(context.selfId()),
                false);
        Outcome outcome = context.router()
                .submit(0, next.nonce(), new Command.RecoverSegment(next), System.nanoTime() + TIMEOUT.toNanos())
                .join()
                .outcome();
        assertThat(outcome).isInstanceOf(Outcome.Accepted.class);
        await("the stored decision")
                .atMost(TIMEOUT)
                .until(() -> context.incarnations().number(segment) == number);
    }

    private String allocate(String subscriber) {
        return client.allocate(AllocateRequest.newBuilder()
                        .setPoolId("p")
                        .setSubscriberId(subscriber)
                        .build())
                .join()
                .getAllocation()
                .getIp();
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
