package io.nexus.cli.command.data;

import io.nexus.api.v1.RestoreConflict;
import io.nexus.cli.backup.BackupChain;
import io.nexus.cli.backup.ConflictFile;
import io.nexus.cli.backup.RestoreRun;
import io.nexus.cli.command.option.LearningReport;
import io.nexus.cli.command.option.LearningWaitOption;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.output.JsonOutput;
import io.nexus.cli.output.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus restore}, which verifies a backup and restores all or part of it. */
@Command(
        name = "restore",
        description = {
            "Restore a backup, or one pool from it.",
            "The backup is verified first. A full restore needs an empty cluster, and covers"
                    + " allocations, holds, quarantines, history, reservations, pool groups, ISPs, records and"
                    + " credentials.",
            "Data that is newer than the backup is kept and reported as a conflict."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus restore /backups/tuesday --check", "  nexus restore /backups/tuesday --pool homes"})
public final class RestoreBackupCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    LearningWaitOption wait = new LearningWaitOption();

    @Parameters(
            paramLabel = "DIR",
            description = "Backup directory. Its base backups must have the same parent directory.")
    @Nullable
    Path directory;

    @Option(
            names = {"-p", "--pool"},
            paramLabel = "POOL",
            description = "Restore only this pool, which must not exist in the cluster.")
    @Nullable
    String pool;

    @Option(
            names = "--again",
            description = "Resume an interrupted restore, or merge into existing pools and report the conflicts.")
    boolean merge;

    @Option(
            names = "--lost-records",
            description = "Restore only subscriber, session and device records, even if this backup was restored"
                    + " before. Records deleted since may reappear.")
    boolean lostRecords;

    @Option(names = "--check", description = "Only verify the backup.")
    boolean check;

    @Option(
            names = "--conflicts",
            paramLabel = "FILE",
            description = "CSV file that conflicts are appended to. Default: DIR.conflicts.csv.")
    @Nullable
    Path conflicts;

    @Override
    public Integer call() throws IOException {
        if (lostRecords && pool != null) {
            throw new CommandException(
                    ExitCode.USAGE, "--lost-records restores only records and cannot be combined with --pool.");
        }
        Path from = Objects.requireNonNull(directory);
        BackupChain backup = BackupCommand.translateErrors(() -> {
            BackupChain chain = BackupChain.open(from);
            chain.verify();
            return chain;
        });
        if (check) {
            server.warnIgnored(
                    "--check verifies the whole backup and restores nothing",
                    "--pool",
                    "--again",
                    "--lost-records",
                    "--wait",
                    "--conflicts");
            printVerified(backup);
            return ExitCode.OK.code();
        }
        RestoreRun.Options options = new RestoreRun.Options(pool, merge, lostRecords, wait.seconds);
        BackupCommand.LazyProgressBar bar = new BackupCommand.LazyProgressBar(server, "restore");
        try (ConflictFile conflictFile = openConflictFile(from)) {
            RestoreRun.Result result = BackupCommand.withNode(
                    server, node -> new RestoreRun(node, backup, options, bar, conflictFile).run());
            if (server.json()) {
                printJson(result, conflictFile);
            } else {
                print(result, conflictFile);
                if (result.pools() > 0) {
                    LearningReport.print(server);
                }
            }
            return conflictFile.count() + result.earlierConflicts() == 0 ? ExitCode.OK.code() : ExitCode.REFUSED.code();
        }
    }

    /** Opens the conflict file before the restore starts, because a conflict that cannot be written would be lost. */
    private ConflictFile openConflictFile(Path from) {
        Path absolute = from.toAbsolutePath().normalize();
        Path file = conflicts != null ? conflicts : absolute.resolveSibling(absolute.getFileName() + ".conflicts.csv");
        try {
            return new ConflictFile(file);
        } catch (IOException e) {
            throw new CommandException(
                    ExitCode.USAGE, "Cannot write " + file + ". Choose another conflict file with --conflicts.");
        }
    }

    private void printVerified(BackupChain backup) {
        String cluster = backup.manifest().cluster();
        String madeAt = backup.manifest().madeAt();
        if (server.json()) {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("whole", true);
            json.put("directory", backup.directory().toString());
            json.put("cluster", cluster);
            json.put("made_at", madeAt);
            server.print(JsonOutput.write(json));
        } else {
            server.print("The backup " + backup.directory() + " is intact. It was made of cluster " + cluster + " at "
                    + madeAt + ".");
        }
    }

    private void printJson(RestoreRun.Result result, ConflictFile conflictFile) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("pools", result.pools());
        json.put("pools_known", result.alreadyRestored());
        json.put("rows", result.rows());
        json.put("records", result.records());
        json.put("credentials", result.credentials());
        json.put("conflicts", conflictFile.count());
        json.put("conflicts_before", result.earlierConflicts());
        json.put(
                "conflicts_file",
                conflictFile.count() == 0 ? "" : conflictFile.path().toString());
        server.print(JsonOutput.write(json));
    }

    private void print(RestoreRun.Result result, ConflictFile conflictFile) {
        String records = Plurals.count(result.records(), "record");
        server.print(
                lostRecords
                        ? "Restored " + records + "."
                        : "Restored " + Plurals.count(result.pools(), "pool") + ", "
                                + Plurals.count(result.rows(), "row")
                                + " (allocations, holds, reservations and history) and " + records + ".");
        if (result.alreadyRestored() > 0) {
            server.print("This includes " + Plurals.count(result.alreadyRestored(), "pool")
                    + " that an earlier run had already restored from this backup.");
        }
        if (result.credentials() > 0) {
            server.print("Restored " + Plurals.count(result.credentials(), "credential")
                    + ". Revoke again any key that was revoked after the backup; see `nexus key list`.");
        }
        if (result.earlierConflicts() > 0) {
            server.print("Earlier runs reported " + Plurals.count(result.earlierConflicts(), "conflict") + " in "
                    + conflictFile.path().getFileName() + " on the machines where they ran.");
        }
        if (conflictFile.count() == 0) {
            return;
        }
        server.print("Skipped " + Plurals.count(conflictFile.count(), "item") + " in conflict with newer data:");
        Table table = new Table("WHAT", "SUBSCRIBER", "WHY");
        for (RestoreConflict conflict : conflictFile.firstConflicts()) {
            table.row(conflict.getWhat(), conflict.getSubscriberId(), conflict.getWhy());
        }
        server.show(table);
        server.print("The full list is in " + conflictFile.path());
    }
}
