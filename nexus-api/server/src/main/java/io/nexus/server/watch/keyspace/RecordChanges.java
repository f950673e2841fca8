package io.nexus.server.watch.keyspace;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.cluster.common.concurrent.LazyResource;
import io.nexus.cluster.replication.records.RecordListener;
import io.nexus.cluster.replication.records.Records;
import io.nexus.crdt.records.Bookmark;
import io.nexus.crdt.records.Difference;
import io.nexus.crdt.records.RecentChanges;
import io.nexus.crdt.records.RecentChanges.Reach;
import io.nexus.crdt.records.RecordBatch;
import io.nexus.crdt.records.Revision;
import io.nexus.server.mapping.RecordJson;
import io.nexus.server.service.record.RecordService;
import io.nexus.statemachine.codec.MalformedBytesException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Provides the changes of the local records to watchers.
 *
 * <p>A position has the form {@code run.number.bookmark}. The number is valid only within one run of one node, and the
 * bookmark is valid on any node.
 */
final class RecordChanges implements RecordListener {
    private static final Pattern POSITION = Pattern.compile("([0-9a-z]{1,16})\\.([0-9]{1,18})\\.([A-Za-z0-9_-]*)");
    /** The prefix of a position that has only a bookmark. */
    private static final String NO_RUN = "0.0.";
    /**
     * A longer bookmark is omitted, and the position is then valid only on this node. The limit allows about two dozen
     * nodes that have ever written.
     */
    private static final int MAX_BOOKMARK_LENGTH = 300;

    private final Records records;
    private final String run;
    private final RecentChanges recent;
    private final List<Runnable> wakeCallbacks = new CopyOnWriteArrayList<>();
    private volatile @Nullable EncodedBookmark lastEncoded;

    /** Caches the most recently encoded bookmark, because most readers are at the same one. */
    private record EncodedBookmark(Bookmark bookmark, String text) {}

    /**
     * Starts listening. Must be called before the records change.
     *
     * @param run 1 to 16 lowercase letters and digits, unique for each start of a node
     */
    RecordChanges(Records records, String run) {
        this.records = records;
        this.run = run;
        this.recent = new RecentChanges(records.state());
        records.listen(this);
    }

    @Override
    public void changed(RecordBatch batch) {
        recent.add(batch);
        wakeCallbacks.forEach(Runnable::run);
    }

    /**
     * Returns the change source of one subtree. {@code paths} maps a record's key to its path, or to null if it is not
     * in the subtree.
     */
    ChangeSource of(Function<String, @Nullable List<String>> paths) {
        return new ChangeSource() {
            @Override
            public String position() {
                return text(recent.last());
            }

            @Override
            public ReadResult read(String after, int max) {
                return RecordChanges.this.read(after, max, paths);
            }

            @Override
            public void addWakeCallback(Runnable callback) {
                wakeCallbacks.add(callback);
            }

            @Override
            public void removeWakeCallback(Runnable callback) {
                wakeCallbacks.remove(callback);
            }
        };
    }

    private String text(RecentChanges.Place place) {
        return run + "." + place.number() + "." + text(place.bookmark());
    }

    private String text(Bookmark bookmark) {
        EncodedBookmark encoded = lastEncoded;
        if (encoded == null || !encoded.bookmark.equals(bookmark)) {
            String text = BookmarkText.encode(bookmark);
            encoded = new EncodedBookmark(bookmark, text.length() > MAX_BOOKMARK_LENGTH ? "" : text);
            lastEncoded = encoded;
        }
        return encoded.text;
    }

    private ChangeSource.ReadResult read(String after, int max, Function<String, @Nullable List<String>> paths) {
        Matcher position = POSITION.matcher(after);
        if (!position.matches()) {
            return new ChangeSource.Lost("The resume token has an invalid record position.");
        }
        if (position.group(1).equals(run)) {
            long number = Long.parseLong(position.group(2));
            RecentChanges.Part part = recent.after(number, key -> paths.apply(key) != null, max);
            if (part != null) {
                List<ChangeSource.KeyChange> changes = new ArrayList<>();
                part.changes().forEach(change -> add(changes, paths, change.key(), change.after(), change.before()));
                return new ChangeSource.Changes(changes, text(part.next()));
            }
        }
        return readFromBookmark(position.group(3), paths);
    }

    private ChangeSource.ReadResult readFromBookmark(String text, Function<String, @Nullable List<String>> paths) {
        try {
            Optional<Bookmark> from = BookmarkText.decode(text, recent.state().vector());
            Reach reach = from.map(recent::reach).orElse(Reach.NOT_YET);
            if (reach == Reach.YES) {
                return new ChangeSource.Differs(new MissedChanges(from.get(), paths));
            }
            return reach == Reach.NOT_YET
                    ? new ChangeSource.Behind()
                    : new ChangeSource.Lost("The records have changed too much since the resume token was issued.");
        } catch (MalformedBytesException e) {
            return new ChangeSource.Lost(
                    "The record position in the resume token is valid only on the node that issued it.");
        }
    }

    private static void add(
            List<ChangeSource.KeyChange> changes,
            Function<String, @Nullable List<String>> paths,
            String key,
            @Nullable Revision after,
            @Nullable Revision before) {
        List<String> path = paths.apply(key);
        if (path != null) {
            changes.add(new ChangeSource.KeyChange(path, json(after), json(before)));
        }
    }

    private static @Nullable JsonNode json(@Nullable Revision revision) {
        return revision == null || !revision.live() ? null : RecordJson.of(RecordService.view(revision));
    }

    /** Reads the changes missed by a watcher that resumes from another node or an earlier run. */
    private final class MissedChanges implements ChangeSource.DifferenceReader {
        private static final int PAGE_BYTES = 64 << 10;

        private final Function<String, @Nullable List<String>> paths;
        private final LazyResource<Difference> lazyDifference;
        private @Nullable List<ChangeSource.KeyChange> nextPage;

        MissedChanges(Bookmark from, Function<String, @Nullable List<String>> paths) {
            this.paths = paths;
            // Between two writes, the store matches the last entry of the recent changes.
            this.lazyDifference =
                    new LazyResource<>(() -> records.betweenWrites(() -> difference(from)), Difference::close);
        }

        private Optional<Difference> difference(Bookmark from) {
            return recent.reach(from) == Reach.YES
                    ? Optional.of(recent.difference(from, records.snapshot()))
                    : Optional.empty();
        }

        @Override
        public ChangeSource.@Nullable Changes next() {
            return lazyDifference.use(this::page);
        }

        /** Reads one page ahead, so that the last page can carry the final position. */
        private ChangeSource.Changes page(Difference difference) {
            List<ChangeSource.KeyChange> page = nextPage == null ? read(difference) : nextPage;
            List<ChangeSource.KeyChange> following = page.isEmpty() ? page : read(difference);
            nextPage = following;
            String next = following.isEmpty() ? text(difference.end()) : NO_RUN + text(difference.during());
            return new ChangeSource.Changes(page, next);
        }

        /** Returns the next page with changes in the subtree, or an empty list at the end. */
        private List<ChangeSource.KeyChange> read(Difference difference) {
            List<ChangeSource.KeyChange> changes = new ArrayList<>();
            List<Revision> page;
            do {
                page = difference.next(PAGE_BYTES);
                page.forEach(revision -> add(changes, paths, revision.key(), revision, null));
            } while (changes.isEmpty() && !page.isEmpty());
            return changes;
        }

        @Override
        public void close() {
            lazyDifference.close();
        }
    }
}
