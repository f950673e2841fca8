package io.nexus.server.admin.verify;

import io.nexus.api.v1.CopyComparison;
import io.nexus.api.v1.CopyDigest;
import io.nexus.api.v1.CopyPosition;
import io.nexus.api.v1.CopyState;
import io.nexus.api.v1.DigestsRequest;
import io.nexus.api.v1.DigestsResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * Compares the replicas of each segment while writes continue. It picks the highest position that all replicas have
 * reached, and asks each node for the digest that it had there. Single-threaded; blocks on the requests.
 */
final class ReplicaComparisons {
    private static final int MAX_ATTEMPTS = 5;
    private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Map<String, Function<DigestsRequest, DigestsResponse>> nodes;

    private final List<CopyComparison> compared = new ArrayList<>();
    private final Map<Integer, CopyComparison> unresolved = new TreeMap<>();

    /**
     * Prepares the comparison.
     *
     * @param nodes for each node id, a function that requests digests; its exceptions propagate
     */
    ReplicaComparisons(Map<String, Function<DigestsRequest, DigestsResponse>> nodes, Collection<Integer> segments) {
        this.nodes = nodes;

        segments.forEach(segment -> unresolved.put(segment, CopyComparison.getDefaultInstance()));
    }

    /** Returns the completed comparisons, ordered by segment. */
    List<CopyComparison> compared() {
        compared.sort((a, b) -> Integer.compare(a.getSegment(), b.getSegment()));
        return compared;
    }

    /** Returns the segments for which no common position was found, each with the last responses. */
    Map<Integer, CopyComparison> unresolved() {
        return unresolved;
    }

    void run() {
        for (int attempt = 0; attempt < MAX_ATTEMPTS && !unresolved.isEmpty(); attempt++) {
            if (attempt > 0) {
                LockSupport.parkNanos(RETRY_DELAY_NANOS);
            }
            attempt();
        }
    }

    private void attempt() {
        Map<Integer, CopyPosition> common = new TreeMap<>();
        nodes.forEach((node, requestDigests) ->
                requestDigests.apply(DigestsRequest.getDefaultInstance()).getCopiesList().stream()
                        .filter(replica -> unresolved.containsKey(replica.getSegment()))
                        .forEach(replica -> common.merge(
                                replica.getSegment(), position(replica), ReplicaComparisons::commonPosition)));
        if (common.isEmpty()) {
            return;
        }
        DigestsRequest request =
                DigestsRequest.newBuilder().addAllPositions(common.values()).build();
        Map<Integer, CopyComparison.Builder> responses = new TreeMap<>();
        nodes.forEach((node, requestDigests) -> {
            for (CopyState replica : requestDigests.apply(request).getCopiesList()) {
                responses
                        .computeIfAbsent(
                                replica.getSegment(),
                                segment -> comparison(Objects.requireNonNull(common.get(segment))))
                        .addCopies(replica.getCopy());
            }
        });
        responses.forEach((segment, comparison) -> {
            if (comparison.getCopiesList().stream()
                    .noneMatch(replica -> replica.getDigest().isEmpty())) {
                long distinctDigests = comparison.getCopiesList().stream()
                        .map(CopyDigest::getDigest)
                        .distinct()
                        .count();
                compared.add(comparison.setEqual(distinctDigests <= 1).build());
                unresolved.remove(segment);
            } else {
                unresolved.put(segment, comparison.build());
            }
        });
    }

    private static CopyComparison.Builder comparison(CopyPosition at) {
        return CopyComparison.newBuilder()
                .setSegment(at.getSegment())
                .setIncarnation(at.getIncarnation())
                .setSeq(at.getSeq());
    }

    private static CopyPosition position(CopyState replica) {
        return CopyPosition.newBuilder()
                .setSegment(replica.getSegment())
                .setIncarnation(replica.getCopy().getIncarnation())
                .setSeq(replica.getCopy().getSeq())
                .build();
    }

    /**
     * Returns the lower position of one incarnation. Of two incarnations it returns the newer, which all replicas will
     * reach.
     */
    private static CopyPosition commonPosition(CopyPosition a, CopyPosition b) {
        if (a.getIncarnation() != b.getIncarnation()) {
            return a.getIncarnation() > b.getIncarnation() ? a : b;
        }
        return a.getSeq() <= b.getSeq() ? a : b;
    }
}
