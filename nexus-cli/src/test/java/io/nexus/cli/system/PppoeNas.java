package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexus.cli.system.lab.Lab;
import io.nexus.cli.system.lab.Shell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Runs a real PPPoE network access server (NAS) and its subscribers. PPP runs in a User-Mode Linux
 * guest, so the host's kernel needs neither PPP nor KVM. The script {@code guest-init} sets the guest up.
 */
final class PppoeNas implements AutoCloseable {
    private static final Path RESOURCES = Path.of("src/test/resources/nas").toAbsolutePath();

    private final Uplink uplink;
    private final Path root;
    private final Server server;
    private final String radiusHost;
    private final String secret;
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

    /**
     * The NAS's link to its router, which has the address 192.0.2.1.
     *
     * @param router the command prefix that enters the router's network namespace
     * @param tap the name of the device to create there
     * @param address the address of the NAS
     */
    record Uplink(List<String> router, String tap, String address) {}

    PppoeNas(Uplink uplink, Path root, Server server, String radiusHost, String secret) {
        this.uplink = uplink;
        this.root = root;
        this.server = server;
        this.radiusHost = radiusHost;
        this.secret = secret;
        runOnRouter("""
                ip tuntap add %1$s mode tap
                ip address add 192.0.2.1 peer %2$s dev %1$s
                ip link set %1$s up
                echo 1 >/proc/sys/net/ipv4/ip_forward
                """.formatted(uplink.tap(), uplink.address()));
    }

    /** Returns a NAS with the address 192.0.2.2, whose router is the spare host of a lab. */
    static PppoeNas behindSpareHost(Lab lab, Path root, Server server, String radiusHost) {
        String router = Lab.addressOnLink(lab.spare().number() + 1);
        lab.nodes().forEach(node -> lab.runOn(node, "ip route add 192.0.2.0/30 via " + router));
        Uplink uplink = new Uplink(lab.commandOn(lab.spare()), "guest", "192.0.2.2");
        return new PppoeNas(uplink, root, server, radiusHost, AaaServer.SECRET);
    }

    /** Starts the NAS with an empty session table. */
    void boot() throws IOException {
        boots++;
        endedByTest.clear();
        Files.createFile(Files.createDirectories(dir()).resolve("sessions"));
        Path library = dir().resolve("full-xstate.so");
        runOnRouter("cc -O2 -shared -fPIC -o '%s' '%s' -ldl".formatted(library, RESOURCES.resolve("full-xstate.c")));
        daemons.add(Daemon.onHost(
                uplink.router(),
                dir().resolve("console"),
                "env",
                "LD_PRELOAD=" + library,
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
                "vec0:transport=tap,ifname=" + uplink.tap() + ",mac=02:00:00:00:00:01",
                "WORK=" + dir(),
                "ADDRESS=" + uplink.address(),
                "SERVER=" + server));
        if (server == Server.PPPD) {
            Files.copy(RESOURCES.resolve("dictionary"), dir().resolve("dictionary"));
            pointAt(radiusHost);
        } else {
            startL2tpns();
        }
        guest().awaitLog("guest is ready");
    }

    /** Sets the RADIUS server for new sessions of {@link Server#PPPD}. A running session keeps the server of its login. */
    void pointAt(String host) throws IOException {
        Files.writeString(
                dir().resolve("servers"),
                host + " " + secret + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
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
                """.formatted(host));
    }

    private void startL2tpns() throws IOException {
        Path file = Files.writeString(dir().resolve("l2tpns.conf"), """
                set debug 3
                set primary_radius %1$s
                set primary_radius_port 1812
                set radius_secret "%2$s"
                set radius_accounting yes
                set radius_interim 60
                set peer_address 100.64.0.1
                set iftun_address 100.64.0.1
                set cli_bind_address 127.0.0.1
                set pppoe_if_to_bind "%3$s"
                set cluster_interface "%3$s"
                set cluster_hb_timeout 20
                """.formatted(radiusHost, secret, uplink.tap()));
        Daemon l2tpns = Daemon.onHost(
                uplink.router(), dir().resolve("l2tpns.log"), "l2tpns", "-h", "nas", "-c", file.toString());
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

    /** Returns the file in which the guest notes each session that goes up or down. */
    Path sessionLog() {
        return dir().resolve("sessions");
    }

    void connect(String... users) throws IOException {
        dial(users);
        awaitOnline(users);
    }

    /** Starts a subscriber who stays offline if the login fails. */
    void dialOnce(String user) throws IOException {
        guest().writeLine("dial " + user + " " + Radclient.PASSWORD + " nopersist");
    }

    void hangUp(String... users) throws IOException {
        end("hang-up", users);
    }

    /** Ends a session of {@link Server#PPPD} without a Stop. */
    void drop(String user) throws IOException {
        end("drop", user);
    }

    private void end(String command, String... users) throws IOException {
        for (String user : users) {
            endedByTest.add(user);
            guest().writeLine(command + " " + user);
        }
        await().atMost(NasLab.TIMEOUT)
                .untilAsserted(() -> assertThat(sessions().keySet()).noneMatch(List.of(users)::contains));
    }

    /**
     * Returns the address of each user who is online. It fails if, at any time since the boot, two sessions had one address,
     * or a session ended that the test did not end.
     */
    Map<String, String> sessions() throws IOException {
        Map<String, String> addresses = new TreeMap<>();
        List<String> mayEnd = new ArrayList<>(endedByTest);
        for (String event : Files.readAllLines(sessionLog())) {
            String[] fields = event.split(" ", -1); // such as "up jane 100.64.0.2"
            if (fields[0].equals("up")) {
                assertThat(addresses).as("sessions before '%s'", event).doesNotContainValue(fields[2]);
                addresses.put(fields[1], fields[2]);
            } else {
                assertThat(mayEnd)
                        .as("users whose sessions may end; see %s", dir())
                        .contains(fields[1]);
                mayEnd.remove(fields[1]);
                addresses.remove(fields[1]);
            }
        }
        return addresses;
    }

    /** Returns how many logins since the boot got an address that an earlier one had. Nobody may have hung up. */
    long duplicateCount() throws IOException {
        List<String> events = Files.readAllLines(sessionLog());
        assertThat(events).allMatch(event -> event.startsWith("up "));
        return events.size()
                - events.stream()
                        .map(event -> event.substring(event.lastIndexOf(' ')))
                        .distinct()
                        .count();
    }

    /** Sends an Accounting-Request from the address of {@link Server#PPPD}, and waits for the response. */
    void sendAccounting(String attributes) throws IOException {
        Path request = Files.writeString(Files.createTempFile(dir(), "request", ""), attributes + "\n");
        guest().writeLine("account " + request.getFileName() + " " + secret + " " + radiusHost);
        guest().awaitLog(request.getFileName() + " is answered");
    }

    /** Makes the router drop the NAS's Accounting-Requests, or forward them again. Logins are not affected. */
    void blockAccounting(boolean isBlocked) {
        runOnRouter("ip rule " + (isBlocked ? "add" : "delete") + " ipproto udp dport 1813 blackhole");
    }

    /** Returns the log lines of the requests for which {@link Server#PPPD} has given up retransmitting. */
    List<String> unansweredRequests() throws IOException {
        return Files.readAllLines(dir().resolve("syslog"), StandardCharsets.ISO_8859_1).stream()
                .filter(line -> line.contains("no reply from RADIUS server"))
                .toList();
    }

    /** Kills the NAS and its subscribers. The NAS sends neither Stops nor an Accounting-Off. */
    void crash() {
        close();
        await("the guest has released its tap device")
                .atMost(NasLab.TIMEOUT)
                .until(() -> runOnRouter("ip link show " + uplink.tap()).contains("NO-CARRIER"));
    }

    private String runOnRouter(String script) {
        return Shell.run(Stream.concat(uplink.router().stream(), Stream.of("sh", "-ec", script))
                .toArray(String[]::new));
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
