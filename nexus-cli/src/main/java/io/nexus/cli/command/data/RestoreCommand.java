package io.nexus.cli.command.data;

import io.nexus.api.v1.RestoreConflict;
import io.nexus.cli.backup.BackupChain;
import io.nexus.cli.backup.ConflictFile;
import io.nexus.cli.backup.RestoreRun;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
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

@Command(
        name = "restore",
        description = {
            "Brings a backup back into an empty cluster, or one pool of it into a running one, after checking it.",
            "Everything comes back: who has what and who had it, what is held or rests, reservations, groups, ISPs, records.",
            "What is newer than the backup stays, and is named."
        })
public final class RestoreCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Parameters(paramLabel = "DIR", description = "directory of a backup; those that it builds on lie beside it")
    @Nullable
    Path directory;

    @Option(
            names = {"-p", "--pool"},
            paramLabel = "POOL",
            description = "only this pool, which the cluster must not have")
    @Nullable
    String pool;

    @Option(
            names = "--again",
            description = "also where pools exist: enter what they lack, name what contradicts; goes on with a restore"
                    + " that broke off")
    boolean again;

    @Option(
            names = "--lost-records",
            description =
                    "only records (subscribers, sessions, devices), though they came back from this backup before; what was"
                            + " deleted since may be there again")
    boolean lostRecords;

    @Option(names = "--check", description = "only read the backup, and say whether it is whole")
    boolean check;

    @Option(
            names = "--conflicts",
            paramLabel = "FILE",
            description = "write what is not entered there, as CSV; with --again after what is there. Default:"
                    + " DIR.conflicts.csv")
    @Nullable
    Path conflicts;

    @Override
    public Integer call() throws IOException {
        if (lostRecords && pool != null) {
            throw new CommandException(ExitCode.USAGE, "--lost-records brings back records only: leave out --pool");
        }
        Path from = Objects.requireNonNull(directory);
        BackupChain backup = BackupCommand.told(() -> {
            BackupChain chain = BackupChain.open(from);
            chain.verify();
            return chain;
        });
        if (check) {
            printWhole(backup);
            return ExitCode.OK.code();
        }
        RestoreRun.Terms terms = new RestoreRun.Terms(pool, again, lostRecords);
        BackupCommand.Bar bar = new BackupCommand.Bar(server, "restore");
        try (ConflictFile leftOut = leftOut(from)) {
            RestoreRun.Result result =
                    BackupCommand.on(server, node -> new RestoreRun(node, backup, terms, bar, leftOut).run());
            if (server.json()) {
                printJson(result, leftOut);
            } else {
                print(result, leftOut);
            }
            return leftOut.count() + result.earlier() == 0 ? ExitCode.OK.code() : ExitCode.REFUSED.code();
        }
    }

    /** Opened before anything is done: what cannot be noted there would be lost. */
    private ConflictFile leftOut(Path from) {
        Path whole = from.toAbsolutePath().normalize();
        Path file = conflicts != null ? conflicts : whole.resolveSibling(whole.getFileName() + ".conflicts.csv");
        try {
            return new ConflictFile(file);
        } catch (IOException e) {
            throw new CommandException(
                    ExitCode.USAGE, "cannot write " + file + ": name a file for what is not entered with --conflicts");
        }
    }

    private void printWhole(BackupChain backup) {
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
            server.print("whole: " + backup.directory() + " of cluster " + cluster + ", made at " + madeAt);
        }
    }

    private void printJson(RestoreRun.Result result, ConflictFile leftOut) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("pools", result.pools());
        json.put("pools_known", result.known());
        json.put("rows", result.rows());
        json.put("records", result.records());
        json.put("conflicts", leftOut.count());
        json.put("conflicts_before", result.earlier());
        json.put("conflicts_file", leftOut.count() == 0 ? "" : leftOut.path().toString());
        server.print(JsonOutput.write(json));
    }

    private void print(RestoreRun.Result result, ConflictFile leftOut) {
        server.print(
                lostRecords
                        ? result.records() + " records are there"
                        : result.pools() + " pools are there, with " + result.rows()
                                + " allocations, rights to return, reservations and rows of history; and "
                                + result.records() + " records");
        if (result.known() > 0) {
            server.print(result.known() + " pools were back from this backup already: nothing was done there");
        }
        if (result.earlier() > 0) {
            server.print("earlier runs named " + result.earlier() + " that were not entered, in "
                    + leftOut.path().getFileName() + " where they ran");
        }
        if (leftOut.count() == 0) {
            return;
        }
        server.print(leftOut.count() + " were not entered, because something newer is there:");
        Table table = new Table("WHAT", "SUBSCRIBER", "WHY");
        for (RestoreConflict conflict : leftOut.first()) {
            table.row(conflict.getWhat(), conflict.getSubscriberId(), conflict.getWhy());
        }
        server.show(table);
        server.print("all of them are in " + leftOut.path());
    }
}
