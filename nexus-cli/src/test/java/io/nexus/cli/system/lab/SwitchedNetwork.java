package io.nexus.cli.system.lab;

import io.nexus.cli.system.lab.Shape.Link;
import io.nexus.crdt.TestPorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A network namespace for each node, with an Ethernet switch between them and this process' own, in a program beside it
 * ({@code labswitch.c}) that loses and delays the frames of each direction. Everything bears this process' id, and what
 * an earlier process left behind is removed first. The namespaces have no way out of the machine. For root on Linux.
 */
final class SwitchedNetwork implements Network {
    private static final Pattern OURS = Pattern.compile("nexuslab(\\d+)-\\d+");
    private static final int PORT = 9000;

    private final int nodes;
    private final long id = ProcessHandle.current().pid();
    private final Process program;
    private final Writer commands;
    private final BufferedReader answers;

    /** Why this cannot be had on this machine; empty: it can. */
    static Optional<String> problem() {
        String probe = "nexuslab" + ProcessHandle.current().pid() + "-99";
        Optional<String> problem = Shell.attempt("ip", "netns", "add", probe);
        return problem.isPresent()
                ? problem
                : Shell.attempt("nsenter", "--net=/var/run/netns/" + probe, "test", "-c", "/dev/net/tun")
                        .or(() -> Shell.attempt("ip", "netns", "del", probe));
    }

    SwitchedNetwork(int nodes, Machine machine, long seed) throws IOException {
        this.nodes = nodes;
        removeLeftovers();
        List<String> command = new ArrayList<>(List.of(machine.tool("labswitch").toString(), Long.toString(seed)));
        for (int host = 0; host <= nodes; host++) {
            command.add(device(host));
        }
        program = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        commands = new OutputStreamWriter(program.getOutputStream(), StandardCharsets.US_ASCII);
        answers = new BufferedReader(new InputStreamReader(program.getInputStream(), StandardCharsets.US_ASCII));
        expect("ready");
        address(List.of(), device(0), 0);
        for (int node = 0; node < nodes; node++) {
            Shell.run("ip", "netns", "add", namespace(node));
            Shell.run("ip", "link", "set", device(node + 1), "netns", namespace(node));
            address(on(node), device(node + 1), node + 1);
            Shell.run("ip", "-n", namespace(node), "link", "set", "lo", "up");
        }
    }

    private void address(List<String> on, String device, int host) {
        for (String command : List.of(
                "ip link set " + device + " address 02:4e:58:00:00:" + String.format("%02x", host + 1),
                "ip addr add " + host(host) + "/24 dev " + device,
                "ip link set " + device + " up")) {
            List<String> words = new ArrayList<>(on);
            words.addAll(List.of(command.split(" ")));
            Shell.run(words.toArray(String[]::new));
        }
    }

    private String device(int host) {
        return "nx" + id % 10_000_000 + "t" + host;
    }

    /** The network device in the node's namespace. */
    String deviceOf(int node) {
        return device(node + 1);
    }

    private String namespace(int node) {
        return "nexuslab" + id + "-" + node;
    }

    static String host(int host) {
        return "10.77." + TestPorts.rangeNumber() + "." + (host == 0 ? 254 : host);
    }

    @Override
    public String kind() {
        return "network namespaces, a switch between them";
    }

    @Override
    public List<String> on(int node) {
        return List.of("nsenter", "--net=/var/run/netns/" + namespace(node));
    }

    @Override
    public Map<String, String> configuration(int node) {
        Map<String, String> values = new TreeMap<>();
        values.put("NEXUS_GRPC_ADDR", grpc(node));
        values.put("NEXUS_HTTP_ADDR", http(node));
        values.put("NEXUS_PEER_ADDR", peer(node));
        values.put("NEXUS_RAFT_ADDR", host(node + 1) + ":" + (PORT + 3));
        return values;
    }

    @Override
    public String grpc(int node) {
        return host(node + 1) + ":" + PORT;
    }

    @Override
    public String http(int node) {
        return host(node + 1) + ":" + (PORT + 1);
    }

    @Override
    public String peer(int node) {
        return host(node + 1) + ":" + (PORT + 2);
    }

    @Override
    public void shape(Shape shape) {
        tell("clear");
        for (int from = 0; from < nodes; from++) {
            for (int to = 0; to < nodes; to++) {
                Link link = shape.link(from, to);
                if (from != to && !link.equals(Link.CLEAR)) {
                    tell("set " + (from + 1) + " " + (to + 1) + " " + link.lossPercent() + " " + link.delayMillis()
                            + " " + link.jitterMillis());
                }
            }
        }
    }

    @Override
    public void dropPackets(int from, int to, Port port) {
        tell("drop " + (from + 1) + " " + (to + 1) + " " + (PORT + port.offset));
    }

    private void tell(String command) {
        try {
            commands.write(command + "\n");
            commands.flush();
            expect("ok");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void expect(String answer) throws IOException {
        String line = answers.readLine();
        if (!answer.equals(line)) {
            throw new IOException("the switch says " + line);
        }
    }

    @Override
    public void close() {
        for (int node = 0; node < nodes; node++) {
            Shell.attempt("ip", "netns", "del", namespace(node));
        }
        program.destroyForcibly(); // its devices go with it
    }

    private static void removeLeftovers() {
        Matcher names = OURS.matcher(Shell.run("ip", "netns", "list"));
        while (names.find()) {
            if (ProcessHandle.of(Long.parseLong(names.group(1))).isEmpty()) {
                remove(names.group());
            }
        }
    }

    /** A test JVM that runs in parallel may remove the same namespace at any moment. */
    private static void remove(String namespace) {
        Shell.run("sh", "-c", "ip netns pids \"$0\" 2>/dev/null || true", namespace)
                .lines()
                .map(Long::parseLong)
                .flatMap(pid -> ProcessHandle.of(pid).stream())
                .forEach(ProcessHandle::destroyForcibly);
        Shell.attempt("ip", "netns", "del", namespace);
    }
}
