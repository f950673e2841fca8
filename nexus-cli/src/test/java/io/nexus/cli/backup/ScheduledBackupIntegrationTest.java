package io.nexus.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexus.cli.NexusCommand;
import io.nexus.cli.local.EmbeddedNode;
import io.nexus.server.admin.recovery.replay.Directories;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs backups as the timer does, against one node. */
final class ScheduledBackupIntegrationTest {
    @TempDir
    Path dir;

    private String server = "";

    @Test
    void seriesKeepsGoodBackups_andTheAlertSurvivesARestart() throws IOException {
        Path series = dir.resolve("backups");
        try (EmbeddedNode node = new EmbeddedNode(dir.resolve("data"))) {
            server = node.grpc();
            assertThat(run("alerts -o json")).doesNotContain("BACKUP_OVERDUE");
            assertThat(run("backup " + series + " --keep 0")).contains("at least 1");
            Path foreign = backUp(series, "--keep 2");
            Path manifest = foreign.resolve(Manifest.NAME);
            Files.writeString(
                    manifest,
                    Files.readString(manifest).replace(Manifest.read(foreign).cluster(), "another"));
            Path base = backUp(series, "--keep 2");
            Path incremental = backUp(series.resolve("manual"), "--since " + base);
            Path future = backUp(series.resolve("nexus-99990101T000000.000Z"), "--any-age");
            Path oldest = backUp(series, "--keep 2");
            Path older = backUp(series, "--keep 2");
            Path newest = backUp(series, "--keep 2 --alert-after 1s");
            assertThat(oldest).doesNotExist();

            assertThatThrownBy(() -> new BackupSeries(series, 1)
                            .add(
                                    Instant.EPOCH,
                                    target -> Files.writeString(
                                            backUp(target, "--any-age").resolve("segment-0.rows.gz"), "corrupt")))
                    .isInstanceOf(BackupException.class);
            assertThatThrownBy(() -> new BackupSeries(series, 1).add(Instant.EPOCH, target -> {
                        Files.createDirectory(Path.of(target + BackupRun.PARTIAL_SUFFIX));
                        throw new IOException("disk full");
                    }))
                    .hasMessage("disk full");
            assertThat(Directories.list(series))
                    .filteredOn(Files::isDirectory)
                    .containsExactlyInAnyOrder(foreign, base, incremental, future, older, newest);
        }
        try (EmbeddedNode node = new EmbeddedNode(dir.resolve("data"))) {
            server = node.grpc();
            awaitAlert();
            backUp(series, "--keep 2"); // keeps the limit of one second
            awaitAlert();
            backUp(series, "--keep 2 --alert-after 1h");
            assertThat(run("alerts -o json")).doesNotContain("BACKUP_OVERDUE");
        }
    }

    @Test
    void clusterWithAllocations_warnsUntilItsFirstBackup() throws IOException {
        try (EmbeddedNode node = new EmbeddedNode(dir.resolve("data"))) {
            server = node.grpc();
            run("pool create homes --cidr 10.0.0.0/24");
            assertThat(run("alerts")).contains("There are no alerts.");

            run("allocate ann --pool homes");
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> run("alerts -o json").contains("BACKUP_MISSING"));
            assertThat(run("doctor")).contains("WARN alerts: The cluster has allocations");

            backUp(dir.resolve("backups"), "--keep 1");
            assertThat(run("alerts")).contains("There are no alerts.");
        }
    }

    private void awaitAlert() {
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> run("alerts -o json").contains("BACKUP_OVERDUE"));
    }

    private Path backUp(Path directory, String options) {
        String output = run("backup " + directory + " " + options);
        assertThat(output).contains("The backup is in ").doesNotContain("warning");
        return Path.of(output.substring(output.lastIndexOf(' ')).strip());
    }

    private String run(String line) {
        String[] args = (line + " --timeout 60 -s " + server).split(" ", -1);
        StringWriter output = new StringWriter();
        NexusCommand.commandLine(args)
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(args);
        return output.toString();
    }
}
