package io.nexus.server.radius;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.server.local.LocalCluster;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.service.Idempotency;
import io.nexus.server.service.record.RecordKind;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the Raft commands and the record commits of RADIUS packets at the highest feature level. */
class RadiusCostTest {
    private static final int POOLS = 48;

    private final RadiusNode node = new RadiusNode();
    private final LocalCluster cluster = node.cluster;
    private final RadiusAccounting accounting = node.accounting();
    private final CompletableFuture<Void> diskResumes = new CompletableFuture<>();

    @AfterEach
    void close() {
        diskResumes.complete(null);
        node.close();
    }

    @Test
    void everyPacketCostsOneCommand() {
        createPools("/24");

        assertOneCommandPerPacket("p17");
    }

    @Test
    void everyPacketCostsOneCommandInThePoolGroupsHomeSegment() {
        createGroup(createPools("/24"));

        assertOneCommandPerPacket("all");
    }

    @Test
    void loginDoesNotAskTheFullPoolsOfAGroup() {
        createGroup(createPools("/30"));
        for (int user = 0; user < POOLS; user++) {
            login("user" + user, "all");

            // Outside the home segment: read the binding, offer, claim, confirm.
            assertThat(commands()).isIn(1, 4);
            assertThat(node.held("user" + user).get(0).allocation().poolId()).isEqualTo("p" + user);
        }
    }

    @Test
    void loginsAndReportsShareOneRecordCommitAndDoNotWaitForIt() {
        node.createPool("v4", "10.0.0.0/24", 0);
        AtomicInteger commits = new AtomicInteger();
        cluster.replica.listen(batch -> commits.addAndGet(batch.changes().isEmpty() ? 0 : 1));
        stallDisk();

        for (int user = 0; user < 20; user++) {
            String ip = login("user" + user, "v4");
            report("Start", "user" + user, ip).join();
            report("Interim-Update", "user" + user, ip).join();
        }
        var read = cluster.records.get(RecordKind.SESSION, "user19", LocalCluster.deadline());
        var listed = cluster.records.list(RecordKind.SESSION, "", "", 0, LocalCluster.deadline());
        diskResumes.complete(null);

        assertThat(read.join().fields()).containsEntry("state", "active");
        assertThat(listed.join().views()).hasSize(20);
        assertThat(commits).hasValue(1);
    }

    @Test
    void interimUpdateReadsItsRecordOnce() {
        node.createPool("v4", "10.0.0.0/24", 0);
        String ip = login("jane", "v4");
        report("Start", "jane", ip).join();
        commitRecords();
        int before = cluster.recordDisk.reads();
        Map<String, List<String>> update = Map.of(
                "Acct-Status-Type", List.of("Interim-Update"),
                "Acct-Session-Id", List.of(sessionId("jane")),
                "Acct-Session-Time", List.of("60"),
                "Framed-IP-Address", List.of(ip));
        cluster.clockMillis.addAndGet(60_000);
        accounting
                .report(new RadiusPacket(update, "jane", "bng", 0), "", LocalCluster.deadline())
                .join();
        commitRecords();
        assertThat(cluster.recordDisk.reads() - before).isOne();
    }

    private void commitRecords() {
        cluster.replica.flush();
        cluster.replica.betweenWrites(() -> true).join();
    }

    @Test
    void listReleasesOnlyTheLoginsWithItsPrefix() {
        node.createPool("v4", "10.0.0.0/24", 0);
        stallDisk();
        login("jane", "v4");
        login("john", "v4");
        var listed = cluster.records.list(RecordKind.SESSION, "ja", "", 0, LocalCluster.deadline());
        assertThat(cluster.replica.queueLength()).isOne();
        diskResumes.complete(null);
        assertThat(listed.join().views()).hasSize(1);
    }

    @Test
    void deferredDeletionSparesTheRecordOfARedial() {
        node.createPool("v4", "10.0.0.0/24", 0);
        report("Stop", "jane", login("jane", "v4")).join();
        String stopped = cluster.records
                .get(RecordKind.SESSION, "jane", LocalCluster.deadline())
                .join()
                .version()
                .text();
        cluster.passSeconds(60);
        login("jane", "v4");
        var deletion = cluster.records.deleteDeferred(RecordKind.SESSION, "jane", stopped, LocalCluster.deadline());
        assertThat(deletion.handle((version, thrown) -> thrown).join()).hasMessageContaining("does not match");
        assertThat(session("jane")).containsEntry("state", "accepted");
    }

    @Test
    void stopIsAcknowledgedAfterItsRecordIsCommitted() {
        node.createPool("v4", "10.0.0.0/24", 0);
        report("Stop", "jane", login("jane", "v4")).join();

        assertThat(cluster.replica.get(RecordKind.SESSION.key("jane")).value())
                .asString()
                .contains("stopped");
    }

    @Test
    void deferredLoginYieldsToTheStopOfItsOwnSessionOnly() {
        node.createPool("v4", "10.0.0.0/24", 0);
        stallDisk();
        // These writes get their timestamps after the logins, like writes of another node that overtake them.
        putStopped("jane", sessionId("jane"));
        putStopped("john", "an earlier session");
        login("jane", "v4");
        login("john", "v4");
        cluster.clockMillis.addAndGet(50);
        diskResumes.complete(null);

        assertThat(cluster.records
                        .get(RecordKind.SESSION, "jane", LocalCluster.deadline())
                        .join()
                        .fields())
                .containsEntry("state", "stopped");
        assertThat(cluster.records
                        .get(RecordKind.SESSION, "john", LocalCluster.deadline())
                        .join()
                        .fields())
                .containsEntry("state", "accepted");
    }

    @Test
    void startReplacesTheRecordOfItsLogin() {
        node.createPool("v4", "10.0.0.0/24", 0);
        stallDisk();
        report("Start", "jane", login("jane", "v4")).join();
        assertThat(cluster.replica.queueLength()).isOne();
        diskResumes.complete(null);
        assertThat(session("jane")).containsEntry("state", "active");
    }

    @Test
    void loginWithoutAStartIsWrittenUnprompted_andAtShutdown() {
        node.createPool("v4", "10.0.0.0/24", 0);
        login("jane", "v4");
        await().until(() -> cluster.replica.state().live() == 1);
        login("john", "v4");
        cluster.replica.close();
        assertThat(cluster.replica.state().live()).isEqualTo(2);
    }

    @Test
    void clientsWriteFollowsAnEarlierLogin() {
        node.createPool("v4", "10.0.0.0/24", 0);
        login("jane", "v4");
        cluster.records
                .delete(RecordKind.SESSION, "jane", "", LocalCluster.deadline())
                .join();
        assertThat(cluster.records
                        .list(RecordKind.SESSION, "", "", 0, LocalCluster.deadline())
                        .join()
                        .views())
                .isEmpty();
    }

    @Test
    void deferredLoginYieldsToARedialAtAnotherNode() {
        node.createPool("v4", "10.0.0.0/24", 0);
        stallDisk();
        var unused = cluster.records.put(
                RecordKind.SESSION,
                "jane",
                Map.of("state", "active", "session_id", "redial"),
                "",
                LocalCluster.deadline());
        login("jane", "v4");
        cluster.clockMillis.addAndGet(50);
        diskResumes.complete(null);
        assertThat(session("jane")).containsEntry("session_id", "redial");
    }

    @Test
    void deferredLoginReplacesTheReportOfAnEarlierSession() {
        node.createPool("v4", "10.0.0.0/24", 0);
        stallDisk();
        Map<String, Object> report =
                Map.of("state", "active", "session_id", "old", "started_at", cluster.clockMillis.get() / 1_000 - 60);
        var unused = cluster.records.put(RecordKind.SESSION, "jane", report, "", LocalCluster.deadline());
        login("jane", "v4");
        cluster.clockMillis.addAndGet(50);
        diskResumes.complete(null);
        assertThat(session("jane")).containsEntry("state", "accepted");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 5})
    void deferredLoginWithoutASessionIdYieldsToItsStop(int startErrorSeconds) {
        node.createPool("v4", "10.0.0.0/24", 0);
        stallDisk();
        Map<String, Object> stop = Map.of(
                "state",
                "stopped",
                "session_id",
                "own",
                "started_at",
                cluster.clockMillis.get() / 1_000 - startErrorSeconds);
        var unused = cluster.records.put(RecordKind.SESSION, "jane", stop, "", LocalCluster.deadline());
        node.login(new RadiusPacket(Map.of(), "jane", "bng", 0), "v4");
        cluster.clockMillis.addAndGet(50);
        diskResumes.complete(null);
        assertThat(session("jane")).containsEntry("state", "stopped");
    }

    @Test
    void readReleasesOnlyItsOwnLogin() {
        node.createPool("v4", "10.0.0.0/24", 0);
        stallDisk();
        login("jane", "v4");
        login("john", "v4");
        var unused = cluster.records.get(RecordKind.SESSION, "jane", LocalCluster.deadline());
        await().until(() -> cluster.replica.queueLength() == 1);
    }

    private Map<String, Object> session(String user) {
        return cluster.records
                .get(RecordKind.SESSION, user, LocalCluster.deadline())
                .join()
                .fields();
    }

    private void putStopped(String user, String sessionId) {
        Map<String, Object> fields = Map.of("state", "stopped", "session_id", sessionId, "bng_id", "bng");
        var unused = cluster.records.put(RecordKind.SESSION, user, fields, "", LocalCluster.deadline());
    }

    @Test
    void writesWaitForADiskThatHasFallenBehind() {
        stallDisk();
        List<CompletableFuture<?>> writes = IntStream.range(0, 1_024)
                .<CompletableFuture<?>>mapToObj(user -> putBehind("user" + user))
                .toList();

        assertThat(writes.get(1_022)).isCompleted();
        assertThat(writes.get(1_023)).isNotDone();
        diskResumes.complete(null);
        writes.get(1_023).join();
        assertThat(cluster.replica.state().live()).isEqualTo(1_024);
    }

    @Test
    void shutdownCommitsDeferredWrites() {
        putBehind("jane").join();
        cluster.replica.close();

        assertThat(cluster.replica.state().live()).isEqualTo(1);
    }

    private CompletableFuture<?> putBehind(String user) {
        return cluster.records.putBehind(
                RecordKind.SESSION, user, Map.of("state", "active"), newer -> false, LocalCluster.deadline());
    }

    private void stallDisk() {
        var unused = cluster.replica.betweenWrites(diskResumes::join);
    }

    private void assertOneCommandPerPacket(String poolId) {
        for (String subscriber : List.of("new", "returning")) {
            String ip = login("jane", poolId);
            assertThat(commands()).as("access of a %s subscriber", subscriber).isEqualTo(1);
            for (String type : List.of("Start", "Interim-Update", "Stop")) {
                report(type, "jane", ip).join();
                assertThat(commands()).as(type).isEqualTo(1);
            }
            assertThat(node.held("jane")).isEmpty();
            cluster.passSeconds(60);
        }
    }

    private List<String> createPools(String length) {
        for (int pool = 0; pool < POOLS; pool++) {
            node.createPool("p" + pool, "10." + pool + ".0.0" + length, 0);
        }
        cluster.router.drainSubmitted();
        return IntStream.range(0, POOLS).mapToObj(pool -> "p" + pool).toList();
    }

    private void createGroup(List<String> poolIds) {
        cluster.catalogue
                .groups()
                .create("all", poolIds, Idempotency.NONE, LocalCluster.deadline())
                .join();
        cluster.router.drainSubmitted();
    }

    private int commands() {
        return cluster.router.drainSubmitted().size();
    }

    private String login(String user, String poolId) {
        return node.login(
                new RadiusPacket(Map.of("Acct-Session-Id", List.of(sessionId(user))), user, "bng", 0), poolId);
    }

    private CompletableFuture<Void> report(String type, String user, String ip) {
        Map<String, List<String>> attributes = Map.of(
                "Acct-Status-Type", List.of(type),
                "Acct-Session-Id", List.of(sessionId(user)),
                "Framed-IP-Address", List.of(ip));
        return accounting.report(new RadiusPacket(attributes, user, "bng", 0), "", LocalCluster.deadline());
    }

    private String sessionId(String user) {
        return user + "-" + cluster.clockMillis.get();
    }
}
