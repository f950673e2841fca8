package io.nexus.server.service.sync;

import io.nexus.api.v1.ListingRequest;
import io.nexus.api.v1.ListingResponse;
import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.server.service.Outcomes;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.access.CallContext;
import io.nexus.statemachine.command.Command;
import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.command.ListingStep.Action;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SegmentListingStep;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.RadiusAttribute;
import io.nexus.statemachine.model.TableToken;
import io.nexus.statemachine.rows.TableFailureRow;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/** Serves the steps of a listing that concern all pools of an address space, with one command for each segment. Thread-safe; never blocks. */
record SpaceListingService(CommandRouter router) {
    static final TableToken NO_TOKEN = new TableToken(0, 0, 0, 0);

    private record Survey(int segment, Outcome.Surveyed outcome) {}

    CompletableFuture<ListingResponse> survey(ListingRequest request, String label, CallContext context) {
        return inEachSegment(
                        request,
                        context,
                        (segment, pools) -> survey(segment, pools, label, context)
                                .thenApply(outcome -> new Survey(segment, outcome)))
                .thenApply(surveys -> {
                    ListingResponse.Builder response = ListingResponse.newBuilder();
                    Map<Integer, TableToken> tokens = new TreeMap<>();
                    for (Survey survey : surveys) {
                        tokens.put(survey.segment, survey.outcome.token());
                        response.setOptedIn(response.getOptedIn() || survey.outcome.isOptedIn());
                        survey.outcome.used().stream()
                                .map(context.directory()::byInstance)
                                .filter(Objects::nonNull)
                                .forEach(pool ->
                                        response.addUsedPoolIds(pool.spec().id()));
                    }
                    return response.setToken(new SyncToken(0, tokens).encode()).build();
                });
    }

    /** Until the upgrade to feature level 6 is finalized, a segment gives only a token, and every pool counts as used. */
    private CompletableFuture<Outcome.Surveyed> survey(
            int segment, List<PoolEntry> pools, String label, CallContext context) {
        List<Integer> instances = instancesOf(pools);
        if (router.featureLevel() >= FeatureLevel.LEVEL_6) {
            return submit(segment, new SegmentListingStep.Survey(label, instances), context)
                    .thenApply(Outcome.Surveyed.class::cast);
        }
        boolean isOptedIn = instances.stream()
                .flatMap(instance -> context.directory().optedIn(instance).stream())
                .anyMatch(row -> row.isCalled(label));
        ListingStep begin =
                new ListingStep(Action.BEGIN, instances.get(0), label, Bng.named(label), NO_TOKEN, 0, 0, List.of(), 0);
        return submit(segment, begin, context)
                .thenApply(outcome -> new Outcome.Surveyed(
                        ((Outcome.Compared) outcome)
                                .token()
                                .withEpoch(ListingStep.epoch(SegmentListingStep.ALL_POOLS, label)),
                        instances,
                        isOptedIn));
    }

    CompletableFuture<ListingResponse> countIdle(ListingRequest request, String label, Bng bng, CallContext context) {
        Map<Integer, TableToken> tokens =
                SyncToken.parse("token", request.getToken()).segments();
        Set<RadiusAttribute> kinds = new HashSet<>();
        for (String text : request.getRadiusAttributesList()) {
            Parsed<RadiusAttribute> kind = RadiusAttribute.parse(text);
            RequestValidator.throwIfInvalid("radius_attributes", kind.isOk() ? null : kind.problem());
            kinds.add(kind.get());
        }
        return inEachSegment(request, context, (segment, pools) -> {
                    TableToken token = tokens.get(segment);
                    if (token == null) { // the segment has got its first pool of the space since the survey
                        return CompletableFuture.<Outcome>completedFuture(Outcome.Accepted.UNCHANGED);
                    }
                    Map<Boolean, List<PoolEntry>> byShown = pools.stream()
                            .collect(
                                    Collectors.partitioningBy(pool -> kinds.contains(RadiusAttribute.of(pool.spec()))));
                    return submit(
                            segment,
                            new SegmentListingStep.CountIdle(
                                    label,
                                    bng,
                                    token,
                                    TimeUnit.SECONDS.toMillis(request.getAgeSeconds()),
                                    TimeUnit.SECONDS.toMillis(request.getPeriodSeconds()),
                                    instancesOf(byShown.getOrDefault(true, List.of())),
                                    instancesOf(byShown.getOrDefault(false, List.of()))),
                            context);
                })
                .thenApply(outcomes -> ListingResponse.getDefaultInstance());
    }

    /**
     * Stores the failure with one pool, which need not be the named one, because a wrong pool id may be the very reason. Below feature
     * level 6, the cluster cannot store it, and the step does nothing.
     */
    CompletableFuture<ListingResponse> noteFailure(ListingRequest request, String label, CallContext context) {
        Optional<PoolEntry> pool = context.directory().all().stream()
                .min(Comparator.comparing((PoolEntry each) -> !each.spec().id().equals(request.getPoolId()))
                        .thenComparing(each -> !each.spec().space().equals(request.getSpace()))
                        .thenComparingInt(PoolEntry::instance));
        if (pool.isEmpty() || router.featureLevel() < FeatureLevel.LEVEL_6) {
            return CompletableFuture.completedFuture(ListingResponse.getDefaultInstance());
        }
        Command note = new SegmentListingStep.NoteFailure(
                label,
                pool.get().instance(),
                context.scope().tenant(),
                TimeUnit.SECONDS.toMillis(request.getPeriodSeconds()),
                TableFailureRow.reasonOf(request.getFailure()));
        return submit(pool.get().segment(), note, context).thenApply(outcome -> ListingResponse.getDefaultInstance());
    }

    private static <T> CompletableFuture<List<T>> inEachSegment(
            ListingRequest request,
            CallContext context,
            BiFunction<Integer, List<PoolEntry>, CompletableFuture<T>> step) {
        String space = RequestValidator.space(request.getSpace());
        Set<String> named = Set.copyOf(request.getPoolIdsList());
        return Futures.all(context.directory().all().stream()
                .filter(pool -> pool.spec().space().equals(space))
                .filter(pool -> named.isEmpty() || named.contains(pool.spec().id()))
                .collect(Collectors.groupingBy(PoolEntry::segment, TreeMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .map(segment -> step.apply(segment.getKey(), segment.getValue()))
                .toList());
    }

    private CompletableFuture<Outcome> submit(int segment, Command command, CallContext context) {
        return router.submit(segment, context.ids().next(), command, context).thenApply(Outcomes::accepted);
    }

    private static List<Integer> instancesOf(List<PoolEntry> pools) {
        return pools.stream().map(PoolEntry::instance).toList();
    }
}
