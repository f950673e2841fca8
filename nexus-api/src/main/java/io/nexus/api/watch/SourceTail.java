package io.nexus.api.watch;

import com.fasterxml.jackson.databind.JsonNode;
import io.nexus.api.watch.WatchEvent.Cause;
import io.nexus.api.watch.keyspace.ChangeSource;
import io.nexus.api.watch.keyspace.KeyPath;
import io.nexus.api.watch.keyspace.Subtree;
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
final class SourceTail implements WatchPart {
    private static final int PAGE_MAX = 256;
    /** The time to wait for changes that the watcher has seen on another node. After that they may be lost. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Subtree subtree;
    private final ChangeSource source;
    private final List<List<String>> paths;
    private final LongSupplier nanoTime;
    private String position;
    private boolean more;
    private boolean behind;
    private long behindNanos;
    private @Nullable Walk scan;
    private @Nullable Lacking lacking;

    /**
     * Creates a cursor at the source's current position.
     *
     * @param paths the watched paths, each including everything under it
     */
    SourceTail(Subtree subtree, ChangeSource source, List<List<String>> paths, LongSupplier nanoTime) {
        this.subtree = subtree;
        this.source = source;
        this.paths = paths;
        this.nanoTime = nanoTime;
        this.position = source.position();
    }

    String name() {
        return subtree.name();
    }

    void resume(String from) {
        position = from;
        more = true;
        behind = true;
        behindNanos = nanoTime.getAsLong();
    }

    /** Signals that the source may have new changes. */
    void woken() {
        more = true;
    }

    @Override
    public void snapshot() {
        close();
        position = source.position(); // Taken first, so that a change during the walk is also sent as a change.
        more = true;
        behind = false;
        scan = new Walk(paths);
    }

    @Override
    public @Nullable Scan scan() {
        return scan == null ? lacking : scan;
    }

    @Override
    public void scanned(long seq) {
        scan = null;
    }

    @Override
    public List<WatchChange> changes(int max) throws Fallen {
        List<WatchChange> told = new ArrayList<>();
        Lacking open = lacking;
        if (open != null) {
            take(open, told);
        }
        checkPatience();
        while (scan == null && lacking == null && more && told.size() < max) {
            ChangeSource.Reading reading = read(max);
            if (reading instanceof ChangeSource.Changes changes) {
                more = !changes.changes().isEmpty();
                take(changes, told);
            } else if (reading instanceof ChangeSource.Differs differs) {
                lacking = new Lacking(differs.rest());
            }
        }
        return told;
    }

    private ChangeSource.Reading read(int max) throws Fallen {
        ChangeSource.Reading reading = source.read(position, max);
        if (reading instanceof ChangeSource.Lost lost) {
            throw new Fallen(Cause.TOO_OLD, lost.why());
        }
        more = !(reading instanceof ChangeSource.Behind); // If it is behind, retry after the next wake-up.
        if (!more && !behind) {
            behindNanos = nanoTime.getAsLong();
        }
        behind = !more;
        return reading;
    }

    /** Consumes the page that a bulk thread has read, if there is one. */
    private void take(Lacking open, List<WatchChange> told) {
        ChangeSource.Changes read = open.read;
        open.read = null;
        if (read != null) {
            take(read, told);
            if (read.changes().isEmpty()) {
                open.close();
                lacking = null;
            }
        }
    }

    private void take(ChangeSource.Changes changes, List<WatchChange> told) {
        position = changes.next();
        changes.changes().stream().filter(this::wanted).map(this::change).forEach(told::add);
    }

    private boolean wanted(ChangeSource.KeyChange change) {
        return paths.stream()
                .anyMatch(path -> change.path().size() >= path.size()
                        && change.path().subList(0, path.size()).equals(path));
    }

    private WatchChange change(ChangeSource.KeyChange change) {
        String key = key(change.path());
        JsonNode now = change.json();
        JsonNode previous = change.previous();
        return new WatchChange(
                key,
                now == null ? null : new Watched.Plain(key, now),
                now != null || previous == null ? null : new Watched.Plain(key, previous));
    }

    private String key(List<String> path) {
        List<String> elements = new ArrayList<>(List.of(subtree.name()));
        elements.addAll(path);
        return new KeyPath(elements).toString();
    }

    @Override
    public boolean settled() throws Fallen {
        if (behind && more) {
            ChangeSource.Reading unused = read(1);
        }
        checkPatience();
        return scan == null && !behind;
    }

    private void checkPatience() throws Fallen {
        if (behind && nanoTime.getAsLong() - behindNanos > PATIENCE_NANOS) {
            throw new Fallen(Cause.NODE_BEHIND, "This node does not have all the changes that the watcher has seen.");
        }
    }

    @Override
    public void mark(TokenPlaces draft) {
        draft.source(subtree.name(), position);
    }

    @Override
    public long lag() {
        return behind || lacking != null ? 1 : 0;
    }

    @Override
    public void close() {
        scan = null;
        if (lacking != null) {
            lacking.close();
            lacking = null;
        }
    }

    /**
     * Reads the changes missed by a watcher that resumes from another node or an earlier run. Its pages are empty: the
     * data is kept here and sent by {@link #changes}.
     */
    private static final class Lacking implements Scan {
        private final ChangeSource.Rest rest;
        private ChangeSource.@Nullable Changes read;

        Lacking(ChangeSource.Rest rest) {
            this.rest = rest;
        }

        @Override
        public @Nullable Page next() {
            read = rest.next();
            return read == null ? null : new Page(List.of(), 0, false);
        }

        @Override
        public void close() {
            rest.close();
        }
    }

    /** Reads the watched paths depth first. A page may be short or empty, which bounds the work per page. */
    private final class Walk implements Scan {
        private final Deque<Step> steps = new ArrayDeque<>();

        /**
         * A path that remains to be read.
         *
         * @param after the page token for listing its children. If it is null, the path's own value is read first, and
         *     the children are listed only if there is none.
         */
        private record Step(List<String> path, @Nullable String after) {}

        Walk(List<List<String>> paths) {
            paths.forEach(path -> steps.add(new Step(path, null)));
        }

        @Override
        public Page next() {
            List<Watched> found = new ArrayList<>();
            Step step = steps.pollFirst();
            if (step != null) {
                read(step, found);
            }
            return new Page(found, 0, steps.isEmpty());
        }

        private void read(Step step, List<Watched> found) {
            String after = step.after;
            if (after != null) {
                list(step, after, found);
                return;
            }
            JsonNode own = subtree.get(step.path).json();
            if (own != null) {
                found.add(new Watched.Plain(key(step.path), own));
            } else {
                steps.addFirst(new Step(step.path, ""));
            }
        }

        private void list(Step step, String after, List<Watched> found) {
            Subtree.Page page = subtree.list(step.path, after, PAGE_MAX);
            String next = page.next();
            if (next != null) {
                steps.addFirst(new Step(step.path, next));
            }
            List<Step> below = new ArrayList<>();
            for (Subtree.Child child : page.children()) {
                List<String> path = new ArrayList<>(step.path);
                path.add(child.name());
                JsonNode json = child.json();
                if (json != null) {
                    found.add(new Watched.Plain(key(path), json));
                } else {
                    below.add(new Step(path, child.directory() ? "" : null));
                }
            }
            for (int i = below.size() - 1; i >= 0; i--) {
                steps.addFirst(below.get(i));
            }
        }

        @Override
        public void close() {
            // The walk holds no resources.
        }
    }
}
