package io.nexus.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.v1.AllocateRequest;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.Reservation;
import io.nexus.cli.command.NodeCommands;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.EmbeddedNode;
import io.nexus.cli.transfer.proposal.PoolProposal;
import io.nexus.cli.transfer.validation.ImportFile;
import io.nexus.statemachine.model.SplitMarks;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the split of a guessed pool under interruptions and concurrent changes. */
class PoolSplitterTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @TempDir
    static Path dir;

    private static EmbeddedNode node;
    private static NexusClient client;
    private final NodeCommands nexus = NodeCommands.of(node.grpc());
    private final Path receipts = dir.resolve("receipts");

    @BeforeAll
    static void start() throws IOException {
        node = new EmbeddedNode(dir.resolve("data"));
        client = new NexusClient(List.of(node.grpc()), Duration.ofSeconds(20));
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    private String importFile(ExitCode expected, String options, String text) throws IOException {
        return nexus.run(
                expected,
                "import --create-pools --zone UTC" + options,
                Files.writeString(dir.resolve("file"), text),
                "--receipts",
                receipts);
    }

    /** Imports a session and a static address into a guessed pool, and returns a file that divides the pool. */
    private String importGuess(int subnet) throws IOException {
        String net = "10." + subnet + ".0.";
        String id = "pool-10-" + subnet + "-0-0";
        importFile(
                ExitCode.OK,
                " --apply",
                "0 R name=bob service=pppoe caller-id=02:ab:00:00:00:01 address=" + net + "2 uptime=10m\n");
        importFile(
                ExitCode.OK, " --apply", "ann Cleartext-Password := \"made-up\"\n\tFramed-IP-Address = " + net + "9\n");
        nexus.ok("pool update " + id + " --ttl 7200");
        nexus.ok("group create all" + subnet + " " + id);
        return "/ip pool\nadd name=homes%d ranges=%s2\nadd name=shops%d ranges=%s9\n/ppp secret\nadd name=ann remote-address=%s9\n"
                .formatted(subnet, net, subnet, net, net);
    }

    private PoolSplit plan(String id, String bounds) throws IOException {
        PoolSplitter splitter = new PoolSplitter(client, receipts);
        ImportPoolReader reader = new ImportPoolReader(client, List.of());
        ImportFile file = ImportFiles.read(
                new ImportFile.Settings(Map.of(), "", false, false, null, null, "", List.of(), true),
                reader.specs(),
                bounds);
        return PoolProposal.of(file)
                .cuts()
                .get(0)
                .split(splitter.unusedRows(id).orElseThrow(), PoolSplitter.groups(client), taken -> false);
    }

    @ParameterizedTest
    @CsvSource({"10,allocate ann --pool pool-10-10-0-0", "11,allocate ann --pool all11"})
    void permanentAllocationInUse_preventsTheSplit(int subnet, String use) throws IOException {
        String id = "pool-10-" + subnet + "-0-0";
        PoolSplit split = plan(id, importGuess(subnet));
        nexus.ok(use);

        assertThat(new PoolSplitter(client, receipts).split(split)).isFalse();
        assertThat(PoolRows.read(client, id).allocations())
                .hasSize(2)
                .contains(split.rows().allocations().get(1));
    }

    @Test
    void outdatedPlan_restoresNoReleasedRow() throws IOException {
        String id = "pool-10-12-0-0";
        PoolSplit split = plan(id, importGuess(12));
        nexus.ok("release ann --pool " + id);
        PoolRows before = PoolRows.read(client, id);

        assertThat(new PoolSplitter(client, receipts).split(split)).isFalse();
        assertThat(PoolRows.read(client, id)).isEqualTo(before);
    }

    private static HttpResponse<String> send(String method, String route, String body) {
        return HTTP.sendAsync(
                        HttpRequest.newBuilder(URI.create("http://" + node.http() + "/api/v1/" + route))
                                .header("Content-Type", "application/json")
                                .header("Accept", "application/json")
                                .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .join();
    }

    private static HttpResponse<String> staticLogin(String user, String ip) {
        return send(
                "POST",
                "radius/access?unmanaged=accept",
                "{'NAS-Identifier':'bng-1','User-Name':'%s','reply:Framed-IP-Address':'%s'}".formatted(user, ip));
    }

    private static void assertFenced(HttpResponse<String> response) {
        assertThat(response.body()).as("%s", response).contains("An import is splitting");
        assertThat(response.statusCode()).isEqualTo(503);
    }

    private static void assertAddressIsFenced(String pool, String ip) {
        assertFenced(staticLogin("eve", ip));
        assertFenced(
                send("POST", "allocations", "{'pool_id':'%s','subscriber_id':'eve','ip':'%s'}".formatted(pool, ip)));
        assertFenced(send("POST", "pools/" + pool + "/reservations", "{'ip':'" + ip + "','subscriber_id':'eve'}"));
    }

    @Test
    void otherClients_areRefusedUntilTheSplitHasFinished() throws IOException {
        String id = "pool-10-13-0-0";
        PoolSplit split = plan(id, importGuess(13));
        try (ImportReceipts written = new ImportReceipts(receipts)) {
            SplitRun run = new SplitRun(client, split, written);
            assertThat(run.start() && run.emptySource()).isTrue();
            assertAddressIsFenced(id, "10.13.0.2");
            assertFenced(send("PATCH", "pools/" + id, "{'draining':false}"));
            assertFenced(send("DELETE", "pools/" + id + "/reservations/10.13.0.9", ""));
            // This request id passes the node's check, as any request does on a node that lags. The segment refuses it.
            assertFenced(send(
                    "POST",
                    "pools/" + id + "/reservations",
                    "{'subscriber_id':'eve','ip':'10.13.0.2','request_id':'import-split-1'}"));

            run.deleteSourceIfUnchanged();
            assertAddressIsFenced(id, "10.13.0.2");
            assertFenced(send("POST", "pools", "{'id':'other','cidr':'10.13.0.0/24'}"));
            assertThat(staticLogin("joe", "10.13.1.2").statusCode()).isBetween(200, 204);

            run.create(SplitRun.closed(split.pieces().get(0)));
            assertAddressIsFenced(id + "-1", "10.13.0.2");
            assertThat(run.finish()).isTrue();
        }

        assertThat(new ImportPoolReader(client, List.of()).specs()).doesNotContainKey(SplitMarks.MARKER);
        assertThat(staticLogin("eve", "10.13.0.2").body()).contains("ADDRESS_TAKEN");
        assertThat(staticLogin("ann", "10.13.0.9").statusCode()).isEqualTo(200);
    }

    @Test
    void updateAfterTheMarkerIsDeleted_isRefused_andTheJournalFinishesTheSplit() throws IOException {
        String id = "pool-10-14-0-0";
        PoolSplit split = plan(id, importGuess(14));
        try (ImportReceipts written = new ImportReceipts(receipts)) {
            SplitRun run = new SplitRun(client, split, written);
            assertThat(run.start() && run.emptySource()).isTrue();
            nexus.ok("pool delete " + SplitMarks.MARKER);
            assertFenced(send("PATCH", "pools/" + id, "{'draining':false,'on_request':[]}"));
            run.deleteSourceIfUnchanged();
            assertThat(run.finish()).isTrue();
        }

        assertThat(PoolRows.read(client, id + "-1").allocations()).hasSize(1);
        assertThat(PoolRows.read(client, id + "-2").allocations()).hasSize(1);
    }

    @Test
    void concurrentUpdate_isNeverOverwritten() throws IOException {
        String id = "pool-10-16-0-0";
        importGuess(16);
        ImportPoolReader reader = new ImportPoolReader(client, List.of());
        Pool read = reader.pool(id);
        PoolUpdate update = new PoolUpdate(
                read.getSpec(),
                read.getSpec().toBuilder()
                        .clearExclusions()
                        .addExclusions("10.16.0.7")
                        .putMetadata("by", "import")
                        .build());
        nexus.ok("pool update " + id + " --exclude 10.16.0.4/31");
        assertThat(send("PATCH", "pools/" + id, "{'metadata':{'site':'north'}}").statusCode())
                .isEqualTo(200);
        PoolSpec changed = reader.pool(id).getSpec();

        assertThat(update.tryApply(client, read, "")).isFalse();
        assertThat(reader.pool(id).getSpec()).isEqualTo(changed);

        update.apply(client);
        PoolSpec merged = reader.pool(id).getSpec();
        assertThat(merged.getExclusionsList())
                .hasSize(2)
                .contains("10.16.0.4/31")
                .anyMatch(text -> text.startsWith("10.16.0.7"));
        assertThat(merged.getMetadataMap()).containsOnlyKeys("site", "by");
    }

    @Test
    void sourceDeletedBeforeTheStart_leavesNoMarker() throws IOException {
        String id = "pool-10-17-0-0";
        PoolSplit split = plan(id, importGuess(17));
        nexus.ok("release ann --pool " + id);
        PoolRows.read(client, id)
                .allocations()
                .forEach(held -> nexus.ok("release bob --pool " + id + " --iaid " + held.getIaid()));
        client.catalogue().deleteGroup("all17").join();
        nexus.ok("pool release-suspects " + id); // the released addresses are withheld, which delays the deletion
        nexus.ok("pool delete " + id);

        try (ImportReceipts written = new ImportReceipts(receipts)) {
            assertThat(new SplitRun(client, split, written).start()).isFalse();
        }
        assertThat(new ImportPoolReader(client, List.of()).specs()).doesNotContainKeys(SplitMarks.MARKER, id + "-1");
    }

    @Test
    void journalOfASplitThatNeverStarted_writesNoRows() throws IOException {
        String id = "pool-10-41-0-0";
        PoolSplit split = plan(id, importGuess(41));
        PoolSplitter splitter = new PoolSplitter(client, receipts);
        assertThat(splitter.split(split)).isTrue();
        client.catalogue().deleteGroup("all41").join();
        client.catalogue().deleteGroup(id).join();
        nexus.ok("release ann --all --pool " + id + "-2");
        nexus.ok("pool delete " + id + "-2");

        splitter.journal().write(split);
        splitter.resume();
        assertThat(splitter.isInterrupted()).isFalse();
        assertThat(new ImportPoolReader(client, List.of()).specs()).doesNotContainKey(id + "-2");

        splitter.journal().write(split);
        splitter.journal().markStarted();
        splitter.resume();
        assertThat(PoolRows.read(client, id + "-2").allocations()).hasSize(1);
    }

    @Test
    void withoutTheJournal_aClosedPoolCanOnlyBeReplaced() throws IOException {
        String id = "pool-10-18-0-0";
        String user = "%s Cleartext-Password := \"made-up\"\n\tFramed-IP-Address = 10.18.0.%d\n";
        String users = user.formatted("kim", 2) + user.formatted("lee", 3) + user.formatted("max", 4);
        importFile(ExitCode.OK, " --apply", users);
        String bounds = "/ip pool\nadd name=homes18 ranges=10.18.0.2-10.18.0.3\nadd name=shops18 ranges=10.18.0.4\n";
        PoolSplit split = plan(id, bounds);
        try (ImportReceipts written = new ImportReceipts(receipts)) {
            SplitRun run = new SplitRun(client, split, written);
            assertThat(run.start() && run.emptySource()).isTrue();
            run.deleteSourceIfUnchanged();
            split.pieces().forEach(piece -> run.create(SplitRun.closed(piece)));
        }

        assertThat(importFile(ExitCode.REFUSED, "", bounds)).contains("other receipts");
        nexus.ok("pool delete " + SplitMarks.MARKER);
        importFile(ExitCode.OK, " --apply", bounds);
        assertFenced(send("PATCH", "pools/" + id + "-1", "{'on_request':[]}"));
        assertFenced(send("PATCH", "pools/" + id + "-1", "{'on_request':[],'metadata':{}}"));

        assertAddressIsFenced(id + "-1", "10.18.0.2");
        assertThat(send("POST", "allocations", "{'pool_id':'" + id + "-1','subscriber_id':'eve'}")
                        .body())
                .contains("POOL_EXHAUSTED");

        for (String group : PoolSplitter.groups(client).keySet()) {
            if (group.endsWith("18")) {
                client.catalogue().deleteGroup(group).join();
            }
        }
        split.pieces().forEach(piece -> nexus.ok("pool delete " + piece.getId()));
        importFile(ExitCode.OK, " --apply", users);
        assertThat(nexus.ok("lookup kim")).contains("10.18.0.2");
    }

    @Test
    void secondImportOfTheSameSplit_leavesTheFirstOnesMarker() throws IOException {
        String id = "pool-10-30-0-0";
        String bounds = importGuess(30);
        try (ImportReceipts written = new ImportReceipts(receipts)) {
            SplitRun first = new SplitRun(client, plan(id, bounds), written);
            SplitRun second = new SplitRun(client, plan(id, bounds), written);
            assertThat(first.start() && first.emptySource()).isTrue();
            assertThat(second.start()).isFalse();
            assertThatThrownBy(second::finish).hasMessageContaining("Another import");
            first.deleteSourceIfUnchanged();
            assertAddressIsFenced(id, "10.30.0.2");
            assertThat(first.finish()).isTrue();
        }
    }

    @Test
    void holderThatReturnsUnderAnotherSpelling_keepsItsAddress() throws IOException {
        String id = "pool-10-15-0-0";
        PoolSplit split = plan(id, importGuess(15));
        try (ImportReceipts written = new ImportReceipts(receipts)) {
            SplitRun run = new SplitRun(client, split, written);
            assertThat(run.start() && run.emptySource()).isTrue();
            run.deleteSourceIfUnchanged();
            run.create(SplitRun.closed(split.pieces().get(1)));
            assertThat(new ImportPoolReader(client, List.of()).specs()).containsKey(id + "-2");
            send(
                    "POST",
                    "radius/accounting",
                    "{'Acct-Status-Type':'Start','Acct-Session-Id':'1','NAS-Identifier':'bng-1','User-Name':'Ann','Framed-IP-Address':'10.15.0.9'}");
            assertThat(run.finish()).isTrue();
        }

        Allocation held = PoolRows.read(client, id + "-2").allocations().get(0);
        assertThat(held.getSubscriberId()).isEqualTo("Ann");
        assertThat(held.getExpiresAt()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void interruptedSplit_losesNoRowAndAdmitsNoNewcomer(int steps) throws IOException {
        String id = "pool-10-" + steps + "-0-0";
        String bounds = importGuess(steps);
        assertThat(importFile(ExitCode.OK, "", bounds))
                .contains("the import splits", "1 unchanged")
                .doesNotContain("Warning");
        PoolSplitter splitter = new PoolSplitter(client, receipts);
        ImportPoolReader reader = new ImportPoolReader(client, List.of());
        PoolSplit split = plan(id, bounds);
        splitter.journal().write(split);
        try (ImportReceipts written = new ImportReceipts(receipts)) {
            SplitRun run = new SplitRun(client, split, written);
            Runnable createPiece =
                    () -> run.create(SplitRun.closed(split.pieces().get(0)));
            Stream.<Runnable>of(run::start, run::emptySource, run::deleteSourceIfUnchanged, createPiece, run::finish)
                    .limit(steps)
                    .forEach(Runnable::run);
        }
        for (String pool : List.of(id, id + "-1")) {
            assertThatThrownBy(() -> client.allocate(AllocateRequest.newBuilder()
                                    .setPoolId(pool)
                                    .setSubscriberId("newcomer")
                                    .build())
                            .join())
                    .hasCauseInstanceOf(NexusClientException.class);
        }

        importFile(ExitCode.REFUSED, "", bounds);
        assertThat(importFile(ExitCode.OK, " --apply", bounds))
                .contains("1 unchanged")
                .doesNotContain("Warning");
        assertThat(splitter.isInterrupted()).isFalse();
        assertThat(PoolSplitter.groups(client))
                .containsEntry("all" + steps, List.of(id + "-1", id + "-2"))
                .containsEntry("shops" + steps, List.of(id + "-2"));
        assertThat(reader.pool(id + "-1").getSpec().getDefaultTtlSeconds()).isEqualTo(7200);
        assertThat(reader.reservations(id + "-2"))
                .extracting(Reservation::getStaticOrigin)
                .containsExactly("file_allocation");
        Allocation lease = PoolRows.read(client, id + "-1").allocations().get(0);
        assertThat(lease.getMac()).isEqualTo("02:ab:00:00:00:01");
        assertThat(lease.getExpiresAt())
                .isGreaterThanOrEqualTo(split.rows().allocations().get(0).getExpiresAt());
        try (ImportReceipts written = new ImportReceipts(receipts)) {
            assertThat(written.isSession(lease)).isTrue();
        }
    }
}
