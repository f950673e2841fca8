package io.nexus.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nexus.cli.NexusCommand;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.local.EmbeddedNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups as operators type them, also while the first node that they name is gone. */
class RestoreCommandTest {
    @TempDir
    Path dir;

    private String servers = "";

    private String run(ExitCode expected, String... args) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = NexusCommand.commandLine(args)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute((String.join(" ", args) + " -s " + servers).split(" "));
        assertThat(code).as("%s %s", out, err).isEqualTo(expected.code());
        return out.toString();
    }

    @Test
    void whatIsNotEntered_isInAFile_alsoAfterTheNextRun() throws IOException {
        Path backup = dir.resolve("monday");
        Path conflicts = dir.resolve("monday.conflicts.csv");
        try (EmbeddedNode node = new EmbeddedNode(dir.resolve("data"))) {
            servers = "127.0.0.1:1," + node.grpc(); // nobody listens at the first
            run(ExitCode.OK, "pool create homes --cidr 10.0.0.0/28");
            run(ExitCode.OK, "allocate anna --pool homes --ip 10.0.0.5");
            run(ExitCode.OK, "backup", backup.toString());
            assertThat(run(ExitCode.OK, "segment recover")).contains("meta group: HEALTHY");
            run(ExitCode.OK, "restore", backup.toString(), "--again");
            assertThat(conflicts).doesNotExist();

            run(ExitCode.OK, "release anna --pool homes");
            run(ExitCode.OK, "pool delete homes");
            run(ExitCode.OK, "pool create homes --cidr 10.0.0.0/28");
            run(ExitCode.OK, "allocate thief --pool homes --ip 10.0.0.5");
            for (int before = 0; before < 2; before++) {
                JsonNode told = new ObjectMapper()
                        .readTree(run(ExitCode.REFUSED, "restore", backup.toString(), "--again -o json"));
                assertThat(told.path("conflicts").asInt()).isEqualTo(1 - before);
                assertThat(told.path("conflicts_before").asInt()).isEqualTo(before);
                assertThat(conflicts)
                        .hasContent("what,subscriber_id,why\n10.0.0.5/32,anna,the address is now held by thief\n");
            }
            JsonNode whole =
                    new ObjectMapper().readTree(run(ExitCode.OK, "restore", backup.toString(), "--check -o json"));
            assertThat(whole.path("whole").asBoolean()).isTrue();
        }
    }
}
