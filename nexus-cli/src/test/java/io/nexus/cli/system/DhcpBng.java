package io.nexus.cli.system;

import io.nexus.cli.system.lab.Lab;
import io.nexus.cli.system.lab.LabNode;
import io.nexus.cli.system.lab.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Runs a test DHCP server, which imports the manual's Python example, on a spare host of a lab. */
final class DhcpBng implements AutoCloseable {
    /** The clients' lease time, which is the shortest that udhcpc accepts. */
    static final Duration LEASE = Duration.ofSeconds(30);

    private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
    static final String PYTHON = ROOT.resolve(".nexus/tools/bin/python").toString();

    private final Lab lab;
    private final LabNode host;
    private final Path dir;
    private final String name;
    private Daemon server;
    private int starts;

    /** Writes the server, the example, its stubs and an API key to the lab's directory. */
    static void install(Path dir, String key) throws IOException {
        for (String module : List.of("bng.py", "nexus_client.py")) {
            Files.copy(ROOT.resolve("docs/examples").resolve(module), dir.resolve(module));
        }
        Files.copy(Path.of("src/test/resources/dhcp/server.py"), dir.resolve("server.py"));
        Files.writeString(dir.resolve("key"), key);
        Shell.run(
                PYTHON,
                "-m",
                "grpc_tools.protoc",
                "-I" + ROOT.resolve("nexus-api/src/main/protobuf"),
                "--python_out=" + dir,
                "--grpc_python_out=" + dir,
                "nexus/v1/allocation.proto",
                "nexus/v1/sync.proto");
    }

    DhcpBng(Lab lab, LabNode host, Path dir, String name) {
        this.lab = lab;
        this.host = host;
        this.dir = dir;
        this.name = name;
        // Without an address of its own, a bridge changes its MAC address with its ports.
        lab.runOn(
                host,
                "ip link add name access address 02:ff:00:00:00:01 up type bridge; ip address add 100.64.0.1/26 dev access");
    }

    /** Starts the server from its saved table, if it has one. */
    void start() throws IOException {
        server = new Daemon(
                        dir.resolve(name + "-" + ++starts + ".log"),
                        lab.commandOn(
                                host,
                                "env",
                                "-i",
                                PYTHON,
                                "-u",
                                dir.resolve("server.py").toString(),
                                name,
                                Long.toString(LEASE.toSeconds()),
                                String.join(",", lab.cluster().servers()),
                                dir.resolve("pki/ca.crt").toString(),
                                dir.resolve("key").toString()))
                .awaitLog("listening");
    }

    void crash() {
        server.kill();
        server = null;
    }

    void loseSavedTable() throws IOException {
        Files.delete(dir.resolve(name + ".json"));
    }

    /** Drops or passes the packets to the nodes. The clients always reach the server. */
    void setCutOff(boolean isCutOff) {
        for (LabNode node : lab.nodes()) {
            lab.runOn(
                    host,
                    "ip route %s blackhole %s"
                            .formatted(isCutOff ? "add" : "del", Lab.addressOnLink(node.number() + 1)));
        }
    }

    /** Creates a line whose other end is an interface with the subscriber's name, in the network namespace of this process. */
    void plugIn(String subscriber, long pid) {
        lab.runOn(
                host,
                "ip link add name to-%1$s master access up type veth peer name %1$s netns %2$d"
                        .formatted(subscriber, pid));
    }

    /** Reports that a line has gone down. A crashed server misses that. */
    void lineDown(String subscriber) throws IOException {
        if (server != null) {
            server.writeLine(subscriber);
        }
    }

    String log() {
        return server.log();
    }

    @Override
    public void close() {
        if (server != null) {
            server.kill();
        }
    }
}
