package io.nexus.cli.command.data;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.GetUpgradeStatusRequest;
import io.nexus.api.v1.PoolSpec;
import io.nexus.api.v1.UpgradeServiceGrpc;
import io.nexus.cli.command.option.ClusterOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.common.Responses;
import io.nexus.cli.common.ServedLevel;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.transfer.AtomicFile;
import io.nexus.cli.transfer.ImportResult;
import io.nexus.cli.transfer.ImportRow;
import io.nexus.cli.transfer.ImportRow.State;
import io.nexus.cli.transfer.Importer;
import io.nexus.cli.transfer.InterruptedSplit;
import io.nexus.cli.transfer.proposal.PoolProposal;
import io.nexus.cli.transfer.report.ImportReport;
import io.nexus.cli.transfer.report.PoolAdvice;
import io.nexus.cli.transfer.validation.ImportFile;
import io.nexus.server.mapping.CsvLine;
import io.nexus.statemachine.model.SplitMarks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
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
            "The command detects the format: a Nexus export, other CSV or JSON, or a file of Kea, ISC dhcpd,"
                    + " FreeRADIUS, RouterOS, accel-ppp, NetBox or phpIPAM. It validates the whole file,"
                    + " assigns each address to the pool that contains it, and accounts for every row. Only --apply"
                    + " changes the cluster. An interrupted import can be run again."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  nexus import nexus.jsonl",
            "  nexus import /var/lib/kea/kea-leases4.csv --create-pools --apply",
            "  nexus import leases.csv --pool homes --zone UTC --apply"
        })
public final class ImportCommand implements Callable<Integer> {
    private static final int MAX_PROBLEMS_SHOWN = 20;

    @Mixin
    ClusterOptions cluster = new ClusterOptions();

    @Parameters(paramLabel = "FILE", description = "The file to import; - reads standard input.")
    String file = "";

    @Mixin
    ImportApplyOptions applying = new ImportApplyOptions();

    @Mixin
    ImportReadOptions reading = new ImportReadOptions();

    @Option(
            names = "--conflicts",
            paramLabel = "FILE",
            description = "CSV file for conflicting rows, if there are any. Default: FILE.conflicts.csv.")
    @Nullable
    Path conflicts;

    @Override
    public Integer call() throws IOException {
        ImportFile.Settings settings = reading.settings(applying.createPools);
        if (applying.inFlight < 1) {
            cluster.err().println("Warning: --in-flight is below 1, so the import sends one request at a time.");
        }
        try (NexusClient client = cluster.client();
                ImportSource source = new ImportSource(file, reading, applying.createPools)) {
            if (applying.apply) {
                ServedLevel.require(featureLevel(client));
            }
            Importer importer = new Importer(client, applying.settings(), cluster.rawErr());
            finishInterruptedSplit(client);
            ImportPreparation.Prepared prepared =
                    new ImportPreparation(client, source, settings).prepare(poolsOutsideSplit(importer));
            refuseIfInvalid(prepared);
            ImportFile input = prepared.input();
            if (applying.createPools) {
                importer.setPoolChanges(prepared.proposal().changes());
            }
            List<PoolSpec> pools = new ArrayList<>(input.pools().values());
            pools.addAll(input.proposedPools());
            ImportResult result = importer.run(pools, input.blocks(), input.reservations(), input.rows());
            printResult(input, prepared.report(), prepared.proposal(), result);
            return result.hasConflicts() ? ExitCode.REFUSED.code() : ExitCode.OK.code();
        }
    }

    private static int featureLevel(NexusClient client) {
        return Responses.await(client.ask(
                        UpgradeServiceGrpc.getGetUpgradeStatusMethod(), GetUpgradeStatusRequest.getDefaultInstance()))
                .getFeatureLevel();
    }

    private void finishInterruptedSplit(NexusClient client) throws IOException {
        InterruptedSplit interrupted =
                new InterruptedSplit(client, applying.settings().receipts());
        if (interrupted.exists()) {
            if (!applying.apply) {
                throw new CommandException(
                        ExitCode.REFUSED,
                        "An interrupted import was splitting a pool. Run it again with --apply first.");
            }
            interrupted.resume();
        }
    }

    /** Reads the pools, and fails while an import of an earlier version splits one. */
    private static Map<String, PoolSpec> poolsOutsideSplit(Importer importer) {
        Map<String, PoolSpec> existing = importer.existingPools();
        if (existing.containsKey(SplitMarks.MARKER)) {
            throw new CommandException(
                    ExitCode.REFUSED,
                    "An import with other receipts is splitting a pool. Wait for it, or run it again with --apply if it was"
                            + " interrupted. If its journal is lost, see docs/reference/import.md#an-interrupted-split.");
        }
        return existing;
    }

    private void refuseIfInvalid(ImportPreparation.Prepared prepared) {
        ImportFile input = prepared.input();
        if (input.problemCount() == 0 && input.uncovered().isEmpty()) {
            return;
        }
        List<String> lines = new ArrayList<>(prepared.report().source());
        input.problems().stream().limit(MAX_PROBLEMS_SHOWN).forEach(problem -> lines.add(problem.toString()));
        if (input.proposedPools().isEmpty()) {
            lines.addAll(advice(input).missingPools(prepared.proposal()));
        } else if (input.problemCount() == 0) {
            lines.add("No proposed pool contains "
                    + input.uncovered().get(0).first().address() + " ("
                    + input.uncovered().get(0).position() + "). If the file changed while it was read, import a copy.");
        }
        lines.forEach(line -> cluster.err().println(TerminalText.escape(line)));
        throw new CommandException(
                ExitCode.USAGE,
                "The file has "
                        + (input.problemCount() > 0
                                ? Plurals.count(input.problemCount(), "invalid line")
                                : Plurals.count(input.uncovered().size(), "row") + " without a pool")
                        + ", so nothing was imported.");
    }

    private void printResult(ImportFile input, ImportReport report, PoolProposal proposal, ImportResult result)
            throws IOException {
        cluster.show(report.table(result, applying.apply));
        report.source().forEach(this::print);
        report.rows(result, applying.apply).forEach(this::print);
        PoolAdvice advice = advice(input);
        (applying.createPools ? advice.createdPools(proposal, applying.apply) : advice.missingPools(proposal))
                .forEach(this::print);
        advice.unprotectedAddresses().forEach(this::print);
        result.poolConflicts().forEach(this::print);
        result.reservationConflicts().stream().limit(MAX_PROBLEMS_SHOWN).forEach(this::print);
        if (result.allocations().conflicting() > 0) {
            writeConflicts(input.rows());
        }
        result.notes().forEach(this::print);
        if (!applying.apply) {
            print("Nothing was changed. Add --apply to import the new rows.");
        }
    }

    private PoolAdvice advice(ImportFile input) {
        return new PoolAdvice(input, cluster.connectionArguments());
    }

    private void print(String line) {
        cluster.print(TerminalText.escape(line));
    }

    private void writeConflicts(List<ImportRow> rows) throws IOException {
        Path to = conflicts != null ? conflicts : Path.of((file.equals("-") ? "import" : file) + ".conflicts.csv");
        AtomicFile.write(to, out -> {
            out.println("line,pool_id,subscriber_id,ip,reason,detail");
            rows.stream()
                    .filter(row -> row.state() == State.CONFLICTING)
                    .forEach(row -> out.println(CsvLine.of(List.of(
                            Long.toString(row.line()),
                            row.poolId(),
                            row.subscriberId(),
                            row.address(),
                            row.reason(),
                            row.detail()))));
        });
        print("The conflicting rows are in " + to);
    }
}
