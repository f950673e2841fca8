package io.nexus.cli.command.data;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.Allocation;
import io.nexus.api.v1.AsOf;
import io.nexus.api.v1.Block;
import io.nexus.api.v1.ListAllocationsRequest;
import io.nexus.api.v1.ListAllocationsResponse;
import io.nexus.api.v1.ListBlocksRequest;
import io.nexus.api.v1.ListBlocksResponse;
import io.nexus.api.v1.ListPoolsResponse;
import io.nexus.api.v1.ListReservationsResponse;
import io.nexus.api.v1.Pool;
import io.nexus.api.v1.Reservation;
import io.nexus.cli.apply.ConfigExport;
import io.nexus.cli.command.option.ClusterOptions;
import io.nexus.cli.command.option.DurationConverter;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Plurals;
import io.nexus.cli.common.Responses;
import io.nexus.cli.output.ProgressBar;
import io.nexus.cli.output.Terminal;
import io.nexus.cli.transfer.AllocationPages;
import io.nexus.cli.transfer.AtomicFile;
import io.nexus.cli.transfer.BlockPages;
import io.nexus.cli.transfer.ExportWriter;
import io.nexus.cli.transfer.export.LeaseExport;
import io.nexus.cli.transfer.export.LeaseFormat;
import io.nexus.cli.transfer.export.RadippoolFormat;
import io.nexus.cli.transfer.export.ReadAhead;
import io.nexus.cli.transfer.export.ReportedSessions;
import io.nexus.cli.transfer.export.SuspectLeases;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code nexus export}, which writes pools, reservations and allocations to a file. */
@Command(
        name = "export",
        description = {
            "Export pools, reservations and allocations.",
            "The output is JSON lines or CSV, for `nexus import` or other tools. A CSV file holds one"
                    + " kind of row, allocations by default. Any node answers from its own replicas.",
            "The format config writes pools, pool groups, ISPs and reservations as YAML for `nexus apply`.",
            "The formats kea4, kea6 and radippool write leases that Kea or FreeRADIUS can load. Standard error"
                    + " then says what to configure there."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  nexus export --to nexus.jsonl",
            "  nexus export --pool homes --format csv",
            "  nexus export --format config --to pools.yaml",
            "  nexus export --format kea4 --subnet-id homes=7 --to kea-leases4.csv",
            "  nexus export --format radippool --zone Europe/Berlin --pool-key port"
        })
public final class ExportCommand implements Callable<Integer> {
    private static final int CATALOGUE_SEGMENT = 0;

    /** The values of {@code --format}. */
    enum Format {
        csv,
        jsonl,
        kea4,
        kea6,
        radippool,
        config
    }

    @Mixin
    ClusterOptions cluster = new ClusterOptions();

    @Option(
            names = {"-p", "--pool"},
            paramLabel = "POOL",
            description = "Export only this pool or pool group. Repeatable.")
    List<String> pools = new ArrayList<>();

    @Option(
            names = {"-f", "--format"},
            paramLabel = "FORMAT",
            defaultValue = "jsonl",
            description = "Output format: jsonl, csv, config, kea4, kea6 or radippool. Default: ${DEFAULT-VALUE}.")
    Format format = Format.jsonl;

    @Mixin
    LeaseFormatOptions leaseOptions = new LeaseFormatOptions();

    @ArgGroup
    KindFilter filter = new KindFilter();

    /** The mutually exclusive options that restrict the export to one kind of row. */
    static final class KindFilter {
        @Option(names = "--pools-only", description = "Export only pools.")
        boolean pools;

        @Option(names = "--reservations-only", description = "Export only reservations.")
        boolean reservations;

        /** Returns the kind of row for a CSV file or a restricted export. */
        private ExportWriter.Kind kind() {
            return pools
                    ? ExportWriter.Kind.POOL
                    : reservations ? ExportWriter.Kind.RESERVATION : ExportWriter.Kind.ALLOCATION;
        }
    }

    private boolean includes(ExportWriter.Kind kind) {
        boolean isAll = format == Format.jsonl && !filter.pools && !filter.reservations;
        return isAll || kind == filter.kind();
    }

    @Option(
            names = "--to",
            paramLabel = "FILE",
            description = "Output file, which is replaced only when the export is complete. Default: standard output.")
    @Nullable
    Path to;

    @Option(
            names = "--max-age",
            paramLabel = DurationConverter.LABEL,
            converter = DurationConverter.Seconds.class,
            defaultValue = "60",
            description = "Exit with code 5 if the node's data may be staler than this; 0 accepts any staleness, even"
                    + " an unknown one. Default: ${DEFAULT-VALUE}.")
    long maxAgeSeconds;

    @Option(
            names = "--omit-suspect",
            description = "Leave suspect addresses free, although a RADIUS session may still use them.")
    boolean omitsSuspect;

    @Override
    public Integer call() throws IOException {
        LeaseFormat leaseFormat = leaseOptions.leaseFormat(format);
        if ((leaseFormat != null || format == Format.config) && (filter.pools || filter.reservations)) {
            throw new CommandException(
                    ExitCode.USAGE, "--pools-only and --reservations-only need --format jsonl or csv.");
        }
        try (NexusClient client = cluster.client()) {
            List<Pool> selected = selectPools(client);
            if (format == Format.config) {
                Set<String> ids =
                        selected.stream().map(pool -> pool.getSpec().getId()).collect(Collectors.toSet());
                writeOutput(new ConfigExport(client, pools.isEmpty() ? null : ids, this::requireFresh)::write);
                return 0;
            }
            ClusterSource source = new ClusterSource(client, selected);
            if (leaseFormat != null) {
                if (leaseFormat instanceof RadippoolFormat table) {
                    table.use(ReportedSessions.read(client, selected));
                }
                writeLeases(new LeaseExport(leaseFormat, selected), source);
            } else if (to == null) {
                write(source, selected, cluster.out(), null);
                cluster.flush();
            } else {
                long allocated = selected.stream()
                        .mapToLong(pool -> pool.getAllocated() + (omitsSuspect ? 0 : pool.getSuspect()))
                        .sum();
                boolean terminal = Terminal.isAttached();
                ProgressBar bar = new ProgressBar(
                        cluster.rawErr(),
                        terminal,
                        "export",
                        selected.size() + (includes(ExportWriter.Kind.ALLOCATION) ? allocated : 0));
                AtomicFile.write(to, out -> write(source, selected, out, bar));
            }
            selected.stream()
                    .filter(pool -> pool.getState().equals("LEARNING"))
                    .forEach(pool -> cluster.err()
                            .println("Pool " + pool.getSpec().getId()
                                    + " is still learning, so the export may lack addresses that are in use."));
            if (source.suspectAddresses > 0) {
                cluster.err()
                        .println(Plurals.count(source.suspectAddresses, "suspect address", "suspect addresses")
                                + ", which a session may still use: written as leases that end with the suspicion.");
            }
            cluster.err().flush();
        }
        return 0;
    }

    private List<Pool> selectPools(NexusClient client) {
        ListPoolsResponse response = Responses.await(client.listPools(""));
        List<Pool> all = response.getPoolsList();
        Set<String> wanted = new HashSet<>();
        for (String id : pools) {
            wanted.addAll(
                    all.stream().anyMatch(pool -> pool.getSpec().getId().equals(id))
                            ? List.of(id)
                            : groupMembers(client, id));
        }
        List<Pool> found = all.stream()
                .filter(pool ->
                        pools.isEmpty() || wanted.contains(pool.getSpec().getId()))
                .toList();
        if (found.size() < wanted.size()) {
            throw new CommandException(ExitCode.UNAVAILABLE, "A pool group has just changed. Try again.");
        }
        Set<Integer> segments = found.stream().map(Pool::getSegment).collect(Collectors.toSet());
        requireFresh(response.getAsOfList().stream()
                .filter(position ->
                        position.getSegment() == CATALOGUE_SEGMENT || segments.contains(position.getSegment()))
                .toList());
        return found;
    }

    private static List<String> groupMembers(NexusClient client, String id) {
        return Responses.await(client.catalogue().listGroups()).getGroupsList().stream()
                .filter(group -> group.getId().equals(id))
                .findAny()
                .orElseThrow(() -> new CommandException(ExitCode.NOT_FOUND, "Pool " + id + " does not exist."))
                .getPoolsList();
    }

    /** Keeps a starting or partitioned node from replacing a good export with incomplete data. */
    private void requireFresh(List<AsOf> asOf) {
        for (AsOf position : asOf) {
            long millis = position.getStalenessMs();
            if (maxAgeSeconds > 0 && (millis < 0 || millis > TimeUnit.SECONDS.toMillis(maxAgeSeconds))) {
                throw new CommandException(
                        ExitCode.UNAVAILABLE,
                        "The node's data is " + (millis < 0 ? "of unknown age" : millis / 1_000 + " s old")
                                + ". Use another node with --server, or accept the data with --max-age 0.");
            }
        }
    }

    /** A pool in another state is asked in any case, so that the export fails if its leases are still being restored. */
    private static boolean mayHaveAllocations(Pool pool) {
        return !pool.getState().equals("ACTIVE")
                || pool.getAllocated()
                                + pool.getSuspect()
                                + pool.getResting()
                                + pool.getAddresses().getWithheld()
                        > 0;
    }

    private static List<String> idsOf(Stream<Pool> pools) {
        return pools.map(pool -> pool.getSpec().getId()).toList();
    }

    /** Reads the contents of pools from the cluster. */
    private final class ClusterSource implements LeaseExport.Source {
        private final NexusClient client;
        private final Set<String> usedPools;
        private final ReadAhead<ListReservationsResponse> reservations;
        private final ReadAhead<ListAllocationsResponse> firstPages;
        private long suspectAddresses;

        ClusterSource(NexusClient client, List<Pool> selected) {
            this.client = client;
            List<String> used = idsOf(selected.stream().filter(ExportCommand::mayHaveAllocations));
            this.usedPools = Set.copyOf(used);
            // The counts of a pool leave out the reservations of excluded addresses, so no pool can be skipped here.
            this.reservations = new ReadAhead<>(idsOf(selected.stream()), client.reservations()::list);
            this.firstPages = new ReadAhead<>(used, id -> new AllocationPages(client).firstPage(allocationsOf(id)));
        }

        private ListAllocationsRequest allocationsOf(String poolId) {
            return ListAllocationsRequest.newBuilder()
                    .setPoolId(poolId)
                    .setIncludeSuspect(!omitsSuspect)
                    .build();
        }

        List<Block> boundBlocks(String poolId) {
            ListBlocksResponse all = BlockPages.readAll(
                    client, ListBlocksRequest.newBuilder().setPoolId(poolId).build());
            requireFresh(all.getAsOfList());
            return all.getBlocksList().stream()
                    .filter(block -> !block.getGatewayId().isEmpty())
                    .toList();
        }

        @Override
        public List<Reservation> reservations(String poolId) {
            return Responses.await(reservations.take(poolId)).getReservationsList();
        }

        @Override
        public void forEachAllocation(String poolId, Consumer<Allocation> visitor) {
            if (!usedPools.contains(poolId)) {
                return;
            }
            SuspectLeases rows =
                    new SuspectLeases(row -> visitor.accept(LeaseExport.withKeptLeaseExtended(row, Instant.now())));
            requireFresh(new AllocationPages(client)
                    .forEach(allocationsOf(poolId), 0, firstPages.take(poolId), rows::add)
                    .getAsOfList());
            suspectAddresses += rows.finish();
        }
    }

    private void writeLeases(LeaseExport export, ClusterSource source) throws IOException {
        writeOutput(out -> export.write(source, line -> out.append(line).append('\n')));
        export.notes().forEach(cluster.err()::println);
        cluster.err().flush();
    }

    private void writeOutput(Consumer<PrintWriter> content) throws IOException {
        if (to == null) {
            content.accept(cluster.out());
            cluster.flush();
        } else {
            AtomicFile.write(to, content);
        }
    }

    private void write(ClusterSource source, List<Pool> selected, PrintWriter out, @Nullable ProgressBar bar) {
        List<Pool> withBlocks = selected.stream()
                .filter(pool -> pool.getSpec().getBlockLength() != 0)
                .toList();
        ExportWriter export = new ExportWriter(
                out,
                format == Format.csv ? ExportWriter.Format.csv : ExportWriter.Format.jsonl,
                selected.stream().map(Pool::getSpec).toList());
        export.header(filter.kind());
        if (includes(ExportWriter.Kind.POOL)) {
            selected.forEach(pool -> export.pool(pool.getSpec()));
        }
        if (includes(ExportWriter.Kind.BLOCK)) {
            withBlocks.forEach(
                    pool -> source.boundBlocks(pool.getSpec().getId()).forEach(export::block));
        }
        if (includes(ExportWriter.Kind.RESERVATION)) {
            for (Pool pool : selected) {
                String id = pool.getSpec().getId();
                source.reservations(id).forEach(row -> export.reservation(id, row));
            }
        }
        if (includes(ExportWriter.Kind.ALLOCATION)) {
            for (Pool pool : selected) {
                source.forEachAllocation(pool.getSpec().getId(), row -> {
                    export.allocation(row);
                    if (bar != null) {
                        bar.update(export.lines(), rate(export.lines(), bar));
                    }
                });
            }
        }
        if (bar != null) {
            bar.done(rate(export.lines(), bar) + ", " + Plurals.count(export.lines(), "line"));
        }
    }

    static String rate(long done, ProgressBar bar) {
        return String.format(Locale.ROOT, "%,.0f/s", done / Math.max(0.001, bar.seconds()));
    }
}
