package io.nexus.api.service.read;

import io.nexus.api.cluster.LeadershipCheck;
import io.nexus.api.raft.RaftGroupView;
import io.nexus.crdt.Branches.Coverage;
import io.nexus.crdt.Position;
import io.nexus.statemachine.model.Allocation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the segments that this node leads, after a quorum has confirmed its leadership. The applied state then includes
 * every write that was acknowledged before the read began. Thread-safe; futures complete on the executor.
 */
final class LinearizableReader {
    private static final Logger LOG = LoggerFactory.getLogger(LinearizableReader.class);

    private final StoreReader reader;
    private final RaftGroupView groups;
    private final LeadershipCheck leadershipCheck;
    private final Executor executor;

    LinearizableReader(StoreReader reader, RaftGroupView groups, LeadershipCheck leadershipCheck, Executor executor) {
        this.reader = reader;
        this.groups = groups;
        this.leadershipCheck = leadershipCheck;
        this.executor = executor;
    }

    /**
     * The result of a leader read of one segment.
     *
     * @param confirmed false if this node could not confirm that it leads the segment, or if it found nothing in a
     *     rebuilt segment that may still regain allocations; the other fields are then meaningless
     * @param poolOpen whether the queried pool, or a pool that contains the queried address, is open in this segment
     * @param coverage whether the segment has the write of the query's token, if the token belongs to it
     */
    record Word(
            int segment,
            boolean confirmed,
            List<Allocation> allocations,
            int incarnation,
            long seq,
            boolean poolOpen,
            Coverage coverage) {
        static Word unconfirmed(int segment) {
            return new Word(segment, false, List.of(), 0, 0, false, Coverage.NOT_YET);
        }
    }

    /** A query and the segments to run it on. */
    record Asked(LookupQuery inquiry, Set<Integer> segments) {}

    /** Returns one result for each segment. */
    CompletableFuture<List<Word>> read(LookupQuery inquiry, Set<Integer> segments) {
        return afterProof(segments, proven -> words(new Asked(inquiry, segments), proven));
    }

    /**
     * Runs several reads after one leadership confirmation, and returns their results in order. A read that throws
     * yields an empty list and does not affect the others.
     */
    CompletableFuture<List<List<Word>>> readAll(List<Asked> all) {
        Set<Integer> segments = new TreeSet<>();
        all.forEach(asked -> segments.addAll(asked.segments));
        return afterProof(
                segments,
                proven -> all.stream().map(asked -> wordsOrNone(asked, proven)).toList());
    }

    private List<Word> wordsOrNone(Asked asked, Set<Integer> proven) {
        try {
            return words(asked, proven);
        } catch (RuntimeException e) {
            LOG.atWarn().setCause(e).log("Failed to serve a lookup for another node");
            return List.of();
        }
    }

    /**
     * @param read receives the segments whose leadership was confirmed
     */
    private <T> CompletableFuture<T> afterProof(Set<Integer> segments, Function<Set<Integer>, T> read) {
        Map<Integer, CompletableFuture<Boolean>> proofs = new HashMap<>();
        segments.forEach(segment -> proofs.put(segment, prove(segment)));
        return CompletableFuture.allOf(proofs.values().toArray(CompletableFuture[]::new))
                .thenApplyAsync(done -> read.apply(proven(proofs)), executor);
    }

    private CompletableFuture<Boolean> prove(int segment) {
        return groups.group(segment).leaderReady()
                ? leadershipCheck.confirm(segment)
                : CompletableFuture.completedFuture(false);
    }

    private static Set<Integer> proven(Map<Integer, CompletableFuture<Boolean>> proofs) {
        Set<Integer> proven = new HashSet<>();
        proofs.forEach((segment, confirmation) -> {
            if (confirmation.join()) {
                proven.add(segment);
            }
        });
        return proven;
    }

    private List<Word> words(Asked asked, Set<Integer> proven) {
        LookupQuery inquiry = asked.inquiry;
        Set<Integer> confirmed = new TreeSet<>();
        Set<Integer> unsettled = new HashSet<>();
        Map<Integer, Position> positions = new HashMap<>();
        for (int segment : asked.segments) {
            boolean isSettled = reader.isSettled(
                    segment); // before the position, so that the position covers every recovered allocation
            Position position = reader.position(segment);
            if (proven.contains(segment) && position != null) {
                confirmed.add(segment);
                positions.put(segment, position); // before the rows, so that they are at least this new
                if (!isSettled) {
                    unsettled.add(segment);
                }
            }
        }
        Map<Integer, List<Allocation>> found = reader.read(inquiry, confirmed);
        List<Word> words = new ArrayList<>();
        for (int segment : asked.segments) {
            Position position = positions.get(segment);
            List<Allocation> allocations = found.getOrDefault(segment, List.of());
            words.add(
                    position == null || (allocations.isEmpty() && unsettled.contains(segment))
                            ? Word.unconfirmed(segment)
                            : new Word(
                                    segment,
                                    true,
                                    allocations,
                                    position.incarnation(),
                                    position.seq(),
                                    reader.poolOpen(inquiry, segment),
                                    reader.coverage(inquiry, position)));
        }
        return words;
    }
}
