package io.nexus.server.service.read;

import io.nexus.cluster.membership.LeadershipCheck;
import io.nexus.cluster.membership.heartbeat.TermReports;
import io.nexus.cluster.peer.v1.TermReport;
import io.nexus.cluster.raft.RaftGroupView;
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
    private final RaftGroupView raftGroups;
    private final LeadershipCheck leadershipCheck;
    private final TermReports termReports;
    private final LookupThreads executor;

    LinearizableReader(ReadSources sources, LookupThreads executor) {
        this.reader = new StoreReader(sources.store(), sources.directory());
        this.raftGroups = sources.raftGroups();
        this.leadershipCheck = sources.leadershipCheck();
        this.termReports = sources.termReports();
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
    record LeaderResult(
            int segment,
            boolean confirmed,
            List<Allocation> allocations,
            int incarnation,
            long seq,
            boolean poolOpen,
            Coverage coverage) {
        static LeaderResult unconfirmed(int segment) {
            return new LeaderResult(segment, false, List.of(), 0, 0, false, Coverage.NOT_YET);
        }
    }

    /** A query and the segments to run it on. */
    record Request(LookupQuery query, Set<Integer> segments) {}

    /** Returns one result for each segment. */
    CompletableFuture<List<LeaderResult>> read(LookupQuery query, Set<Integer> segments) {
        return afterConfirmation(
                segments,
                TermReport.getDefaultInstance(),
                query.isPositionOnly(),
                led -> readSegments(new Request(query, segments), led));
    }

    /**
     * Runs several reads after one leadership confirmation, and returns their results in order. A read that throws
     * yields an empty list and does not affect the others.
     *
     * @param senderTerms the terms of the node that asks, which it read after all these reads had begun
     */
    CompletableFuture<List<List<LeaderResult>>> readAll(List<Request> all, TermReport senderTerms) {
        Set<Integer> segments = new TreeSet<>();
        all.forEach(request -> segments.addAll(request.segments));
        return afterConfirmation(
                segments,
                senderTerms,
                all.stream().allMatch(request -> request.query.isPositionOnly()),
                led -> all.stream()
                        .map(request -> readSegmentsOrEmpty(request, led))
                        .toList());
    }

    private List<LeaderResult> readSegmentsOrEmpty(Request request, Set<Integer> led) {
        try {
            return readSegments(request, led);
        } catch (RuntimeException e) {
            LOG.atWarn().setCause(e).log("Failed to serve a lookup for another node");
            return List.of();
        }
    }

    /**
     * @param read receives the segments whose leadership was confirmed
     */
    private <T> CompletableFuture<T> afterConfirmation(
            Set<Integer> segments, TermReport senderTerms, boolean isBarrier, Function<Set<Integer>, T> read) {
        Map<Integer, CompletableFuture<Boolean>> confirmations = new HashMap<>();
        segments.forEach(segment -> confirmations.put(segment, confirmLeadership(segment, senderTerms)));
        return CompletableFuture.allOf(confirmations.values().toArray(CompletableFuture[]::new))
                .thenApplyAsync(
                        done -> read.apply(confirmedSegments(confirmations)),
                        isBarrier ? executor::executeShared : executor);
    }

    private CompletableFuture<Boolean> confirmLeadership(int segment, TermReport senderTerms) {
        if (termReports.confirmsLeadership(segment, senderTerms)) {
            return CompletableFuture.completedFuture(true);
        }
        return raftGroups.group(segment).leaderReady()
                ? leadershipCheck.confirm(segment)
                : CompletableFuture.completedFuture(false);
    }

    private static Set<Integer> confirmedSegments(Map<Integer, CompletableFuture<Boolean>> confirmations) {
        Set<Integer> led = new HashSet<>();
        confirmations.forEach((segment, confirmation) -> {
            if (confirmation.join()) {
                led.add(segment);
            }
        });
        return led;
    }

    private List<LeaderResult> readSegments(Request request, Set<Integer> led) {
        LookupQuery query = request.query;
        Set<Integer> confirmed = new TreeSet<>();
        Set<Integer> recovering = new HashSet<>();
        Map<Integer, Position> positions = new HashMap<>();
        for (int segment : request.segments) {
            boolean isRecovered = reader.isRecovered(
                    segment); // before the position, so that the position covers every recovered allocation
            Position position = reader.position(segment);
            if (led.contains(segment) && position != null) {
                confirmed.add(segment);
                positions.put(segment, position); // before the rows, so that they are at least this new
                if (!isRecovered) {
                    recovering.add(segment);
                }
            }
        }
        Map<Integer, List<Allocation>> found = reader.read(query, confirmed);
        List<LeaderResult> results = new ArrayList<>();
        for (int segment : request.segments) {
            Position position = positions.get(segment);
            List<Allocation> allocations = found.getOrDefault(segment, List.of());
            results.add(
                    position == null || (allocations.isEmpty() && recovering.contains(segment))
                            ? LeaderResult.unconfirmed(segment)
                            : new LeaderResult(
                                    segment,
                                    true,
                                    allocations,
                                    position.incarnation(),
                                    position.seq(),
                                    reader.isPoolOpen(query, segment),
                                    reader.coverage(query, position)));
        }
        return results;
    }
}
