package io.nexus.server.service.events;

import io.nexus.api.v1.ClusterEvent;
import io.nexus.api.v1.ListEventsRequest;
import io.nexus.api.v1.ListEventsResponse;
import io.nexus.api.v1.ListRefusalsRequest;
import io.nexus.api.v1.ListRefusalsResponse;
import io.nexus.api.v1.Refusal;
import io.nexus.cluster.common.concurrent.Futures;
import io.nexus.cluster.error.Problem;
import io.nexus.cluster.peer.v1.JournalEntries;
import io.nexus.cluster.peer.v1.JournalQuery;
import io.nexus.cluster.peer.v1.StoredEvent;
import io.nexus.server.service.RequestValidator;
import io.nexus.server.service.access.CallContext;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Lists the events and refusals of all nodes. It needs no quorum. Thread-safe; never blocks. Futures fail with a
 * {@code ProblemException}.
 */
public final class EventQueryService {
    private static final int DEFAULT_LIMIT = 100;
    private static final Duration PERIOD_MAX = Duration.ofDays(30);
    private static final int FILTER_CHARS_MAX = 256;
    private static final List<String> KINDS =
            Stream.of(EventKind.values()).map(EventKind::name).toList();

    private final JournalCollector collector;

    public EventQueryService(JournalCollector collector) {
        this.collector = collector;
    }

    public CompletableFuture<ListEventsResponse> events(ListEventsRequest request, CallContext context) {
        return Futures.guarded(() -> {
            int limit = limit(request.getLimit());
            validate(request.getPool(), request.getBng(), request.getSinceSeconds(), context);
            List<String> kinds = request.getKindsList().stream()
                    .map(kind -> kind.toUpperCase(Locale.ROOT))
                    .distinct()
                    .toList();
            if (!KINDS.containsAll(kinds)) {
                throw Problem.field("kind", "must be one of %s", String.join(", ", KINDS))
                        .exception();
            }
            JournalQuery.Builder query = JournalQuery.newBuilder()
                    .setEvents(request.toBuilder().clearKinds().addAllKinds(kinds));
            return collect(query, context).thenApply(journals -> {
                Map<String, List<StoredEvent>> byNode = new TreeMap<>();
                journals.byNode().forEach((node, entries) -> byNode.put(node, entries.getEventsList()));
                List<ClusterEvent> events = EventMerger.merge(byNode);
                return ListEventsResponse.newBuilder()
                        .addAllEvents(events.stream().limit(limit).toList())
                        .setTruncated(events.size() > limit)
                        .addAllMissingNodes(journals.missing())
                        .build();
            });
        });
    }

    public CompletableFuture<ListRefusalsResponse> refusals(ListRefusalsRequest request, CallContext context) {
        return Futures.guarded(() -> {
            int limit = limit(request.getLimit());
            validate(request.getPool(), request.getBng(), request.getSinceSeconds(), context);
            requireShort("subscriber", request.getSubscriber());
            return collect(JournalQuery.newBuilder().setRefusals(request), context)
                    .thenApply(journals -> {
                        List<Refusal> refusals = merge(journals.byNode().values());
                        return ListRefusalsResponse.newBuilder()
                                .addAllRefusals(refusals.stream()
                                        .limit(limit)
                                        .map(Remedies::addTo)
                                        .toList())
                                .setTruncated(refusals.size() > limit)
                                .addAllMissingNodes(journals.missing())
                                .build();
                    });
        });
    }

    private CompletableFuture<JournalCollector.Journals> collect(JournalQuery.Builder query, CallContext context) {
        return collector.collect(
                query.setCaller(JournalQueries.limitsOf(context.scope())).build(), context.deadlineNanos());
    }

    /** Only the node that received a request records its refusal, so the counts of the nodes add up. */
    private static List<Refusal> merge(Collection<JournalEntries> journals) {
        Map<List<String>, Refusal> merged = new LinkedHashMap<>();
        journals.stream()
                .flatMap(entries -> entries.getRefusalsList().stream())
                .sorted(Comparator.comparingLong(Refusal::getLastAtMs).reversed())
                .forEachOrdered(refusal -> merged.merge(
                        List.of(refusal.getSubscriberId(), refusal.getBng(), refusal.getPoolId(), refusal.getReason()),
                        refusal,
                        (newer, older) -> newer.toBuilder()
                                .setFirstAtMs(Math.min(newer.getFirstAtMs(), older.getFirstAtMs()))
                                .setCount(newer.getCount() + older.getCount())
                                .build()));
        return List.copyOf(merged.values());
    }

    /** Returns the limit that applies; 0 stands for the default. */
    public static int limit(long requested) {
        if (requested < 0 || requested > JournalQueries.LIMIT_MAX) {
            throw Problem.field("limit", "must be between 1 and %d", JournalQueries.LIMIT_MAX)
                    .exception();
        }
        return requested == 0 ? DEFAULT_LIMIT : (int) requested;
    }

    private static void validate(String pool, String bng, long sinceSeconds, CallContext context) {
        if (sinceSeconds < 0 || sinceSeconds > PERIOD_MAX.toSeconds()) {
            throw Problem.field("since", "must be between 1 second and %d days", PERIOD_MAX.toDays())
                    .exception();
        }
        requireShort("bng", bng);
        if (!pool.isEmpty()) {
            context.scope().requireTarget(RequestValidator.pool("pool", pool));
        }
    }

    private static void requireShort(String field, String filter) {
        if (filter.length() > FILTER_CHARS_MAX) {
            throw Problem.field(field, "must have at most %d characters", FILTER_CHARS_MAX)
                    .exception();
        }
    }
}
