package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Runs Debian's Kea with a memfile and a control socket. DHCPv4 listens on an unprivileged loopback port. */
final class KeaServer implements AutoCloseable {
    static final int SUBNET_ID = 7;

    private static final Path PROGRAMS = Path.of("/usr/sbin");
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path dir;
    private final int version;
    private final Process process;

    private KeaServer(Path leases, int version, String settings, List<String> options) throws IOException {
        this.dir = Objects.requireNonNull(leases.getParent());
        this.version = version;
        Path configuration = Files.writeString(dir.resolve("kea.conf"), """
                {"Dhcp%d": {
                  "control-socket": {"socket-type": "unix", "socket-name": "%s"},
                  "lease-database": {"type": "memfile", "name": "%s", "lfc-interval": 0, "max-row-errors": 1},
                  "hooks-libraries": [{"library": "%s"}],
                  "sanity-checks": {"lease-checks": "del"},
                  "valid-lifetime": 7200,
                  %s
                }}
                """.formatted(
                        version, dir.resolve("s"), leases, leaseCommandsHook(), settings));
        List<String> command = new ArrayList<>(List.of(program("kea-dhcp" + version), "-c", configuration.toString()));
        command.addAll(options);
        process = start(dir, command);
        try {
            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> !process.isAlive() || log(dir).contains("DHCP" + version + "_STARTED"));
            assertThat(process.isAlive()).as(log(dir)).isTrue();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Serves {@code network.0/24} to the relay. */
    static KeaServer v4(Path leases, String network, DhcpRelay relay) throws IOException {
        String settings = """
                "interfaces-config": {"interfaces": ["lo/127.0.0.1"], "dhcp-socket-type": "udp"},
                "subnet4": [{"id": %d, "subnet": "%2$s.0/24", "pools": [{"pool": "%2$s.10-%2$s.19"}],
                             "relay": {"ip-addresses": ["127.0.0.1"]}}]
                """.formatted(SUBNET_ID, network);
        return new KeaServer(leases, 4, settings, List.of("-p", "" + relay.serverPort(), "-P", "" + relay.port()));
    }

    /** Delegates /56 prefixes of {@code network::/48}, but listens on no interface. */
    static KeaServer v6(Path leases, String network) throws IOException {
        String settings = """
                "server-id": {"type": "EN", "persist": false},
                "subnet6": [{"id": %d, "subnet": "2001:db8:ffff::/64",
                             "pd-pools": [{"prefix": "%s::", "prefix-len": 48, "delegated-len": 56}]}]
                """.formatted(SUBNET_ID, network);
        return new KeaServer(leases, 6, settings, List.of());
    }

    /** Skips the calling test if Kea is not installed, or fails it if {@code nexus.kea.required} is true. */
    static void requireInstalled() {
        List<String> missing = Stream.of("kea-dhcp4", "kea-dhcp6", "kea-lfc")
                .filter(name -> !Files.isExecutable(PROGRAMS.resolve(name)))
                .toList();
        String advice = "install kea-dhcp4-server and kea-dhcp6-server to run it";
        if (Boolean.getBoolean("nexus.kea.required")) {
            assertThat(missing).as(advice).isEmpty();
        }
        assumeThat(missing).as("SKIPPED: " + advice).isEmpty();
    }

    /** Rotates the lease file of a stopped DHCPv4 server as the server would, which leaves its rows in {@code FILE.2}. */
    static void rotate(Path leases) throws IOException {
        Path dir = Objects.requireNonNull(leases.getParent());
        Files.move(leases, Path.of(leases + ".1"));
        List<String> command = new ArrayList<>(List.of(program("kea-lfc"), "-4", "-c", "unused"));
        Map.of("-x", ".2", "-i", ".1", "-o", ".output", "-f", ".completed", "-p", ".pid")
                .forEach((option, suffix) -> command.addAll(List.of(option, leases + suffix)));
        assertThat(start(dir, command).onExit().join().exitValue()).as(log(dir)).isZero();
    }

    /** Returns the leases in Kea's memory by address. */
    Map<String, JsonNode> leases() throws IOException {
        Map<String, JsonNode> leases = new TreeMap<>();
        send("{\"command\": \"lease" + version + "-get-all\"}")
                .path("leases")
                .forEach(lease -> leases.put(lease.path("ip-address").asText(), lease));
        return leases;
    }

    /** Sends a command that must succeed, and returns the arguments of the response. */
    JsonNode send(String command) throws IOException {
        try (SocketChannel socket = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            socket.connect(UnixDomainSocketAddress.of(dir.resolve("s")));
            socket.write(ByteBuffer.wrap(command.getBytes(StandardCharsets.UTF_8)));
            JsonNode response = JSON.readTree(Channels.newInputStream(socket));
            assertThat(response.path("result").asInt(-1))
                    .as("%s%n%s", response, log(dir))
                    .isZero();
            return response.path("arguments");
        }
    }

    private static Process start(Path dir, List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("log").toFile());
        Stream.of("PIDFILE", "LOCKFILE", "CONTROL_SOCKET", "DHCP_DATA")
                .forEach(kind -> builder.environment().put("KEA_" + kind + "_DIR", dir.toString()));
        return builder.start();
    }

    private static String program(String name) {
        return PROGRAMS.resolve(name).toString();
    }

    private static String log(Path dir) throws IOException {
        return Files.readString(dir.resolve("log"));
    }

    /** The hook lies under the directory of the machine's architecture. */
    private static Path leaseCommandsHook() throws IOException {
        try (Stream<Path> libraries = Files.list(Path.of("/usr/lib"))) {
            return libraries
                    .map(library -> library.resolve("kea/hooks/libdhcp_lease_cmds.so"))
                    .filter(Files::exists)
                    .findFirst()
                    .orElseThrow(() -> new IOException("Kea's lease_cmds hook is not installed."));
        }
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
    }
}
