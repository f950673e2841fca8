package io.nexus.crdt.records;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes another replica's revisions, from one of its snapshots. What arrives is merged at once, but counts only at the
 * end, for all origins together: a revision that was replaced at the source is not among those of its own origin.
 */
public final class CatchUp {
    private static final int PAGE_SIZE = 256;

    private final RecordReplica replica;
    private final Kind kind;
    private final RecordState source;
    private final VersionVector initialVector;
    private final RecordCorrector correction;
    private String lastKey = "";

    /** What the source sends. */
    public enum Kind {
        /** The revisions whose write the receiver does not have. */
        NEWS,
        /** All in the order of keys; what is absent, and was known to the source, was deleted. */
        ABSENCE,
        /** All, and nothing is deleted: the two were found to differ, and it is not known who is wrong. */
        UNION,
        /** All in the order of keys, from one whose rows are right to one whose rows are not. */
        CORRECTION
    }

    CatchUp(RecordReplica replica, Kind kind, RecordState source) {
        this.replica = replica;
        this.kind = kind;
        this.source = source;
        this.initialVector = replica.state().vector();
        this.correction = new RecordCorrector(replica, source.vector());
    }

    /** False if one is stamped too far in the future: give up, and come back later. */
    public boolean chunk(List<Revision> revisions, long nowMillis) {
        boolean accepted = true;
        replica.pendingBatch().ahead(source.vector().join(source.ahead()));
        for (Revision revision : revisions) {
            if (!replica.clock().accepts(revision.hlc(), nowMillis)) {
                accepted = false;
                break;
            }
            if (kind == Kind.ABSENCE || kind == Kind.CORRECTION) {
                deleteAbsent(revision.key());
                lastKey = revision.key();
            }
            if (kind == Kind.CORRECTION) {
                correction.apply(revision, nowMillis);
            } else if (kind == Kind.UNION) {
                replica.mergeAnyway(revision, nowMillis);
            } else {
                replica.merge(revision, nowMillis);
            }
        }
        replica.commit(false);
        return accepted;
    }

    /**
     * The source has sent all.
     *
     * @return what this node wrote again, durably. Writes of a node that was away for too long, or lost part of its disk,
     *     may be older than tombstones that the others dropped meanwhile: as new writes everybody takes them alike.
     */
    public List<Revision> finish(long nowMillis) {
        List<Revision> rewritten = new ArrayList<>();
        if (kind == Kind.ABSENCE) {
            deleteAbsent(null);
            replica.clock().observe(source.clock(), nowMillis);
            forEachUnknownToSource(
                    initialVector, lost -> rewritten.add(replica.write(lost.key(), lost.value(), nowMillis)));
        }
        if (kind == Kind.CORRECTION) {
            deleteAbsent(null);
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

    /** @param before null: all that is left */
    private void deleteAbsent(@Nullable String before) {
        List<Revision> page;
        String from = lastKey;
        do {
            page = replica.store().range(from, before, PAGE_SIZE);
            for (Revision local : page) {
                if (kind == Kind.CORRECTION) {
                    correction.removeAbsent(local);
                } else if (source.vector().covers(local.dot())) {
                    replica.pendingBatch().replace(local, null);
                }
                from = local.key();
            }
        } while (page.size() == PAGE_SIZE);
    }
}
