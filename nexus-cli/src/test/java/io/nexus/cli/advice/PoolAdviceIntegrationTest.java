package io.nexus.cli.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cli.NexusCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Follows the advice about pools, BNGs, credentials and backups. The tests share one node, and each has its own pools. */
final class PoolAdviceIntegrationTest extends AdviceScenarios {
    private String emptyLists = "";

    @Override
    void beforeFirstPool() throws IOException {
        emptyLists = nexus.ok("nexus pool list")
                + nexus.ok("nexus group list")
                + nexus.ok("nexus isp list")
                + nexus.ok("nexus key list");
    }

    @BeforeAll
    void sendTable() throws Exception {
        // The BNG's tables become overdue after three periods, which pass while the other tests run.
        nexus.ok("nexus pool create tables --cidr=10.254.0.0/24 --ttl=1h");
        startSession("listed", "table-bng", "10.254.0.7");
        nexus.ok("nexus bng sync table-bng --pool=tables --apply --complete --every=10s -- echo 10.254.0.7");
    }

    @BeforeAll
    void createGroupToShow() throws IOException {
        createPool("shown-member", "/24");
        nexus.ok("nexus group create shown shown-member");
    }

    @ParameterizedTest
    @FieldSource("io.nexus.cli.advice.AdviceInventoryTest#SHOWING")
    void commandThatOnlyShows_runs(String command) throws Exception {
        var typed = nexus.run("nexus " + command);

        // The exit code of the doctor depends on the machine's disk and load.
        assertThat(typed.exit() == 0
                        || (command.equals("doctor") && typed.text().contains("ready")))
                .as(typed.text())
                .isTrue();
    }

    @Test
    @FollowsAdvice({
        "PoolCommand: pool create",
        "GroupCommand: group create",
        "IspCommand: isp set",
        "KeyListCommand: key create"
    })
    void emptyLists_leadToAFirstLogin() throws Exception {
        nexus.follow(emptyLists, "pool create");
        nexus.follow(emptyLists, "group create", "GROUP", "first", "POOL...", "homes");
        nexus.follow(emptyLists, "isp set", "ISP", "first", "REALM", "first.example", "POOL", "first");
        nexus.follow(emptyLists, "key create", "NAME", "first", "ROLE", "reader");

        assertThat(nexus.post("radius/access", Map.of("User-Name", "ann@first.example", "NAS-Identifier", "first")))
                .contains("100.64.");
        assertThat(nexus.ok("nexus key list")).contains("first");
    }

    @Test
    @FollowsAdvice({"RecordType: subscriber set", "RecordType: session set", "RecordType: device set"})
    void emptyListsOfRecords_leadToAFirstRecord() throws Exception {
        for (String type : List.of("subscriber", "session", "device")) {
            String list = "nexus " + type + " list --prefix=first";

            nexus.follow(nexus.ok(list), type + " set", "ID", "first-record");

            assertThat(nexus.ok(list)).contains("first-record");
        }
    }

    @Test
    @FollowsAdvice("CapacityAlerts: pool update")
    void fullPool_grows() throws Exception {
        String net = createPool("full", "/31 --all-addresses");
        allocate("full", "a", "b");

        nexus.follow(awaitAlert("POOL_FULL", "full"), "pool update", "WIDER_CIDR", net + "0/24");

        awaitNoAlert("POOL_FULL", "full");
        allocate("full", "c");
    }

    @Test
    @FollowsAdvice({"CapacityAlerts: pool create", "CapacityAlerts: group update"})
    void fullGroup_getsAPool() throws Exception {
        String net = createPool("member", "/31 --all-addresses");
        nexus.ok("nexus group create town member");
        allocate("town", "a", "b");

        String alert = awaitAlert("GROUP_FULL", "town");
        nexus.follow(alert, "pool create", "NEW_POOL", "added", "CIDR", net + "128/25");
        nexus.follow(alert, "group update", "NEW_POOL", "added");

        awaitNoAlert("GROUP_FULL", "town");
        allocate("town", "c");
    }

    @Test
    @FollowsAdvice("Remedies: pool update")
    void refusalOfADrainingPool_endsTheDrain() throws Exception {
        createPool("drained", "/24");
        nexus.ok("nexus pool update drained --drain");
        nexus.refused("nexus allocate turned-away --pool=drained");

        String refusals = await().atMost(TIMEOUT)
                .until(() -> nexus.ok("nexus refusals --pool=drained"), text -> text.contains("nexus pool update"));
        nexus.follow(refusals, "pool update");

        allocate("drained", "turned-away");
    }

    @Test
    @FollowsAdvice({"PoolConflict: pool update", "CreateRefusals: group update"})
    void secondCreation_becomesAnUpdate() throws Exception {
        String net = createPool("twice", "/24");
        createPool("twice-2", "/24");
        nexus.ok("nexus group create pair twice");

        nexus.follow(nexus.refused("nexus pool create twice --cidr=" + net + "0/24 --dns=192.0.2.53"), "pool update");
        nexus.follow(nexus.refused("nexus group create pair twice twice-2"), "group update");

        assertThat(nexus.ok("nexus pool show twice")).contains("192.0.2.53");
        assertThat(nexus.follow(nexus.refused("nexus pool show pair"), "group show"))
                .contains("twice-2");
    }

    @Test
    @FollowsAdvice({"AddressStatusText: pool release-declined", "UnitReader: pool release-declined"})
    void declinedAddress_returns() throws Exception {
        String net = createPool("declined", "/31 --all-addresses");
        allocate("declined", "stays");

        decline("first");
        nexus.follow(nexus.refused("nexus allocate next --pool=declined"), "pool release-declined");
        decline("second");
        nexus.follow(nexus.ok("nexus explain " + net + "1"), "pool release-declined");

        allocate("declined", "next");
    }

    @Test
    @FollowsAdvice({"Rejections: pool release-suspects", "AddressStatusText: pool release-suspects"})
    void withheldAddress_returns() throws Exception {
        String net = createPool("withheld", "/31 --all-addresses --ttl=1h");
        startSession("gone", "retired-1", net + "0");
        nexus.ok("nexus release --all-of-bng=retired-1");
        nexus.follow(
                nexus.refused("nexus allocate a --pool=withheld --bng=b --ip=" + net + "0"), "pool release-suspects");
        nexus.ok("nexus allocate a --pool=withheld --bng=b --ip=" + net + "0");

        startSession("gone-too", "retired-2", net + "1");
        nexus.ok("nexus release --all-of-bng=retired-2");
        nexus.follow(nexus.refused("nexus allocate b --pool=withheld --bng=b"), "pool release-suspects");
        nexus.ok("nexus allocate b --pool=withheld --bng=b");
    }

    @Test
    @Order(Integer.MAX_VALUE) // After a loss of writes, every new pool waits.
    @FollowsAdvice({"TableWaitStatus: pool resume", "LearningStatus: pool resume"})
    void poolThatLostWrites_resumes() throws Exception {
        createPool("lost", "/24");
        allocate("lost", "billed");
        nexus.ok("nexus pool learn lost --wait=1h");
        verifyWaits("lost", "waiting");

        nexus.follow(awaitAlert("POOL_LEARNING", "lost"), "pool resume");

        awaitNoAlert("POOL_LEARNING", "lost");
        allocate("lost", "waiting");
        nexus.follow(nexus.ok("nexus pool show lost"), "pool resume");
        assertThat(nexus.ok("nexus pool show lost")).doesNotContain("lost writes");
    }

    @Test
    @FollowsAdvice({"BngAlerts: release", "BngPrinter: release"})
    void silentBngs_areReleased() throws Exception {
        createPool("silent", "/31 --all-addresses --ttl=2");
        nexus.ok("nexus allocate a --pool=silent --bng=silent-1");
        nexus.ok("nexus allocate b --pool=silent --bng=silent-2");
        awaitAlert("BNG_SILENT", "silent-2");

        nexus.follow(awaitAlert("BNG_SILENT", "silent-1"), "release");
        nexus.follow(nexus.ok("nexus bng show silent-2"), "release", "NAME", "silent-2");

        awaitNoAlert("BNG_SILENT", "silent-1");
        awaitNoAlert("BNG_SILENT", "silent-2");
    }

    @Test
    @FollowsAdvice("OwnSessionRefusal: release")
    void userWithAStaleSession_getsTheStaticAddress() throws Exception {
        String net = createPool("static", "/24 --ttl=1h");
        startSession("-o'neil", "first-bng", net + "100");
        Map<String, String> login =
                Map.of("User-Name", "-o'neil", "NAS-Identifier", "second-bng", "reply:Framed-IP-Address", net + "100");

        nexus.follow(nexus.post("radius/access", login).replace("\\\\", "\\"), "release");

        assertThat(nexus.post("radius/access", login)).contains("reply:Class");
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    @FollowsAdvice("OverdueTableAlerts: bng opt-out")
    void bngWhoseTablesStopped_isOptedOut() throws Exception {
        nexus.follow(awaitAlert("BNG_TABLE_OVERDUE", "table-bng"), "bng opt-out");

        awaitNoAlert("BNG_TABLE_OVERDUE", "table-bng");
        assertThat(nexus.ok("nexus lookup listed")).contains("10.254.0.7");
    }

    @Test
    @FollowsAdvice("BlockService: block release")
    void boundBlock_isReleasedForANewLength() throws Exception {
        createPool("blocks", "/24 --block-length=28 --ttl=1h");
        nexus.ok("nexus allocate blocked --pool=blocks --bng=block-bng");
        nexus.ok("nexus release blocked --pool=blocks");

        nexus.follow(nexus.refused("nexus pool update blocks --block-length=27"), "block release");

        nexus.ok("nexus pool update blocks --block-length=27");
    }

    @Test
    @FollowsAdvice("CredentialExpiry: key expire")
    void expiredKey_isExtended() throws Exception {
        nexus.ok("nexus key create portal --role=reader --expires=2s");

        nexus.follow(awaitAlert("CREDENTIAL_EXPIRY", "portal"), "key expire");

        awaitNoAlert("CREDENTIAL_EXPIRY", "portal");
    }

    @Test
    @FollowsAdvice("KeyCreateCommand: key revoke")
    void keyThatWasNotPrinted_isRevoked() throws Exception {
        String[] create = {"key", "create", "unseen", "--role=reader", "--timeout=30", "--server=" + node.grpc()};
        PrintWriter closed = new PrintWriter(new StringWriter());
        closed.close();
        StringWriter errors = new StringWriter();
        NexusCommand.commandLine(create)
                .setOut(closed)
                .setErr(new PrintWriter(errors))
                .execute(create);

        nexus.follow(errors.toString(), "key revoke");

        assertThat(nexus.ok("nexus key list")).containsPattern("unseen .*REVOKED");
        nexus.ok("nexus key create unseen --role=reader");
    }

    @Test
    @FollowsAdvice("PoolShareCommand: pool share")
    void smallerShareOfTheOldAllocator_isTaken() throws Exception {
        String net = createPool("shared", "/24 --ttl=1h");
        nexus.ok("nexus pool share shared --old=all");
        startSession("migrated", "old-bng", net + "2");
        nexus.refused("nexus allocate newcomer --pool=shared");

        // The default wait lasts for an interim interval.
        nexus.follow(nexus.ok("nexus pool share shared --old=50%"), "pool share", "--take", "--take --wait=0");

        assertThat(nexus.ok("nexus allocate newcomer --pool=shared")).contains(net + "3");
    }

    @Test
    @Order(Integer.MAX_VALUE - 1) // While the pool learns, every new pool waits.
    @FollowsAdvice("LearningStatus: pool share")
    void sharedPoolThatLostWrites_getsItsShareAgain_andResumes() throws Exception {
        String net = createPool("restated", "/24");
        nexus.ok("nexus pool share restated --old=" + net + "128/25");
        nexus.ok("nexus pool learn restated --wait=1h");
        String status = nexus.ok("nexus pool show restated");

        nexus.follow(status, "pool share", "SHARE", net + "64-255");
        nexus.follow(status, "pool resume");

        assertThat(nexus.ok("nexus allocate first --pool=restated")).containsPattern(net + "([1-5]?\\d|6[0-3])\\b");
        nexus.follow(nexus.ok("nexus pool show restated"), "pool resume");
    }

    @Test
    @FollowsAdvice("BackupMonitor: backup")
    void missingBackup_isTaken() throws Exception {
        nexus.follow(awaitAlert("BACKUP_MISSING", "backup"), "backup", "DIRECTORY", "'" + dir.resolve("backup") + "'");

        awaitNoAlert("BACKUP_MISSING", "backup");
    }

    private void decline(String subscriber) throws Exception {
        allocate("declined", subscriber);
        assertThat(nexus.post("allocations/" + subscriber + "/decline", Map.of("pool_id", "declined")))
                .doesNotContain("reason");
    }
}
