package io.nexus.cli.command.data;

import io.grpc.Status;
import io.nexus.api.client.NexusClient;
import io.nexus.api.client.NexusClientException;
import io.nexus.api.client.ReadAt;
import io.nexus.api.mapping.BngMapper;
import io.nexus.api.v1.BngStatus;
import io.nexus.api.v1.ListBngsRequest;
import io.nexus.api.v1.ListPoolsRequest;
import io.nexus.api.v1.Pool;
import io.nexus.cli.command.option.ServerOptions;
import io.nexus.cli.command.option.Texts;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Responses;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.output.JsonOutput;
import io.nexus.cli.output.Table;
import io.nexus.cli.transfer.listing.ListingComparison;
import io.nexus.cli.transfer.listing.ListingRow;
import io.nexus.cli.transfer.listing.ListingRow.Result;
import io.nexus.cli.transfer.validation.KnownPool;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code nexus bng sync}. */
@Command(
        name = "sync",
        description = {
            "Reconcile Nexus with a RADIUS BNG's session listing.",
            "The listing may be any text with the sessions' addresses. Without --apply, nothing changes. The exit code is 8 if differences remain. See docs/operations/bng-sync.md."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  nexus bng sync bng-1 -- ssh bng-1 accel-cmd show sessions",
            "  nexus bng sync bng-1 --apply --complete --file table.txt --as-of 10m"
        })
public final class BngSyncCommand implements Callable<Integer> {
    @Mixin
    ServerOptions server = new ServerOptions();

    @Mixin
    ListingSource source = new ListingSource();

    @Option(names = "--apply", description = "Protect each listed address, even in a full pool.")
    boolean applies;

    @Option(
            names = "--complete",
            description =
                    "The listing has all of the BNG's sessions. With --apply, end the missing ones, and stop learning pools from waiting for this BNG.")
    boolean isComplete;

    @Option(
            names = "--force",
            description = "Accept a listing that looks cut short, or a BNG that Nexus does not know.")
    boolean isForced;

    @Option(
            names = {"-p", "--pool"},
            split = ",",
            paramLabel = "POOL",
            description = "Compare only these pools. Default: all of the address space.")
    List<String> poolIds = new ArrayList<>();

    @Option(
            names = "--space",
            paramLabel = "SPACE",
            description = "Address space of the listing. With several spaces, this or --pool is required.")
    String space = "";

    @Override
    public Integer call() throws IOException, InterruptedException {
        IntSupplier ageSeconds = source.age();
        try (NexusClient client = server.client(server.servers(), Duration.ZERO)) {
            List<Pool> visible = pools(client);
            List<KnownPool> pools = inOneSpace(
                    visible.stream().map(pool -> KnownPool.of(pool.getSpec())).toList());
            Set<String> selected = Set.copyOf(
                    poolIds.isEmpty() ? pools.stream().map(KnownPool::id).toList() : poolIds);
            ListingComparison comparison = new ListingComparison(
                    client, source.bng, pools, selected, isForced || !poolIds.isEmpty(), ageSeconds);
            comparison.compare(source.read());
            requireKnownBng(client, comparison.rows());
            List<String> doubts = comparison.doubts(learning(visible, selected));
            boolean isRefused = isComplete && !isForced && !doubts.isEmpty();
            if (applies) {
                comparison.protect();
                if (isComplete && !isRefused) {
                    comparison.complete(learning(visible, selected));
                }
            }
            print(comparison.rows(), doubts, learning(pools(client), selected), comparison.usedPools());
            if (isComplete) {
                comparison
                        .omittedPools()
                        .forEach(
                                id -> server.warn(
                                        "The listing has no address of pool " + id
                                                + ", so the BNG's sessions there stay. If the listing covers that pool, name it with --pool."));
            }
            if (isRefused) {
                throw new CommandException(
                        ExitCode.REFUSED,
                        "The listing looks cut short, so no session was ended. Check the BNG's pager, terminal width and filters."
                                + " After a restart of the BNG, repeat the command when two report intervals have passed."
                                + " If you have checked that the listing is complete, add --force.");
            }
            return (comparison.rows().stream().anyMatch(ListingRow::isOpen) ? ExitCode.VIOLATED : ExitCode.OK).code();
        } catch (NexusClientException e) {
            throw e.code() == Status.Code.UNIMPLEMENTED
                    ? new CommandException(
                            ExitCode.REFUSED,
                            "The node runs an older version that lacks this command. Finish the upgrade.")
                    : e;
        }
    }

    private List<Pool> pools(NexusClient client) {
        return Responses.await(client.listPools(ListPoolsRequest.newBuilder()
                        .setSpace(space)
                        .setConsistency(ReadAt.OWNER.consistency())
                        .build()))
                .getPoolsList();
    }

    private static Set<String> learning(List<Pool> pools, Set<String> selected) {
        return pools.stream()
                .filter(pool -> pool.getLearning().getPhase().equals("LEARNING"))
                .map(pool -> pool.getSpec().getId())
                .filter(selected::contains)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private List<KnownPool> inOneSpace(List<KnownPool> pools) {
        for (String id : poolIds) {
            if (pools.stream().noneMatch(pool -> pool.id().equals(id))) {
                throw new CommandException(
                        ExitCode.NOT_FOUND,
                        "There is no pool " + TerminalText.quote(id) + ". For a pool group, name its pools.");
            }
        }
        List<String> spaces = pools.stream()
                .filter(pool -> poolIds.isEmpty() || poolIds.contains(pool.id()))
                .map(KnownPool::space)
                .distinct()
                .sorted()
                .toList();
        if (spaces.size() != 1) {
            throw spaces.isEmpty()
                    ? new CommandException(ExitCode.NOT_FOUND, "There is no pool to compare.")
                    : new CommandException(
                            ExitCode.USAGE,
                            "The pools are in the address spaces " + String.join(", ", spaces)
                                    + ". List the sessions of one, and name it with --space.");
        }
        return pools.stream().filter(pool -> spaces.contains(pool.space())).toList();
    }

    /** No report would settle the addresses that a misspelt name has protected. */
    private void requireKnownBng(NexusClient client, List<ListingRow> rows) {
        List<BngStatus> found = Responses.await(client.listBngs(ListBngsRequest.newBuilder()
                        .setNameOrAddress(source.bng)
                        .build()))
                .getBngsList();
        boolean isKnown = found.stream().anyMatch(each -> !BngMapper.isOnApi(each))
                || (found.isEmpty()
                        && rows.stream()
                                .anyMatch(row -> row.result() == Result.PROTECTED
                                        || row.result() == Result.ONLY_NEXUS
                                        || row.finding().getGatewayId().equals(source.bng)));
        if (isKnown || isForced) {
            return;
        }
        String problem = "No RADIUS BNG with the name or address " + TerminalText.quote(source.bng)
                + " has a session; see `nexus bng list`.";
        if (applies) {
            throw new CommandException(ExitCode.NOT_FOUND, problem + " If the name is right, add --force.");
        }
        server.warn(problem);
    }

    private void print(List<ListingRow> rows, List<String> doubts, Set<String> learning, Set<String> usedPools) {
        Map<String, Long> counts = new LinkedHashMap<>();
        for (Result result : Result.values()) {
            counts.put(
                    result.name().toLowerCase(Locale.ROOT),
                    rows.stream().filter(row -> row.result() == result).count());
        }
        if (server.json()) {
            server.printExact(JsonOutput.write(new TreeMap<>(Map.of(
                    "bng",
                    source.bng,
                    "applied",
                    applies,
                    "counts",
                    counts,
                    "doubts",
                    doubts,
                    "learning_pools",
                    learning,
                    "rows",
                    rows.stream().map(BngSyncCommand::json).toList()))));
            return;
        }
        List<ListingRow> differences =
                rows.stream().filter(row -> row.result().isDifference()).toList();
        Table table = new Table("ADDRESS", "POOL", "RESULT", "LISTED USER", "HOLDER", "AT", "SESSION", "ACTION");
        differences.forEach(row -> table.row(Stream.of(
                        row.finding().getIp(),
                        row.poolId(),
                        row.result().name().toLowerCase(Locale.ROOT),
                        row.listedName(),
                        row.finding().getSubscriberId(),
                        row.finding().getGatewayId(),
                        row.sessionId(),
                        row.action())
                .map(Texts::orDash)
                .toArray()));
        if (!differences.isEmpty()) {
            server.show(table);
        }
        server.print(counts.entrySet().stream()
                .filter(count -> count.getValue() > 0 || count.getKey().equals("agreed"))
                .map(count -> count.getValue() + " " + count.getKey())
                .collect(Collectors.joining(", ", "Addresses: ", ".")));
        doubts.forEach(server::warn);
        if (!applies && !differences.isEmpty()) {
            server.print(
                    "Nothing was changed. --apply protects the listed addresses, and --apply --complete also ends the missing sessions.");
        }
        learning.stream()
                .filter(usedPools::contains)
                .forEach(id -> server.print(
                        "Pool " + id + " still learns; `nexus pool show " + id + "` says what it awaits."));
    }

    private static Map<String, String> json(ListingRow row) {
        return new TreeMap<>(Map.of(
                "ip",
                row.finding().getIp(),
                "pool_id",
                row.poolId(),
                "result",
                row.result().name().toLowerCase(Locale.ROOT),
                "listed_user",
                row.listedName(),
                "subscriber_id",
                row.finding().getSubscriberId(),
                "gateway_id",
                row.finding().getGatewayId(),
                "session_id",
                row.sessionId(),
                "action",
                row.action()));
    }
}
