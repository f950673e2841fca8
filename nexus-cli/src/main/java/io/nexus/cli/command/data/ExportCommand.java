package io.nexus.cli.command.data;

import io.nexus.api.client.NexusClient;
import io.nexus.api.v1.AsOf;
import io.nexus.api.v1.ListAllocationsRequest;
import io.nexus.api.v1.ListAllocationsResponse;
import io.nexus.api.v1.ListPoolsResponse;
import io.nexus.api.v1.Pool;
import io.nexus.cli.command.option.ClusterOptions;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.output.ProgressBar;
import io.nexus.cli.transfer.AllocationPages;
import io.nexus.cli.transfer.Export;
import io.nexus.cli.transfer.WholeFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "export",
        description = {
            "Write pools with all their terms, reservations and allocations, as JSON lines or CSV, for nexus import and",
            "other tools. A CSV has one kind of line: allocations, or what is asked for. Any node answers, from its own store."
        })
public final class ExportCommand implements Callable<Integer> {
    private static final int CATALOGUE = 0;

    @Mixin
    ClusterOptions cluster = new ClusterOptions();

    @Option(
            names = {"-p", "--pool"},
            paramLabel = "POOL",
            description = "only this pool; repeatable")
    List<String> pools = new ArrayList<>();

    @Option(
            names = {"-f", "--format"},
            paramLabel = "FORMAT",
            defaultValue = "jsonl",
            description = "jsonl or csv. Default: ${DEFAULT-VALUE}")
    Export.Format format = Export.Format.jsonl;

    @ArgGroup
    Only only = new Only();

    /** One kind of lines. */
    static final class Only {
        @Option(names = "--pools-only", description = "only pools")
        boolean pools;

        @Option(names = "--reservations-only", description = "only reservations")
        boolean reservations;

        /** Of a CSV, or where it is asked for. */
        private Export.Kind kind() {
            return pools ? Export.Kind.POOL : reservations ? Export.Kind.RESERVATION : Export.Kind.ALLOCATION;
        }
    }

    private boolean has(Export.Kind kind) {
        boolean isAll = format == Export.Format.jsonl && !only.pools && !only.reservations;
        return isAll || kind == only.kind();
    }

    @Option(
            names = "--to",
            paramLabel = "FILE",
            description = "write this file, which is replaced when everything is written. Default: standard output")
    @Nullable
    Path to;

    @Option(
            names = "--max-age",
            paramLabel = "SECONDS",
            defaultValue = "60",
            description =
                    "end with exit code 5 where what a node has may be older; 0: whatever its age, also if it is not"
                            + " known. Default: ${DEFAULT-VALUE}")
    long maxAgeSeconds;

    @Override
    public Integer call() throws IOException {
        try (NexusClient client = cluster.client()) {
            List<Pool> chosen = chosen(client);
            if (to == null) {
                write(client, chosen, cluster.out(), null);
                cluster.flush();
            } else {
                long allocated = chosen.stream().mapToLong(Pool::getAllocated).sum();
                boolean terminal = System.console() != null;
                ProgressBar bar = new ProgressBar(
                        cluster.err(),
                        terminal,
                        "export",
                        chosen.size() + (has(Export.Kind.ALLOCATION) ? allocated : 0));
                WholeFile.write(to, out -> write(client, chosen, out, bar));
            }
        }
        return 0;
    }

    private List<Pool> chosen(NexusClient client) {
        ListPoolsResponse answer = join(client.listPools(""));
        List<Pool> all = answer.getPoolsList();
        List<Pool> found = all.stream()
                .filter(pool -> pools.isEmpty() || pools.contains(pool.getSpec().getId()))
                .toList();
        for (String id : pools) {
            if (found.stream().noneMatch(pool -> pool.getSpec().getId().equals(id))) {
                throw new CommandException(ExitCode.NOT_FOUND, "there is no pool " + id);
            }
        }
        Set<Integer> segments = found.stream().map(Pool::getSegment).collect(Collectors.toSet());
        requireFresh(answer.getAsOfList().stream()
                .filter(one -> one.getSegment() == CATALOGUE || segments.contains(one.getSegment()))
                .toList());
        return found;
    }

    /** A node that starts, or is cut off, must not replace a good file by what little it knows. */
    private void requireFresh(List<AsOf> asOf) {
        for (AsOf one : asOf) {
            long millis = one.getStalenessMs();
            if (maxAgeSeconds > 0 && (millis < 0 || millis > TimeUnit.SECONDS.toMillis(maxAgeSeconds))) {
                throw new CommandException(
                        ExitCode.UNAVAILABLE,
                        "what the node has is " + (millis < 0 ? "of unknown age" : millis / 1_000 + " s old")
                                + ": ask another one with --server, or take it as it is with --max-age 0");
            }
        }
    }

    private static <T> T join(CompletableFuture<T> asked) {
        try {
            return asked.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }

    private void write(NexusClient client, List<Pool> chosen, PrintWriter out, @Nullable ProgressBar bar) {
        Export export = new Export(out, format);
        export.head(only.kind());
        if (has(Export.Kind.POOL)) {
            chosen.forEach(pool -> export.pool(pool.getSpec()));
        }
        if (has(Export.Kind.RESERVATION)) {
            for (Pool pool : chosen) {
                String id = pool.getSpec().getId();
                join(client.reservations().list(id)).getReservationsList().forEach(row -> export.reservation(id, row));
            }
        }
        if (has(Export.Kind.ALLOCATION)) {
            AllocationPages pages = new AllocationPages(client);
            for (Pool pool : chosen) {
                ListAllocationsRequest all = ListAllocationsRequest.newBuilder()
                        .setPoolId(pool.getSpec().getId())
                        .build();
                ListAllocationsResponse last = pages.each(all, 0, row -> {
                    export.allocation(row);
                    if (bar != null) {
                        bar.at(export.lines(), rate(export.lines(), bar));
                    }
                });
                requireFresh(last.getAsOfList());
            }
        }
        if (bar != null) {
            bar.done(rate(export.lines(), bar) + ", " + export.lines() + " lines");
        }
    }

    static String rate(long done, ProgressBar bar) {
        return String.format(Locale.ROOT, "%,.0f/s", done / Math.max(0.001, bar.seconds()));
    }
}
