package io.nexus.cli.transfer.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.EmbeddedNode;
import io.nexus.cli.transfer.migration.Migration.Line;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Imports small files of other systems, and judges each import by the logins that follow. See {@link Migration} for the {@code ~}. */
class MigrationCasesTest {
    private static final String HOMES = "homes~";
    private static final Line ANN = new Line("ann~", 1);
    private static final Line BOB = new Line("bob~", 2);
    private static final Line CY = new Line("cy~", 3);
    private static final String FIXED = "10.~.0.10";
    private static final String DYNAMIC = "10.~.0.100";
    private static final Map<String, String> FIXED_REPLY = Map.of(Migration.ADDRESS, FIXED);
    private static final String USERS = users(FIXED);
    private static final String POOL_TABLE =
            poolTable(leased(HOMES, "10.~.0.64", BOB), free(HOMES, "10.~.0.65"), free(HOMES, "10.~.0.66"));

    @TempDir
    static Path dir;

    private static EmbeddedNode node;
    private static int cases;

    @BeforeAll
    static void start() throws IOException {
        node = new EmbeddedNode(dir.resolve("data"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @TestFactory
    List<DynamicTest> runningSession_isALease() {
        return List.of(
                row("radacct", m -> {
                    m.importFile(radacct(BOB));
                    assertStopReleases(m);
                }),
                row("a second device of a name in a BNG's session list", m -> {
                    m.importFile(routerOsPool("10.~.0.100-10.~.0.101"));
                    m.importFile("0 R name=bob~ service=pppoe caller-id=%s address=%s uptime=10m\n"
                            .formatted(BOB.mac(), DYNAMIC));
                    assertThat(m.login(new Line(BOB.user(), 9), HOMES)).isEqualTo("10.~.0.101");
                    assertThat(m.login(BOB, HOMES)).isEqualTo(DYNAMIC);
                }),
                row("radacct after users", m -> {
                    m.importFile(USERS);
                    m.importFile(radacct(BOB));
                    assertStopReleases(m);
                }),
                row("a later radacct with --replace", m -> {
                    m.importFile(radacct(BOB));
                    m.importFile(radacct(CY), "--replace");
                    assertThat(m.login(BOB, m.poolOf(DYNAMIC))).isNotEqualTo(DYNAMIC);
                    assertThat(m.login(CY, m.poolOf(DYNAMIC))).isEqualTo(DYNAMIC);
                }),
                row("radacct beside an empty pool table", m -> {
                    m.importFile("""
                            -- PostgreSQL database dump
                            COPY public.radacct (%s) FROM stdin;
                            1\tbob~\t%s\t%s+00\t\\N\t%s
                            \\.
                            COPY public.radippool (%s) FROM stdin;
                            \\.
                            -- PostgreSQL database dump complete
                            """.formatted(
                                    IspFiles.RADACCT, Migration.BNG, IspFiles.STARTED, DYNAMIC, IspFiles.RADIPPOOL));
                    assertStopReleases(m);
                }));
    }

    @TestFactory
    List<DynamicTest> poolTable_listsThePoolsAddresses() {
        return List.of(
                row("one name", m -> {
                    m.importFile(POOL_TABLE);
                    assertThat(m.fill(HOMES)).containsExactlyInAnyOrder("10.~.0.65", "10.~.0.66");
                }),
                row("two names in one /24", m -> {
                    m.importFile(poolTable(
                            leased(HOMES, "10.~.0.10", ANN),
                            free(HOMES, "10.~.0.11"),
                            leased("homes~-shops", "10.~.0.200", BOB),
                            free("homes~-shops", "10.~.0.201")));
                    assertThat(m.fill(HOMES)).containsExactly("10.~.0.11");
                    assertThat(m.fill("homes~-shops")).containsExactly("10.~.0.201");
                }),
                row("after users", m -> {
                    m.importFile(USERS);
                    m.importFile(POOL_TABLE);
                    assertThat(m.fill(HOMES)).containsExactlyInAnyOrder("10.~.0.65", "10.~.0.66");
                }));
    }

    @TestFactory
    List<DynamicTest> poolName_reachesAllItsAddresses() {
        return List.of(
                row("two ranges", m -> {
                    m.importFile(routerOsPool("10.~.0.10-10.~.0.11,10.~.200.10-10.~.200.11"));
                    assertThat(m.fill(HOMES))
                            .containsExactlyInAnyOrder("10.~.0.10", "10.~.0.11", "10.~.200.10", "10.~.200.11");
                }),
                row("the export for the way back", m -> {
                    m.importFile(poolTable(leased(HOMES, "10.~.0.10", BOB), free(HOMES, "10.~.200.10")));
                    assertThat(m.pools()).hasSize(2);
                    assertThat(m.exportedPoolTable()).hasSize(2).allMatch(row -> row.matches("\"?homes\\d+\"?,.*"));
                }),
                row("two blocks of a pool table", m -> {
                    m.importFile(poolTable(
                            leased(HOMES, "10.~.0.10", BOB),
                            free(HOMES, "10.~.0.11"),
                            leased(HOMES, "100.90.0.10", ANN)));
                    assertThat(m.login(ANN, HOMES)).isEqualTo("100.90.0.10");
                    assertThat(m.fill(HOMES)).containsExactly("10.~.0.11");
                }),
                row("a secret far from its profile's pool", m -> {
                    m.importFile(routerOsPool("10.~.0.10-10.~.0.11") + """
                            /ppp profile
                            add name=home remote-address=homes~
                            /ppp secret
                            add name=ann~ profile=home remote-address=100.91.0.10 service=pppoe
                            """);
                    assertThat(m.login(ANN, HOMES)).isEqualTo("100.91.0.10");
                    assertThat(m.fill(HOMES)).containsExactlyInAnyOrder("10.~.0.10", "10.~.0.11");
                }));
    }

    @TestFactory
    List<DynamicTest> customerWithAFixedAddress_getsIn() {
        return List.of(
                row("a stripped realm", m -> {
                    m.importFile(USERS);
                    assertAdmittedAlone(m, "ann~@isp.example");
                }),
                row("a stripped realm and --reservations", m -> {
                    m.importFile(USERS, "--reservations");
                    assertAdmittedAlone(m, "ann~@isp.example");
                }),
                row("another case", m -> {
                    m.importFile("""
                            -- MySQL dump
                            INSERT INTO radreply (id,username,attribute,op,value) VALUES (1,'ann~','Framed-IP-Address',':=','10.~.0.10');
                            -- Dump completed
                            """);
                    assertAdmittedAlone(m, "Ann~");
                }),
                row("billing's next customer", m -> {
                    m.importFile(USERS);
                    assertThat(m.login(ANN, m.poolOf(FIXED), FIXED_REPLY)).isEqualTo(FIXED);
                    m.report("Stop", ANN, FIXED);
                    assertAdmittedAlone(m, "dee~");
                }),
                row("an address that only a reply names", m -> {
                    m.importFile(routerOsPool("10.~.0.10-10.~.0.11"));
                    assertThat(m.login(ANN, HOMES, FIXED_REPLY)).isEqualTo(FIXED);
                    m.report("Stop", ANN, FIXED);
                    assertThat(m.fill(HOMES)).containsExactly("10.~.0.11");
                    assertAdmittedAlone(m, "ann~");
                }),
                row("a route beside the address", m -> {
                    String route = "10.~.0.64/29 0.0.0.0 1";
                    m.importFile(users(FIXED + ",\n\tFramed-Route = \"" + route + "\""));
                    assertThat(m.login(ANN, m.poolOf(FIXED), Map.of(Migration.ADDRESS, FIXED, "Framed-Route", route)))
                            .isEqualTo(FIXED);
                }),
                row("a route into a later file's pool", m -> {
                    m.importFile(users("10.~.90.10,\n\tFramed-Route = \"10.~.0.0/29\""));
                    m.importFile(radacct(BOB));
                    assertThat(m.fill(m.poolOf(DYNAMIC))).isEmpty();
                }));
    }

    @TestFactory
    List<DynamicTest> rangeOrRow_keepsItsPurpose() {
        return List.of(
                row("a range for one class", m -> {
                    String report = m.importFile("""
                            class "flat-7" { match if option agent.circuit-id = "olt1/1/7"; }
                            subnet 10.~.0.0 netmask 255.255.255.0 {
                              option routers 10.~.0.1;
                              pool { range 10.~.0.10; allow members of "flat-7"; }
                              pool { range 10.~.0.100 10.~.0.101; }
                            }
                            """);
                    assertThat(report).containsPattern("(?m)^Warning.*flat-7").doesNotContain("The file is empty");
                    assertThat(m.pools().stream().map(m::fill)).contains(List.of("10.~.0.100", "10.~.0.101"));
                }),
                row("delegated /64s", m -> {
                    m.importFile("""
                            {"Dhcp6": {"subnet6": [{"id": 1, "subnet": "2001:db8:~::/64",
                              "pd-pools": [{"prefix": "2001:db8:~:100::", "prefix-len": 56, "delegated-len": 64}]}]}}
                            """);
                    assertThat(m.login(ANN, m.pools().get(0))).matches("2001:db8:~:1..::/64");
                }),
                row("a static address of an expired account", m -> {
                    m.importFile(routerOsPool("10.~.0.10-10.~.0.12"));
                    m.importFile(
                            "username,ip,type,status\nann~,10.~.0.10,static,expired\nbob~,10.~.0.11,static,active\n");
                    assertThat(m.fill(HOMES)).containsExactly("10.~.0.12");
                    assertThat(m.login(ANN, HOMES)).isEqualTo(FIXED);
                }),
                row("a refused file", m -> {
                    m.importFile(USERS);
                    List<String> before = m.state();
                    m.importFile(ExitCode.USAGE, POOL_TABLE + leased(HOMES, "10.~.0.300", CY));
                    assertThat(m.state()).isEqualTo(before);
                }));
    }

    private static DynamicTest row(String name, Consumer<Migration> steps) {
        return DynamicTest.dynamicTest(name, () -> {
            Migration migration = new Migration(node, dir, ++cases);
            try {
                steps.accept(migration);
            } catch (AssertionError e) {
                throw new AssertionError(name + ": " + e.getMessage() + migration.transcript(), e);
            }
        });
    }

    /** Checks that Bob's imported session keeps its address from another line until its Stop. */
    private static void assertStopReleases(Migration m) {
        String pool = m.poolOf(DYNAMIC);
        Map<String, String> reply = Map.of(Migration.ADDRESS, DYNAMIC);
        assertThat(m.login(CY, pool, reply)).contains("ADDRESS_TAKEN");
        m.report("Stop", BOB, DYNAMIC);
        assertThat(m.state()).noneMatch(row -> row.contains("bob"));
        assertThat(m.login(CY, pool, reply)).isEqualTo(DYNAMIC);
    }

    /** Checks that the user gets the fixed address, and that no second session does. */
    private static void assertAdmittedAlone(Migration m, String user) {
        String pool = m.pools().get(0);
        assertThat(m.login(new Line(user, 9), pool, FIXED_REPLY)).isEqualTo(FIXED);
        assertThat(m.login(CY, pool, FIXED_REPLY)).containsPattern("ADDRESS_(TAKEN|RESERVED)");
    }

    private static String users(String address) {
        return "ann~ Cleartext-Password := \"made-up\"\n\tFramed-IP-Address = " + address + "\n";
    }

    private static String radacct(Line line) {
        return "%s\n%d,%s,%s,%s,,%s\n"
                .formatted(IspFiles.RADACCT, line.port(), line.user(), Migration.BNG, IspFiles.STARTED, DYNAMIC);
    }

    private static String routerOsPool(String ranges) {
        return IspFiles.ROUTER_OS + "/ip pool\nadd name=homes~ ranges=" + ranges + "\n";
    }

    private static String poolTable(String... rows) {
        return IspFiles.RADIPPOOL + "\n" + String.join("", rows);
    }

    private static String leased(String pool, String address, Line line) {
        return "%s,%s,%s,,%s,%s,%d\n"
                .formatted(pool, address, Migration.BNG, IspFiles.EXPIRES, line.user(), line.port());
    }

    private static String free(String pool, String address) {
        return pool + "," + address + ",,,2020-01-01 00:00:00,,0\n";
    }
}
