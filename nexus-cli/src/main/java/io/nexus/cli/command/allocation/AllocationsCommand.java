package io.nexus.cli.command.allocation;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.ListAllocationsRequest;
import io.nexus.api.v1.ListAllocationsResponse;
import io.nexus.cli.command.option.ClusterOptions;
import io.nexus.cli.command.option.DurationConverter;
import io.nexus.cli.command.option.FreshnessOptions;
import io.nexus.cli.command.option.NodeNames;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.output.JsonOutput;
import io.nexus.cli.output.Table;
import io.nexus.cli.transfer.AllocationPages;
import io.nexus.cli.transfer.ExportWriter;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code nexus allocations}, which lists allocations page by page. */
@Command(
        name = "allocations",
        description = {
            "List allocations by pool, prefix, BNG, circuit or expiry.",
            "Any node answers from its own replicas. An allocation that exists throughout the listing"
                    + " appears exactly once."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  nexus allocations --pool homes --expiring 12h", "  nexus allocations --bng bng-1 --output csv"})
public final class AllocationsCommand implements Callable<Integer> {
    /** The output format. */
    enum Format {
        table,
        json,
        csv
    }

    /** The default limit for a table, which is held in memory to align its columns. */
    private static final int DEFAULT_TABLE_ROWS = 1_000;

    @Mixin
    ClusterOptions cluster = new ClusterOptions();

    @Option(
            names = {"-p", "--pool"},
            paramLabel = "POOL",
            description = "List only this pool.")
    String pool = "";

    @Mixin
    PrefixOption prefix = new PrefixOption();

    @Option(names = "--bng", paramLabel = "BNG", description = "List only allocations of this BNG.")
    String gateway = "";

    @Option(names = "--circuit", paramLabel = "CIRCUIT", description = "List only allocations on this circuit.")
    String circuit = "";

    @Option(
            names = "--expiring",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.Seconds.class,
            description = "List only leases that expire within this time, such as 90s, 30m, 12h or 7d.")
    @Nullable
    Long expiringSeconds;

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "0",
            description = "Maximum number of allocations. Default: 1000 for a table, otherwise all.")
    long limit;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            defaultValue = "table",
            description = "Output format: table, json (one object per line) or csv. Default: ${DEFAULT-VALUE}.")
    Format output = Format.table;

    @Mixin
    FreshnessOptions freshness = new FreshnessOptions();

    @Override
    public Integer call() {
        if (expiringSeconds != null && expiringSeconds == 0) {
            throw new CommandException(
                    ExitCode.USAGE, "--expiring must be at least 1s. Omit it to list all allocations.");
        }
        ListAllocationsRequest filter = ListAllocationsRequest.newBuilder()
                .setPoolId(pool)
                .setPrefix(prefix.text)
                .setGatewayId(gateway)
                .setCircuitId(circuit)
                .setExpiringWithinSeconds(expiringSeconds == null ? 0 : expiringSeconds)
                .setConsistency(freshness.consistency())
                .build();
        try (NexusClient client = cluster.client()) {
            AllocationPages pages = new AllocationPages(client);
            switch (output) {
                case table -> table(client, pages, filter);
                case json ->
                    pages.forEach(filter, limit, flushing(row -> cluster.out().println(JsonOutput.line(row))));
                case csv -> {
                    ExportWriter export = new ExportWriter(cluster.out(), ExportWriter.Format.csv);
                    export.header(ExportWriter.Kind.ALLOCATION);
                    pages.forEach(filter, limit, flushing(export::allocation));
                }
            }
        }
        cluster.flush();
        return 0;
    }

    private Consumer<Allocation> flushing(Consumer<Allocation> printer) {
        return row -> {
            printer.accept(row);
            cluster.flush();
        };
    }

    private void table(NexusClient client, AllocationPages pages, ListAllocationsRequest filter) {
        long max = limit == 0 ? DEFAULT_TABLE_ROWS : limit;
        Table table = new Table("ADDRESS", "SUBSCRIBER", "POOL", "TYPE", "GATEWAY", "CIRCUIT", "EXPIRES");
        int[] rows = {0};
        ListAllocationsResponse last = pages.forEach(filter, max, flushing(row -> {
            rows[0]++;
            add(table, row);
        }));
        cluster.show(table);
        cluster.print(Texts.freshness(NodeNames.fetch(client).of(last.getAnsweredBy()), last.getAsOfList()));
        if (rows[0] == max && !last.getNextPageToken().isEmpty()) {
            cluster.print("The list stops after " + Plurals.count(max, "allocation")
                    + ". Raise --limit, or list all with --output csv.");
        }
    }

    private static void add(Table table, Allocation row) {
        table.row(
                Texts.prefix(row),
                row.getSubscriberId(),
                row.getPoolId(),
                Texts.type(row),
                row.getGatewayId().isEmpty() ? "-" : row.getGatewayId(),
                row.getCircuitId().isEmpty() ? "-" : row.getCircuitId(),
                Texts.expiry(row));
    }
}
