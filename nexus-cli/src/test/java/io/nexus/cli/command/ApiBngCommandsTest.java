package io.nexus.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.api.client.ClientSettings;
import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.SessionEnd;
import io.nexus.api.v1.SyncGatewayRequest;
import io.nexus.api.v1.SyncGatewayResponse;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.EmbeddedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the operator's commands against a node whose BNGs call the API. */
final class ApiBngCommandsTest {
    @TempDir
    static Path dir;

    private static EmbeddedNode node;
    private static NodeCommands nexus;

    @BeforeAll
    static void start() throws IOException {
        node = new EmbeddedNode(dir.resolve("data"));
        nexus = NodeCommands.of(node.grpc());
        nexus.ok("pool create homes --cidr 10.0.0.0/24 --ttl 3600");
        nexus.ok("pool create fixed --cidr 10.1.0.0/24");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void releaseIfSilent_refusesUnlessTheBngIsKnownToBeSilent() {
        nexus.ok("allocate amy --pool homes --bng working");
        nexus.ok("allocate amy --pool fixed --bng idle");
        String release = "release --if-silent --all-of-bng";

        assertThat(nexus.ok("bng list")).containsPattern("working +reporting").doesNotContain("INTERVAL");
        assertThat(nexus.ok("bng show working"))
                .contains("API, does not synchronize", "renewals due")
                .doesNotContain("table", "unmeasured", "about");
        assertThat(nexus.run(ExitCode.REFUSED, release, "working")).contains("at least 3600 s");
        assertThat(nexus.run(ExitCode.REFUSED, release, "idle")).contains("no lease to renew");
        assertThat(nexus.run(ExitCode.REFUSED, release, "unknown")).contains("cannot tell");
    }

    @Test
    void addressOfASilentBng_delaysShrinkAndDeletionUntilTheBngIsReleased() {
        nexus.ok("pool create brief --cidr 10.2.0.0/24 --ttl 2");
        nexus.ok("allocate sam --pool brief --bng gone --ip 10.2.0.200");
        awaitOutput("explain 10.2.0.200", "while the BNG was silent");
        awaitOutput("alerts", "BNG gone is silent", "It does not synchronize");
        assertThat(nexus.ok("bng show gone"))
                .contains("expire at their deadlines")
                .doesNotContain("Unless");
        awaitOutput("events", "its addresses become suspect");

        assertThat(nexus.run(ExitCode.REFUSED, "pool delete brief")).contains("release-suspects");
        nexus.ok("pool update brief --cidr 10.2.0.0/25");
        assertThat(nexus.ok("pool show brief")).contains("no address outside is suspect");
        nexus.ok("release --all-of-bng gone --if-silent");
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(nexus.ok("pool show brief")).doesNotContain("shrinking"));
        nexus.ok("pool delete brief");
    }

    @Test
    void releaseUnderASession_warnsAndLeavesASuspectAddressThatAnExportCarries() throws IOException {
        nexus.ok("pool create flats --cidr 10.3.0.0/24");
        nexus.ok("allocate ann --pool flats --bng bng-1");

        assertThat(nexus.ok("release ann --pool flats")).contains("had a session (at bng-1)");
        assertThat(nexus.ok("explain 10.3.0.2")).contains("possibly still used by ann at bng-1", "before the BNG did");
        Path file = Files.write(
                dir.resolve("flats.jsonl"),
                nexus.ok("export --pool flats")
                        .lines()
                        .filter(line -> line.startsWith("{"))
                        .toList());
        assertThat(nexus.run(ExitCode.REFUSED, "pool delete flats")).contains("release-suspects flats");
        nexus.ok("pool release-suspects flats");
        nexus.ok("pool delete flats");
        nexus.ok("pool create flats --cidr 10.3.0.0/24");
        nexus.ok("import --apply", file);
        assertThat(nexus.ok("explain 10.3.0.2")).contains("allocated to ann until");
    }

    @Test
    void disconnect_refusesTheNextRenewalOfEachLease() {
        nexus.ok("allocate bob --pool homes --bng bng-1");
        nexus.ok("allocate bob --pool homes --bng bng-2");
        nexus.ok("allocate bob --pool fixed --bng bng-2");
        assertThat(nexus.ok("explain bob"))
                .contains("an earlier session at bng-1", "the grant rule MOVE decided for bob at bng-2");
        assertThat(nexus.ok("disconnect bob")).contains("dry run for 2 sessions");
        nexus.ok("renew bob --pool homes --bng bng-2");

        assertThat(nexus.ok("disconnect bob --apply"))
                .contains("at bng-2: SCHEDULED", "at its next renewal", "a permanent allocation has none");
        assertThat(nexus.run(ExitCode.NOT_FOUND, "renew bob --pool homes --bng bng-2"))
                .contains("An operator has disconnected");
        assertThat(nexus.ok("explain bob")).contains("allocated to bob until", "its next renewal fails");
        nexus.ok("allocate bob --pool homes --bng bng-2");
        nexus.ok("renew bob --pool homes --bng bng-2");
    }

    @Test
    void poolThatDeclinesHaveEmptied_raisesAnAlertAndCanBeFreed() {
        nexus.ok("pool create small --cidr 10.4.0.0/29 --ttl 3600");
        for (int i = 0; i < 5; i++) {
            nexus.ok("allocate --pool small --bng bng-1", "router" + i);
            nexus.ok("release --pool small --decline", "router" + i);
        }

        awaitOutput("alerts", "Pool small has only withheld", "nexus pool release-declined small");
        assertThat(nexus.run(ExitCode.NOT_FOUND, "explain eve --pool small")).contains("release-declined small");
        assertThat(nexus.ok("pool release-declined small")).contains("released 5 declined addresses");
        nexus.ok("allocate eve --pool small");
    }

    @Test
    void bngThatSynchronizes_isListed_andLearnsOfOrdersAtItsNextCall() {
        assertThat(nexus.run(ExitCode.NOT_FOUND, "bng request-table edge")).contains("No BNG");
        sync("edge");
        assertThat(nexus.ok("bng list")).containsPattern("edge +reporting .* never +0 +0 +0 +0 +0");
        assertThat(nexus.ok("bng show edge"))
                .contains("API, synchronizes", "last table")
                .doesNotContain("interval", "unmeasured", "about");
        assertThat(nexus.ok("bng request-table edge")).contains("at its next call");
        SyncGatewayRequest.Builder emptyTable = call("edge");
        emptyTable.getTableBuilder().setToken(sync("edge").getTableToken()).setLast(true);
        send(emptyTable); // Nexus names no session to end while a table is due
        assertThat(nexus.ok("allocate kim --pool homes --bng edge")).contains("with its session");
        nexus.ok("allocate lee --pool fixed --bng edge");

        assertThat(nexus.ok("disconnect lee")).contains("SCHEDULED", "at its next call");
        assertThat(nexus.ok("explain lee")).contains("learns at its next call");
        assertThat(nexus.ok("release kim --pool homes")).contains("keeps the address until the BNG has answered");
        assertThat(nexus.ok("pool show homes")).contains("1 address is withheld for BNG edge until the BNG shows");
        assertThat(sync("edge").getEndList()).map(SessionEnd::getSubscriberId).containsExactlyInAnyOrder("kim", "lee");
    }

    @Test
    void bngSync_refusesABngOnTheApi() {
        sync("north");
        nexus.ok("allocate una --pool homes --bng north");
        nexus.ok("allocate vic --pool homes --bng south");

        assertThat(nexus.run(ExitCode.REFUSED, bngSync("north"))).contains("nexus bng request-table north");
        assertThat(nexus.run(ExitCode.REFUSED, bngSync("north --apply --complete --every 5m")))
                .contains("uses the API");
        assertThat(nexus.run(ExitCode.REFUSED, bngSync("south"))).contains("does not call SyncGateway");
        nexus.ok(bngSync("south --force"));
    }

    @Test
    void learningPool_canWaiveABng() {
        nexus.ok("pool create lost --cidr 10.5.0.0/24 --ttl 3600");
        sync("far");
        nexus.ok("allocate max --pool lost --bng far");
        assertThat(nexus.ok("pool learn lost")).containsPattern("awaits +far");

        nexus.run(ExitCode.USAGE, "pool resume lost --waive far");
        assertThat(nexus.ok("pool resume lost --waive near --accept-risk")).contains("No pool was waiting for near");
        assertThat(nexus.ok("pool resume --all --waive far --accept-risk")).contains("waived far in lost");
        assertThat(nexus.ok("pool show lost")).doesNotContain("awaits");
        nexus.ok("pool resume lost --complete --accept-risk"); // or the other tests' new pools would wait
    }

    @Test
    void newPool_namesTheBngForWhichItsAddressesWait_andCanWaiveIt() {
        SyncGatewayRequest.Builder table = call("early");
        table.getTableBuilder()
                .setToken(sync("early").getTableToken())
                .setLast(true)
                .addSessions(Allocation.newBuilder()
                        .setSubscriberId("pat")
                        .setPoolId("late")
                        .setIp("10.7.0.9"));
        send(table);
        assertThat(nexus.ok("bng show early")).contains("1 unplaced", "10.7.0.9/32");

        nexus.ok("pool create late --cidr 10.7.0.0/24");
        assertThat(nexus.ok("pool show late")).contains("nexus pool resume late --waive=early --accept-risk");
        assertThat(nexus.ok("pool resume --all --waive early --accept-risk")).containsPattern("waived early in .*late");
        nexus.ok("allocate quin --pool late");
    }

    @Test
    void poolWithSynchronizedLeases_causesAWarningWhenItLeavesAnIspOrAGroup() {
        nexus.ok("pool create old --cidr 10.8.0.0/24 --ttl 3600");
        nexus.ok("pool create spare --cidr 10.9.0.0/24 --ttl 3600");
        nexus.ok("group create town old spare");
        nexus.ok("isp set red --pool town");
        sync("west");
        nexus.ok("allocate rex --pool old --bng west");
        nexus.ok("allocate sue --pool spare --bng renewing");

        assertThat(nexus.ok("isp set red --pool old")).doesNotContain("warning");
        assertThat(nexus.ok("isp set red --pool spare")).contains("warning: pool old has left ISP red", "west");
        assertThat(nexus.ok("group update town spare")).contains("warning: pool old has left group town");
        assertThat(nexus.ok("release rex --pool old")).contains("released");
        assertThat(nexus.ok("release --all-of-bng west")).contains("and 1 address that it kept without a lease");
    }

    @Test
    void exportedLeaseWithoutADeadline_isImportedForAWeek() throws IOException {
        String create = "pool create moved --cidr 10.6.0.0/24 --ttl 60";
        nexus.ok(create);
        sync("core");
        nexus.ok("allocate ned --pool moved --bng core");
        nexus.ok("allocate oli --pool moved --bng core");
        nexus.ok("release oli --pool moved");
        Path file = Files.write(
                dir.resolve("moved.jsonl"),
                nexus.ok("export --pool moved")
                        .lines()
                        .filter(line -> line.startsWith("{"))
                        .toList());
        nexus.ok("release --all-of-bng core");
        nexus.ok("pool release-suspects moved"); // the released addresses are withheld, which delays the deletion
        nexus.ok("pool delete moved");
        nexus.ok(create);
        nexus.ok("import --apply", file);

        assertThat(nexus.ok("allocations --pool moved --expiring 6d")).doesNotContain("10.6.0.");
        assertThat(nexus.ok("allocations --pool moved --expiring 8d")).contains("10.6.0.2", "10.6.0.3");
    }

    /** Returns a command line whose listing is empty. It names the node itself, because all words after "--" form the listing's command. */
    private static String bngSync(String arguments) {
        return "bng sync " + arguments + " --server " + node.grpc() + " -- true";
    }

    private static SyncGatewayResponse sync(String bng) {
        return send(call(bng));
    }

    private static SyncGatewayRequest.Builder call(String bng) {
        return SyncGatewayRequest.newBuilder().setGatewayId(bng).setProcessId("p");
    }

    private static SyncGatewayResponse send(SyncGatewayRequest.Builder request) {
        try (NexusClient client = new NexusClient(ClientSettings.only(List.of(node.grpc()), Duration.ofSeconds(30)))) {
            return client.syncGateway(request.build()).join();
        }
    }

    private static void awaitOutput(String command, String... texts) {
        await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(nexus.ok(command)).contains(texts));
    }
}
