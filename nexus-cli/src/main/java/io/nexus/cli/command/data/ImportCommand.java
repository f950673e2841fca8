package io.nexus.cli.command.data;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.mapping.CsvLine;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.PoolSpec;
import io.nexus.cli.command.option.ClusterOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.ProgressBar;
import io.nexus.cli.output.Table;
import io.nexus.cli.transfer.ImportFile;
import io.nexus.cli.transfer.ImportPlan;
import io.nexus.cli.transfer.ImportRow;
import io.nexus.cli.transfer.ImportRow.State;
import io.nexus.cli.transfer.ImportRun;
import io.nexus.cli.transfer.PoolPlan;
import io.nexus.cli.transfer.ReservationPlan;
import io.nexus.cli.transfer.WholeFile;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "import",
        description = {
            "Read pools, reservations and allocations from JSON lines or CSV, and say what is new, unchanged and",
            "conflicting;",
            "with --apply give what is new. Everything is checked before anything is done, and the command may be",
            "interrupted and run again: what was given is found unchanged."
        })
public final class ImportCommand implements Callable<Integer> {
    private static final int PROBLEMS_SHOWN = 20;

    @Mixin
    ClusterOptions cluster = new ClusterOptions();

    @Parameters(
            paramLabel = "FILE",
            description = "what nexus export writes, or a CSV of another tool with a line of names; -: standard input")
    String file = "";

    @Option(names = "--apply", description = "do it; without, nothing is changed")
    boolean apply;

    @Option(names = "--drain", description = "also drain pools that drain in the file and are open here")
    boolean drain;

    @Option(
            names = "--map",
            split = ",",
            paramLabel = "OURS=THEIRS",
            description = "what the file calls a column, for example ip=framedipaddress,subscriber_id=username")
    Map<String, String> columns = new LinkedHashMap<>();

    @Option(
            names = {"-p", "--pool"},
            paramLabel = "POOL",
            description = "of rows that name no pool")
    String pool = "";

    @Option(names = "--skip-free", description = "rows without a subscriber are free addresses, not mistakes")
    boolean skipFree;

    @Option(
            names = "--reservations",
            description = "the rows of a CSV say for whom addresses are reserved, not who has them")
    boolean reservations;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description = "of times that do not say theirs: Europe/Berlin, UTC or +01:00")
    @Nullable
    ZoneId zone;

    @Option(
            names = "--conflicts",
            paramLabel = "FILE",
            description = "write the conflicting rows there, as CSV. Default: FILE.conflicts.csv, if there are any")
    @Nullable
    Path conflicts;

    @Option(
            names = "--in-flight",
            paramLabel = "N",
            defaultValue = "1024",
            description = "requests at one time. Default: ${DEFAULT-VALUE}")
    int inFlight;

    @Override
    public Integer call() throws IOException {
        try (NexusClient client = cluster.client()) {
            Map<String, PoolSpec> existing = new TreeMap<>();
            for (Pool known : join(client.listPools("")).getPoolsList()) {
                existing.put(known.getSpec().getId(), known.getSpec());
            }
            ImportFile read = read(existing);
            ImportPlan plan = new ImportPlan(read.rows());
            PoolPlan pools = new PoolPlan(read.pools().values(), existing, drain);
            compare(client, plan, existing);
            ReservationPlan reserved = read.reservations();
            reserved.compare(client, existing.keySet());
            if (apply) {
                pools.create(client);
                reserved.apply(client);
                give(client, read.rows());
                pools.drain(client);
            }
            return report(read, pools, reserved, plan);
        }
    }

    private ImportFile read(Map<String, PoolSpec> existing) throws IOException {
        ImportFile read =
                new ImportFile(new ImportFile.Settings(columns, pool, skipFree, reservations, zone), existing);
        try (InputStream bytes = file.equals("-") ? System.in : Files.newInputStream(Path.of(file));
                BufferedReader in = new BufferedReader(new InputStreamReader(
                        bytes, StandardCharsets.UTF_8.newDecoder()))) { // which passes nothing over
            read.read(in);
        } catch (CharacterCodingException e) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "the file is not UTF-8: convert it with iconv, for example iconv -f WINDOWS-1252 -t UTF-8; nothing was done");
        } catch (java.nio.file.NoSuchFileException e) {
            throw new CommandException(ExitCode.USAGE, "there is no file " + file);
        }
        if (read.problemCount() > 0) {
            read.problems().stream()
                    .limit(PROBLEMS_SHOWN)
                    .forEach(problem -> cluster.err().println(problem));
            throw new CommandException(ExitCode.USAGE, read.problemCount() + " lines are wrong; nothing was done");
        }
        return read;
    }

    private void compare(NexusClient client, ImportPlan plan, Map<String, PoolSpec> existing) {
        long there = 0;
        for (Pool known : join(client.listPools("")).getPoolsList()) {
            there += plan.pools().contains(known.getSpec().getId()) ? known.getAllocated() : 0;
        }
        ProgressBar bar = new ProgressBar(cluster.err(), System.console() != null, "compare", there);
        plan.compare(
                client,
                existing.keySet(),
                Instant.now().getEpochSecond(),
                count -> bar.at(count, ExportCommand.rate(count, bar)));
        bar.done("");
    }

    private void give(NexusClient client, List<ImportRow> rows) {
        long wanted = rows.stream().filter(row -> row.state() == State.NEW).count();
        ProgressBar bar = new ProgressBar(cluster.err(), System.console() != null, "import", wanted);
        new ImportRun(client, InstantSource.system(), Math.max(1, inFlight))
                .run(rows, count -> bar.at(count, ExportCommand.rate(count, bar)));
        bar.done(ExportCommand.rate(wanted, bar));
    }

    private int report(ImportFile read, PoolPlan pools, ReservationPlan reserved, ImportPlan plan) throws IOException {
        Map<State, Long> counts = plan.counts();
        cluster.show(new Table("", apply ? "IMPORTED" : "NEW", "UNCHANGED", "CONFLICTING", "ENDED")
                .row(
                        "pools",
                        pools.fresh() + pools.drained(),
                        pools.unchanged(),
                        pools.conflicts().size(),
                        0)
                .row(
                        "reservations",
                        reserved.fresh(),
                        reserved.unchanged(),
                        reserved.conflicts().size(),
                        0)
                .row(
                        "allocations",
                        counts.getOrDefault(apply ? State.IMPORTED : State.NEW, 0L),
                        counts.getOrDefault(State.UNCHANGED, 0L),
                        counts.getOrDefault(State.CONFLICTING, 0L),
                        counts.getOrDefault(State.ENDED, 0L)));
        if (read.skipped() > 0) {
            cluster.print(read.skipped() + " rows without a subscriber were passed over");
        }
        pools.conflicts().forEach(cluster::print);
        reserved.conflicts().stream().limit(PROBLEMS_SHOWN).forEach(cluster::print);
        boolean isConflict = counts.getOrDefault(State.CONFLICTING, 0L) > 0;
        if (isConflict) {
            writeConflicts(read.rows());
        }
        if (!apply) {
            cluster.print("nothing was changed: do it with --apply");
        }
        return isConflict
                        || !pools.conflicts().isEmpty()
                        || !reserved.conflicts().isEmpty()
                ? ExitCode.REFUSED.code()
                : ExitCode.OK.code();
    }

    private void writeConflicts(List<ImportRow> rows) throws IOException {
        Path to = conflicts != null ? conflicts : Path.of((file.equals("-") ? "import" : file) + ".conflicts.csv");
        WholeFile.write(to, out -> {
            out.println("line,pool_id,subscriber_id,ip,reason,detail");
            rows.stream()
                    .filter(row -> row.state() == State.CONFLICTING)
                    .forEach(row -> out.println(CsvLine.of(List.of(
                            Long.toString(row.line()),
                            row.wanted().getPoolId(),
                            row.wanted().getSubscriberId(),
                            row.address(),
                            row.reason(),
                            row.detail()))));
        });
        cluster.print("conflicting rows are in " + to);
    }

    private static <T> T join(CompletableFuture<T> asked) {
        try {
            return asked.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof NexusClientException failure ? failure : e;
        }
    }
}
