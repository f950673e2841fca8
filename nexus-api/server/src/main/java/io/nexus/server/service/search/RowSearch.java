package io.nexus.server.service.search;

import io.nexus.api.v1.SearchLease;
import io.nexus.api.v1.SearchMatch;
import io.nexus.cluster.replication.records.Records;
import io.nexus.crdt.records.Revision;
import io.nexus.server.service.access.CallContext;
import io.nexus.server.service.record.RecordKind;
import io.nexus.server.service.record.ScopedRecords;
import io.nexus.statemachine.model.Ids;
import io.nexus.statemachine.model.PoolEntry;
import io.nexus.statemachine.rows.AllocationRow;
import io.nexus.statemachine.rows.CutoffsRow;
import io.nexus.statemachine.rows.RowKeys;
import io.nexus.statemachine.rows.SubscriberHash;
import io.nexus.statemachine.storage.IndexRule;
import io.nexus.statemachine.storage.NodeStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One search through the rows and records in a caller's scope. It looks for whole values first, so that partial matches
 * cannot displace them. Only what is in the scope counts against a limit, so a result says nothing about other tenants.
 * Single-threaded; blocks on disk.
 */
final class RowSearch {
    static final int MATCHES_MAX = 50;
    static final int LEASES_MAX = IndexRule.CROWDED_ROWS;
    /** The rows that each of the two passes may read. */
    static final int ROWS_MAX = 100_000;

    private static final long[] NO_LINE_KEYS = {};

    private final SearchText text;
    private final SearchIndex index;
    private final NodeStore store;
    private final ScopedRecords records;
    private final CallContext context;
    private final Map<Integer, PoolEntry> pools = new LinkedHashMap<>();
    private final Map<List<String>, SearchMatch.Builder> matches = new LinkedHashMap<>();
    private int rowsLeft;
    private boolean isFull;
    private boolean hasMoreLeases;
    private boolean isIncomplete;

    /** @param pool null for a range of records */
    private record Candidate(
            BloomIndex.Range range, @Nullable PoolEntry pool) {}

    private record Row(
            PoolEntry pool,
            @SuppressWarnings("ArrayRecordComponent") byte[] key,
            Searchable values) {}

    RowSearch(SearchText text, SearchIndex index, NodeStore store, Records records, CallContext context) {
        this.text = text;
        this.index = index;
        this.store = store;
        this.records = new ScopedRecords(records, context.scope());
        this.context = context;
        context.directory().all().forEach(pool -> pools.put(pool.instance(), pool));
    }

    List<SearchMatch> run() {
        // The subscriber index finds an exact id even while the search index is being built.
        for (String id : Ids.spellings(text.text())) {
            rowsOf(id).forEach(row -> add(row, "subscriber_id", true));
            Searchable record = subscriberRecord(id);
            if (record != null) {
                match("SUBSCRIBER", record.subscriber(), "", record, "subscriber_id", true);
            }
        }
        pass(text.wholeTerms(), text::wholeField, true);
        pass(text.partTerms(), text::partField, false);
        return matches.values().stream().map(this::complete).toList();
    }

    /** Returns whether more subscribers or leases match than the result has. */
    boolean isTruncated() {
        return isFull || hasMoreLeases;
    }

    /** Returns whether the search stopped before it had read every candidate. */
    boolean isIncomplete() {
        return isIncomplete;
    }

    private void pass(List<long[]> terms, Function<Searchable, @Nullable String> fieldOf, boolean isExact) {
        rowsLeft = ROWS_MAX;
        for (Candidate candidate : terms.isEmpty() || isFull ? List.<Candidate>of() : candidates(terms)) {
            PoolEntry pool = candidate.pool;
            candidate.range.scan((key, values) -> {
                if (pool != null || context.scope().allowsIsp(values.isp())) {
                    rowsLeft--;
                    String field = fieldOf.apply(values);
                    if (field != null && pool != null) {
                        add(new Row(pool, key, values), field, isExact);
                    } else if (field != null) {
                        match("SUBSCRIBER", values.subscriber(), "", values, field, isExact);
                    }
                    for (Searchable party : values.secondParties(context.scope())) {
                        String partyField = fieldOf.apply(party);
                        if (partyField != null && pool != null) {
                            add(new Row(pool, key, party), partyField, isExact);
                        }
                    }
                }
                return !isFull && !isExhausted();
            });
            if (isFull || isExhausted()) {
                isIncomplete |= !isFull;
                return;
            }
        }
    }

    private boolean isExhausted() {
        return rowsLeft <= 0 || System.nanoTime() - context.deadlineNanos() > 0;
    }

    private List<Candidate> candidates(List<long[]> terms) {
        List<Candidate> candidates = new ArrayList<>();
        for (PoolEntry pool : pools.values()) {
            index.candidates(pool, terms).forEach(range -> candidates.add(new Candidate(range, pool)));
        }
        if (context.scope().allowsAnyIsp()) {
            // Session and device records name no ISP, so they are closed to a limited caller.
            String prefix = context.scope().isUnlimited() ? "" : RecordKind.SUBSCRIBER.key("");
            index.recordCandidates(prefix, terms).forEach(range -> candidates.add(new Candidate(range, null)));
        }
        candidates.sort(Comparator.comparing(candidate -> !candidate.range.isIndexed()));
        return candidates;
    }

    private void add(Row row, String field, boolean isExact) {
        if (row.values.subscriber().isEmpty()) { // a reservation for a MAC address or a DUID
            String address = SearchMatches.address(store, row.pool, RowKeys.unit(row.key));
            SearchMatch.Builder match =
                    match("ADDRESS", address, row.pool.spec().space(), row.values, field, isExact);
            if (match != null) {
                match.setPoolId(row.pool.spec().id());
            }
        } else if (!isReleased(row)) {
            SearchMatch.Builder match = match("SUBSCRIBER", row.values.subscriber(), "", row.values, field, isExact);
            if (match != null) {
                addLease(match, row);
            }
        }
    }

    /** Returns the new or existing match, or null if the result is full. */
    private SearchMatch.@Nullable Builder match(
            String kind, String id, String space, Searchable values, String field, boolean isExact) {
        List<String> key = List.of(kind, id, space);
        if (matches.size() == MATCHES_MAX && !matches.containsKey(key)) {
            isFull = true;
            return null;
        }
        return matches.computeIfAbsent(
                key,
                absent -> SearchMatches.of(kind, id, field, isExact)
                        .setSpace(space)
                        .setSource(values.source()));
    }

    private void addLease(SearchMatch.Builder match, Row row) {
        AllocationRow lease = row.values.lease();
        if (lease == null || (hasMoreLeases && match.getLeasesCount() == LEASES_MAX)) {
            return;
        }
        SearchLease found = SearchMatches.lease(store, row.pool, RowKeys.unit(row.key), lease, context.scope());
        if (match.getLeasesList().stream()
                .anyMatch(other -> other.getAddress().equals(found.getAddress())
                        && other.getPoolId().equals(found.getPoolId()))) {
            return;
        }
        if (match.getLeasesCount() == LEASES_MAX) {
            hasMoreLeases = true;
        } else {
            match.addLeases(found);
        }
    }

    /** Adds a subscriber's other leases and the customer's name. */
    private SearchMatch complete(SearchMatch.Builder match) {
        if (match.getKind().equals("SUBSCRIBER")) {
            rowsOf(match.getId()).stream().filter(row -> !isReleased(row)).forEach(row -> addLease(match, row));
            Searchable record = subscriberRecord(match.getId());
            match.setName(record == null ? "" : record.customerName());
        }
        return match.build();
    }

    /** Returns none for a name that many lines share, because the other lines belong to other customers. */
    private List<Row> rowsOf(String subscriber) {
        List<Row> rows = new ArrayList<>();
        store.holdings(SubscriberHash.of(subscriber), NO_LINE_KEYS, (segment, key, value) -> {
            PoolEntry pool = pools.get(RowKeys.instance(key));
            if (pool != null && rows.size() <= LEASES_MAX) {
                Searchable values = Searchable.ofRow(key, value);
                if (values.subscriber().equals(subscriber)) {
                    rows.add(new Row(pool, key.clone(), values));
                }
            }
        });
        return rows.size() > LEASES_MAX ? List.of() : rows;
    }

    private @Nullable Searchable subscriberRecord(String id) {
        Revision revision = records.get(RecordKind.SUBSCRIBER, id);
        return revision == null ? null : Searchable.ofRecord(revision);
    }

    /** Returns whether a release of its whole BNG has ended the row's allocation. */
    private boolean isReleased(Row row) {
        AllocationRow lease = row.values.lease();
        return lease != null
                && CutoffsRow.in(store.segment(row.pool.segment()), row.pool.instance())
                                .of(lease)
                        != null;
    }
}
