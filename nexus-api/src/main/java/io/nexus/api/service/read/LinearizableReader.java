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
 * Reads segments that this node leads, after proving that it still does: what it has applied then holds every write
 * that was answered before the question. Thread-safe; futures complete on the executor.
 */
final class LinearizableReader {
    private static final Logger LOG = LoggerFactory.getLogger(LinearizableReader.class);

    private final StoreReader reader;
    private final RaftGroupView groups;
    private final LeadershipCheck proof;
    private final Executor executor;

    LinearizableReader(StoreReader reader, RaftGroupView groups, LeadershipCheck proof, Executor executor) {
        this.reader = reader;
        this.groups = groups;
        this.proof = proof;
        this.executor = executor;
    }

    /**
     * @param confirmed false: this node does not, or not provably, lead the segment, or it was rebuilt and what was not found may
     *     come back; the rest means nothing then
     * @param poolOpen the pool that was asked for, or one that contains the address, is open in this segment
     * @param coverage of the write that was named, if it is one of this segment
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

    /** @param segments in which to look */
    record Asked(LookupQuery inquiry, Set<Integer> segments) {}

    /** One word for each segment. */
    CompletableFuture<List<Word>> read(LookupQuery inquiry, Set<Integer> segments) {
        return afterProof(segments, proven -> words(new Asked(inquiry, segments), proven));
    }

    /** The same for several inquiries, in their order. One that cannot be read has no words, and costs the others nothing. */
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
            LOG.atWarn().setCause(e).log("a lookup of another node cannot be read");
            return List.of();
        }
    }

    /** @param read hears for which segments this node may speak */
    private <T> CompletableFuture<T> afterProof(Set<Integer> segments, Function<Set<Integer>, T> read) {
        Map<Integer, CompletableFuture<Boolean>> proofs = new HashMap<>();
        segments.forEach(segment -> proofs.put(segment, prove(segment)));
        return CompletableFuture.allOf(proofs.values().toArray(CompletableFuture[]::new))
                .thenApplyAsync(done -> read.apply(proven(proofs)), executor);
    }

    private CompletableFuture<Boolean> prove(int segment) {
        return groups.group(segment).leaderReady() ? proof.confirm(segment) : CompletableFuture.completedFuture(false);
    }

    private static Set<Integer> proven(Map<Integer, CompletableFuture<Boolean>> proofs) {
        Set<Integer> proven = new HashSet<>();
        proofs.forEach((segment, proof) -> {
            if (proof.join()) {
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
            boolean isSettled = reader.isSettled(segment); // before the position: what came back is of then or earlier
            Position position = reader.position(segment);
            if (proven.contains(segment) && position != null) {
                confirmed.add(segment);
                positions.put(segment, position); // before the rows: they are of this position or later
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
