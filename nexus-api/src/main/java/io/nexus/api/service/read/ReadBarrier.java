package io.nexus.api.service.read;

import static io.nexus.statemachine.model.ClusterPlan.META_SEGMENT;

import io.nexus.api.error.Problem;
import io.nexus.api.service.ReadConsistency;
import io.nexus.api.service.read.LinearizableReader.Word;
import io.nexus.crdt.Branches.Coverage;
import io.nexus.crdt.Token;
import io.nexus.statemachine.model.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Brings this node's copies as far as their owners are, for answers that are read from many rows: each owner proves that it
 * is one and says how far it is, and the copy gets there. What is told is since when copies are level with their owners, by
 * this node's {@link System#nanoTime}. Thread-safe, never blocks.
 */
public final class ReadBarrier {
    /** Time to wait for the write of a consistency token before the leader is asked. */
    public static final long TOKEN_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A copy that takes longer is not about to get there. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Nor is one that many wait for. */
    private static final int SOON_MILLIS = 50;

    private static final long SOON_NANOS = TimeUnit.MILLISECONDS.toNanos(SOON_MILLIS);
    /** So much earlier than the caller gives up, he hears why. */
    private static final long SPARE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final ReadSources sources;
    private final LocalReplicas copies;
    private final LeaderReads owners;
    private final Executor executor;

    public ReadBarrier(ReadSources sources, LocalReplicas copies, LeaderReads owners, Executor executor) {
        this.sources = sources;
        this.copies = copies;
        this.owners = owners;
        this.executor = executor;
    }

    /** Until when a copy is waited for. */
    private static long patience(long deadlineNanos) {
        long now = System.nanoTime();
        return now + Math.min(PATIENCE_NANOS, deadlineNanos - SPARE_NANOS - now);
    }

    /**
     * All of them and the catalogue, as far as that is possible: those whose owner cannot be asked, or that do not get there,
     * are left out.
     */
    CompletableFuture<Map<Integer, Long>> possible(
            LookupQuery inquiry, Supplier<Set<Integer>> segments, long deadlineNanos) {
        return new Possible(inquiry, segments, patience(deadlineNanos)).all();
    }

    /**
     * Those, and the catalogue, that are not as fresh as demanded; fails where one does not get there.
     *
     * @param segments as in {@link ConsistencyWaiter#level}
     * @param before those that are level already
     */
    public CompletableFuture<Map<Integer, Long>> demanded(
            ReadConsistency demand, Supplier<Set<Integer>> segments, Map<Integer, Long> before, long deadlineNanos) {
        return new Demanded(demand, segments, before, deadlineNanos).all();
    }

    /** Those of the segments that get there within {@value #SOON_MILLIS} ms. */
    public CompletableFuture<Map<Integer, Long>> soon(Set<Integer> segments) {
        long now = System.nanoTime();
        return ask(LookupQuery.POSITION, segments, now + SOON_NANOS)
                .completeOnTimeout(Set.of(), SOON_NANOS, TimeUnit.NANOSECONDS)
                .thenApplyAsync(
                        reached -> {
                            Map<Integer, Long> level = new TreeMap<>();
                            reached.forEach(segment -> level.put(segment, now));
                            return level;
                        },
                        executor)
                .exceptionallyAsync(refused -> Map.of()); // whoever completed this has other work to do
    }

    /** Those of the segments whose owner says how far it is, and whose copies here get there. */
    private CompletableFuture<Set<Integer>> ask(LookupQuery inquiry, Set<Integer> segments, long untilNanos) {
        return owners.askWhoAnswers(new LeaderReads.Question(inquiry, Reason.OWNER_UNREACHABLE, untilNanos), segments)
                .thenCompose(words -> reached(words, untilNanos))
                .exceptionally(failure -> Set.of());
    }

    /** Those of the segments whose copies here get as far as their owners are. */
    private CompletableFuture<Set<Integer>> reached(List<Word> words, long untilNanos) {
        CompletableFuture<Set<Integer>> reached = CompletableFuture.completedFuture(new TreeSet<>());
        for (Word word : words) {
            Token there = new Token(word.segment(), word.incarnation(), word.seq());
            CompletableFuture<Coverage> here = sources.waiters().await(there, untilNanos - System.nanoTime());
            reached = reached.thenCombine(here, (segments, coverage) -> {
                if (coverage == Coverage.SATISFIED) {
                    segments.add(word.segment());
                }
                return segments;
            });
        }
        return reached;
    }

    /** The catalogue may name another segment once this node has heard of it, which is looked at then. */
    private final class Demanded {
        private final ReadConsistency demand;
        private final Supplier<Set<Integer>> segments;
        private final long deadlineNanos;
        private final Map<Integer, Long> level;
        private boolean isTokenAwaited;
        private boolean isWriteMissing;

        private Demanded(
                ReadConsistency demand,
                Supplier<Set<Integer>> segments,
                Map<Integer, Long> before,
                long deadlineNanos) {
            this.level = new TreeMap<>(before);
            this.demand = demand;
            this.segments = segments;
            this.deadlineNanos = deadlineNanos;
        }

        private CompletableFuture<Map<Integer, Long>> all() {
            Set<Integer> concerned = new TreeSet<>(segments.get());
            Token token = demand.token();
            boolean mayLackPools = concerned.isEmpty() || (token != null && isOfAnUnknownPool(token, concerned));
            concerned.add(META_SEGMENT);
            if (token != null && !isTokenAwaited && concerned.contains(token.stream())) {
                isTokenAwaited = true;
                return await(token);
            }
            Set<Integer> open = new TreeSet<>();
            for (int segment : concerned) {
                boolean isDoubtful = segment == META_SEGMENT && mayLackPools;
                if (!level.containsKey(segment) && (isDoubtful || isTooOld(segment))) {
                    open.add(segment);
                }
            }
            if (isWriteMissing && token != null) { // also of a copy that is level: it may never have been made
                open.add(token.stream());
            }
            return open.isEmpty() ? CompletableFuture.completedFuture(level) : ask(open);
        }

        /** What is asked for may be there by now, or there too, and this node has not heard of it. */
        private static boolean isOfAnUnknownPool(Token token, Set<Integer> concerned) {
            return token.stream() != META_SEGMENT
                    && (concerned.contains(META_SEGMENT) || !concerned.contains(token.stream()));
        }

        private CompletableFuture<Map<Integer, Long>> await(Token token) {
            long nanos = Math.min(TOKEN_WAIT_NANOS, deadlineNanos - System.nanoTime());
            return sources.waiters()
                    .await(token, demand.owner() ? 0 : nanos)
                    .thenComposeAsync(
                            coverage -> {
                                if (coverage == Coverage.LOST) {
                                    throw ConsistencyTokenValidator.lost(token);
                                }
                                isWriteMissing = coverage == Coverage.NOT_YET;
                                return all();
                            },
                            executor);
        }

        private boolean isTooOld(int segment) {
            if (demand.owner() || (demand.strict() && !copies.intact(segment))) {
                return true;
            }
            long bound = demand.maxStalenessMillis();
            long age = bound == 0 ? 0 : sources.cluster().stalenessMillis(segment);
            return age < 0 || age > bound;
        }

        private CompletableFuture<Map<Integer, Long>> ask(Set<Integer> open) {
            Reason otherwise = demand.strict() && !demand.owner() ? Reason.STALE_READ : Reason.OWNER_UNREACHABLE;
            LookupQuery inquiry = LookupQuery.POSITION.reflecting(demand.token());
            long now = System.nanoTime();
            return owners.ask(new LeaderReads.Question(inquiry, otherwise, deadlineNanos), open)
                    .thenCompose(words -> {
                        words.forEach(word -> ConsistencyTokenValidator.requireWrite(demand.token(), word));
                        isWriteMissing = false;
                        return reached(words, patience(deadlineNanos));
                    })
                    .thenComposeAsync(
                            reached -> {
                                for (int segment : open) {
                                    if (!reached.contains(segment) || !copies.intact(segment)) {
                                        throw behind(segment);
                                    }
                                    level.put(segment, now);
                                }
                                return all();
                            },
                            executor);
        }

        private RuntimeException behind(int segment) {
            return Problem.retry(
                            Reason.STALE_READ,
                            RETRY_AFTER,
                            "this node's copy of segment %d is behind its owner, or is being replaced: try again in a"
                                    + " second, or ask another node",
                            segment)
                    .exception();
        }
    }

    /** Here too; each is asked about once. */
    private final class Possible {
        private final LookupQuery inquiry;
        private final Supplier<Set<Integer>> segments;
        private final long untilNanos;
        private final Set<Integer> asked = new TreeSet<>();
        private final Map<Integer, Long> level = new TreeMap<>();

        private Possible(LookupQuery inquiry, Supplier<Set<Integer>> segments, long untilNanos) {
            this.inquiry = inquiry;
            this.segments = segments;
            this.untilNanos = untilNanos;
        }

        private CompletableFuture<Map<Integer, Long>> all() {
            Set<Integer> next = new TreeSet<>(segments.get());
            next.add(META_SEGMENT);
            next.removeAll(asked);
            long now = System.nanoTime();
            if (next.isEmpty() || untilNanos - now <= 0) {
                return CompletableFuture.completedFuture(level);
            }
            asked.addAll(next);
            return ask(inquiry, next, untilNanos)
                    .thenComposeAsync(
                            reached -> {
                                // One that is known to be wrong may well be as far as its owner.
                                reached.stream().filter(copies::intact).forEach(segment -> level.put(segment, now));
                                return all();
                            },
                            executor);
        }
    }
}
