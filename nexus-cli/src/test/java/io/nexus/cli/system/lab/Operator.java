package io.nexus.cli.system.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.NexusCommand;
import io.nexus.cli.common.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Who types commands on a node's host, with the node's configuration: each is a process of its own.
 *
 * @param launcher what starts the {@code nexus} command there; empty for {@link #inThisJvm}
 */
public record Operator(List<String> launcher, Map<String, String> environment) {
    private static final Pattern TOKEN = Pattern.compile("\"token\" *: *\"([^\"]+)\"");

    private static final Set<Integer> MAY_BE_REPEATED = Set.of(ExitCode.UNAVAILABLE.code(), ExitCode.UNKNOWN.code());
    private static final int ATTEMPTS = 5;
    private static final Map<String, String> VARIABLE_OF_OPTION =
            Map.of("--server", "NEXUS_SERVER", "--profile", "NEXUS_PROFILE");

    /** What a command printed, errors included, and its exit code. */
    public record Typed(int exit, String text) {}

    public Operator {
        launcher = List.copyOf(launcher);
        environment = Map.copyOf(environment);
    }

    /** Runs this build's client commands without starting a JVM for each. Only NEXUS_SERVER and NEXUS_PROFILE apply. */
    public static Operator inThisJvm(Map<String, String> environment) {
        assertThat(environment.keySet()).isSubsetOf(VARIABLE_OF_OPTION.values());
        return new Operator(List.of(), environment);
    }

    private Typed execute(String... words) {
        StringWriter text = new StringWriter();
        int exit = NexusCommand.commandLine(words)
                .setDefaultValueProvider(argument -> argument instanceof OptionSpec option
                        ? environment.get(VARIABLE_OF_OPTION.getOrDefault(option.longestName(), ""))
                        : null)
                .setOut(new PrintWriter(text))
                .setErr(new PrintWriter(text))
                .execute(words);
        return new Typed(exit, text.toString());
    }

    /** Waits for the end of the command, which has limits of its own. */
    public Typed type(String... words) {
        if (launcher.isEmpty()) {
            return execute(words);
        }
        List<String> line = new ArrayList<>(launcher);
        line.addAll(List.of(words));
        ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
        builder.environment().keySet().removeIf(key -> key.startsWith("NEXUS_"));
        builder.environment().putAll(environment);
        builder.environment().remove("LD_PRELOAD"); // the clock is the node's
        try {
            Process process = builder.start();
            process.getOutputStream().close();
            String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Typed(process.waitFor(), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    /** A new one, with which one node can join the cluster of that server. */
    public String token(String server) {
        Matcher token = TOKEN.matcher(succeed("token", "create", "-o", "json", "-s", server));
        assertThat(token.find()).as("a token").isTrue();
        return token.group(1);
    }

    /**
     * Runs {@code nexus key create} once and returns its output. A second run would generate another key, which the cluster
     * refuses if the first run has committed. The command therefore gets a long timeout for its own retries, which keep the key.
     */
    public String createKey(String... arguments) {
        List<String> words = new ArrayList<>(List.of("key", "create", "--timeout=120"));
        words.addAll(List.of(arguments));
        Typed typed = type(words.toArray(String[]::new));
        assertThat(typed.exit())
                .as("nexus %s: %s", String.join(" ", words), typed.text())
                .isZero();
        return typed.text();
    }

    /** Repeats what was out of time or found nobody to serve it, as its message says; fails if the command does. */
    public String succeed(String... words) {
        Typed typed = type(words);
        for (int i = 1; i < ATTEMPTS && MAY_BE_REPEATED.contains(typed.exit()); i++) {
            typed = type(words);
        }
        assertThat(typed.exit())
                .as("nexus %s: %s", String.join(" ", words), typed.text())
                .isZero();
        return typed.text();
    }
}
