package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cli.system.lab.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Runs a real PPPoE network access server (NAS) and its subscribers on the spare host of a lab. PPP runs in a User-Mode Linux
 * guest, so the host's kernel needs neither PPP nor KVM. The script {@code guest-init} sets the guest up.
 */
final class PppoeNas implements AutoCloseable {
    private static final Path RESOURCES = Path.of("src/test/resources/nas").toAbsolutePath();

    private final Lab lab;
    private final Path root;
    private final Server server;
    private final String radiusHost;
    private final List<Daemon> daemons = new ArrayList<>();
    private final List<String> endedByTest = new ArrayList<>();
    private int boots;

    /** The program that terminates PPPoE and is the RADIUS client. */
    enum Server {
        /** {@code pppoe-server} and {@code pppd} run in the guest. Their ip-up and ip-down scripts keep the session table. */
        PPPD,
        /** {@code l2tpns} runs beside the guest. It has no such scripts, so those of the subscribers keep the table. */
        L2TPNS
    }

    PppoeNas(Lab lab, Path root, Server server, String radiusHost) {
        this.lab = lab;
        this.root = root;
        this.server = server;
        this.radiusHost = radiusHost;
        lab.runOn(lab.spare(), """
                ip tuntap add guest mode tap
                ip address add 192.0.2.1/30 dev guest
                ip link set guest up
                echo 1 >/proc/sys/net/ipv4/ip_forward
                """);
        String router = Lab.addressOnLink(lab.spare().number() + 1);
        lab.nodes().forEach(node -> lab.runOn(node, "ip route add 192.0.2.0/30 via " + router));
    }

    /** Starts the NAS with an empty session table. */
    void boot() throws IOException {
        boots++;
        endedByTest.clear();
        Files.createFile(Files.createDirectories(dir()).resolve("sessions"));
        daemons.add(Daemon.onHost(
                lab,
                lab.spare(),
                dir().resolve("console"),
                "linux.uml",
                "mem=192M",
                "rootfstype=hostfs",
                "ro",
                "quiet",
                "uml_dir=" + dir(),
                "init=" + RESOURCES.resolve("guest-init"),
                "con=null",
                "ssl=null",
                "con0=fd:0,fd:1",
                "vec0:transport=tap,ifname=guest,mac=02:00:00:00:00:01",
                "WORK=" + dir(),
                "SERVER=" + server));
        if (server == Server.PPPD) {
            configurePppd();
        } else {
            startL2tpns();
        }
        guest().awaitLog("guest is ready");
    }

    private void configurePppd() throws IOException {
        Files.copy(RESOURCES.resolve("dictionary"), dir().resolve("dictionary"));
        Files.writeString(dir().resolve("servers"), radiusHost + " " + AaaServer.SECRET + "\n");
        Files.writeString(dir().resolve("radiusclient.conf"), """
                authserver %1$s:1812
                acctserver %1$s:1813
                radius_timeout 3
                radius_retries 5
                servers /run/nas/servers
                dictionary /run/nas/dictionary
                mapfile /dev/null
                seqfile /run/radius.seq
                login_tries 1
                login_timeout 60
                nologin /etc/nologin
                """.formatted(radiusHost));
    }

    private void startL2tpns() throws IOException {
        Path file = Files.writeString(dir().resolve("l2tpns.conf"), """
                set debug 3
                set primary_radius %s
                set primary_radius_port 1812
                set radius_secret "%s"
                set radius_accounting yes
                set radius_interim 60
                set peer_address 100.64.0.1
                set iftun_address 100.64.0.1
                set cli_bind_address 127.0.0.1
                set pppoe_if_to_bind "guest"
                set cluster_interface "guest"
                set cluster_hb_timeout 20
                """.formatted(radiusHost, AaaServer.SECRET));
        Daemon l2tpns = Daemon.onHost(
                lab, lab.spare(), dir().resolve("l2tpns.log"), "l2tpns", "-h", "nas", "-c", file.toString());
        daemons.add(l2tpns);
        l2tpns.awaitLog("I am declaring myself the master");
    }

    /** Starts subscribers, who redial until a login succeeds. */
    void dial(String... users) throws IOException {
        for (String user : users) {
            guest().writeLine("dial " + user + " " + Radclient.PASSWORD);
        }
    }

    void awaitOnline(String... users) {
        await().atMost(NasLab.TIMEOUT)
                .untilAsserted(
                        () -> assertThat(sessions()).as("sessions in %s", dir()).containsKeys(users));
    }

    void connect(String... users) throws IOException {
        dial(users);
        awaitOnline(users);
    }

    void hangUp(String user) throws IOException {
        end("hang-up", user);
    }

    /** Ends a session of {@link Server#PPPD} without a Stop. */
    void drop(String user) throws IOException {
        end("drop", user);
    }

    private void end(String command, String user) throws IOException {
        endedByTest.add(user);
        guest().writeLine(command + " " + user);
        await().atMost(NasLab.TIMEOUT)
                .untilAsserted(() -> assertThat(sessions()).doesNotContainKey(user));
    }

    /**
     * Returns the address of each user who is online. It fails if, at any time since the boot, two sessions had one address,
     * or a session ended that the test did not end.
     */
    Map<String, String> sessions() throws IOException {
        Map<String, String> addresses = new TreeMap<>();
        for (String event : Files.readAllLines(dir().resolve("sessions"))) {
            String[] fields = event.split(" ", -1); // such as "up jane 100.64.0.2"
            if (fields[0].equals("up")) {
                assertThat(addresses).as("sessions before '%s'", event).doesNotContainValue(fields[2]);
                addresses.put(fields[1], fields[2]);
            } else {
                assertThat(endedByTest)
                        .as("users whose sessions may end; see %s", dir())
                        .contains(fields[1]);
                addresses.remove(fields[1]);
            }
        }
        return addresses;
    }

    /** Kills the NAS and its subscribers. The NAS sends neither Stops nor an Accounting-Off. */
    void crash() {
        close();
        await("the guest has released its tap device")
                .atMost(NasLab.TIMEOUT)
                .until(() -> lab.runOn(lab.spare(), "ip link show guest").contains("NO-CARRIER"));
    }

    private Daemon guest() {
        return daemons.get(0);
    }

    private Path dir() {
        return root.resolve("boot-" + boots);
    }

    @Override
    public void close() {
        daemons.forEach(Daemon::kill);
        daemons.clear();
    }
}
