package io.nexus.cli.system;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nexus.cli.system.lab.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs {@code ocserv} as a real RADIUS client, and {@code openconnect} as its subscriber, in a network namespace. A veth pair
 * and two relays connect the namespace to a node on the host's loopback.
 */
final class VpnGateway implements AutoCloseable {
    private static final long PID = ProcessHandle.current().pid();
    /** The link has a /30 that differs between concurrent runs. */
    private static final String LINK = "10.78." + PID % 256 + ".";

    private static final String HOST_ADDRESS = LINK + 253;
    private static final String GATEWAY_ADDRESS = LINK + 254;

    private final Path dir;
    private final SelfSignedCertificate certificate;
    private final List<UdpRelay> relays = new ArrayList<>();
    private final List<Daemon> daemons = new ArrayList<>();
    /** The namespace, with its devices, exists as long as this process, which ends with the JVM at the latest. */
    private final Daemon namespace;

    /** Creates the namespace. It skips the calling test if this user may not, or if a program is missing. */
    VpnGateway(Path dir, SelfSignedCertificate certificate) throws IOException {
        Optional<String> refusal = Shell.attempt("unshare", "--net", "ip", "tuntap", "add", "mode", "tun");
        assumeTrue(refusal.isEmpty(), () -> "needs root, iproute2 and /dev/net/tun: " + refusal.orElseThrow());
        Daemon.requireInstalled("ocserv", "openconnect");
        this.dir = Files.createDirectories(dir);
        this.certificate = certificate;
        namespace = new Daemon(dir.resolve("namespace.log"), "unshare", "--net", "sh", "-c", "echo ready; exec cat")
                .awaitLog("ready");
        daemons.add(namespace);
    }

    /** Starts ocserv. The node gets its packets from the given loopback address. */
    void start(RadiusNodes.Ports node, String source) throws IOException {
        Shell.run("sh", "-ec", """
                ip link add nxvpn%1$d type veth peer name uplink netns %1$d
                ip address add %2$s/30 dev nxvpn%1$d
                ip link set nxvpn%1$d up
                nsenter -t %1$d -n sh -ec 'ip address add %3$s/30 dev uplink; ip link set uplink up; ip link set lo up'
                """.formatted(namespace.pid(), HOST_ADDRESS, GATEWAY_ADDRESS));
        relays.add(new UdpRelay(HOST_ADDRESS, source, node.auth(), 0));
        relays.add(new UdpRelay(HOST_ADDRESS, source, node.accounting(), 0));
        Files.writeString(dir.resolve("servers"), HOST_ADDRESS + " " + AaaServer.SECRET + "\n");
        Files.writeString(dir.resolve("radcli.conf"), """
                authserver %1$s:%2$d
                acctserver %1$s:%3$d
                servers %4$s/servers
                dictionary /etc/radcli/dictionary
                radius_timeout 10
                radius_retries 3
                bindaddr *
                """.formatted(
                        HOST_ADDRESS, relays.get(0).port(), relays.get(1).port(), dir));
        Path configuration = Files.writeString(
                dir.resolve("ocserv.conf"), """
                auth = "radius[config=%1$s/radcli.conf,groupconfig=true,nas-identifier=vpn-1]"
                acct = "radius[config=%1$s/radcli.conf,nas-identifier=vpn-1]"
                listen-host = 127.0.0.1
                tcp-port = 443
                run-as-user = root
                run-as-group = root
                socket-file = %1$s/socket
                server-cert = %2$s
                server-key = %3$s
                device = vpns
                ipv4-network = 192.0.2.0/24
                """.formatted(dir, certificate.file(), certificate.key()));
        run("ocserv", "-f", "-d", "1", "-c", configuration.toString()).awaitLog("sec-mod initialized");
    }

    /** Logs a user in, and returns the client once its tunnel is up. Closing the client logs the user out. */
    Daemon connect(String user) throws IOException {
        return run(
                        "openconnect",
                        "--user",
                        user,
                        "--passwd-on-stdin",
                        "--no-dtls",
                        "--no-proxy",
                        "--script",
                        "true",
                        "--cafile",
                        certificate.file().toString(),
                        "--resolve",
                        "localhost:127.0.0.1",
                        "https://localhost")
                .input(Radclient.PASSWORD + "\n")
                .awaitLog("Configured as");
    }

    private Daemon run(String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "nsenter",
                "-t",
                Long.toString(namespace.pid()),
                "-n",
                Daemon.executable(program).orElseThrow()));
        command.addAll(List.of(arguments));
        daemons.add(0, new Daemon(dir.resolve(program + ".log"), command));
        return daemons.get(0);
    }

    @Override
    public void close() {
        daemons.forEach(Daemon::close);
        relays.forEach(UdpRelay::close);
    }
}
