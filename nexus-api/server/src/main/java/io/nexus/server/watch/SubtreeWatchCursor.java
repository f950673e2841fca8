package io.nexus.server.watch;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.server.watch.WatchEvent.Cause;
import io.nexus.server.watch.keyspace.ChangeSource;
import io.nexus.server.watch.keyspace.KeyPath;
import io.nexus.server.watch.keyspace.Subtree;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One watcher's cursor in a subtree with its own {@link ChangeSource}, such as the records. Serving thread only, except
 * that its scans are read on a bulk thread.
 */
final class SubtreeWatchCursor implements WatchCursor {
    private static final int MAX_VALUES_PER_PAGE = 256;
    /** The time to wait for changes that the watcher has seen on another node. After that they may be lost. */
    private static final long BEHIND_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Subtree subtree;
    private final ChangeSource source;
    private final List<List<String>> paths;
    private final LongSupplier nanoTime;
    private String position;
    private boolean mayHaveMore;
    private boolean behind;
    private long behindSinceNanos;
    private @Nullable Walk scan;
    private @Nullable MissedChangesScan missedChanges;

    /**
     * Creates a cursor at the source's current position.
     *
     * @param paths the watched paths, each including everything under it
     */
    SubtreeWatchCursor(Subtree subtree, ChangeSource source, List<List<String>> paths, LongSupplier nanoTime) {
        this.subtree = subtree;
        this.source = source;
        this.paths = paths;
        this.nanoTime = nanoTime;
        this.position = source.position();
    }

    String name() {
        return subtree.name();
    }

    boolean includesSessionRecords() {
        return paths.stream().anyMatch(subtree::includesSessionRecords);
    }

    void resume(String from) {
        position = from;
        mayHaveMore = true;
        behind = true;
        behindSinceNanos = nanoTime.getAsLong();
    }

    /** Signals that the source may have new changes. */
    void wake() {
        mayHaveMore = true;
    }

    @Override
    public void startSnapshot() {
        close();
        position = source.position(); // Taken first, so that a change during the walk is also sent as a change.
        mayHaveMore = true;
        behind = false;
        scan = new Walk(paths);
    }

    @Override
    public @Nullable Scan scan() {
        return scan == null ? missedChanges : scan;
    }

    @Override
    public void onScanFinished(long seq) {
        scan = null;
    }

    @Override
    public List<WatchChange> changes(int max) throws ResyncRequiredException {
        List<WatchChange> result = new ArrayList<>();
        MissedChangesScan open = missedChanges;
        if (open != null) {
            collect(open, result);
        }
        checkBehindTimeout();
        while (scan == null && missedChanges == null && mayHaveMore && result.size() < max) {
            ChangeSource.ReadResult reading = read(max);
            if (reading instanceof ChangeSource.Changes changes) {
                mayHaveMore = !changes.changes().isEmpty();
                collect(changes, result);
            } else if (reading instanceof ChangeSource.Differs differs) {
                missedChanges = new MissedChangesScan(differs.reader());
            }
        }
        return result;
    }

    private ChangeSource.ReadResult read(int max) throws ResyncRequiredException {
        ChangeSource.ReadResult reading = source.read(position, max);
        if (reading instanceof ChangeSource.Lost lost) {
            throw new ResyncRequiredException(Cause.TOO_OLD, lost.reason());
        }
        mayHaveMore = !(reading instanceof ChangeSource.Behind); // If it is behind, retry after the next wake-up.
        if (!mayHaveMore && !behind) {
            behindSinceNanos = nanoTime.getAsLong();
        }
        behind = !mayHaveMore;
        return reading;
    }

    /** Consumes the page that a bulk thread has read, if there is one. */
    private void collect(MissedChangesScan open, List<WatchChange> result) {
        ChangeSource.Changes read = open.read;
        open.read = null;
        if (read != null) {
            collect(read, result);
            if (read.changes().isEmpty()) {
                open.close();
                missedChanges = null;
            }
        }
    }

    private void collect(ChangeSource.Changes changes, List<WatchChange> result) {
        position = changes.next();
        changes.changes().stream().filter(this::isWatched).map(this::change).forEach(result::add);
    }

    private boolean isWatched(ChangeSource.KeyChange change) {
        return paths.stream()
                .anyMatch(path -> change.path().size() >= path.size()
                        && change.path().subList(0, path.size()).equals(path));
    }

    private WatchChange change(ChangeSource.KeyChange change) {
        String key = key(change.path());
        JsonNode current = change.json();
        JsonNode previous = change.previous();
        return new WatchChange(
                key,
                current == null ? null : new Watched.Json(key, current),
                current != null || previous == null ? null : new Watched.Json(key, previous));
    }

    private String key(List<String> path) {
        List<String> elements = new ArrayList<>(List.of(subtree.name()));
        elements.addAll(path);
        return new KeyPath(elements).toString();
    }

    @Override
    public boolean isPositioned() throws ResyncRequiredException {
        if (behind && mayHaveMore) {
            ChangeSource.ReadResult unused = read(1);
        }
        checkBehindTimeout();
        return scan == null && !behind;
    }

    private void checkBehindTimeout() throws ResyncRequiredException {
        if (behind && nanoTime.getAsLong() - behindSinceNanos > BEHIND_TIMEOUT_NANOS) {
            throw new ResyncRequiredException(
                    Cause.NODE_BEHIND, "This node does not have all the changes that the watcher has seen.");
        }
    }

    @Override
    public void addPositionTo(WatchTokenBuilder token) {
        token.setSubtreePosition(subtree.name(), position);
    }

    @Override
    public long lag() {
        return behind || missedChanges != null ? 1 : 0;
    }

    @Override
    public void close() {
        scan = null;
        if (missedChanges != null) {
            missedChanges.close();
            missedChanges = null;
        }
    }

    /**
     * Reads the changes missed by a watcher that resumes from another node or an earlier run. Its pages are empty: the
     * data is kept here and sent by {@link #changes}.
     */
    private static final class MissedChangesScan implements Scan {
        private final ChangeSource.DifferenceReader reader;
        private ChangeSource.@Nullable Changes read;

        MissedChangesScan(ChangeSource.DifferenceReader reader) {
            this.reader = reader;
        }

        @Override
        public @Nullable Page next() {
            read = reader.next();
            return read == null ? null : new Page(List.of(), 0, false);
        }

        @Override
        public void close() {
            reader.close();
        }
    }

    /** Reads the watched paths depth first. A page may be short or empty, which bounds the work per page. */
    private final class Walk implements Scan {
        private final Deque<PendingPath> pendingPaths = new ArrayDeque<>();

        /**
         * A path that remains to be read.
         *
         * @param after the page token for listing its children. If it is null, the path's own value is read first, and
         *     the children are listed only if there is none.
         */
        private record PendingPath(
                List<String> path, @Nullable String after) {}

        Walk(List<List<String>> paths) {
            paths.forEach(path -> pendingPaths.add(new PendingPath(path, null)));
        }

        @Override
        public Page next() {
            List<Watched> found = new ArrayList<>();
            PendingPath pending = pendingPaths.pollFirst();
            if (pending != null) {
                read(pending, found);
            }
            return new Page(found, 0, pendingPaths.isEmpty());
        }

        private void read(PendingPath pending, List<Watched> found) {
            String after = pending.after;
            if (after != null) {
                list(pending, after, found);
                return;
            }
            JsonNode value = subtree.get(pending.path).json();
            if (value != null) {
                found.add(new Watched.Json(key(pending.path), value));
            } else {
                pendingPaths.addFirst(new PendingPath(pending.path, ""));
            }
        }

        private void list(PendingPath pending, String after, List<Watched> found) {
            Subtree.Page page = subtree.list(pending.path, after, MAX_VALUES_PER_PAGE);
            String next = page.next();
            if (next != null) {
                pendingPaths.addFirst(new PendingPath(pending.path, next));
            }
            List<PendingPath> children = new ArrayList<>();
            for (Subtree.Child child : page.children()) {
                List<String> path = new ArrayList<>(pending.path);
                path.add(child.name());
                JsonNode json = child.json();
                if (json != null) {
                    found.add(new Watched.Json(key(path), json));
                } else {
                    children.add(new PendingPath(path, child.directory() ? "" : null));
                }
            }
            for (int i = children.size() - 1; i >= 0; i--) {
                pendingPaths.addFirst(children.get(i));
            }
        }

        @Override
        public void close() {
            // The walk holds no resources.
        }
    }
}
