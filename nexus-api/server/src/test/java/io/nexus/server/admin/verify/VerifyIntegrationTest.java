package io.nexus.server.admin.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.AuditServiceGrpc;
import io.nexus.api.v1.CopyComparison;
import io.nexus.api.v1.CreatePoolRequest;
import io.nexus.api.v1.LookupRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.SegmentAudit;
import io.nexus.api.v1.SegmentStatus;
import io.nexus.api.v1.StatusResponse;
import io.nexus.api.v1.VerifyReport;
import io.nexus.api.v1.VerifyRequest;
import io.nexus.api.v1.VerifyResponse;
import io.nexus.server.local.LocalNodes;
import io.nexus.statemachine.model.AllocType;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.EndReason;
import io.nexus.statemachine.model.Identity;
import io.nexus.statemachine.rows.HistoryRow;
import io.nexus.statemachine.rows.NexusIndexRule;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SubscriberHash;
import io.nexus.statemachine.storage.RocksNodeStore;
import io.nexus.statemachine.storage.StoreDamage;
import io.nexus.statemachine.storage.StoreOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes are asked to verify what they keep: whole, with a node away, and with damage on a disk. */
class VerifyIntegrationTest {
    private static final int SUBSCRIBERS = 60;

    @TempDir
    Path dir;

    private int segment;

    @Test
    void lostIndexEntry_isFound_namedAndMended_andTheReportSaysWhatItCompared() {
        try (LocalNodes nodes = new LocalNodes(3, dir)) {
            fill(nodes);
            VerifyReport whole = verifyAll(nodes);
            assertThat(whole.getClean()).as("%s", whole).isTrue();
            assertThat(whole.getComplete()).as("%s", whole.getNotComparedList()).isTrue();
            assertThat(whole.getNodes()).isEqualTo(3);
            assertThat(whole.getAuditsList()).hasSize(3 * 4);
            assertThat(whole.getComparisonsList())
                    .hasSize(4)
                    .allSatisfy(
                            compared -> assertThat(compared.getCopiesCount()).isEqualTo(3))
                    .allMatch(CopyComparison::getEqual);
            assertThat(whole.getIndexEntries()).isEqualTo(3 * SUBSCRIBERS);
            assertThat(whole.getAllocatorUnits()).as("three members").isEqualTo(3 * 256);

            nodes.stop(2);
            try (RocksNodeStore store = open(2)) {
                StoreDamage.alterIndex(
                        store, segment, SubscriberHash.of("s-7"), RowKeys.allocation(1, unit(store, "s-7")), false);
                store.flush();
            }
            VerifyReport without = verify(nodes);
            assertThat(without.getClean()).isTrue();
            assertThat(without.getComplete()).isFalse();
            assertThat(without.getNotComparedList())
                    .anySatisfy(missing -> assertThat(missing.getNodeName()).isEqualTo("node-2"));

            nodes.start(2);
            nodes.awaitReady();
            VerifyReport damaged = verifyAll(nodes);
            assertThat(damaged.getClean()).isFalse();
            assertThat(damaged.getViolations()).isEqualTo(1);
            SegmentAudit found = damaged.getAuditsList().stream()
                    .filter(audit -> audit.getViolationCount() > 0)
                    .findFirst()
                    .orElseThrow();
            assertThat(found.getSegment()).isEqualTo(segment);
            assertThat(found.getViolations(0).getKind()).isEqualTo("index");
            assertThat(found.getViolations(0).getDetail()).contains("s-7");
            assertThat(found.getAction()).contains("rebuilt from the rows");
            assertThat(nodes.metric(2, "nexus_invariant_violations_total{kind=\"index\"}"))
                    .isEqualTo(1);
            assertThat(nodes.metric(0, "nexus_invariant_violations_total{kind=\"index\"}"))
                    .isZero();
            assertThat(status(nodes, 2).getWarningsList()).anyMatch(text -> text.contains("index 1"));

            assertThat(verify(nodes).getClean()).as("mended").isTrue();
            assertThat(status(nodes, 2).getWarningsList()).isEmpty();
            assertThat(nodes.fatalities()).isEmpty();
        }
    }

    @Test
    void rowsThatTheLogMade_andThatContradictEachOther_stopTheSegment() {
        try (LocalNodes nodes = new LocalNodes(1, dir)) {
            fill(nodes);
            nodes.stop(0);
            try (RocksNodeStore store = open(0)) {
                HistoryRow past = new HistoryRow(
                        EndReason.RELEASED, AllocType.SESSION, Identity.of("x"), new byte[0], Attachment.NONE, 1);
                byte[] key = RowKeys.history(1, unit(store, "s-7"), System.currentTimeMillis() + 3_600_000);
                StoreDamage.corrupt(store, segment, key, past.encode());
            }
            nodes.start(0);
            nodes.awaitReady();
            VerifyReport report = verify(nodes);
            assertThat(report.getViolations()).isEqualTo(1);
            assertThat(report.getAuditsList())
                    .anySatisfy(audit -> assertThat(audit.getAction()).contains("is stopping on this node"));
            Awaitility.await("the next entry is not applied")
                    .atMost(60, TimeUnit.SECONDS)
                    .until(() -> refused(nodes) && condition(nodes).equals("stopped"));
            assertThat(status(nodes, 0).getReady()).isFalse();
            try (NexusClient client = client(nodes, 0)) {
                assertThat(client.lookupBySubscriber(LookupRequest.newBuilder()
                                        .setSubscriberId("s-7")
                                        .build())
                                .join()
                                .getFound())
                        .as("lookups go on")
                        .isTrue();
            }
        }
    }

    /* --------------- steps --------------- */

    private void fill(LocalNodes nodes) {
        try (NexusClient client = client(nodes, 0)) {
            segment = client.createPool(CreatePoolRequest.newBuilder()
                            .setSpec(PoolSpec.newBuilder().setId("p").setCidr("10.0.0.0/24"))
                            .build())
                    .join()
                    .getSegment();
            for (int i = 0; i < SUBSCRIBERS; i++) {
                allocate(client, "s-" + i);
            }
        }
        Awaitility.await("level").until(nodes::level);
    }

    private static Allocation allocate(NexusClient client, String subscriber) {
        return client.allocate(AllocateRequest.newBuilder()
                        .setSubscriberId(subscriber)
                        .setPoolId("p")
                        .build())
                .join()
                .getAllocation();
    }

    private static boolean refused(LocalNodes nodes) {
        try (NexusClient client = new NexusClient(List.of(nodes.grpcAddress(0)), Duration.ofSeconds(2))) {
            return allocate(client, "late").getIp().isEmpty();
        } catch (CompletionException | NexusClientException e) {
            return true;
        }
    }

    private static NexusClient client(LocalNodes nodes, int node) {
        return new NexusClient(List.of(nodes.grpcAddress(node)), Duration.ofSeconds(10));
    }

    private static StatusResponse status(LocalNodes nodes, int node) {
        try (NexusClient client = client(nodes, node)) {
            return client.status().join();
        }
    }

    private String condition(LocalNodes nodes) {
        return status(nodes, 0).getSegmentsList().stream()
                .filter(each -> each.getSegment() == segment)
                .map(SegmentStatus::getCondition)
                .findFirst()
                .orElseThrow();
    }

    /** Again while a node that was just started does not answer the others yet. */
    private static VerifyReport verifyAll(LocalNodes nodes) {
        return Awaitility.await("everything is reached")
                .atMost(60, TimeUnit.SECONDS)
                .until(() -> verify(nodes), VerifyReport::getComplete);
    }

    private static VerifyReport verify(LocalNodes nodes) {
        ManagedChannel channel = ManagedChannelBuilder.forTarget(nodes.grpcAddress(0))
                .usePlaintext()
                .build();
        try {
            List<VerifyResponse> answers = new ArrayList<>();
            AuditServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(60, TimeUnit.SECONDS)
                    .verify(VerifyRequest.getDefaultInstance())
                    .forEachRemaining(answers::add);
            return answers.get(answers.size() - 1).getReport();
        } finally {
            channel.shutdownNow();
        }
    }

    private RocksNodeStore open(int node) {
        return RocksNodeStore.open(
                dir.resolve("node-" + node).resolve("store"), new NexusIndexRule(), StoreOptions.DEFAULT);
    }

    private long unit(RocksNodeStore store, String subscriber) {
        long[] unit = {-1};
        store.holdings(SubscriberHash.of(subscriber), (where, key, value) -> {
            if (where == segment) {
                unit[0] = RowKeys.unit(key);
            }
        });
        assertThat(unit[0]).isNotNegative();
        return unit[0];
    }
}
