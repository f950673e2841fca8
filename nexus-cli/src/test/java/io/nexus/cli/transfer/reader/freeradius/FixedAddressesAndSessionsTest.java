package io.nexus.cli.transfer.reader.freeradius;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.api.v1.AllocType;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.transfer.ImportFiles;
import io.nexus.cli.transfer.source.SourceFile;
import io.nexus.cli.transfer.validation.ImportFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Year;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the allocations and warnings that result from radreply, the users file and radacct. */
final class FixedAddressesAndSessionsTest {
    private static final ImportFile.Settings SETTINGS =
            new ImportFile.Settings(Map.of(), "", false, false, ZoneOffset.UTC, null, "", List.of(), false);
    private static final Map<String, PoolSpec> POOLS = Map.of(
            "v4", PoolSpec.newBuilder().setId("v4").setCidr("10.7.0.0/24").build(),
            "pd",
                    PoolSpec.newBuilder()
                            .setId("pd")
                            .setCidr("2001:db8:7::/48")
                            .setPrefixLength(56)
                            .build());
    private static final String REPLY = "INSERT INTO radreply (username, attribute, op, value) VALUES ";
    private static final String ACCT = "INSERT INTO radacct (username, acctstoptime, framedipaddress) VALUES ";
    private final String lease = "INSERT INTO radippool (framedipaddress, username, expiry_time) VALUES"
            + " ('10.7.0.5','ann','" + (Year.now(ZoneOffset.UTC).getValue() + 2) + "-01-01 00:00:00');\n";

    private static ImportFile read(String text) throws IOException {
        return ImportFiles.read(SETTINGS, POOLS, text);
    }

    private static List<String> held(ImportFile file) {
        assertThat(file.problems()).isEmpty();
        return file.rows().stream()
                .map(row -> row.subscriberId() + " " + row.address().replace("/32", "")
                        + (row.type() == AllocType.ALLOC_TYPE_PERMANENT ? " permanent" : ""))
                .toList();
    }

    @ParameterizedTest(name = "{index}")
    @ValueSource(strings = {REPLY + """
        ('Ann@ISP.Test','framed-ip-address',':=','10.7.0.5'),('bob','Framed-IP-Address','=','255.255.255.254'),
        ('Ann@ISP.Test','Delegated-IPv6-Prefix','=','"2001:db8:7:100::/56"'),('bob','Session-Timeout','=','60');
        """, """
        id,username,attribute,op,value
        1,Ann@ISP.Test,Framed-IP-Address,:=,10.7.0.5
        2,bob,Framed-IP-Address,=,255.255.255.255
        3,Ann@ISP.Test,Delegated-IPv6-Prefix,=,2001:db8:7:100::/56
        """, """
         username     | attribute             | value
        --------------+-----------------------+---------------------
         Ann@ISP.Test | Framed-IP-Address     | 10.7.0.5
         Ann@ISP.Test | Delegated-IPv6-Prefix | 2001:db8:7:100::/56
        (2 rows)
        """, """
        # Customers
        "Ann@ISP.Test"\tCleartext-Password := "a, #\\" 10.7.0.66", \\
        \t\tSimultaneous-Use := 1
        \tframed-ip-address:=10.7.0.5, Reply-Message = 'a, b', # Since May
        # A comment inside the entry
          Delegated-IPv6-Prefix += "2001:db8:7:100::/56"

        bob Cleartext-Password := 10.7.0.67
        \tFramed-IP-Address = 255.255.255.254
        DEFAULT Framed-Protocol == PPP
        \tFall-Through = Yes
        """})
    void replyItems_becomePermanent(String text) throws IOException {
        ImportFile file = read(text);

        assertThat(held(file))
                .containsExactly("Ann@isp.test 10.7.0.5 permanent", "Ann@isp.test 2001:db8:7:100::/56 permanent");
        assertThat(file.warnings()).isEmpty();
    }

    @Test
    void otherAddressesOfADump_areNamedByTable_butPasswordsAreNot() throws IOException {
        ImportFile file = read(REPLY + """
                ('ann','Framed-Route','=','10.7.0.64/29 0.0.0.0 1');
                INSERT INTO radgroupreply VALUES (1,'shops','Framed-IP-Address','=','10.7.0.8');
                INSERT INTO radcheck (username, attribute, op, value) VALUES ('ann','Cleartext-Password',':=','10.7.0.99');
                COPY public.customers (id, ip) FROM stdin;
                1\t10.7.0.9
                \\.
                """);

        assertThat(held(file)).isEmpty();
        assertThat(file.warnings())
                .satisfiesExactly(
                        warning -> assertThat(warning).contains("route", "10.7.0.64/29"),
                        warning -> assertThat(warning).contains("table radreply", "10.7.0.64/29"),
                        warning -> assertThat(warning).contains("table radgroupreply", "10.7.0.8"),
                        warning -> assertThat(warning).contains("table customers", "10.7.0.9 "));
    }

    @Test
    void leaseOnAFixedAddress_isPermanentForItsUser_andRefusedForAnother() throws IOException {
        assertThat(held(read(lease + REPLY + "('ann','Framed-IP-Address','=','10.7.0.5');")))
                .containsExactly("ann 10.7.0.5 permanent");
        assertThat(read(lease + REPLY + "('bob','Framed-IP-Address','=','10.7.0.5');")
                        .problems())
                .singleElement()
                .asString()
                .contains("line 2", "line 1 for another subscriber");
    }

    @Test
    void fixedAddressOutsideEveryPool_stopsNoImportOfAPoolTable() throws IOException {
        String reply = REPLY + "('bob','Framed-IP-Address','=','192.0.2.9');";
        ImportFile file = read(lease + reply);

        assertThat(held(file)).containsExactly("ann 10.7.0.5");
        assertThat(file.uncovered()).isEmpty();
        assertThat(file.warnings()).singleElement().asString().contains("--create-pools");
        assertThat(read(reply).uncovered()).hasSize(1);
        ImportFile.Settings creating =
                new ImportFile.Settings(Map.of(), "", false, false, ZoneOffset.UTC, null, "", List.of(), true);
        assertThat(ImportFiles.read(creating, POOLS, lease + reply).uncovered()).hasSize(1);
    }

    @Test
    void usersFile_readsIncludes_andWarnsOfWhatItLeaves(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("more"), "bob\n\tFramed-IP-Address = 10.7.0.6\n");
        Path users = Files.writeString(
                directory.resolve("users"),
                "$INCLUDE more\n$INCLUDE absent\nDEFAULT\n\tFramed-IP-Address = 10.7.0.7\n");
        ImportFile file = new ImportFile(SETTINGS, POOLS, Map.of());
        try (SourceFile source = SourceFile.open(users)) {
            file.read(source, null);
        }

        assertThat(held(file)).containsExactly("bob 10.7.0.6 permanent");
        assertThat(String.join("\n", file.warnings())).contains("absent", "DEFAULT", "10.7.0.7 (line 4)");
    }

    @Test
    void faultyUsersLine_isNotQuoted() throws IOException {
        assertThat(read("ann Cleartext-Password := \"hunter2\n").problems())
                .singleElement()
                .asString()
                .contains("line 1", "closed quotes")
                .doesNotContain("hunter2");
    }

    @Test
    void accounting_holdsTheLatestOpenSessionOfEachAddress() throws IOException {
        ImportFile file = read("""
                radacctid,username,acctstarttime,acctstoptime,framedipaddress,delegatedipv6prefix
                1,gone,2025-03-01 08:00:00,2025-03-01 09:00:00,10.7.0.4,2001:db8:7:400::/56
                2,ann,2025-03-02 08:00:00,,10.7.0.5,2001:db8:7:100::/56
                3,stale,2025-01-01 08:00:00,NULL,10.7.0.5,
                4,stale,,,10.7.0.6,
                5,bob,,0000-00-00 00:00:00,10.7.0.6,
                6,none,2025-03-02 08:00:00,,0.0.0.0,
                """);

        assertThat(held(file)).containsExactlyInAnyOrder("ann 10.7.0.5", "ann 2001:db8:7:100::/56", "bob 10.7.0.6");
        assertThat(file.warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "NULL", "null", "\\N", "0000-00-00", "1970-01-01 01:00:00+01", "0001-01-01T00:00:00"})
    void accounting_takesEverySpellingOfNoStopTimeAsOpen(String stop) throws IOException {
        ImportFile file = read("username,acctstoptime,framedipaddress,delegatedipv6prefix\nann," + stop
                + ",10.7.0.5,\\N\nbob," + stop + ",NULL,2001:db8:7:100::/56\n");

        assertThat(held(file)).containsExactlyInAnyOrder("ann 10.7.0.5", "bob 2001:db8:7:100::/56");
    }

    @Test
    void accountingBesideAPoolTable_onlyWarnsOfOpenSessionsWithoutALease() throws IOException {
        String accounting = ACCT + "('x','2025-03-01 09:00:00','10.7.0.4'),".repeat(20_000)
                + "('old',NULL,'10.7.0.5'),('bob',NULL,'10.7.0.6'),('far',NULL,'192.0.2.9'),('bad',NULL,'x'),('short');\n"
                + "UPDATE radacct SET username = '';\n";

        for (String text : List.of(accounting + lease, lease + accounting)) {
            ImportFile file = read(text);

            assertThat(held(file)).containsExactly("ann 10.7.0.5");
            assertThat(file.uncovered()).isEmpty();
            assertThat(file.warnings()).singleElement().asString().contains("1 pool address", "radacct", "10.7.0.6");
        }
        assertThatThrownBy(() -> read(accounting)).hasMessageContaining("neither an address nor a prefix");
    }
}
