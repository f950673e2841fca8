package io.nexus.cli.transfer.listing;

import io.nexus.api.v1.BngStatus;
import io.nexus.api.v1.ListingRequest;
import io.nexus.api.v1.ListingResponse;
import io.nexus.cli.common.CommandException;
import io.nexus.cli.common.ExitCode;
import io.nexus.cli.common.TerminalText;
import io.nexus.cli.transfer.listing.ListingRow.Result;
import io.nexus.cli.transfer.validation.KnownPool;
import io.nexus.cluster.common.Remedy;
import io.nexus.server.mapping.BngMapper;
import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.command.SegmentListingStep;
import io.nexus.statemachine.model.RadiusAttribute;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reconciles Nexus with one listing of one BNG. It prints nothing, so several runs may share a client and run at the same time. */
public final class BngSyncRun {
    /**
     * The options of {@code nexus bng sync} that do not concern the source of the listing.
     *
     * @param poolIds the pools and pool groups that the listing covers; empty for all pools of the address space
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

    /** Supplies the listing. A run calls it once, after it has taken the segments' tokens. */
    @FunctionalInterface
    public interface ListingReader {
        SessionListing read() throws IOException, InterruptedException;
    }

    private final ListingClient client;
    private final Options options;
    private final Consumer<String> warnings;

    public BngSyncRun(ListingClient client, Options options, Consumer<String> warnings) {
        this.client = client;
        this.options = options;
        this.warnings = warnings;
    }

    /** Blocks until the listing has been read, compared and, if the options say so, applied. */
    public BngSyncResult run(IntSupplier ageSeconds, ListingReader reader) throws IOException, InterruptedException {
        ListingClient.PoolList known = client.pools(options.space());
        Set<String> named = client.resolve(options.poolIds(), options.space());
        List<KnownPool> pools = inOneSpace(known.pools(), named);
        ListingRequest.Builder request = ListingRequest.newBuilder()
                .setBng(options.bng())
                .setSpace(pools.get(0).space());
        ListingResponse survey =
                client.inTurn(() -> client.compare(request.clone().setStep(SegmentListingStep.SURVEY)));
        // The listing counts as no newer than the list of pools, because the run ignores the addresses that a pool has
        // gained since.
        request.setToken(survey.getToken()).setAgeSeconds(Math.max(ageSeconds.getAsInt(), known.ageSeconds()));
        SessionListing listing = reader.read();
        Set<String> used = Set.copyOf(survey.getUsedPoolIdsList());
        return client.inTurn(() -> {
            List<PoolListing> visited = pools.stream()
                    .filter(pool ->
                            options.poolIds().contains(pool.id()) || used.contains(pool.id()) || listing.concerns(pool))
                    .map(pool -> new PoolListing(client, pool, request.build()))
                    .toList();
            Set<String> selected =
                    named.isEmpty() ? pools.stream().map(KnownPool::id).collect(Collectors.toSet()) : named;
            ListingComparison comparison = new ListingComparison(options, visited, selected);
            comparison.compare(listing);
            BngSyncResult result = judgeAndApply(
                    comparison,
                    survey,
                    known.learning().stream().filter(selected::contains).collect(Collectors.toSet()),
                    IgnoredAddresses.find(
                            listing, visited.stream().map(pool -> pool.pool).toList(), selected, pools));
            List<String> idle = selected.stream()
                    .filter(id -> !used.contains(id) && !options.poolIds().contains(id))
                    .toList();
            if (options.periodSeconds() != 0 && !result.isRefused() && !idle.isEmpty()) {
                countInIdlePools(comparison, request, idle);
            }
            return result;
        });
    }

    private BngSyncResult judgeAndApply(
            ListingComparison comparison, ListingResponse survey, Set<String> learning, IgnoredAddresses ignored) {
        boolean isIdle = options.periodSeconds() != 0 && comparison.rows().isEmpty();
        if (!survey.getOptedIn() && !options.isForced()) {
            List<BngStatus> found = client.bngsCalled(options.bng());
            refuseBngOnApi(found);
            if (found.isEmpty() && !isIdle) {
                requireTraceOfBng(comparison.rows());
            }
        }
        List<String> doubts = comparison.doubts(learning, survey.getNamesakeLeases());
        boolean isRefused = options.isComplete() && !options.isForced() && !doubts.isEmpty();
        if (options.applies()) {
            comparison.protect(!isRefused);
            if (options.isComplete() && !isRefused) {
                comparison.complete(learning);
            }
        }
        return new BngSyncResult(
                comparison.rows(),
                doubts,
                isRefused,
                learning,
                comparison.usedPools(),
                comparison.omittedPools(),
                ignored);
    }

    /** A pool expects the tables of a BNG that has nothing in it too, so that the promise holds from that BNG's first login. */
    private void countInIdlePools(ListingComparison comparison, ListingRequest.Builder request, List<String> idle) {
        Stream.of(RadiusAttribute.values())
                .filter(comparison::shows)
                .forEach(kind -> request.addRadiusAttributes(kind.text()));
        request.setStep(SegmentListingStep.COUNT_IDLE).setPeriodSeconds(options.periodSeconds());
        if (options.poolIds().isEmpty()) {
            client.apply(request);
            return;
        }
        // Even with the longest ids, a page fits the limit on a request.
        for (int from = 0; from < idle.size(); from += ListingStep.ENTRIES_MAX) {
            client.apply(request.clone()
                    .addAllPoolIds(idle.subList(from, Math.min(idle.size(), from + ListingStep.ENTRIES_MAX))));
        }
    }

    private static List<KnownPool> inOneSpace(List<KnownPool> pools, Set<String> named) {
        List<String> spaces = pools.stream()
                .filter(pool -> named.isEmpty() || named.contains(pool.id()))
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
                        + " If a RADIUS BNG has the same name, repeat this command with --force.");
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
                    problem + " If the name is right, run this command once with --apply and --force.");
        }
        warnings.accept(problem);
    }
}
