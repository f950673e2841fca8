package io.nexus.server.radius;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.server.radius.packet.PacketIdentity;
import io.nexus.server.radius.packet.RadiusPacket;
import io.nexus.server.radius.packet.RestartScope;
import io.nexus.server.radius.packet.RestartTime;
import io.nexus.server.radius.report.RadiusCounters;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.allocation.LineLeaseService;
import io.nexus.statemachine.command.ExpiryCommand;
import io.nexus.statemachine.command.Outcome;
import io.nexus.statemachine.command.SessionCommand.EndBngSessions;
import io.nexus.statemachine.command.SessionCommand.FindBngs;
import io.nexus.statemachine.model.Bng;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.BngRow;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * Handles Accounting-On and Accounting-Off: the sessions that the BNG had before are over. A first round asks every pool
 * which BNGs the packet may mean, and when the packet was first seen. A second round ends the sessions of those that it
 * certainly means. For a large BNG it only queues that work in the segments. Thread-safe, never blocks.
 *
 * <p>An ambiguous packet leaves the leases to expire: one that matches several BNGs, equals one of the last ten minutes, or is
 * dated before the session because the BNG's clock starts in 1970. The same holds for a session that sent accounting in the second
 * of the restart, or up to five seconds before a restart whose Accounting-On came late. A delayed packet with neither
 * Acct-Delay-Time nor Event-Timestamp also ends the sessions that began after the restart, which get their leases back with their
 * next accounting packets.
 */
final class BngRestarts {
    private static final int POOLS_IN_FLIGHT_PER_SEGMENT = 16;

    /** A BNG with more leases might give up before they have all ended, so the segments end them after the node has responded. */
    private static final int AWAITED_LEASES_MAX = 2_048;

    /** A queued restart ends this many leases at once, to estimate their number. */
    private static final int SAMPLE_LEASES = 4;

    /**
     * After this time a packet that carries no time is acknowledged even if a pool is unavailable. The log forgets the first
     * copy after ten minutes, and a later repetition would end live sessions.
     */
    private static final long RETRANSMISSION_MILLIS_MAX = 300_000;

    private final LineLeaseService leases;
    private final InstantSource clock;
    private final RadiusCounters.RestartListener listener;

    BngRestarts(LineLeaseService leases, InstantSource clock, RadiusCounters.RestartListener listener) {
        this.leases = leases;
        this.clock = clock;
        this.listener = listener;
    }

    /** The result of the first round for one pool, and the number of leases that the second round has ended. */
    private record Survey(PoolEntry pool, List<Bng> bngs, long restartedAtMillis, long eventMillis, AtomicLong ended) {}

    CompletableFuture<Void> report(RadiusPacket packet, CallContext context) {
        PacketIdentity identity = PacketIdentity.of(packet);
        if (identity.bng().isAnonymous()) {
            throw Problem.field("gateway_id", "is missing").exception();
        }
        long now = clock.millis();
        RestartTime time = RestartTime.of(packet, now);
        CallContext metaStep = context.withDeadline(Futures.partialDeadline(context.deadlineNanos(), 4));
        CallContext surveyStep = context.withDeadline(Futures.partialDeadline(context.deadlineNanos(), 2));
        List<CompletableFuture<Survey>> surveyRound = throttled(
                context.directory().all(),
                PoolEntry::segment,
                pool -> survey(pool, packet, identity, time, metaStep, surveyStep));
        return Futures.successes(surveyRound).thenCompose(surveys -> {
            Set<Bng> known =
                    surveys.stream().flatMap(survey -> survey.bngs.stream()).collect(Collectors.toSet());
            RestartScope scope = new RestartScope(identity.bng(), known, surveys.size() == surveyRound.size());
            boolean queues = countLeases(surveys, scope, context) > AWAITED_LEASES_MAX;
            List<CompletableFuture<Boolean>> endRound = throttled(
                    surveys,
                    survey -> survey.pool.segment(),
                    survey -> endSessions(survey, scope, packet, queues, context));
            CompletableFuture<Void> done = Futures.all(endRound).thenAcceptBoth(Futures.all(surveyRound), (a, b) -> {});
            boolean givesUp = !time.isStated()
                    && surveys.stream().anyMatch(survey -> now - survey.restartedAtMillis > RETRANSMISSION_MILLIS_MAX);
            return givesUp ? done.exceptionally(thrown -> null) : done;
        });
    }

    /**
     * Runs the first round for one pool. The meta group remembers the packet too, because the pool's Raft group may be
     * unavailable when the packet first arrives.
     */
    private CompletableFuture<Survey> survey(
            PoolEntry pool,
            RadiusPacket packet,
            PacketIdentity identity,
            RestartTime time,
            CallContext metaStep,
            CallContext context) {
        long key = identity.hashAtBng(
                packet.text("Acct-Status-Type"),
                identity.sessionId(),
                Boolean.toString(packet.receivedSeconds() != 0),
                Integer.toString(pool.instance()));
        CompletableFuture<Long> firstSeen = leases.firstSeen(
                        META_SEGMENT, key, time.latestMillis(), clock.millis(), metaStep)
                .exceptionally(thrown -> time.latestMillis())
                .thenCompose(inMeta -> leases.firstSeen(pool.segment(), key, inMeta, clock.millis(), context)
                        .thenApply(inSegment -> Math.min(inMeta, inSegment)));
        return leases.submit(pool.spec().id(), found -> new FindBngs(found.instance(), identity.bng()), context)
                .thenCombine(
                        firstSeen,
                        (outcome, seen) -> new Survey(
                                pool,
                                outcome.map(found -> ((Outcome.BngsFound) found).bngs())
                                        .orElse(List.of()),
                                time.isStated() ? time.millis() : Math.min(seen, time.millis()),
                                packet.timing(clock.millis()).eventMillis(),
                                new AtomicLong()));
    }

    private static long countLeases(List<Survey> surveys, RestartScope scope, CallContext context) {
        long count = 0;
        for (Survey survey : surveys) {
            for (Bng bng : survey.bngs) {
                BngRow row = context.directory().bngIn(survey.pool.instance(), bng);
                count += row != null && (scope.includes(bng) || scope.includesCopied(bng) || scope.includesProxied(bng))
                        ? row.leases()
                        : 0;
            }
        }
        return count;
    }

    private CompletableFuture<Boolean> endSessions(
            Survey survey, RestartScope scope, RadiusPacket packet, boolean queues, CallContext context) {
        List<CompletableFuture<Boolean>> parts = new ArrayList<>();
        for (Bng bng : survey.bngs) {
            BngRow row = context.directory().bngIn(survey.pool.instance(), bng);
            // If the packet is a copy, the BNG may have gone back from the proxy to the AAA server.
            if (scope.includes(bng)
                    || (row != null && row.paths().isCopied() && scope.includesCopied(bng))
                    || (packet.isCopy() && scope.includesProxied(bng))) {
                parts.add(endSessionsFrom(survey, bng, false, 0, queues, context));
            }
        }
        CompletableFuture<Boolean> all = Futures.all(parts).thenApply(done -> true);
        if (scope.includesUnboundLeases() && !packet.bngId().isEmpty()) {
            // This pass reads every lease that the BNG still has, so it runs after the others have ended theirs.
            all = all.thenCompose(done -> endSessionsFrom(survey, Bng.named(packet.bngId()), true, 0, queues, context));
        }
        return all.whenComplete((done, thrown) -> {
            if (survey.ended.get() > 0) {
                listener.restarted(survey.pool, scope.reported(), survey.ended.get());
            }
        });
    }

    /** Ends the sessions in chunks, so that no command delays other requests for long. */
    private CompletableFuture<Boolean> endSessionsFrom(
            Survey survey, Bng bng, boolean isUnbound, long fromUnit, boolean queues, CallContext context) {
        return leases.submit(
                        survey.pool.spec().id(),
                        pool -> {
                            EndBngSessions part = new EndBngSessions(
                                    pool.instance(),
                                    bng,
                                    isUnbound,
                                    survey.restartedAtMillis,
                                    fromUnit,
                                    survey.eventMillis,
                                    /* isDoubtful= */ true);
                            return queues ? new ExpiryCommand.QueueRestart(part, SAMPLE_LEASES) : part;
                        },
                        context)
                .thenCompose(outcome -> {
                    outcome.ifPresent(part -> survey.ended.addAndGet(((Outcome.ReleasedPart) part).count()));
                    long next = outcome.map(part -> ((Outcome.ReleasedPart) part).nextUnit())
                            .orElse(0L);
                    return next == 0
                            ? CompletableFuture.completedFuture(true)
                            : endSessionsFrom(survey, bng, isUnbound, next, queues, context);
                });
    }

    /** Starts a bounded number of calls for each segment, so that a segment without a leader holds up no other. */
    private static <T, R> List<CompletableFuture<R>> throttled(
            List<T> items, ToIntFunction<T> segment, Function<T, CompletableFuture<R>> call) {
        Map<Integer, List<CompletableFuture<R>>> bySegment = new HashMap<>();
        List<CompletableFuture<R>> all = new ArrayList<>();
        for (T item : items) {
            List<CompletableFuture<R>> started =
                    bySegment.computeIfAbsent(segment.applyAsInt(item), key -> new ArrayList<>());
            int waitsFor = started.size() - POOLS_IN_FLIGHT_PER_SEGMENT;
            CompletableFuture<R> future = waitsFor < 0
                    ? call.apply(item)
                    : started.get(waitsFor).handle((value, thrown) -> item).thenCompose(call);
            started.add(future);
            all.add(future);
        }
        return all;
    }
}
