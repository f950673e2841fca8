package io.nexus.server.service.sync;

import io.nexus.api.v1.SessionEnd;
import io.nexus.api.v1.SyncGatewayRequest;
import io.nexus.api.v1.SyncGatewayResponse;
import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.Problems;
import io.nexus.cluster.raft.CommandRouter;
import io.nexus.crdt.Digest;
import io.nexus.server.service.Outcomes;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.allocation.ReclaimConflicts;
import io.nexus.server.service.bng.RefusedPageLog;
import io.nexus.server.service.directory.SegmentPools;
import io.nexus.server.service.read.ReplicaFreshness;
import io.nexus.statemachine.codec.CommandCodec;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SyncCommand;
import io.nexus.statemachine.model.Attachment;
import io.nexus.statemachine.model.FeatureLevel;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.model.Reason;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Serves {@code SyncGateway}. It sends one command to each segment with pools of the caller, and merges the answers. The node
 * keeps no state, so any node can take any page. A segment that does not answer asks for the table when it is back.
 * Thread-safe; never blocks.
 */
public final class SyncService {
    /** All BNGs are told to call at the same instant. Their commands wait this long for each other, and so share log entries. */
    private static final long GATHERING_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long BACKLOG_INTERVAL_MILLIS = 200;

    /** A BNG whose table has to wait for those of others calls again after this time, or up to twice as much. */
    private static final long TURN_INTERVAL_MILLIS = 500;

    /** Leaves room for the envelope within the router's limit of 512 KiB. */
    private static final int COMMAND_BYTES_MAX = 500 << 10;

    private final CommandRouter router;
    private final ReplicaFreshness replicas;
    private final ReclaimConflicts conflicts;
    private final InstantSource clock;
    private final RefusedPageLog refusedPages;

    public SyncService(
            CommandRouter router, ReplicaFreshness replicas, ReclaimConflicts conflicts, InstantSource clock) {
        this.conflicts = conflicts;
        this.router = router;
        this.replicas = replicas;
        this.clock = clock;
        this.refusedPages = new RefusedPageLog(clock);
    }

    private record Answer(int segment, Outcome.Synchronized outcome) {}

    public CompletableFuture<SyncGatewayResponse> sync(SyncGatewayRequest request, CallContext context) {
        return refusedPages.watch(request, context.scope(), submit(request, context));
    }

    private CompletableFuture<SyncGatewayResponse> submit(SyncGatewayRequest request, CallContext context) {
        return Futures.guarded(() -> {
            requireReady(context);
            String gateway = required("gateway_id", request.getGatewayId());
            context.scope().requireGateway(gateway);
            long process = Digest.of(
                            required("process_id", request.getProcessId()).getBytes(StandardCharsets.UTF_8),
                            new byte[0])
                    .lo();
            List<PoolEntry> all = context.directory().all();
            SegmentPools pools = SegmentPools.of(all);
            int level = Math.max(FeatureLevel.LEVEL_5, Math.min(FeatureLevel.LEVEL_6, router.featureLevel()));
            TablePageSpec page =
                    request.hasTable() ? new TablePageSpec(request.getTable(), gateway, all, context) : null;
            CallContext step = context.withDeadline(Futures.partialDeadline(context.deadlineNanos(), 2))
                    .deferredBy(page == null ? GATHERING_NANOS : 0);
            Map<Integer, SyncCommand.Call> commands = new TreeMap<>();
            pools.segments().forEach(segment -> {
                SyncCommand.Page part = page == null ? null : page.partOf(segment);
                if (page == null || part != null) { // a segment that is down does not slow every page
                    commands.put(
                            segment,
                            new SyncCommand.Call(
                                    gateway, context.scope().tenant(), process, pools.in(segment, level), part, level));
                }
            });
            commands.values().forEach(SyncService::requireFits);
            List<CompletableFuture<Answer>> calls = new ArrayList<>();
            commands.forEach((segment, command) -> calls.add(router.submit(
                            segment, context.ids().next(), command, step)
                    .thenApply(result -> new Answer(segment, (Outcome.Synchronized) Outcomes.accepted(result)))));
            return Futures.successes(calls)
                    .thenCompose(answers ->
                            answers.isEmpty() ? Futures.all(calls) : CompletableFuture.completedFuture(answers))
                    .thenCompose(answers -> failIfRefused(calls, page != null).thenApply(done -> answers))
                    .thenCompose(answers -> conflicts
                            .reportListed(
                                    gateway,
                                    answers.stream()
                                            .flatMap(answer -> answer.outcome.conflicts().stream())
                                            .toList(),
                                    context)
                            .thenApply(done -> answers))
                    .thenApply(answers -> {
                        SyncGatewayResponse.Builder response = merge(answers, context);
                        if (page != null) {
                            response.setResult(page.results()
                                    .complete(answers.stream()
                                            .collect(Collectors.toMap(Answer::segment, Answer::outcome))));
                        }
                        return response.build();
                    });
        });
    }

    /** Makes each segment with pools of the caller ask the BNG for its table. Returns false if none of them knows the BNG. */
    public CompletableFuture<Boolean> requestTable(String gateway, CallContext context) {
        return Futures.guarded(() -> {
            requireReady(context);
            SyncCommand command = new SyncCommand.RequestTable(
                    required("gateway_id", gateway), context.scope().tenant());
            return Futures.all(SegmentPools.of(context.directory().all()).segments().stream()
                            .map(segment -> router.submit(segment, context.ids().next(), command, context)
                                    .thenApply(result -> ((Outcome.Accepted) Outcomes.accepted(result)).count() > 0))
                            .toList())
                    .thenApply(known -> known.contains(true));
        });
    }

    void requireReady(CallContext context) {
        replicas.requirePoolOrRecentCatalogue(context.directory().all());
    }

    /** The router would refuse only this segment's part, and the answers of the other segments would hide that. */
    private static void requireFits(SyncCommand.Call command) {
        if (command.page() != null && CommandCodec.encode(command).length > COMMAND_BYTES_MAX) {
            throw Problem.of(
                            Reason.MESSAGE_TOO_LARGE,
                            "The ids of this page are too long for one log entry. Nothing was changed. Send at most 500 sessions per page.")
                    .exception();
        }
    }

    /**
     * Keeps the answers of other segments from hiding two failures. A segment that refuses the BNG, as at the limit of BNGs, does
     * not keep its leases. A busy segment that misses one page would need the whole table again, so the BNG has to retry that page.
     */
    private static CompletableFuture<?> failIfRefused(List<CompletableFuture<Answer>> calls, boolean hasPage) {
        Set<Reason> passedOn = hasPage
                ? Set.of(Reason.INVALID_FIELD, Reason.OVERLOADED, Reason.OUTCOME_UNKNOWN)
                : Set.of(Reason.INVALID_FIELD);
        return Futures.all(calls.stream()
                .map(call -> call.handle((answer, thrown) -> {
                    if (thrown != null && passedOn.contains(Problems.of(thrown).reason())) {
                        throw Problems.of(thrown).exception();
                    }
                    return true;
                }))
                .toList());
    }

    static String required(String field, String value) {
        RequestValidator.throwIfInvalid(
                field,
                value.isEmpty() ? "A value is required." : Ids.attachmentProblem(value, Attachment.GATEWAY_BYTES_MAX));
        return value;
    }

    private SyncGatewayResponse.Builder merge(List<Answer> answers, CallContext context) {
        answers.stream()
                .map(answer -> answer.outcome.page())
                .min(Comparator.naturalOrder())
                .ifPresent(SyncService::requireTaken);
        SyncGatewayResponse.Builder response = SyncGatewayResponse.newBuilder();
        SyncToken token = new SyncToken(context.ids().next(), new TreeMap<>());
        long interval = SyncCommand.CALL_INTERVAL_MILLIS;
        long nextMillis = interval - clock.millis() % interval;
        response.setNextCallMs(nextMillis < interval / 10 ? nextMillis + interval : nextMillis);
        for (Answer answer : answers) {
            SyncCommand.Details details = answer.outcome.details();
            if (details != null && details.waitsForTurn()) { // the random part spreads the calls of the waiting BNGs
                long spread = TURN_INTERVAL_MILLIS + Math.floorMod(token.table(), TURN_INTERVAL_MILLIS);
                response.setNextCallMs(Math.min(response.getNextCallMs(), spread));
            }
            token.segments().put(answer.segment, answer.outcome.token());
            response.setTableWanted(response.getTableWanted() || answer.outcome.wantsTable());
            if (answer.outcome.hasBacklog()) {
                response.setNextCallMs(BACKLOG_INTERVAL_MILLIS);
            }
            answer.outcome.asked().stream()
                    .limit(SyncCommand.ASKED_MAX - response.getAskedCount())
                    .forEach(address -> response.addAsked(address.address()));
            for (SyncCommand.Ending ending : answer.outcome.endings()) {
                PoolEntry pool = context.directory().byInstance(ending.instance());
                if (pool != null && response.getEndCount() < SyncCommand.PAGE_ENTRIES_MAX) {
                    response.addEnd(SessionEnd.newBuilder()
                            .setSubscriberId(ending.holder().subscriber())
                            .setPoolId(pool.spec().id())
                            .setIp(ending.address().address())
                            .setDuid(HexFormat.of().formatHex(ending.holder().duid()))
                            .setIaid(ending.holder().iaid())
                            .setReason(ending.why().name()));
                }
            }
        }
        return response.setTableToken(token.encode());
    }

    /** Throws unless the best of the segments' results is that the page was taken. */
    private static void requireTaken(SyncCommand.PageResult result) {
        String advice = " The table has freed nothing. Send a new one with a new token.";
        switch (result) {
            case TAKEN -> {}
            case INCOMPLETE ->
                throw Problem.field("table.number", "A page before the last one is missing.%s", advice)
                        .exception();
            case REPEATED ->
                throw Problem.field(
                                "table.number",
                                "The table has another page with this number, or one beyond its last.%s",
                                advice)
                        .exception();
            case OUTDATED ->
                throw Problem.field(
                                "table.token",
                                "The token is over ten minutes old, belongs to another BNG, or precedes a restore, a recovery or a later table.%s",
                                advice)
                        .exception();
        }
    }
}
