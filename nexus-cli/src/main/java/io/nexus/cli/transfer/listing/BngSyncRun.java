package io.nexus.cli.transfer.listing;

import io.nexus.api.client.NexusClient;
import io.nexus.api.client.ReadAt;
import io.nexus.api.v1.BngStatus;
import io.nexus.api.v1.ListBngsRequest;
import io.nexus.api.v1.ListPoolsRequest;
import io.nexus.api.v1.Pool;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.Responses;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.transfer.listing.ListingRow.Result;
import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.cluster.common.Remedy;
import io.nexus.server.mapping.BngMapper;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;

/** Reconciles Nexus with one listing of one BNG. It prints nothing, so several runs may share a client and run at the same time. */
public final class BngSyncRun {
    /**
     * The options of {@code nexus bng sync} that do not concern the source of the listing.
     *
     * @param periodSeconds how often the BNG sends a table; 0 if the run does not opt it in
     */
    public record Options(
            String bng,
            List<String> poolIds,
            String space,
            boolean applies,
            boolean isComplete,
            boolean isForced,
            int periodSeconds) {}

    /** Supplies the listing. A run calls it once, after it has taken the pools' tokens. */
    @FunctionalInterface
    public interface ListingReader {
        SessionListing read() throws IOException, InterruptedException;
    }

    private final NexusClient client;
    private final Options options;
    private final Consumer<String> warnings;

    public BngSyncRun(NexusClient client, Options options, Consumer<String> warnings) {
        this.client = client;
        this.options = options;
        this.warnings = warnings;
    }

    /** Blocks until the listing has been read, compared and, if the options say so, applied. */
    public BngSyncResult run(IntSupplier ageSeconds, ListingReader reader) throws IOException, InterruptedException {
        List<Pool> visible = pools();
        List<KnownPool> pools = inOneSpace(
                visible.stream().map(pool -> KnownPool.of(pool.getSpec())).toList());
        boolean namesPools = !options.poolIds().isEmpty();
        Set<String> selected = Set.copyOf(
                namesPools
                        ? options.poolIds()
                        : pools.stream().map(KnownPool::id).toList());
        ListingComparison comparison = new ListingComparison(client, options, pools, selected, ageSeconds);
        comparison.compare(reader.read());
        boolean isIdle = options.periodSeconds() != 0 && comparison.rows().isEmpty();
        if (!comparison.isOptedIn() && !options.isForced()) {
            List<BngStatus> found = matchingBngs();
            refuseBngOnApi(found);
            if (found.isEmpty() && !isIdle) {
                requireTraceOfBng(comparison.rows());
            }
        }
        List<String> doubts = comparison.doubts(learning(visible, selected));
        boolean isRefused = options.isComplete() && !options.isForced() && !doubts.isEmpty();
        if (options.applies()) {
            comparison.protect(!isRefused);
            if (options.isComplete() && !isRefused) {
                comparison.complete(learning(visible, selected));
            }
        }
        return new BngSyncResult(
                comparison.rows(),
                doubts,
                isRefused,
                learning(pools(), selected),
                comparison.usedPools(),
                comparison.omittedPools());
    }

    private List<Pool> pools() {
        return Responses.await(client.listPools(ListPoolsRequest.newBuilder()
                        .setSpace(options.space())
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
        for (String id : options.poolIds()) {
            if (pools.stream().noneMatch(pool -> pool.id().equals(id))) {
                throw new CommandException(
                        ExitCode.NOT_FOUND,
                        "There is no pool " + TerminalText.quote(id) + ". For a pool group, name its pools.");
            }
        }
        List<String> spaces = pools.stream()
                .filter(pool -> options.poolIds().isEmpty() || options.poolIds().contains(pool.id()))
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
                                    + ". List the sessions of one, and name it with --space, or with the key space in the timer's file.");
        }
        return pools.stream().filter(pool -> spaces.contains(pool.space())).toList();
    }

    private List<BngStatus> matchingBngs() {
        return Responses.await(client.listBngs(ListBngsRequest.newBuilder()
                        .setNameOrAddress(options.bng())
                        .build()))
                .getBngsList();
    }

    /** A listing is compared only with RADIUS sessions, so its result would say nothing about the leases of a BNG on the API. */
    private void refuseBngOnApi(List<BngStatus> found) {
        if (found.isEmpty() || !found.stream().allMatch(BngMapper::isOnApi)) {
            return;
        }
        String requestTable =
                Remedy.nexus("bng request-table").operand(options.bng()).text();
        String advice = found.stream().anyMatch(BngStatus::getSynchronizes)
                ? "The BNG sends its session table itself. To ask for it now, run `" + requestTable + "`."
                : "The BNG does not call SyncGateway either, so `nexus bng request-table` cannot ask for its session table.";
        throw new CommandException(
                ExitCode.REFUSED,
                "BNG " + TerminalText.quote(options.bng())
                        + " uses the API, but this command compares only RADIUS sessions. " + advice
                        + " If a RADIUS BNG has the same name, run `nexus bng sync` with --force.");
    }

    /** No report would settle the addresses that a misspelt name has protected. */
    private void requireTraceOfBng(List<ListingRow> rows) {
        if (rows.stream()
                .anyMatch(row -> row.result() == Result.PROTECTED
                        || row.result() == Result.ONLY_NEXUS
                        || row.finding().getGatewayId().equals(options.bng()))) {
            return;
        }
        String problem = "No RADIUS BNG with the name or address " + TerminalText.quote(options.bng())
                + " has a session; see `nexus bng list`.";
        if (options.applies()) {
            throw new CommandException(
                    ExitCode.NOT_FOUND,
                    problem + " If the name is right, run `nexus bng sync --apply` once with --force.");
        }
        warnings.accept(problem);
    }
}
