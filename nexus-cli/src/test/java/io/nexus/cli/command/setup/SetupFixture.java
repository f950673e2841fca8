package io.nexus.cli.command.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.NexusCommand;
import io.nexus.cluster.tls.PemFiles;
import io.nexus.server.config.ConfigLoader;
import io.nexus.server.config.NodeConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Runs {@code nexus init} and {@code nexus cert} in this JVM on one directory. */
final class SetupFixture {
    private static final CommandLine NEXUS = NexusCommand.commandLine();

    final Path dir;

    SetupFixture(Path dir) {
        this.dir = dir;
    }

    /** Runs a command with {@code --dir}, checks its exit code and returns all its output. */
    String run(int exitCode, String command) {
        List<String> arguments = new ArrayList<>(List.of(command.split(" ", -1)));
        arguments.addAll(List.of("--dir", dir.toString()));
        StringWriter output = new StringWriter();
        int actual = NEXUS.setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(arguments.toArray(String[]::new));
        assertThat(actual).as("%s: %s", command, output).isEqualTo(exitCode);
        return output.toString();
    }

    NodeConfig config(String node) {
        ConfigLoader.Loaded loaded = ConfigLoader.load(dir.resolve(node).resolve("config.yaml"), Map.of(), "machine");
        assertThat(loaded.errors()).isEmpty();
        return loaded.config();
    }

    X509Certificate certificate(String file) {
        return PemFiles.certificates(dir.resolve(file)).get(0);
    }

    List<Object> alternativeNames(String node) throws Exception {
        return certificate(node + "/node.crt").getSubjectAlternativeNames().stream()
                .<Object>map(name -> name.get(1))
                .toList();
    }

    Map<Path, String> files() throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(dir)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file, Files.readString(file));
            }
        }
        return contents;
    }
}
