package io.nexus.api.service.lookup;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.error.Problem;
import io.nexus.api.service.ReadConsistency;
import io.nexus.api.service.read.ConsistencyTokenValidator;
import io.nexus.api.service.read.LeaderReads;
import io.nexus.api.service.read.LinearizableReader.Word;
import io.nexus.api.service.read.LocalReplicas;
import io.nexus.api.service.read.LookupQuery;
import io.nexus.api.service.read.LookupResult;
import io.nexus.api.service.read.PartialLookupResult;
import io.nexus.api.service.read.PartialLookupResult.Part;
import io.nexus.api.service.read.ReadBarrier;
import io.nexus.api.service.read.ReadBarrierBatcher;
import io.nexus.api.service.read.ReadSources;
import io.nexus.api.service.read.ReplicaFreshness;
import io.nexus.api.service.read.StoreReader;
import io.nexus.crdt.Branches.Coverage;
import io.nexus.crdt.Token;
import io.nexus.statemachine.model.Allocation;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One lookup on its way: waits for the write that the caller names, reads this node's copies, and asks owners as long
 * as something of the answer is too old, or nothing was found and an owner concerned has not said so.
 */
public final class LookupRun {
    /** How long the owner is waited for where a copy that may be wrong could answer. */
    private static final long DOUBT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Who has less time than this asks the owners at once: to wait for a question that is shared can take a third of it. */
    private static final long LEVEL_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final ReadSources sources;
    private final LocalReplicas copies;
    private final StoreReader reader;
    private final LeaderReads owners;
    private final ReadBarrierBatcher level;
    private final Executor executor;
    private final Question question;
    private final ReadConsistency demand;

    /**
     * What is asked.
     *
     * @param concerned segments in which the answer may be, as far as this node knows
     * @param all segments in which it may be whatever this node knows
     */
    record Question(
            LookupQuery inquiry,
            Set<Integer> concerned,
            Set<Integer> all,
            ReadConsistency demand,
            long deadlineNanos) {}

    LookupRun(
            ReadSources sources,
            LocalReplicas copies,
            StoreReader reader,
            LeaderReads owners,
            ReadBarrierBatcher level,
            Executor executor,
            Question question) {
        this.sources = sources;
        this.copies = copies;
        this.reader = reader;
        this.owners = owners;
        this.level = level;
        this.executor = executor;
        this.question = question;
        this.demand = question.demand;
    }

    CompletableFuture<LookupResult> answer() {
        LookupResult atHand = demand.strict() ? null : atHand();
        return atHand == null ? answerFurther() : CompletableFuture.completedFuture(atHand);
    }

    /**
     * Most of all lookups: something is found, in memory, and the caller sets no condition. They are answered on the thread that
     * asks, because to hand them to another and back costs as much as to answer them. Null: not so.
     */
    @Nullable
    LookupResult atHand() {
        try {
            return question.concerned == question.all ? anywhereAtHand() : hereAtHand();
        } catch (RuntimeException notSo) { // mostly that it is on disk; a failure comes again, and is told, further on
            return null;
        }
    }

    private @Nullable LookupResult hereAtHand() {
        if (!isIntact()) {
            return null;
        }
        PartialLookupResult found = readHere(question.concerned, reader::readCached);
        return found.foundAny() ? found.answer(System.nanoTime()) : null;
    }

    private @Nullable LookupResult anywhereAtHand() {
        LocalReplicas.Moment moment = copies.moment(question.all); // before the rows: they are at least of then
        Map<Integer, List<Allocation>> rows =
                moment.intact() ? reader.readCached(question.inquiry, question.all) : Map.of();
        return rows.isEmpty() ? null : PartialLookupResult.answer(rows.values(), moment.asOf());
    }

    private CompletableFuture<LookupResult> answerFurther() {
        Token token = demand.token();
        if (token == null || !question.concerned.contains(token.stream())) {
            return CompletableFuture.completedFuture(demand.owner() ? question.concerned : Set.<Integer>of())
                    .thenComposeAsync(this::read, executor);
        }
        long nanos = Math.min(ReadBarrier.TOKEN_WAIT_NANOS, question.deadlineNanos - System.nanoTime());
        return sources.waiters()
                .await(token, demand.owner() ? 0 : nanos)
                .thenComposeAsync(coverage -> afterWaiting(token, coverage), executor);
    }

    /** What this node's copies say, without asking anybody. Blocks on disk. */
    LookupResult known() {
        return readHere(question.concerned).answer(System.nanoTime());
    }

    private CompletableFuture<LookupResult> afterWaiting(Token token, Coverage coverage) {
        if (coverage == Coverage.LOST) {
            return CompletableFuture.failedFuture(ConsistencyTokenValidator.lost(token));
        }
        Set<Integer> ask = new TreeSet<>(demand.owner() ? question.concerned : Set.of());
        if (coverage != Coverage.SATISFIED) {
            ask.add(token.stream());
        }
        return read(ask);
    }

    /** @param demanded segments for which this node's word is not enough, however good its copy */
    private CompletableFuture<LookupResult> read(Set<Integer> demanded) {
        if (demanded.isEmpty() && isIntact()) {
            PartialLookupResult local = readHere(question.concerned);
            boolean isEnough = local.foundAny() || demand.strict();
            return isEnough || question.deadlineNanos - System.nanoTime() < LEVEL_NANOS ? complete(local) : onceLevel();
        }
        Set<Integer> ask = new TreeSet<>(demanded);
        question.concerned.stream().filter(segment -> !copies.intact(segment)).forEach(ask::add);
        Set<Integer> here = new TreeSet<>(question.concerned);
        here.removeAll(ask);
        PartialLookupResult local = readHere(here);
        if (ask.isEmpty()) {
            return complete(local);
        }
        PartialLookupResult doubtful = demand.strict() ? PartialLookupResult.NOTHING : readHere(question.concerned);
        return ask(local, ask, demand.strict() && !demand.owner(), doubtful.foundAny() ? DOUBT_NANOS : Long.MAX_VALUE)
                .handle((gathered, failure) -> {
                    if (gathered != null) {
                        return complete(gathered);
                    }
                    return doubtful.foundAny()
                            ? CompletableFuture.completedFuture(doubtful.answer(System.nanoTime()))
                            : CompletableFuture.<LookupResult>failedFuture(failure);
                })
                .thenCompose(Function.identity());
    }

    /**
     * Nothing was found. Whether there is something by now is read here again once the owners have said how far they are: they
     * are asked for many lookups at once, and not what each wants to know.
     */
    private CompletableFuture<LookupResult> onceLevel() {
        return level.of(question.concerned).thenComposeAsync(this::readLevel, executor);
    }

    private CompletableFuture<LookupResult> readLevel(Map<Integer, Long> since) {
        if (isIntact()) {
            PartialLookupResult again = readHere(question.concerned);
            boolean isOpen = since.keySet().stream().anyMatch(segment -> reader.poolOpen(question.inquiry, segment));
            if (isIntact()) { // also by now
                return complete(again.level(since, isOpen));
            }
        }
        return read(Set.of());
    }

    private boolean isIntact() {
        return question.concerned.stream().allMatch(copies::intact);
    }

    /** Answers if what was gathered is enough, else asks for what is open. Each round confirms at least one segment. */
    private CompletableFuture<LookupResult> complete(PartialLookupResult gathered) {
        long now = System.nanoTime();
        long bound = demand.maxStalenessMillis();
        Set<Integer> tooOld = bound == 0 ? Set.of() : gathered.olderThan(bound, now);
        Set<Integer> open = tooOld.isEmpty() && !gathered.foundAny() ? unasked(gathered) : tooOld;
        return open.isEmpty()
                ? CompletableFuture.completedFuture(gathered.answer(now))
                : ask(gathered, open, !tooOld.isEmpty(), Long.MAX_VALUE).thenCompose(this::complete);
    }

    /** Whose word is missing for "there is none". A pool may have ended, and another segment taken its place. */
    private Set<Integer> unasked(PartialLookupResult gathered) {
        Set<Integer> unasked = new TreeSet<>(question.concerned);
        unasked.removeAll(gathered.confirmed());
        if (unasked.isEmpty() && !gathered.poolOpen()) {
            boolean isListKnown = gathered.confirmed().contains(META_SEGMENT);
            unasked.addAll(question.all);
            unasked.addAll(isListKnown ? reader.segments() : Set.of());
            unasked.removeAll(gathered.confirmed());
            if (unasked.isEmpty() && !isListKnown && ReplicaFreshness.isCatalogueOld(sources.cluster())) {
                unasked.add(META_SEGMENT); // there may be a segment that this node has not heard of
            }
        }
        return unasked;
    }

    private CompletableFuture<PartialLookupResult> ask(
            PartialLookupResult before, Set<Integer> segments, boolean stale, long patience) {
        long now = System.nanoTime();
        long deadline = now + Math.min(question.deadlineNanos - now, patience);
        Reason otherwise = stale ? Reason.STALE_READ : Reason.OWNER_UNREACHABLE;
        return owners.ask(new LeaderReads.Question(question.inquiry, otherwise, deadline), segments)
                .thenCompose(this::withCatalogue)
                .thenApply(words -> {
                    words.forEach(word -> ConsistencyTokenValidator.requireWrite(demand.token(), word));
                    return before.with(words, now);
                });
    }

    /** If the catalogue's owner was asked: waits until this node's copy is as far as it was. */
    private CompletableFuture<List<Word>> withCatalogue(List<Word> words) {
        for (Word word : words) {
            if (word.segment() == META_SEGMENT) {
                Token then = new Token(META_SEGMENT, word.incarnation(), word.seq());
                return sources.waiters()
                        .await(then, ReadBarrier.TOKEN_WAIT_NANOS)
                        .thenApplyAsync(
                                coverage -> {
                                    if (coverage == Coverage.NOT_YET) {
                                        throw Problem.retry(
                                                        Reason.STALE_READ,
                                                        RETRY_AFTER,
                                                        "this node's catalogue is behind, and there may be a pool that it does not know:"
                                                                + " try again, or ask another node")
                                                .exception();
                                    }
                                    return words;
                                },
                                executor);
            }
        }
        return CompletableFuture.completedFuture(words);
    }

    /* --------------- this node's copies --------------- */

    private PartialLookupResult readHere(Set<Integer> segments) {
        return readHere(segments, reader::read);
    }

    private PartialLookupResult readHere(
            Set<Integer> segments, BiFunction<LookupQuery, Set<Integer>, Map<Integer, List<Allocation>>> read) {
        boolean isPatient = !demand.strict();
        List<Part> parts = new ArrayList<>(segments.size());
        for (int segment : segments) { // before the rows: they are at least of then
            parts.add(isPatient ? copies.recentPart(segment) : copies.part(segment));
        }
        Map<Integer, List<Allocation>> rows = read.apply(question.inquiry, segments);
        if (!rows.isEmpty()) {
            parts.replaceAll(part -> part.having(rows.getOrDefault(part.segment(), List.of())));
        }
        return PartialLookupResult.here(parts);
    }
}
