package io.nexus.server.service.sync;

import io.nexus.api.v1.ListingRequest;
import io.nexus.api.v1.ListingResponse;
import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.server.service.Outcomes;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.access.Scope;
import io.nexus.server.service.bng.BngQueryService;
import io.nexus.statemachine.command.ListingStep;
import io.nexus.statemachine.command.ListingStep.Action;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SegmentListingStep;
import io.nexus.statemachine.model.AddressText;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Parsed;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Prefix;
import io.nexus.statemachine.model.TableToken;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Serves the steps of {@code nexus bng sync}. A step for one pool is one {@link ListingStep}, and {@link SpaceListingService} serves the others. The node keeps no state. Thread-safe; never blocks. */
public final class ListingService {
    private static final long AGE_SECONDS_MAX = TimeUnit.DAYS.toSeconds(1);

    private final CommandRouter router;
    private final SyncService sync;
    private final BngQueryService bngs;
    private final SpaceListingService spaces;

    public ListingService(CommandRouter router, SyncService sync, BngQueryService bngs) {
        this.router = router;
        this.sync = sync;
        this.bngs = bngs;
        this.spaces = new SpaceListingService(router);
    }

    public CompletableFuture<ListingResponse> compare(ListingRequest request, CallContext context) {
        return Futures.guarded(() -> {
            String label = validLabel(request, context);
            return request.getStep().equals(SegmentListingStep.SURVEY)
                    ? spaces.survey(request, label, context)
                            .thenCombine(
                                    identify(label, Action.COMPARE, context),
                                    (survey, sender) -> survey.toBuilder()
                                            .setNamesakeLeases(sender.namesakeLeases())
                                            .build())
                    : serve(
                            request,
                            label,
                            EnumSet.of(Action.BEGIN, Action.SCAN, Action.COMPARE, Action.SCAN_WAITING),
                            context);
        });
    }

    public CompletableFuture<ListingResponse> apply(ListingRequest request, CallContext context) {
        return Futures.guarded(() -> {
            String label = validLabel(request, context);
            if (request.getStep().equals(SegmentListingStep.NOTE_FAILURE)) {
                return spaces.noteFailure(request, label, context);
            }
            return request.getStep().equals(SegmentListingStep.COUNT_IDLE)
                    ? identify(label, Action.COUNT_TABLE, context)
                            .thenCompose(sender -> spaces.countIdle(request, label, sender.identity(), context))
                    : serve(request, label, EnumSet.range(Action.PROTECT, Action.OPT_OUT), context);
        });
    }

    /** Checks what all steps have in common, and returns the BNG's name, or its address in the usual notation. */
    private String validLabel(ListingRequest request, CallContext context) {
        sync.requireReady(context);
        context.scope().requireGateway(SyncService.required("bng", request.getBng()));
        RequestValidator.throwIfInvalid(
                "entries",
                request.getEntriesCount() > ListingStep.ENTRIES_MAX
                        ? "The limit is " + ListingStep.ENTRIES_MAX + "."
                        : null);
        RequestValidator.throwIfInvalid(
                "age_seconds",
                Integer.toUnsignedLong(request.getAgeSeconds()) > AGE_SECONDS_MAX ? "The limit is a day." : null);
        long period = Integer.toUnsignedLong(request.getPeriodSeconds());
        RequestValidator.throwIfInvalid(
                "period_seconds",
                (period != 0
                                        || Set.of(SegmentListingStep.COUNT_IDLE, SegmentListingStep.NOTE_FAILURE)
                                                .contains(request.getStep()))
                                && (period < ListingStep.PERIOD_SECONDS_MIN || period > ListingStep.PERIOD_SECONDS_MAX)
                        ? "The period must be between 10 seconds and a day."
                        : null);
        Parsed<Prefix> address = AddressText.parseAddress(request.getBng());
        return address.isOk() ? address.get().address() : request.getBng();
    }

    private CompletableFuture<ListingResponse> serve(
            ListingRequest request, String label, Set<Action> allowed, CallContext context) {
        Action action = allowed.stream()
                .filter(each -> request.getStep().isEmpty() || each.name().equals(request.getStep()))
                .findFirst()
                .orElseThrow(() -> Problem.field("step", "The step must be one of %s.", allowed)
                        .exception());
        if (action == Action.SCAN_WAITING && router.featureLevel() < FeatureLevel.LEVEL_6) {
            return CompletableFuture.completedFuture(ListingResponse.getDefaultInstance());
        }
        return context.resolvePool("pool_id", RequestValidator.pool("pool_id", request.getPoolId()))
                .thenCompose(pool -> {
                    // An opt-out also removes the failure of a BNG that was never opted in, and must report that as a
                    // success.
                    boolean wasOptedIn = context.directory().optedIn(pool.instance()).stream()
                                    .anyMatch(row -> row.isCalled(label))
                            || (action == Action.OPT_OUT
                                    && context.directory().tableFailures().stream()
                                            .anyMatch(row -> row.instance() == pool.instance()
                                                    && row.label().equals(label)));
                    return identify(label, action, context)
                            .thenCompose(sender -> router.submit(
                                    pool.segment(),
                                    context.ids().next(),
                                    step(
                                            request,
                                            sender.permitted(action),
                                            pool,
                                            label,
                                            sender.identity(),
                                            context.scope()),
                                    context))
                            .thenApply(result -> response(action, pool, (Outcome.Compared) Outcomes.accepted(result))
                                    .setOptedIn(wasOptedIn)
                                    .build());
                });
    }

    /** One BNG's listing must not end the sessions of another with the same name. The steps that store no identity and judge no listed address skip the search. */
    private CompletableFuture<ListingSender> identify(String label, Action action, CallContext context) {
        if (action == Action.OPT_OUT || (action.isReadOnly() && action != Action.COMPARE)) {
            return CompletableFuture.completedFuture(ListingSender.named(label));
        }
        return bngs.called(label, context)
                .thenApply(called ->
                        ListingSender.of(label, called, router.featureLevel(), context.directory(), bngs.nowMillis()));
    }

    private static ListingStep step(
            ListingRequest request, Action action, PoolEntry pool, String label, Bng bng, Scope scope) {
        return new ListingStep(
                action,
                pool.instance(),
                label,
                bng,
                action == Action.BEGIN || action == Action.OPT_OUT
                        ? SpaceListingService.NO_TOKEN
                        : token(request, pool, label),
                TimeUnit.SECONDS.toMillis(request.getAgeSeconds()),
                Integer.toUnsignedLong(request.getCursor()),
                request.getEntriesList().stream()
                        .map(entry -> new ListingStep.Entry(
                                unit(entry.getIp(), pool),
                                scope.allowsRealm(Ids.realm(entry.getSubscriberId())) ? entry.getSubscriberId() : ""))
                        .toList(),
                action == Action.PROTECT || action == Action.STOP_AWAITING || action == Action.COUNT_TABLE
                        ? TimeUnit.SECONDS.toMillis(request.getPeriodSeconds())
                        : 0);
    }

    /** The token of a survey is valid in each pool of its segment. */
    private static TableToken token(ListingRequest request, PoolEntry pool, String label) {
        TableToken token = SyncToken.parse("token", request.getToken())
                .segments()
                .getOrDefault(pool.segment(), SpaceListingService.NO_TOKEN);
        return token.epoch() == ListingStep.epoch(SegmentListingStep.ALL_POOLS, label)
                ? token.withEpoch(ListingStep.epoch(pool.instance(), label))
                : token;
    }

    private static Prefix unit(String ip, PoolEntry pool) {
        RequestValidator.throwIfInvalid("ip", ip.isEmpty() ? "A value is required." : null);
        return Objects.requireNonNull(RequestValidator.unit(ip, pool.spec()));
    }

    private static ListingResponse.Builder response(Action action, PoolEntry pool, Outcome.Compared outcome) {
        ListingResponse.Builder response = ListingResponse.newBuilder().setNextCursor((int) outcome.nextUnit());
        if (action == Action.BEGIN) {
            response.setToken(new SyncToken(0, Map.of(pool.segment(), outcome.token())).encode());
        }
        for (ListingStep.Finding finding : outcome.findings()) {
            ListingStep.Verdict verdict = switch (finding.verdict()) {
                case AGREED_AFTER_LOSS -> ListingStep.Verdict.AGREED;
                case ON_TIME_UNCHANGED -> ListingStep.Verdict.ON_TIME;
                case ONLY_BNG_WAITING -> ListingStep.Verdict.ONLY_BNG;
                default -> finding.verdict();
            };
            response.addFindingsBuilder()
                    .setIp(
                            finding.address().isAddress()
                                    ? finding.address().address()
                                    : finding.address().toString())
                    .setVerdict(verdict.name())
                    .setBeganAfterLoss(finding.verdict() == ListingStep.Verdict.AGREED_AFTER_LOSS)
                    .setWaiting(finding.verdict() == ListingStep.Verdict.ONLY_BNG_WAITING)
                    .setUnchanged(finding.verdict() == ListingStep.Verdict.ON_TIME_UNCHANGED)
                    .setSubscriberId(finding.subscriber())
                    .setGatewayId(finding.gateway())
                    .setSessionId(finding.session())
                    .setLine(finding.line())
                    .setReported(finding.isReported())
                    .setReplacedSessionId(finding.replacedSession());
        }
        return response;
    }
}
