package io.nexus.cli.system.lab;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Finds out by trying what this machine can do for a lab. What it cannot is told with the reason, so that a report can
 * name what was left out. {@code -Dnexus.lab=plain} makes do with what every user has.
 */
public final class Machine {
    private final Path tools;
    private final Map<Ability, String> missing = new EnumMap<>(Ability.class);

    /** @param tools directory for the small programs that are compiled */
    public Machine(Path tools) throws IOException {
        this.tools = tools;
        Files.createDirectories(tools);
        if ("plain".equals(System.getProperty("nexus.lab"))) {
            for (Ability ability : Ability.values()) {
                missing.put(ability, "-Dnexus.lab=plain");
            }
            return;
        }
        note(Ability.NAMESPACES, SwitchedNetwork.problem().or(() -> compile(tools, "labswitch")));
        note(Ability.DISKS, compile(tools, "labdisk").or(() -> LoopDisk.problem(tool("labdisk"), tools)));
        note(Ability.CLOCKS, compile(tools, "labtime"));
        if (Boolean.getBoolean("nexus.tools.required") && !missing.isEmpty()) {
            throw new IllegalStateException("This machine cannot inject every fault: " + missing);
        }
    }

    public boolean can(Ability ability) {
        return !missing.containsKey(ability);
    }

    /** What cannot be done here, and why. */
    public Map<Ability, String> missing() {
        return missing;
    }

    Path tool(String name) {
        return tools.resolve(name);
    }

    private void note(Ability ability, Optional<String> problem) {
        problem.ifPresent(text -> missing.put(ability, text));
    }

    static Optional<String> compile(Path tools, String name) {
        Path source = tools.resolve(name + ".c");
        try (InputStream text = Machine.class.getResourceAsStream(name + ".c")) {
            Files.write(source, Objects.requireNonNull(text, name).readAllBytes());
        } catch (IOException e) {
            return Optional.of(String.valueOf(e));
        }
        String target = tools.resolve(name).toString();
        return name.equals("labtime")
                ? Shell.attempt("cc", "-O2", "-shared", "-fPIC", "-o", target, source.toString(), "-ldl")
                : Shell.attempt("cc", "-O2", "-o", target, source.toString());
    }
}
