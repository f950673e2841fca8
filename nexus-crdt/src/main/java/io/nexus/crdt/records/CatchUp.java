package io.nexus.crdt.records;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Receives a bulk transfer of revisions from another replica's snapshot. Revisions are merged on arrival, but the
 * version vector advances only at the end and for all origins together, because a revision that was replaced at the
 * source is missing from its own origin's writes.
 */
public final class CatchUp {
    private static final int PAGE_SIZE = 256;

    private final RecordReplica replica;
    private final Kind kind;
    private final RecordState source;
    private final VersionVector initialVector;
    private final RecordCorrector corrector;
    private String lastKey = "";

    /** The kind of transfer. */
    public enum Kind {
        /** The source sends only the revisions that the receiver's version vector does not cover. */
        NEWS,
        /**
         * The source sends all revisions in key order. The receiver deletes a record that is absent although the
         * source's version vector covers its write.
         */
        ABSENCE,
        /**
         * The source sends all revisions, and the receiver deletes nothing. This kind is used when two replicas differ
         * and either may be wrong.
         */
        UNION,
        /** An intact replica sends all revisions in key order to a corrupt one. */
        CORRECTION
    }

    CatchUp(RecordReplica replica, Kind kind, RecordState source) {
        this.replica = replica;
        this.kind = kind;
        this.source = source;
        this.initialVector = replica.state().vector();
        this.corrector = new RecordCorrector(replica, source.vector());
    }

    /** Merges a chunk. Returns false if a timestamp is too far in the future; abort and retry later. */
    public boolean chunk(List<Revision> revisions, long nowMillis) {
        replica.pendingBatch().ahead(source.vector().join(source.ahead()));
        List<Revision> accepted = revisions.stream()
                .takeWhile(revision -> replica.clock().accepts(revision.hlc(), nowMillis))
                .toList();
        if (kind == Kind.ABSENCE && !accepted.isEmpty()) {
            deleteAbsent(
                    accepted.get(accepted.size() - 1).key(),
                    accepted.stream().map(Revision::key).collect(Collectors.toSet()));
        }
        for (Revision revision : accepted) {
            if (kind == Kind.CORRECTION) {
                // Only the gaps are scanned, because the local row of this key may be unreadable.
                deleteAbsent(revision.key(), Set.of());
                corrector.apply(revision, nowMillis);
            } else if (kind == Kind.UNION) {
                replica.mergeAnyway(revision, source.vector(), nowMillis);
            } else {
                replica.merge(revision, source.vector(), nowMillis);
            }
        }
        replica.commit(false);
        return accepted.size() == revisions.size();
    }

    /**
     * Completes the transfer after the last chunk.
     *
     * @return the revisions that this node durably rewrote. After a long absence or disk loss, its writes may be older
     *     than tombstones that the others have dropped. Rewriting them makes all replicas treat them alike.
     */
    public List<Revision> finish(long nowMillis) {
        List<Revision> rewritten = new ArrayList<>();
        if (kind == Kind.ABSENCE) {
            deleteAbsent(null, Set.of());
            replica.clock().observe(source.clock(), nowMillis);
            forEachUnknownToSource(
                    initialVector, lost -> rewritten.add(replica.write(lost.key(), lost.value(), nowMillis)));
        }
        if (kind == Kind.CORRECTION) {
            deleteAbsent(null, Set.of());
        }
        if (kind != Kind.NEWS) {
            replica.pendingBatch().collected(source.collected());
        }
        replica.pendingBatch().advance(source.vector());
        replica.commit(!rewritten.isEmpty());
        return rewritten;
    }

    private void forEachUnknownToSource(VersionVector localVector, Consumer<Revision> action) {
        try (RecordSnapshot snapshot = replica.store().snapshot()) {
            RecordSnapshot.Cursor cursor = snapshot.beyond(source.vector());
            for (List<Revision> page = cursor.next(PAGE_SIZE); !page.isEmpty(); page = cursor.next(PAGE_SIZE)) {
                page.stream()
                        .filter(revision -> localVector.covers(revision.dot()))
                        .forEach(action);
            }
        }
    }

    /**
     * Deletes the absent records after the last key. It commits each full page, so a long gap does not fill the heap.
     *
     * @param before the exclusive upper bound, which becomes the last key; null for none
     * @param present the keys in that range that the source has
     */
    private void deleteAbsent(@Nullable String before, Set<String> present) {
        List<Revision> page;
        String from = lastKey;
        do {
            page = replica.store().range(from, before, PAGE_SIZE);
            for (Revision local : page) {
                if (kind == Kind.CORRECTION) {
                    corrector.removeAbsent(local);
                } else if (!present.contains(local.key()) && source.vector().covers(local.dot())) {
                    replica.pendingBatch().replace(local, null);
                }
                from = local.key();
            }
            if (page.size() == PAGE_SIZE) {
                replica.commit(false);
            }
        } while (page.size() == PAGE_SIZE);
        if (before != null) {
            lastKey = before;
        }
    }
}
