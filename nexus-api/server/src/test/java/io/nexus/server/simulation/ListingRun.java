package io.nexus.server.simulation;

import io.nexus.api.v1.ListingEntry;
import io.nexus.api.v1.ListingFinding;
import io.nexus.api.v1.ListingRequest;
import io.nexus.api.v1.ListingResponse;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.statemachine.command.ListingStep.Action;
import io.nexus.statemachine.command.SegmentListingStep;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.model.UserNames;
import io.nexus.statemachine.rows.LearningRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends one table of a BNG to all pools, in the steps of {@code nexus bng sync --apply --complete --every}. A step that fails aborts
 * the run. Unlike the command, this class does not look for signs of a cut listing, so the pools get every one as complete.
 */
final class ListingRun {
    private final Run run;
    private final SimulatedCluster cluster;
    private final ListingChannel channel;
    private final Listing listing;
    private final ListingRequest base;
    private final String name;
    private final Set<String> unchanged = new HashSet<>();
    private ListingResponse survey = ListingResponse.getDefaultInstance();
    private final Map<PoolEntry, List<ListingEntry>> missing = new HashMap<>();
    private final Map<PoolEntry, List<ListingEntry>> replaced = new HashMap<>();

    ListingRun(
            Run run,
            SimulatedCluster cluster,
            ListingChannel channel,
            String label,
            int periodSeconds,
            Listing listing) {
        this.run = run;
        this.cluster = cluster;
        this.channel = channel;
        this.base = ListingRequest.newBuilder()
                .setBng(label)
                .setPeriodSeconds(periodSeconds)
                .build();
        this.listing = listing;
        this.name = "table " + (listing.begunMillis - EventLoop.START_MILLIS) / 1_000 + " of " + label;
    }

    /**
     * Completes with the failure that has aborted the run, or with null if all pools have counted the table.
     *
     * @param read is called once the run has the pools' tokens, and completes when it has filled the listing
     */
    CompletableFuture<@Nullable Problem> start(Supplier<CompletableFuture<?>> read) {
        log("begins");
        return channel.send(SegmentListingStep.SURVEY, base.toBuilder())
                .thenAccept(response -> survey = response)
                .thenCompose(done -> read.get())
                .thenCompose(done -> inEachPool(this::scan))
                .thenCompose(done -> inEachPool(this::protect))
                .thenCompose(done -> inEachPool(this::complete))
                .thenCompose(done -> countIdle())
                .handle((done, thrown) -> {
                    Problem failure = thrown == null ? null : Problems.of(thrown);
                    log(failure == null ? "is counted" : "fails: " + failure.message());
                    return failure;
                });
    }

    private CompletableFuture<?> inEachPool(Function<PoolEntry, CompletableFuture<?>> step) {
        CompletableFuture<?> steps = CompletableFuture.completedFuture(null);
        for (PoolEntry pool : cluster.pools()) {
            if (survey.getUsedPoolIdsList().contains(pool.spec().id())
                    || !listedIn(pool).isEmpty()) {
                steps = steps.thenCompose(done -> step.apply(pool));
            }
        }
        return steps;
    }

    private CompletableFuture<?> countIdle() {
        if (survey.getUsedPoolIdsCount() == cluster.pools().size()) {
            return CompletableFuture.completedFuture(null);
        }
        listing.mayBeCounted = true;
        ListingRequest.Builder request = base.toBuilder().setToken(survey.getToken());
        Stream.of(RadiusAttribute.values()).forEach(kind -> request.addRadiusAttributes(kind.text()));
        return channel.send(SegmentListingStep.COUNT_IDLE, request);
    }

    private List<ListingEntry> listedIn(PoolEntry pool) {
        return listing.users.keySet().stream()
                .filter(address -> pool.spec().contains(SimulatedCluster.prefix(address)))
                .map(this::entry)
                .toList();
    }

    private CompletableFuture<?> scan(PoolEntry pool) {
        return send(Action.SCAN, pool, List.of()).thenAccept(response -> {
            missing.put(
                    pool,
                    entries(
                            response,
                            finding -> !listing.users.containsKey(finding.getIp())
                                    && !finding.getVerdict().equals("RECENT")));
            response.getFindingsList().stream()
                    .filter(finding -> finding.getUnchanged()
                            && UserNames.areRelated(
                                    finding.getSubscriberId(),
                                    entry(finding.getIp()).getSubscriberId()))
                    .forEach(finding -> unchanged.add(finding.getIp()));
        });
    }

    private CompletableFuture<?> protect(PoolEntry pool) {
        return sendIfAny(
                        Action.PROTECT,
                        pool,
                        listedIn(pool).stream()
                                .filter(entry -> !unchanged.contains(entry.getIp()))
                                .toList())
                .thenAccept(response -> replaced.put(
                        pool,
                        entries(
                                response,
                                finding -> !finding.getReplacedSessionId().isEmpty())));
    }

    private CompletableFuture<?> complete(PoolEntry pool) {
        LearningRow learning = cluster.learning(pool);
        CompletableFuture<?> awaited = learning != null && learning.phase() == LearningRow.Phase.LEARNING
                ? send(Action.STOP_AWAITING, pool, List.of())
                : CompletableFuture.completedFuture(null);
        return awaited.thenCompose(done -> sendIfAny(Action.END_MISSING, pool, missing.get(pool)))
                .thenCompose(done -> sendIfAny(Action.END_REPLACED, pool, replaced.get(pool)))
                .thenCompose(done -> {
                    listing.mayBeCounted = true;
                    return send(Action.COUNT_TABLE, pool, List.of());
                });
    }

    private List<ListingEntry> entries(ListingResponse response, Predicate<ListingFinding> isWanted) {
        return response.getFindingsList().stream()
                .filter(isWanted)
                .map(finding -> entry(finding.getIp()))
                .toList();
    }

    private ListingEntry entry(String address) {
        return ListingEntry.newBuilder()
                .setIp(address)
                .setSubscriberId(listing.users.getOrDefault(address, ""))
                .build();
    }

    private CompletableFuture<ListingResponse> sendIfAny(Action action, PoolEntry pool, List<ListingEntry> entries) {
        return entries.isEmpty()
                ? CompletableFuture.completedFuture(ListingResponse.getDefaultInstance())
                : send(action, pool, entries);
    }

    private CompletableFuture<ListingResponse> send(Action action, PoolEntry pool, List<ListingEntry> entries) {
        return channel.send(
                action.name(),
                base.toBuilder()
                        .setPoolId(pool.spec().id())
                        .setToken(survey.getToken())
                        .addAllEntries(entries));
    }

    private void log(String event) {
        run.trace().log(null, () -> name + " " + event);
    }
}
