package io.nexus.cli.transfer.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.command.NodeCommands;
import io.nexus.cli.local.EmbeddedNode;
import io.nexus.cli.transfer.migration.Migration.Line;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what an import does to the pools of earlier imports, where the files disagree or a limit is near. */
class PoolCorrectionTest {
    @TempDir
    static Path dir;

    private static EmbeddedNode node;
    private static int isps;

    private final Migration migration = new Migration(node, dir, nextIsp());

    private static int nextIsp() {
        return ++isps;
    }

    @BeforeAll
    static void start() throws IOException {
        node = new EmbeddedNode(dir.resolve("data"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String pools(String... definitions) {
        return "# 2026-01-05 10:00:00 by RouterOS 7.16\n/ip pool\nadd " + String.join("\nadd ", definitions) + "\n";
    }

    private void importInOrder(boolean isReversed, String first, String second) {
        List<String> files = isReversed ? List.of(second, first) : List.of(first, second);
        files.forEach(migration::importFile);
        List<String> state = migration.state();
        files.forEach(
                file -> assertThat(migration.importFile(file)).doesNotContain("The import made", "The import created"));
        assertThat(migration.state()).isEqualTo(state);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leaseInAHole_runsOnAndGoesToNoNewcomer(boolean isReversed) {
        importInOrder(
                isReversed,
                pools("name=homes~ ranges=10.~.0.10,10.~.0.14"),
                "subscriber_id,ip,ttl_seconds\nann~,10.~.0.12,3600\n");

        assertThat(migration.poolOf("10.~.0.12")).isNotEmpty();
        migration.report("Interim-Update", new Line("ann~", 1), "10.~.0.12");
        migration.report("Stop", new Line("ann~", 1), "10.~.0.12");
        assertThat(migration.fill("homes~")).containsExactlyInAnyOrder("10.~.0.10", "10.~.0.14");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void routedBlockInsideARange_goesToNoNewcomer(boolean isReversed) {
        importInOrder(isReversed, pools("name=homes~ ranges=10.~.0.3-10.~.0.8"), """
        ann~ Cleartext-Password := "made-up"
            Framed-IP-Address = 10.~.90.10,
            Framed-Route = "10.~.0.4/30"
        """);

        assertThat(migration.fill("homes~")).containsExactlyInAnyOrder("10.~.0.3", "10.~.0.8");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nameInTwoFiles_reachesBothRanges(boolean isReversed) {
        importInOrder(isReversed, pools("name=homes~ ranges=10.~.0.3"), pools("name=homes~ ranges=10.~.9.3"));

        assertThat(migration.fill("homes~")).containsExactlyInAnyOrder("10.~.0.3", "10.~.9.3");
    }

    @Test
    void rowWithoutAnEnd_isPermanentDespiteThePoolsLeaseTime() {
        migration.importFile("subscriber_id,ip\nann~,10.~.0.12\n");

        assertThat(migration.state())
                .filteredOn(line -> line.contains("ann"))
                .singleElement()
                .asString()
                .containsIgnoringCase("permanent");
    }

    @Test
    void poolThatAnOperatorHasChanged_staysAsItIs() {
        migration.importFile(pools("name=homes~ ranges=10.~.0.3-10.~.0.4"));
        NodeCommands.of(node.grpc()).ok("pool update homes" + isps + " --exclude 10." + isps + ".0.4");

        migration.importFile(pools("name=homes~ ranges=10.~.0.3-10.~.0.5"));

        assertThat(migration.fill("homes~")).containsExactly("10.~.0.3");
    }

    @Test
    void rangeAroundAPoolOfAnotherName_isReached() {
        importInOrder(false, pools("name=shops~ ranges=10.~.0.5"), pools("name=homes~ ranges=10.~.0.3,10.~.0.9"));

        assertThat(migration.fill("homes~")).containsExactlyInAnyOrder("10.~.0.3", "10.~.0.9");
        assertThat(migration.fill("shops~")).containsExactly("10.~.0.5");
    }

    @Test
    void manySessionsAfterTheirBounds_reachTheirOwnNames() {
        importInOrder(
                true,
                IntStream.range(0, 200)
                        .mapToObj(i ->
                                "%d,u~-%d,%s,%s,,10.~.0.%d\n".formatted(i + 1, i, Migration.BNG, IspFiles.STARTED, i))
                        .collect(Collectors.joining("", IspFiles.RADACCT + "\n", "")),
                pools("name=homes~ ranges=10.~.0.0-10.~.0.100", "name=shops~ ranges=10.~.0.101-10.~.0.200"));
        migration.report("Stop", new Line("u~-101", 1), "10.~.0.101");
        assertThat(migration.pools()).hasSize(2);
        assertThat(migration.fill("homes~")).isEmpty();
        assertThat(migration.fill("shops~")).containsExactlyInAnyOrder("10.~.0.101", "10.~.0.200");
    }

    @Test
    void rangeInsideAPoolOfAnotherName_causesAWarning() {
        migration.importFile(pools("name=homes~ ranges=10.~.0.3,10.~.0.9"));
        assertThat(migration.login(new Line("ann~", 1), "homes~")).isEqualTo("10.~.0.3");
        assertThat(migration.importFile(pools("name=shops~ ranges=10.~.0.5")))
                .contains("Warning: Logins to shops", "do not reach 10.~.0.5");
        assertThat(migration.fill("homes~")).containsExactly("10.~.0.9");
    }

    @Test
    void guessWithTheRangesOfTwoNames_staysOnePool() {
        migration.importFile("subscriber_id,ip,gateway_id\nbob~,10.~.0.2,\nann~,10.~.0.9,192.0.2.~\n");
        assertThat(migration.login(new Line("ann~", 1), "pool-10-~-0-0")).isEqualTo("10.~.0.9");
        assertThat(migration.importFile(pools("name=homes~ ranges=10.~.0.2-10.~.0.3", "name=shops~ ranges=10.~.0.9")))
                .contains("Warning: Logins to shops");
        assertThat(migration.fill("homes~")).containsExactly("10.~.0.3");
        assertThat(migration.poolOf("10.~.0.2")).isEqualTo(migration.poolOf("10.~.0.9"));
    }

    @Test
    void nameWithFarApartRangesInTwoFiles_causesAWarning() {
        migration.importFile(pools("name=homes~ ranges=10.~.0.3"));

        assertThat(migration.importFile(pools("name=homes~ ranges=100.65.0.3")))
                .contains("Warning", "nexus group create GROUP");
    }

    @Test
    void guessAcrossTwoSubnetsOfOneName_causesAWarning() {
        migration.importFile("subscriber_id,ip,ttl_seconds\nann~,10.~.0.10,3600\nbob~,10.~.1.10,3600\n");

        assertThat(migration.importFile("""
                shared-network homes~ {
                  subnet 10.~.0.0 netmask 255.255.255.0 { range 10.~.0.10; option routers 10.~.0.1; }
                  subnet 10.~.1.0 netmask 255.255.255.0 { range 10.~.1.10; option routers 10.~.1.1; }
                }
                """)).contains("cannot have that subnet's default gateway");
    }

    @Test
    void nameWithFarApartRanges_becomesAGroupThatCanBeExported() {
        migration.importFile(pools("name=homes~ ranges=10.~.0.3,100.64.0.3"));

        assertThat(migration.fill("homes~")).containsExactlyInAnyOrder("10.~.0.3", "100.64.0.3");
        assertThat(NodeCommands.of(node.grpc()).ok("export --format csv --pool homes" + isps))
                .hasLineCount(3);
    }

    @Test
    void name_overflowsToANextPoolOfMoreThan64Ranges() {
        List<String> spare = IntStream.rangeClosed(1, 65)
                .mapToObj(i -> "10.~." + 2 * i + ".1")
                .toList();
        migration.importFile(
                pools("name=homes~ ranges=10.~.0.1 next-pool=spare~", "name=spare~ ranges=" + String.join(",", spare)));

        assertThat(migration.fill("homes~")).hasSize(66).startsWith("10.~.0.1").containsAll(spare);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void delegatedRow_makesItsRangeOf64sDelegated(boolean isReversed) {
        importInOrder(
                isReversed,
                pools("name=pd~ prefix=2001:db8:~:10::/63 prefix-length=64").replace("/ip ", "/ipv6 "),
                "ann~ Cleartext-Password := \"made-up\"\n\tDelegated-IPv6-Prefix = 2001:db8:~:10::/64\n");

        assertThat(migration.fill("pd~")).containsExactly("2001:db8:~:11::/64");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ranges first", "row first", "interrupted", "interrupted late"})
    void delegatedRow_makesAllPoolsOfItsGroupDelegated(String order) {
        String ranges = pools(
                        "name=pd~ prefix=2001:db8:~:10::/63 prefix-length=64",
                        "name=pd~ prefix=2001:db8:~:f010::/64 prefix-length=64")
                .replace("/ip ", "/ipv6 ");
        String row = "ann~ Cleartext-Password := \"made-up\"\n\tDelegated-IPv6-Prefix = 2001:db8:~:10::/64\n";
        NodeCommands nexus = NodeCommands.of(node.grpc());
        if (order.startsWith("interrupted")) {
            migration.importFile(ranges);
            nexus.ok(migration.numbered("group update pd~ pd~-1"));
            nexus.ok(migration.numbered("pool update pd~-1 --radius-attribute Delegated-IPv6-Prefix"));
            if (order.endsWith("late")) {
                nexus.ok(migration.numbered("pool update pd~-2 --radius-attribute Delegated-IPv6-Prefix"));
            }
            migration.importFile(row);
        } else {
            importInOrder(order.equals("row first"), ranges, row);
        }

        assertThat(migration.fill("pd~")).containsExactlyInAnyOrder("2001:db8:~:11::/64", "2001:db8:~:f010::/64");
        assertThat(nexus.ok(migration.numbered("pool show pd~-1 -o json"))).contains("Delegated-IPv6-Prefix");
    }

    @Test
    void guess_isOnePoolAndTheAdviceWorks() {
        String report = migration.importFile(IntStream.rangeClosed(1, 6)
                .mapToObj(i -> "u~-" + i + ",10.~.0." + 2 * i + ",3600\n")
                .collect(Collectors.joining("", "subscriber_id,ip,ttl_seconds\n", "")));
        assertThat(report).containsOnlyOnce("nexus pool create").doesNotContain("nexus group");

        migration.importFile(report.split("`", -1)[1].replace("FIRST-LAST", "10.~.0.2-10.~.0.12") + "\n");

        assertThat(migration.login(new Line("u~-3", 1), "pool-10-~-0-0")).isEqualTo("10.~.0.6");
        assertThat(migration.fill("pool-10-~-0-0"))
                .containsExactlyInAnyOrder("10.~.0.3", "10.~.0.5", "10.~.0.7", "10.~.0.9", "10.~.0.11");
    }

    @Test
    void manyGuessedPools_getAShortReport() {
        String report = migration.importFile(IntStream.rangeClosed(1, 6)
                .mapToObj(i -> "u~-" + i + ",10.~." + 15 * i + ".1,3600\n")
                .collect(Collectors.joining("", "subscriber_id,ip,ttl_seconds\n", "")));
        assertThat(report)
                .contains("6 guessed pools", "from 10.~.15.1 to 10.~.90.1")
                .doesNotContain("nexus pool create", "nexus group");
    }

    @Test
    void reservationInALaterPoolOfTheGroup_isFound() {
        migration.importFile(pools("name=homes~ ranges=10.~.0.3-10.~.0.4,10.~.90.3-10.~.90.5"));
        migration.importFile("subscriber_id,mac,ip\nann~,,10.~.90.4\n,02:ab:00:00:00:02,10.~.90.5\n", "--reservations");

        assertThat(migration.login(new Line("ann~", 1), "homes~")).isEqualTo("10.~.90.4");
        assertThat(migration.login(new Line("bob~", 2), "homes~")).isEqualTo("10.~.90.5");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fixedAddressOutsideTheRanges_goesOnlyToOneLoginThatNamesIt(boolean isInOneFile) {
        String ranges = pools("name=homes~ ranges=10.~.0.3,10.~.0.9");
        String secrets = "/ppp secret\nadd name=ann~ remote-address=10.~.0.3\nadd name=bob~ remote-address=10.~.0.5\n";

        String report = isInOneFile
                ? migration.importFile(ranges + secrets)
                : migration.importFile(ranges) + migration.importFile(secrets);

        assertThat(report).containsPattern("--on-request 10.~.0.5|10.~.0.5 only on request");
        migration.release("10.~.0.3");
        migration.release("10.~.0.5");
        assertThat(migration.fill("homes~")).containsExactlyInAnyOrder("10.~.0.3", "10.~.0.9");
        Map<String, String> reply = Map.of(Migration.ADDRESS, "10.~.0.5");
        assertThat(migration.login(new Line("cy~", 3), "homes~", reply)).isEqualTo("10.~.0.5");
        assertThat(migration.login(new Line("dee~", 4), "homes~", reply)).contains("ADDRESS_TAKEN");
    }

    @Test
    void colourCodes_hideNoRestriction() {
        String report = migration.importFile("""
                subnet 10.~.0.0 netmask 255.255.255.0 {
                  pool { range 10.~.0.10; \033[01;31m\033[Kallow\033[m\033[K members of "flat-7"; }
                  pool { range 10.~.0.100; }
                }
                """);

        assertThat(report).contains("Warning", "flat-7");
        assertThat(migration.fill("pool-10-~-0-0")).containsExactly("10.~.0.100");
    }

    @Test
    void twoSessionsOfOneName_keepTheirAddressesWhenTheyRedial() {
        migration.importFile(pools("name=homes~ ranges=10.~.0.3-10.~.0.4,10.~.90.3-10.~.90.9"));
        migration.importFile("""
                pool_name,framedipaddress,nasipaddress,callingstationid,expiry_time,username,pool_key
                homes~,10.~.90.5,192.0.2.~,02:ab:00:00:00:01,,shop~,17
                homes~,10.~.90.6,192.0.2.~,02:ab:00:00:00:02,,shop~,18
                """);

        assertThat(migration.login(new Line("shop~", 2), "homes~")).isEqualTo("10.~.90.6");
        assertThat(migration.login(new Line("shop~", 1), "homes~")).isEqualTo("10.~.90.5");
    }
}
