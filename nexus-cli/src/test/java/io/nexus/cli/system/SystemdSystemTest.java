package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the shipped unit under a real systemd. To save time, the ordered tests share one cluster: {@code nexus} is the
 * unit as shipped, and {@code n2} and {@code n3} are copies with other directories and a short watchdog timeout.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("release")
final class SystemdSystemTest {
    private static final Path REPOSITORY = Path.of("..").toAbsolutePath().normalize();
    private static final String UNIT_FILE = "/etc/systemd/system/nexus.service";
    private static final List<String> UNITS = List.of("nexus", "n2", "n3");
    private static final String SERVERS = "127.0.0.1:9010,127.0.0.1:9020,127.0.0.1:9030";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private SystemdSandbox sandbox;

    @BeforeAll
    void boot(@TempDir Path scratch) throws IOException {
        sandbox = SystemdSandbox.boot(scratch, REPOSITORY);
        sandbox.run("id nexus || useradd --system --user-group nexus");
        sandbox.run("systemctl set-environment JAVA_HOME=/opt/java NEXUS_COMPILER=quick NEXUS_SEGMENTS=1");
        String unit = read("scripts/nexus.service");
        sandbox.write(UNIT_FILE, unit);
        sandbox.write("/etc/nexus/nexus.env", "NEXUS_CONFIG=/etc/nexus/config.yaml\n");
        sandbox.write("/etc/nexus/config.yaml", configuration(1));
        for (int number = 2; number <= 3; number++) {
            String name = "n" + number;
            sandbox.write("/etc/nexus/" + name + ".yaml", configuration(number));
            sandbox.write("/etc/systemd/system/" + name + ".service", unit);
            sandbox.write("/etc/systemd/system/" + name + ".service.d/test.conf", """
                    [Service]
                    EnvironmentFile=
                    Environment=NEXUS_CONFIG=/etc/nexus/%1$s.yaml
                    StateDirectory=
                    StateDirectory=%1$s
                    WatchdogSec=8
                    TimeoutAbortSec=2
                    """.formatted(name));
        }
        // Without Netty's native library, n3 must notify through systemd-notify.
        sandbox.write("/etc/systemd/system/n3.service.d/fallback.conf", """
                [Service]
                Environment=JAVA_TOOL_OPTIONS=-Dio.grpc.netty.shaded.io.netty.transport.noNative=true
                """);
        sandbox.run("systemctl daemon-reload");
    }

    @AfterAll
    void removeSandbox() throws IOException {
        if (sandbox != null) {
            sandbox.close();
        }
    }

    @Test
    @Order(1)
    void unit_isValidAndHardened() {
        assertThat(sandbox.run("systemd-analyze verify --man=no " + UNIT_FILE)).isEmpty();
        sandbox.run("systemd-analyze security --offline=true --threshold=25 " + UNIT_FILE);
    }

    /** The two nodes share no port, so the transient one runs while the other waits for its peers. */
    @Test
    @Order(2)
    void start_returnsWithoutPeers_andTheDocumentedTransientNodeServes() throws IOException {
        sandbox.run("systemctl start --no-block nexus");

        Matcher documented =
                Pattern.compile("(?s)```sh\n(systemd-run .*?)```").matcher(read("docs/operations/systemd.md"));
        assertThat(documented.find()).isTrue();
        sandbox.run(documented.group(1));
        assertThat(property("nexus-trial", "StatusText")).isEqualTo("Ready");
        sandbox.run("nexus pool create trial --timeout 60 --cidr 10.9.0.0/24");
        sandbox.run("systemctl stop nexus-trial; test -f /var/lib/private/nexus-trial/node.json");
        assertThat(property("nexus-trial", "LoadState")).isEqualTo("not-found");

        sandbox.run("systemctl start nexus");
        assertThat(property("nexus", "StatusText")).startsWith("Not ready: ").contains("127.0.0.1:9022");
    }

    @Test
    @Order(3)
    void threeUnits_bootstrap() {
        sandbox.run("systemctl start n2 n3");
        UNITS.forEach(this::awaitReady);
        sandbox.run("test -f /var/lib/nexus/node.json");
        assertThat(journal("n3")).contains("runs systemd-notify");
    }

    @Test
    @Order(4)
    void rollingRestart_transfersLeadership_andFailsNoCall(@TempDir Path logs) throws IOException {
        sandbox.run("nexus pool create homes --timeout 60 --cidr 10.0.0.0/16 --server " + SERVERS);
        try (LedgerLoadProcess load = new LedgerLoadProcess(sandbox, SERVERS, "homes", logs.resolve("load.log"))) {
            load.verifyOn("127.0.0.1:9010");
            for (String unit : UNITS) {
                sandbox.run("systemctl restart " + unit);
                assertThat(property(unit, "StatusText")).as(unit).isEqualTo("Ready");
            }
            load.verifyOn("127.0.0.1:9030");
        }
        assertThat(sandbox.run("journalctl --output=cat | grep 'leadership transfers for shutdown'"))
                .containsPattern("groups=\"([1-9])\" done=\"\\1\"");
    }

    /** With two nodes gone, n3 has no quorum for longer than its own watchdog timeout. */
    @Test
    @Order(5)
    void frozenAndKilledNodes_areRestarted_butNotTheOneWithoutQuorum() {
        String survivor = property("n3", "InvocationID");
        sandbox.run("systemctl kill --signal=STOP n2 nexus");
        await().atMost(TIMEOUT).until(() -> journal("n2").contains("Failed with result 'watchdog'"));
        sandbox.run("systemctl kill --signal=KILL nexus");
        for (String unit : List.of("nexus", "n2")) {
            await().atMost(TIMEOUT).until(() -> property(unit, "NRestarts").equals("1"));
            awaitReady(unit);
        }
        assertThat(journal("n2")).contains("Full thread dump").doesNotContain("code=dumped");
        assertThat(property("n3", "InvocationID")).isEqualTo(survivor);
    }

    @Test
    @Order(6)
    void dataOfTheReleasedUnit_isKept_whateverTheFileNames() throws IOException {
        sandbox.run("systemctl stop nexus");
        assertThat(property("nexus", "Result")).isEqualTo("success");
        sandbox.write("/etc/nexus/config.yaml", configuration(1) + "node:\n  data_dir: /srv/nexus\n");

        installUnit(unitOf(Release.first()));
        sandbox.run("systemctl start nexus");
        await().atMost(TIMEOUT).until(() -> journal("nexus").contains("overrides node.data_dir, which is /srv/nexus"));
        sandbox.run("nexus status --wait 60 --server 127.0.0.1:9010");

        Stream<String> laterUnits = Release.all().stream().skip(1).map(SystemdSystemTest::unitOf);
        for (String unit :
                Stream.concat(laterUnits, Stream.of("scripts/nexus.service")).toList()) {
            installUnit(unit);
            sandbox.run("systemctl restart nexus");
            assertThat(property("nexus", "StatusText")).as(unit).isEqualTo("Ready");
        }
        assertThat(journal("nexus")).contains("keeps using its data in /var/lib/nexus");
    }

    @Test
    @Order(7)
    void ambiguousDataDirectory_failsTheStartWithoutRestart() {
        sandbox.run("systemctl stop nexus; install -d -o nexus /srv/nexus; cp -a /var/lib/nexus/node.json /srv/nexus");
        assertThat(sandbox.attempt("systemctl start nexus").code()).isNotZero();
        assertThat(property("nexus", "ExecMainStatus")).isEqualTo("2");
        assertThat(property("nexus", "SubState")).isEqualTo("failed");
        await().atMost(TIMEOUT).until(() -> journal("nexus").contains("Set NEXUS_DATA_DIR to the one in use"));
    }

    @Test
    @Order(8)
    void join_asExecStart_usesTheDirectoryOfTheFile_andReturnsReady() {
        String token = sandbox.run("nexus token create --timeout 60 --server 127.0.0.1:9020 2>/dev/null");
        sandbox.run("install -d -o nexus /srv/n4");
        sandbox.write("/etc/nexus/n4.yaml", configuration(4) + "node:\n  data_dir: /srv/n4\n");
        sandbox.run("cp " + UNIT_FILE + " /etc/systemd/system/n4.service");
        sandbox.write("/etc/systemd/system/n4.service.d/test.conf", """
                [Service]
                ExecStart=
                ExecStart=/opt/nexus/bin/nexus join 127.0.0.1:9020 --token %s --config /etc/nexus/n4.yaml
                StateDirectory=
                StateDirectory=n4
                ReadWritePaths=/srv/n4
                """.formatted(token));
        sandbox.run("systemctl daemon-reload; systemctl start n4");
        awaitReady("n4");
        sandbox.run("test -f /srv/n4/node.json; test ! -e /var/lib/n4/node.json");
    }

    private static String configuration(int number) {
        return """
                cluster:
                  peer_id: n%1$d
                  peers: [127.0.0.1:9012, 127.0.0.1:9022, 127.0.0.1:9032]
                  peer_addr: 127.0.0.1:90%1$d2
                  raft_addr: 127.0.0.1:90%1$d3
                api:
                  grpc_addr: 127.0.0.1:90%1$d0
                  http_addr: 127.0.0.1:90%1$d1
                """.formatted(number);
    }

    private static String unitOf(Release release) {
        return "nexus-cli/src/test/fixtures/" + release.commit() + "/nexus.service";
    }

    private void installUnit(String file) throws IOException {
        sandbox.write(UNIT_FILE, read(file));
        sandbox.run("systemctl daemon-reload");
    }

    private void awaitReady(String unit) {
        await().pollInterval(Duration.ofMillis(250))
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(sandbox.run("systemctl show -p SubState -p StatusText " + unit))
                        .contains("SubState=running", "StatusText=Ready"));
    }

    private String property(String unit, String name) {
        return sandbox.run("systemctl show --value -p " + name + " " + unit);
    }

    private String journal(String unit) {
        return sandbox.run("journalctl --output=cat --unit=" + unit);
    }

    private static String read(String file) throws IOException {
        return Files.readString(REPOSITORY.resolve(file));
    }
}
