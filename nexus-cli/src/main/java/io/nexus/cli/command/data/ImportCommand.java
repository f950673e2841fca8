package io.nexus.cli.command.data;

import io.nexus.api.client.NexusClient;
import io.nexus.api.mapping.CsvLine;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.command.option.ClusterOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.output.Table;
import io.nexus.cli.transfer.AtomicFile;
import io.nexus.cli.transfer.ImportFile;
import io.nexus.cli.transfer.ImportResult;
import io.nexus.cli.transfer.ImportRow;
import io.nexus.cli.transfer.ImportRow.State;
import io.nexus.cli.transfer.Importer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code nexus import}: it validates a file, compares it with the cluster and optionally applies it. */
@Command(
        name = "import",
        description = {
            "Import pools, reservations and allocations from a file.",
            "The command validates the whole JSON lines or CSV file and counts new, unchanged and"
                    + " conflicting rows. Only --apply changes the cluster. An interrupted import can be run"
                    + " again."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus import nexus.jsonl", "  nexus import leases.csv --pool homes --zone UTC --apply"})
public final class ImportCommand implements Callable<Integer> {
    private static final int MAX_PROBLEMS_SHOWN = 20;

    @Mixin
    ClusterOptions cluster = new ClusterOptions();

    @Parameters(
            paramLabel = "FILE",
            description = "Output of `nexus export`, or a CSV file with a header line; - reads standard input.")
    String file = "";

    @Mixin
    ImportApplyOptions applying = new ImportApplyOptions();

    @Option(
            names = "--map",
            split = ",",
            paramLabel = "FIELD=COLUMN",
            description = "Map Nexus fields to the file's columns, such as ip=framedipaddress,subscriber_id=username.")
    Map<String, String> columns = new LinkedHashMap<>();

    @Option(
            names = {"-p", "--pool"},
            paramLabel = "POOL",
            description = "Pool for rows that name none.")
    String pool = "";

    @Option(names = "--skip-free", description = "Skip rows without a subscriber instead of rejecting them.")
    boolean skipFree;

    @Option(names = "--reservations", description = "Read the CSV rows as reservations instead of allocations.")
    boolean reservations;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description = "Time zone for times without an offset, such as Europe/Berlin, UTC or +01:00.")
    @Nullable
    ZoneId zone;

    @Option(
            names = "--conflicts",
            paramLabel = "FILE",
            description = "CSV file for conflicting rows, if there are any. Default: FILE.conflicts.csv.")
    @Nullable
    Path conflicts;

    @Override
    public Integer call() throws IOException {
        try (NexusClient client = cluster.client()) {
            Importer importer = new Importer(client, applying.settings(), cluster.err());
            ImportFile input = read(importer.existingPools());
            return report(input, importer.run(input.pools().values(), input.reservations(), input.rows()));
        }
    }

    private ImportFile read(Map<String, PoolSpec> existing) throws IOException {
        ImportFile input =
                new ImportFile(new ImportFile.Settings(columns, pool, skipFree, reservations, zone), existing);
        try (InputStream bytes = file.equals("-") ? System.in : Files.newInputStream(Path.of(file));
                BufferedReader in = new BufferedReader(new InputStreamReader(
                        bytes, StandardCharsets.UTF_8.newDecoder()))) { // Rejects malformed input.
            input.read(in);
        } catch (CharacterCodingException e) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "The file is not UTF-8, so nothing was imported. Convert it, for example with `iconv -f"
                            + " WINDOWS-1252 -t UTF-8`.");
        } catch (java.nio.file.NoSuchFileException e) {
            throw new CommandException(ExitCode.USAGE, "The file " + file + " does not exist.");
        }
        if (input.problemCount() > 0) {
            input.problems().stream()
                    .limit(MAX_PROBLEMS_SHOWN)
                    .forEach(problem -> cluster.err().println(problem));
            throw new CommandException(
                    ExitCode.USAGE,
                    "The file has " + Plurals.count(input.problemCount(), "invalid line")
                            + ", so nothing was imported.");
        }
        return input;
    }

    private int report(ImportFile input, ImportResult result) throws IOException {
        Table table = new Table(
                "", applying.apply ? "IMPORTED" : "NEW", "UNCHANGED", "CONFLICTING", "ENDED", "EXTENDED", "REPLACED");
        addRow(table, "pools", result.pools());
        addRow(table, "reservations", result.reservations());
        addRow(table, "allocations", result.allocations());
        cluster.show(table);
        if (input.skipped() > 0) {
            cluster.print("Skipped " + Plurals.count(input.skipped(), "row") + " without a subscriber.");
        }
        result.poolConflicts().forEach(cluster::print);
        result.reservationConflicts().stream().limit(MAX_PROBLEMS_SHOWN).forEach(cluster::print);
        if (result.allocations().conflicting() > 0) {
            writeConflicts(input.rows());
        }
        result.notes().forEach(cluster::print);
        if (!applying.apply) {
            cluster.print("Nothing was changed. Add --apply to import the new rows.");
        }
        return result.hasConflicts() ? ExitCode.REFUSED.code() : ExitCode.OK.code();
    }

    private static void addRow(Table table, String kind, ImportResult.Counts counts) {
        table.row(
                kind,
                counts.added(),
                counts.unchanged(),
                counts.conflicting(),
                counts.ended(),
                counts.extended(),
                counts.replaced());
    }

    private void writeConflicts(List<ImportRow> rows) throws IOException {
        Path to = conflicts != null ? conflicts : Path.of((file.equals("-") ? "import" : file) + ".conflicts.csv");
        AtomicFile.write(to, out -> {
            out.println("line,pool_id,subscriber_id,ip,reason,detail");
            rows.stream()
                    .filter(row -> row.state() == State.CONFLICTING)
                    .forEach(row -> out.println(CsvLine.of(List.of(
                            Long.toString(row.line()),
                            row.allocation().getPoolId(),
                            row.allocation().getSubscriberId(),
                            row.address(),
                            row.reason(),
                            row.detail()))));
        });
        cluster.print("The conflicting rows are in " + to);
    }
}
