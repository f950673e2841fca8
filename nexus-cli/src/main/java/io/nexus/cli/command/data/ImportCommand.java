package io.nexus.cli.command.data;

import io.nexus.api.client.NexusClient;
import io.nexus.api.mapping.CsvLine;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.command.option.ClusterOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.common.Responses;
import io.nexus.cli.output.ProgressBar;
import io.nexus.cli.output.Table;
import io.nexus.cli.transfer.AtomicFile;
import io.nexus.cli.transfer.ImportFile;
import io.nexus.cli.transfer.ImportPlan;
import io.nexus.cli.transfer.ImportRow;
import io.nexus.cli.transfer.ImportRow.State;
import io.nexus.cli.transfer.ImportRun;
import io.nexus.cli.transfer.PoolPlan;
import io.nexus.cli.transfer.ReservationPlan;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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

    @Option(names = "--apply", description = "Apply the changes. Without it, the import is a dry run.")
    boolean apply;

    @Option(names = "--drain", description = "Also drain existing pools that the file marks as draining.")
    boolean drain;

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

    @Option(
            names = "--in-flight",
            paramLabel = "N",
            defaultValue = "1024",
            description = "Maximum number of requests in flight. Default: ${DEFAULT-VALUE}.")
    int inFlight;

    @Override
    public Integer call() throws IOException {
        try (NexusClient client = cluster.client()) {
            Map<String, PoolSpec> existing = new TreeMap<>();
            for (Pool existingPool : Responses.await(client.listPools("")).getPoolsList()) {
                existing.put(existingPool.getSpec().getId(), existingPool.getSpec());
            }
            ImportFile input = read(existing);
            ImportPlan plan = new ImportPlan(input.rows());
            PoolPlan pools = new PoolPlan(input.pools().values(), existing, drain);
            compare(client, plan, existing);
            ReservationPlan reserved = input.reservations();
            reserved.compare(client, existing.keySet());
            if (apply) {
                pools.create(client);
                reserved.apply(client);
                allocate(client, input.rows());
                pools.drain(client);
            }
            return report(input, pools, reserved, plan);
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

    private void compare(NexusClient client, ImportPlan plan, Map<String, PoolSpec> existing) {
        long existingCount = 0;
        for (Pool existingPool : Responses.await(client.listPools("")).getPoolsList()) {
            existingCount += plan.pools().contains(existingPool.getSpec().getId()) ? existingPool.getAllocated() : 0;
        }
        ProgressBar bar = new ProgressBar(cluster.err(), System.console() != null, "compare", existingCount);
        plan.compare(
                client,
                existing.keySet(),
                Instant.now().getEpochSecond(),
                count -> bar.update(count, ExportCommand.rate(count, bar)));
        bar.done("");
    }

    private void allocate(NexusClient client, List<ImportRow> rows) {
        long newCount = rows.stream().filter(row -> row.state() == State.NEW).count();
        ProgressBar bar = new ProgressBar(cluster.err(), System.console() != null, "import", newCount);
        new ImportRun(client, InstantSource.system(), Math.max(1, inFlight))
                .run(rows, count -> bar.update(count, ExportCommand.rate(count, bar)));
        bar.done(ExportCommand.rate(newCount, bar));
    }

    private int report(ImportFile input, PoolPlan pools, ReservationPlan reserved, ImportPlan plan) throws IOException {
        Map<State, Long> counts = plan.counts();
        cluster.show(new Table("", apply ? "IMPORTED" : "NEW", "UNCHANGED", "CONFLICTING", "ENDED")
                .row(
                        "pools",
                        pools.newCount() + pools.drainCount(),
                        pools.unchanged(),
                        pools.conflicts().size(),
                        0)
                .row(
                        "reservations",
                        reserved.newCount(),
                        reserved.unchanged(),
                        reserved.conflicts().size(),
                        0)
                .row(
                        "allocations",
                        counts.getOrDefault(apply ? State.IMPORTED : State.NEW, 0L),
                        counts.getOrDefault(State.UNCHANGED, 0L),
                        counts.getOrDefault(State.CONFLICTING, 0L),
                        counts.getOrDefault(State.ENDED, 0L)));
        if (input.skipped() > 0) {
            cluster.print("Skipped " + Plurals.count(input.skipped(), "row") + " without a subscriber.");
        }
        pools.conflicts().forEach(cluster::print);
        reserved.conflicts().stream().limit(MAX_PROBLEMS_SHOWN).forEach(cluster::print);
        boolean hasConflictingRows = counts.getOrDefault(State.CONFLICTING, 0L) > 0;
        if (hasConflictingRows) {
            writeConflicts(input.rows());
        }
        if (!apply) {
            cluster.print("Nothing was changed. Add --apply to import the new rows.");
        }
        return hasConflictingRows
                        || !pools.conflicts().isEmpty()
                        || !reserved.conflicts().isEmpty()
                ? ExitCode.REFUSED.code()
                : ExitCode.OK.code();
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
