package io.nexus.server.service.search;

import static io.nexus.cluster.common.concurrent.Futures.guarded;

import io.nexus.api.v1.SearchLease;
import io.nexus.api.v1.SearchMatch;
import io.nexus.api.v1.SearchResponse;
import io.nexus.cluster.replication.records.Records;
import io.nexus.server.service.Requests;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.directory.CatalogueDirectory;
import io.nexus.server.service.directory.SegmentPools;
import io.nexus.server.service.read.ReadPosition;
import io.nexus.server.service.read.ReplicaFreshness;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.Prefix;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Searches this node's replicas for one text. Thread-safe; never blocks, because the executor does the reading. Futures
 * fail with a {@code ProblemException}.
 */
public final class SearchService {
    private static final String NO_MATCH = "Nothing matches. You can search for a user name or a customer name, or for"
            + " at least three characters from the beginning of a word in it; for a whole MAC address, DUID, circuit id"
            + " or remote id; for an address or a prefix; or for a BNG, pool, pool group or ISP.";
    private static final String TRUNCATED = "More matches exist than are shown. Search for a more specific text.";
    private static final String INCOMPLETE = "Matches may be missing, because the search stopped early. The text is too"
            + " common, or this node's search index is still being built or lacks memory.";

    private final SearchIndex index;
    private final ReplicaFreshness replicas;
    private final CatalogueDirectory catalogue;
    private final Records records;
    private final Executor executor;

    /** The response without its {@code as_of}, and the positions of the replicas that it comes from. */
    public record Result(SearchResponse response, List<ReadPosition> asOf) {}

    public SearchService(
            SearchIndex index,
            ReplicaFreshness replicas,
            CatalogueDirectory catalogue,
            Records records,
            Executor executor) {
        this.index = index;
        this.replicas = replicas;
        this.catalogue = catalogue;
        this.records = records;
        this.executor = executor;
    }

    public CompletableFuture<Result> search(String typed, Requests.Freshness freshness, CallContext context) {
        return guarded(() -> {
            SearchText text = new SearchText(typed);
            return replicas.await(freshness, true, () -> segments(context), context.deadlineNanos())
                    .thenApplyAsync(caughtUp -> search(text, caughtUp, context), executor);
        });
    }

    /** Returns the leases of other subscribers whose addresses a session of this subscriber uses too. */
    public CompletableFuture<List<SearchLease>> leasesInConflictWith(String subscriber, CallContext context) {
        if (subscriber.isBlank()) {
            return CompletableFuture.completedFuture(List.of());
        }
        Collection<String> spellings = Ids.spellings(subscriber);
        return search(subscriber, Requests.Freshness.ANY, context)
                .thenApply(result -> result.response().getMatchesList().stream()
                        .filter(match -> match.getKind().equals("SUBSCRIBER") && spellings.contains(match.getId()))
                        .flatMap(match -> match.getLeasesList().stream())
                        .filter(lease -> !spellings.contains(lease.getSubscriberId()))
                        .toList());
    }

    private static Set<Integer> segments(CallContext context) {
        return SegmentPools.of(context.directory().all()).segmentsWithMeta();
    }

    private Result search(SearchText text, ReplicaFreshness caughtUp, CallContext context) {
        List<ReadPosition> asOf = ReplicaFreshness.select(caughtUp.positions(), segments(context));
        RowSearch rows = new RowSearch(text, index, replicas.store(), records, context);
        List<SearchMatch> found = rows.run();
        Prefix address = text.prefix();
        List<SearchMatch> matches =
                new ArrayList<>(new DirectorySearch(text, replicas.store()).run(catalogue, context));
        // A BNG that uses the API instead of RADIUS is known only from its allocations.
        found.stream()
                .flatMap(match -> match.getLeasesList().stream())
                .filter(lease -> text.isWhole(lease.getGatewayId()))
                .forEach(lease -> matches.add(SearchMatches.of("BNG", lease.getGatewayId(), "id", true)
                        .build()));
        found.stream().sorted(Comparator.comparing(SearchMatch::getId)).forEach(matches::add);
        matches.sort(Comparator.comparing((SearchMatch match) -> !match.getExact())
                .thenComparing(match -> !match.getId().equals(text.text())));
        Set<List<String>> seen = new HashSet<>();
        matches.removeIf(match -> !seen.add(List.of(match.getKind(), match.getId(), match.getSpace())));

        boolean isTruncated = rows.isTruncated() || matches.size() > RowSearch.MATCHES_MAX;
        boolean isIncomplete = rows.isIncomplete() && !rows.isTruncated();
        return new Result(
                SearchResponse.newBuilder()
                        .addAllMatches(matches.subList(0, Math.min(matches.size(), RowSearch.MATCHES_MAX)))
                        .setTruncated(isTruncated || isIncomplete)
                        .setNote(
                                isIncomplete ? INCOMPLETE : isTruncated ? TRUNCATED : matches.isEmpty() ? NO_MATCH : "")
                        .setQueriedAddress(address == null ? "" : SearchMatches.text(address))
                        .setAnsweredBy(replicas.selfId())
                        .build(),
                asOf);
    }
}
