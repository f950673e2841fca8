package io.nexus.cli.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.nexus.cli.local.LocalCluster;
import io.nexus.cli.local.LocalSecurity;
import io.nexus.cli.local.NodeProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's grpcurl commands against a secured node, and compares their output with the manual. */
@Tag("release")
class GrpcurlSystemTest {
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** The reference pages use the pool and the shell variables of the guide, so all pages run in one shell. */
    private static final List<String> PAGES =
            List.of("docs/guides/grpc.md", "docs/reference/grpc-calls.md", "docs/reference/renewal.md");

    @TempDir
    static Path dir;

    private static Path launcher;
    private static NodeProcess node;
    private static LocalSecurity security;

    @BeforeAll
    static void startNode() throws IOException {
        boolean installed = Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(entry -> Files.isExecutable(Path.of(entry, "grpcurl")));
        if (Boolean.getBoolean("nexus.tools.required")) {
            assertThat(installed).as("grpcurl is on PATH").isTrue();
        }
        assumeTrue(installed, "grpcurl is not on PATH");

        launcher = Path.of(System.getProperty("nexus.launcher"));
        LocalCluster cluster = new LocalCluster(1, dir, FreePorts.base(), launcher, Map.of("NEXUS_SEGMENTS", "1"));
        security = cluster.secure(dir.resolve("pki"));
        node = cluster.node("n1");
        cluster.start();
        cluster.awaitReady(node, TIMEOUT);
    }

    @AfterAll
    static void killNode() {
        if (node != null) {
            node.kill();
        }
    }

    @Test
    void guide_commandsPrintTheDocumentedOutput() throws Exception {
        List<ConsoleExample> examples = new ArrayList<>();
        for (String page : PAGES) {
            List<ConsoleExample> ofPage = ConsoleExample.readAll(ROOT.resolve(page));
            assertThat(ofPage).as("examples of %s", page).isNotEmpty();
            examples.addAll(ofPage);
        }
        StringBuilder script = new StringBuilder();
        for (int i = 0; i < examples.size(); i++) {
            script.append("{ %s\n} >%d.out 2>&1; echo $? >%d.status\n"
                    .formatted(examples.get(i).command(), i, i));
        }
        assertThat(bash(script.toString())).isEmpty();

        for (int i = 0; i < examples.size(); i++) {
            ConsoleExample example = examples.get(i);
            String output = Files.readString(dir.resolve(i + ".out"));
            assertThat(example.matches(output))
                    .as("%s%nThe guide shows:%n%sThe command printed:%n%s", example.command(), example.output(), output)
                    .isTrue();
            boolean failed = !Files.readString(dir.resolve(i + ".status")).equals("0\n");
            assertThat(failed).as("%s fails", example.command()).isEqualTo(output.contains("ERROR:"));
        }
    }

    @Test
    void reflectionV1Alpha_listsTheServices() throws Exception {
        String output = bash(
                "grpcurl -cacert \"$CA\" -H 'x-api-key: " + security.adminKey() + "'"
                        + " -d '{\"list_services\": \"*\"}' \"$NODE\" grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo");
        assertThat(output).contains("\"name\": \"nexus.v1.AllocationService\"");
    }

    @Test
    void reflection_needsAKey() throws Exception {
        assertThat(bash("grpcurl -cacert \"$CA\" \"$NODE\" list")).contains("Unauthenticated");
    }

    /** Runs a script with the variables that the guide assumes, and returns its output. */
    private static String bash(String script) throws IOException, InterruptedException {
        Path log = dir.resolve("bash.log");
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", script)
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("NEXUS_"));
        environment.put("PATH", launcher.getParent() + File.pathSeparator + System.getenv("PATH"));
        environment.put("NEXUS_PROFILE", security.profileFile().toString());
        environment.put("NODE", node.grpcAddress());
        environment.put("CA", security.caFile().toString());
        environment.put("PROTO", ROOT.resolve("nexus-api/src/main/protobuf").toString());
        Process bash = builder.start();
        try {
            assertThat(bash.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .as("the script ends in time")
                    .isTrue();
        } finally {
            bash.descendants().forEach(ProcessHandle::destroyForcibly);
            bash.destroyForcibly();
        }
        return Files.readString(log);
    }
}
