package io.nexus.cli.local;

import io.nexus.api.client.ClientSecurity;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.statemachine.files.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs one node as a separate process through the regular launcher. The process id is stored in the node's directory,
 * so that a later command can find the process. Not thread-safe.
 */
public final class NodeProcess {
    private static final long STOP_TIMEOUT_SECONDS = 40;
    private static final String LOOPBACK = "127.0.0.1:";
    /** Local nodes share the machine's cores. With fewer cores than this, they run without the C2 compiler. */
    private static final int MIN_CORES_FOR_C2 = 6;

    private static final String COMPILER_VARIABLE = "NEXUS_COMPILER";

    private final String name;
    private final Path dir;
    private final List<String> command;
    private final Map<String, String> environment;
    private final String grpcAddress;
    private final String httpAddress;
    private @Nullable LocalSecurity security;
    private @Nullable Process started;

    /**
     * Configures a node on loopback.
     *
     * @param basePort the first of four consecutive ports: gRPC, HTTP, peer and Raft
     * @param peerPorts the peer ports of all nodes in the cluster, including this one
     */
    public NodeProcess(
            String name,
            Path dir,
            int basePort,
            List<Integer> peerPorts,
            Path launcher,
            Map<String, String> extraEnvironment) {
        this(
                name,
                dir,
                List.of(launcher.toString()),
                onLoopback(name, dir, basePort, peerPorts, extraEnvironment),
                LOOPBACK + basePort,
                LOOPBACK + (basePort + 1));
    }

    /**
     * Configures a node with a custom command.
     *
     * @param command runs the launcher; it must exec, so that its process becomes the node
     * @param environment the node's whole configuration, as environment variables
     * @param grpcAddress the address that clients connect to
     */
    public NodeProcess(
            String name,
            Path dir,
            List<String> command,
            Map<String, String> environment,
            String grpcAddress,
            String httpAddress) {
        this.name = name;
        this.dir = dir;
        this.command = List.copyOf(command);
        this.environment = Map.copyOf(environment);
        this.grpcAddress = grpcAddress;
        this.httpAddress = httpAddress;
    }

    private static Map<String, String> onLoopback(
            String name, Path dir, int basePort, List<Integer> peerPorts, Map<String, String> extraEnvironment) {
        Map<String, String> environment = new TreeMap<>(extraEnvironment);
        environment.put("NEXUS_PEER_ID", name);
        environment.put("NEXUS_DATA_DIR", dir.resolve("data").toString());
        environment.put("NEXUS_GRPC_ADDR", LOOPBACK + basePort);
        environment.put("NEXUS_HTTP_ADDR", LOOPBACK + (basePort + 1));
        environment.put("NEXUS_PEER_ADDR", LOOPBACK + (basePort + 2));
        environment.put("NEXUS_RAFT_ADDR", LOOPBACK + (basePort + 3));
        environment.put(
                "NEXUS_PEERS",
                String.join(",", peerPorts.stream().map(port -> LOOPBACK + port).toList()));
        return environment;
    }

    /** Makes the node use TLS and authentication from its next start. */
    public void secure(LocalSecurity clusterSecurity) {
        this.security = clusterSecurity;
    }

    /** Returns the node's credentials, or null if it runs in plaintext. */
    public @Nullable LocalSecurity security() {
        return security;
    }

    /** Returns the settings with which a client connects to this node with all permissions. */
    public ClientSecurity clientSecurity() {
        return security == null ? ClientSecurity.plaintext() : security.clientSecurity();
    }

    public String name() {
        return name;
    }

    public Path dir() {
        return dir;
    }

    public Path log() {
        return dir.resolve("nexus.log");
    }

    public String grpcAddress() {
        return grpcAddress;
    }

    public String httpAddress() {
        return httpAddress;
    }

    /** True if local nodes get the quick compiler, because the machine is small and the user has chosen none. */
    public static boolean omitsC2() {
        return Runtime.getRuntime().availableProcessors() < MIN_CORES_FOR_C2
                && System.getenv(COMPILER_VARIABLE) == null;
    }

    /** Starts the process without waiting for it to become ready. */
    public void start() {
        if (running()) {
            throw new CommandException(
                    ExitCode.REFUSED, "Node " + name + " is already running as process " + pid().orElseThrow() + ".");
        }
        try {
            PrivateFiles.createDirectories(dir);
            List<String> serve = new ArrayList<>(command);
            serve.add("serve");
            ProcessBuilder builder = new ProcessBuilder(serve);
            builder.environment().keySet().removeIf(key -> key.startsWith("NEXUS_") && !key.equals(COMPILER_VARIABLE));
            if (omitsC2()) {
                builder.environment().put(COMPILER_VARIABLE, "quick");
            }
            builder.environment().put("NEXUS_NODES_PER_MACHINE", Integer.toString(nodesOnThisMachine()));
            if (security != null) {
                builder.environment().putAll(security.environment(name));
            }
            builder.environment().putAll(environment);
            builder.directory(dir.toFile());
            builder.redirectErrorStream(true);
            builder.redirectOutput(
                    ProcessBuilder.Redirect.appendTo(PrivateFiles.create(log()).toFile()));
            builder.redirectInput(
                    ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
            Process process = builder.start();
            started = process;
            PrivateFiles.write(pidFile(), Long.toString(process.pid()).getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot start node " + name, e);
        }
    }

    /** Counts at least three nodes, because a smaller local cluster may grow and its clients need memory too. */
    private int nodesOnThisMachine() {
        return Math.max(3, environment.getOrDefault("NEXUS_PEERS", "").split(",", -1).length);
    }

    /** Returns the process that the pid file names, if it is alive and still this node. */
    public Optional<ProcessHandle> handle() {
        return pid().flatMap(ProcessHandle::of).filter(ProcessHandle::isAlive).filter(this::isThisNode);
    }

    public boolean running() {
        return handle().isPresent();
    }

    public Optional<Long> pid() {
        try {
            return Files.exists(pidFile())
                    ? Optional.of(Long.valueOf(Files.readString(pidFile()).strip()))
                    : Optional.empty();
        } catch (IOException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** Sends SIGKILL and waits for the process to exit. */
    public void kill() {
        handle().ifPresent(process -> {
            process.destroyForcibly();
            await(process, 10);
        });
    }

    /** Sends SIGTERM and waits for a graceful shutdown. On timeout, it sends SIGKILL and returns false. */
    public boolean stop() {
        Optional<ProcessHandle> process = handle();
        if (process.isEmpty()) {
            return true;
        }
        process.get().destroy();
        boolean graceful = await(process.get(), STOP_TIMEOUT_SECONDS);
        if (!graceful) {
            kill();
        }
        return graceful;
    }

    /** Returns the exit code of the process that this object started last, or empty while it runs. */
    public OptionalInt exitCode() {
        Process process = started;
        return process == null || process.isAlive() ? OptionalInt.empty() : OptionalInt.of(process.exitValue());
    }

    /** Sends SIGTERM without waiting. */
    public void terminate() {
        handle().ifPresent(ProcessHandle::destroy);
    }

    public boolean awaitExit(long seconds) {
        return handle().map(process -> await(process, seconds)).orElse(true);
    }

    /** Sends SIGSTOP, which freezes the process and leaves its connections open. */
    public void pause() {
        signal("STOP");
    }

    /** Sends SIGCONT. */
    public void resume() {
        signal("CONT");
    }

    private void signal(String signal) {
        long pid = handle().orElseThrow(() -> new IllegalStateException("Node " + name + " is not running."))
                .pid();
        try {
            Process kill = new ProcessBuilder("kill", "-" + signal, Long.toString(pid)).start();
            if (kill.waitFor() != 0) {
                throw new IllegalStateException("Cannot send SIG" + signal + " to node " + name);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private static boolean await(ProcessHandle process, long seconds) {
        try {
            process.onExit().get(seconds, TimeUnit.SECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (java.util.concurrent.ExecutionException | java.util.concurrent.TimeoutException e) {
            return false;
        }
    }

    /**
     * Guards against signalling a process that has reused the process id, such as another node or one of its threads. Either link
     * is enough, because a starting JVM briefly changes its working directory, and a user may delete the log.
     */
    private boolean isThisNode(ProcessHandle process) {
        Path proc = Path.of("/proc", Long.toString(process.pid()));
        return process.info().commandLine().map(line -> line.contains("nexus")).orElse(true)
                && (mayLeadTo(proc.resolve("cwd"), dir) || mayLeadTo(proc.resolve("fd/1"), log()));
    }

    /** A link that is missing or unreadable rules nothing out. */
    private static boolean mayLeadTo(Path link, Path target) {
        try {
            return Files.isSameFile(link, target);
        } catch (IOException e) {
            return !Files.exists(link);
        }
    }

    private Path pidFile() {
        return dir.resolve("pid");
    }
}
