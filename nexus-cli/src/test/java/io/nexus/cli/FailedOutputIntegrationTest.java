package io.nexus.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexus.cli.local.EmbeddedNode;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs commands as processes whose standard output fails. */
final class FailedOutputIntegrationTest {
    @TempDir
    Path dir;

    private record Result(int exitCode, String errors) {}

    @Test
    void closedPipe_endsAListingQuietly_andAFullDiskIsAnError() throws Exception {
        try (EmbeddedNode node = new EmbeddedNode(dir.resolve("data"))) {
            String server = " --server " + node.grpc();
            assertThat(run("pool create homes --cidr 10.0.0.0/24" + server, Redirect.PIPE)
                            .exitCode())
                    .isZero();
            for (String listing : List.of("allocations -o csv", "export", "watch", "status --watch")) {
                assertThat(run(listing + server, Redirect.PIPE)).as(listing).isEqualTo(new Result(1, ""));
            }
            assertThat(run("pool list" + server, Redirect.to(new File("/dev/full"))))
                    .isEqualTo(new Result(1, "error: Cannot write to standard output. The disk may be full.\n"));
            assertThat(run("export --format config --to /dev/full" + server, Redirect.PIPE))
                    .isEqualTo(new Result(1, "error: Cannot write /dev/full: the disk may be full.\n"));
        }
    }

    private Result run(String arguments, Redirect output) throws IOException, InterruptedException {
        // The shell waits for the end of its input, so the pipe is closed before the first write.
        List<String> command = new ArrayList<>(List.of(
                "sh",
                "-c",
                "cat; exec \"$@\"",
                "sh",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                NexusCommand.class.getName()));
        command.addAll(List.of(arguments.split(" ", -1)));
        Path errors = dir.resolve("errors");
        Process process = new ProcessBuilder(command)
                .redirectOutput(output)
                .redirectError(errors.toFile())
                .start();
        try {
            process.getInputStream().close();
            process.getOutputStream().close();
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).as(arguments).isTrue();
            // The JVM itself may announce options and warn of native libraries.
            return new Result(
                    process.exitValue(), Files.readString(errors).replaceAll("(?m)^(WARNING:.*|Picked up.*|)\n", ""));
        } finally {
            process.destroyForcibly();
        }
    }
}
