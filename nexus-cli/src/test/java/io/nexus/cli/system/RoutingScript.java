package io.nexus.cli.system;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Runs {@code conf/routing/nexus-blocks} for one BNG. */
public final class RoutingScript {
    static final Path SHIPPED = Path.of("../conf/routing");

    private final Path state;
    private final Map<String, String> environment = new HashMap<>();

    public record Result(int exitCode, String output) {}

    public RoutingScript(Path state, String gateway) {
        this.state = state;
        set("PATH", System.getenv("PATH") + ":/usr/sbin");
        set("NEXUS_STATE_DIR", state);
        set("NEXUS_GATEWAY", gateway);
        set("NEXUS_ANNOUNCE_DELAY", 0);
    }

    public void set(String variable, Object value) {
        environment.put(variable, value.toString());
    }

    Result run() throws IOException {
        return run(SHIPPED.resolve("nexus-blocks"));
    }

    /** Runs the given copy of the script, such as that of a release. */
    public Result run(Path script) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(script.toString()).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.onExit().join().exitValue(), output);
    }

    /** Moves back the time at which each block was first listed. */
    void ageBlocks(Duration by) throws IOException {
        Path file = state.resolve("listed");
        Files.write(
                file,
                Files.readAllLines(file).stream()
                        .map(line -> line.split(" ", -1))
                        .map(fields -> fields[0] + " " + (Long.parseLong(fields[1]) - by.toSeconds()))
                        .toList());
    }

    /** Makes the last list older, by changing the uptime that the script recorded for it. */
    void ageList(Duration by) throws IOException {
        Path file = state.resolve("fetched");
        String[] bootAndUptime = Files.readString(file).strip().split(" ", -1);
        Files.writeString(file, bootAndUptime[0] + " " + (Long.parseLong(bootAndUptime[1]) - by.toSeconds()) + "\n");
    }
}
