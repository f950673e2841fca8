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
import io.nexus.statemachine.model.SplitMarks;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a split that an earlier version has begun is protected from other clients, and how it is finished. */
class InterruptedSplitTest {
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

    private ReleasedSplit plan(int subnet) {
        return new ReleasedSplit(
                client,
                receipts,
                "pool-10-%d-0-0".formatted(subnet),
                "all" + subnet,
                "10.%1$d.0.2-10.%1$d.0.2".formatted(subnet),
                "10.%1$d.0.9-10.%1$d.0.9".formatted(subnet));
    }

    /** Returns a split whose source is closed and has lost its allocations. */
    private ReleasedSplit begin(int subnet) throws IOException {
        importGuess(subnet);
        ReleasedSplit split = plan(subnet);
        split.start();
        split.emptySource();
        return split;
    }

    private void finish(ReleasedSplit split) throws IOException {
        split.writeJournal(true);
        new InterruptedSplit(client, receipts).resume();
    }

    private static List<Allocation> allocations(String pool) {
        List<Allocation> allocations = new ArrayList<>();
        new ImportPoolReader(client).forEachAllocation(pool, allocations::add);
        return allocations;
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
        ReleasedSplit split = begin(13);
        assertAddressIsFenced(id, "10.13.0.2");
        assertFenced(send("PATCH", "pools/" + id, "{'draining':false}"));
        assertFenced(send("DELETE", "pools/" + id + "/reservations/10.13.0.9", ""));
        // This request id passes the node's check, as any request does on a node that lags. The segment refuses it.
        assertFenced(send(
                "POST",
                "pools/" + id + "/reservations",
                "{'subscriber_id':'eve','ip':'10.13.0.2','request_id':'import-split-1'}"));

        split.deleteSource();
        assertAddressIsFenced(id, "10.13.0.2");
        assertFenced(send("POST", "pools", "{'id':'other','cidr':'10.13.0.0/24'}"));
        assertThat(staticLogin("joe", "10.13.1.2").statusCode()).isBetween(200, 204);

        split.createPiece(0);
        assertAddressIsFenced(id + "-1", "10.13.0.2");
        finish(split);

        assertThat(new ImportPoolReader(client).specs()).doesNotContainKey(SplitMarks.MARKER);
        assertThat(staticLogin("eve", "10.13.0.2").body()).contains("ADDRESS_TAKEN");
        assertThat(staticLogin("ann", "10.13.0.9").statusCode()).isEqualTo(200);
    }

    @Test
    void updateAfterTheMarkerIsDeleted_isRefused_andTheJournalFinishesTheSplit() throws IOException {
        String id = "pool-10-14-0-0";
        ReleasedSplit split = begin(14);
        nexus.ok("pool delete " + SplitMarks.MARKER);
        assertFenced(send("PATCH", "pools/" + id, "{'draining':false,'on_request':[]}"));
        split.deleteSource();
        finish(split);

        assertThat(allocations(id + "-1")).hasSize(1);
        assertThat(allocations(id + "-2")).hasSize(1);
    }

    @Test
    void concurrentUpdate_isNeverOverwritten() throws IOException {
        String id = "pool-10-16-0-0";
        importGuess(16);
        ImportPoolReader reader = new ImportPoolReader(client);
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
    void journalOfASplitThatNeverStarted_writesNoRows() throws IOException {
        String id = "pool-10-41-0-0";
        ReleasedSplit split = begin(41);
        split.deleteSource();
        finish(split);
        InterruptedSplit interrupted = new InterruptedSplit(client, receipts);
        client.catalogue().deleteGroup("all41").join();
        client.catalogue().deleteGroup(id).join();
        nexus.ok("release ann --all --pool " + id + "-2");
        nexus.ok("pool delete " + id + "-2");

        split.writeJournal(false);
        interrupted.resume();
        assertThat(interrupted.exists()).isFalse();
        assertThat(new ImportPoolReader(client).specs()).doesNotContainKey(id + "-2");

        split.writeJournal(true);
        interrupted.resume();
        assertThat(allocations(id + "-2")).hasSize(1);
    }

    @Test
    void withoutTheJournal_aClosedPoolCanOnlyBeReplaced() throws IOException {
        String id = "pool-10-18-0-0";
        String user = "%s Cleartext-Password := \"made-up\"\n\tFramed-IP-Address = 10.18.0.%d\n";
        String users = user.formatted("kim", 2) + user.formatted("lee", 3) + user.formatted("max", 4);
        importFile(ExitCode.OK, " --apply", users);
        String bounds = "/ip pool\nadd name=homes18 ranges=10.18.0.2-10.18.0.3\nadd name=shops18 ranges=10.18.0.4\n";
        nexus.ok("group create all18 " + id);
        ReleasedSplit split =
                new ReleasedSplit(client, receipts, id, "all18", "10.18.0.2-10.18.0.3", "10.18.0.4-10.18.0.4");
        split.start();
        split.emptySource();
        split.deleteSource();
        split.createPiece(0);
        split.createPiece(1);

        assertThat(importFile(ExitCode.REFUSED, "", bounds)).contains("other receipts");
        nexus.ok("pool delete " + SplitMarks.MARKER);
        importFile(ExitCode.OK, " --apply", bounds);
        assertFenced(send("PATCH", "pools/" + id + "-1", "{'on_request':[]}"));
        assertFenced(send("PATCH", "pools/" + id + "-1", "{'on_request':[],'metadata':{}}"));

        assertAddressIsFenced(id + "-1", "10.18.0.2");
        assertThat(send("POST", "allocations", "{'pool_id':'" + id + "-1','subscriber_id':'eve'}")
                        .body())
                .contains("POOL_EXHAUSTED");

        for (String group : new ImportPoolReader(client).groups().keySet()) {
            if (group.endsWith("18")) {
                client.catalogue().deleteGroup(group).join();
            }
        }
        split.plan.pieces().forEach(piece -> nexus.ok("pool delete " + piece.getId()));
        importFile(ExitCode.OK, " --apply", users);
        assertThat(nexus.ok("lookup kim")).contains("10.18.0.2");
    }

    @Test
    void holderThatReturnsUnderAnotherSpelling_keepsItsAddress() throws IOException {
        String id = "pool-10-15-0-0";
        ReleasedSplit split = begin(15);
        split.deleteSource();
        split.createPiece(1);
        assertThat(new ImportPoolReader(client).specs()).containsKey(id + "-2");
        send(
                "POST",
                "radius/accounting",
                "{'Acct-Status-Type':'Start','Acct-Session-Id':'1','NAS-Identifier':'bng-1','User-Name':'Ann','Framed-IP-Address':'10.15.0.9'}");
        finish(split);

        Allocation held = allocations(id + "-2").get(0);
        assertThat(held.getSubscriberId()).isEqualTo("Ann");
        assertThat(held.getExpiresAt()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void interruptedSplit_losesNoRowAndAdmitsNoNewcomer(int steps) throws IOException {
        String id = "pool-10-" + steps + "-0-0";
        String bounds = importGuess(steps);
        InterruptedSplit interrupted = new InterruptedSplit(client, receipts);
        ImportPoolReader reader = new ImportPoolReader(client);
        ReleasedSplit split = plan(steps);
        split.writeJournal(steps > 1);
        Stream.<Runnable>of(split::start, split::emptySource, split::deleteSource, () -> split.createPiece(0))
                .limit(steps)
                .forEach(Runnable::run);
        for (String pool : List.of(id, id + "-1")) {
            assertThatThrownBy(() -> client.allocate(AllocateRequest.newBuilder()
                                    .setPoolId(pool)
                                    .setSubscriberId("newcomer")
                                    .build())
                            .join())
                    .hasCauseInstanceOf(NexusClientException.class);
        }

        importFile(ExitCode.REFUSED, "", bounds);
        String report = importFile(ExitCode.OK, " --apply", bounds);

        assertThat(report).contains("1 unchanged");
        assertThat(interrupted.exists()).isFalse();
        boolean isCommitted = steps >= 3; // Before the deletion of the source, the import undoes the split.
        List<String> pools = isCommitted ? List.of(id + "-1", id + "-2") : List.of(id);
        assertThat(report.contains("Warning: Logins to shops")).as(report).isEqualTo(!isCommitted);
        assertThat(reader.groups()).containsEntry("all" + steps, pools);
        assertThat(reader.pool(pools.get(0)).getSpec().getDefaultTtlSeconds()).isEqualTo(7200);
        assertThat(reader.reservations(pools.get(pools.size() - 1)))
                .extracting(Reservation::getStaticOrigin)
                .containsExactly("file_allocation");
        Allocation lease = allocations(pools.get(0)).get(0);
        assertThat(lease.getMac()).isEqualTo("02:ab:00:00:00:01");
        assertThat(lease.getExpiresAt())
                .isGreaterThanOrEqualTo(split.plan.rows().allocations().get(0).getExpiresAt());
        try (ImportReceipts written = new ImportReceipts(receipts)) {
            assertThat(written.isSession(lease)).isTrue();
        }
    }
}
