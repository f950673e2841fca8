package io.nexus.server.watch;

import io.nexus.cluster.error.Problem;
import io.nexus.cluster.error.ProblemException;
import io.nexus.server.watch.WatchCursor.ResyncRequiredException;
import io.nexus.server.watch.WatchEvent.Cause;
import io.nexus.statemachine.model.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One open watch. It has a cursor in each segment and watched subtree of keys, and sends events while the transport is
 * ready. It queues nothing, so a slow watcher costs no memory. Serving thread only.
 *
 * <pre>
 * State      Entered by                         Sends
 * scanning   a new watch with a snapshot        pages of the snapshot, interleaved with changes
 * resuming   a resume token                     nothing until every cursor has reached the token
 * following  either of those; or a new watch    changes and resume tokens
 * ended      a timeout, refusal or cancel       nothing more
 * </pre>
 *
 * <p>A cursor that cannot continue without a gap causes a <em>resync</em>: the watcher is told that it has missed changes,
 * and would otherwise keep outdated entries. A changed scope causes one too, and is checked before every event, so that a
 * watcher receives nothing from a pool that it has lost.
 */
final class WatchSession {
    private static final int MAX_CHANGES_PER_EVENT = 256;
    /** After this many events, the other watchers get a turn. */
    private static final int MAX_EVENTS_PER_TURN = 16;

    private static final long PROGRESS_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long RESUME_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long SNAPSHOT_STALL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** A watcher that accepts nothing for this long is probably gone. */
    private static final long STALL_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(3);

    private static final long SNAPSHOT_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(10);

    final WatchFilter filter;
    final String transport;
    private final WatchSink sink;
    private final WatchLoop loop;
    private final int clusterHash;
    private final boolean wantsSnapshot;
    private final List<SegmentWatchCursor> segmentCursors;
    private final List<SubtreeWatchCursor> subtreeCursors;
    private final List<WatchCursor> cursors = new ArrayList<>();
    /** The positions from the resume token for segments that this node does not know yet. */
    private final Deque<WatchToken.SegmentPosition> unknownSegmentPositions = new ArrayDeque<>();

    private boolean scanning;
    private boolean positioned;
    private boolean fetching;
    private @Nullable WatchCursor pageCursor;
    private Scan.@Nullable Page page;
    private long lastProgressNanos = System.nanoTime();
    private long phaseStartNanos = System.nanoTime();
    private long lastReadyNanos = System.nanoTime();
    private boolean ended;

    WatchSession(
            Setup setup,
            WatchSink sink,
            WatchLoop loop,
            List<SegmentWatchCursor> segmentCursors,
            List<SubtreeWatchCursor> subtreeCursors) {
        this.filter = setup.filter;
        this.transport = setup.transport;
        this.clusterHash = setup.clusterHash;
        this.wantsSnapshot = setup.snapshot;
        this.sink = sink;
        this.loop = loop;
        this.segmentCursors = segmentCursors;
        this.subtreeCursors = subtreeCursors;
        cursors.addAll(segmentCursors);
        cursors.addAll(subtreeCursors);
    }

    /** The parameters of a watch. */
    record Setup(WatchFilter filter, boolean snapshot, String transport, int clusterHash) {}

    /* --------------- start --------------- */

    /**
     * Starts the watch.
     *
     * @param token the resume token, or null for a new watch
     */
    void begin(@Nullable WatchToken token) {
        try {
            if (token != null) {
                resume(token);
            } else if (wantsSnapshot) {
                snapshot();
            } else {
                segmentCursors.forEach(SegmentWatchCursor::startAtHead);
                positioned = true;
                sendProgress(System.nanoTime()); // Gives the client its first resume token.
            }
            flush();
        } catch (ResyncRequiredException e) {
            resync(e);
        }
    }

    /** Adds a cursor. Call it only before {@link #begin}. */
    void add(SegmentWatchCursor cursor) {
        segmentCursors.add(cursor);
        cursors.add(cursor);
    }

    /** Adds a cursor for a segment that this node learned of after the watch began. */
    void addNewSegment(SegmentWatchCursor cursor) {
        add(cursor);
        try {
            cursor.resume(
                    unknownSegmentPositions.isEmpty()
                            ? WatchToken.SegmentPosition.NONE
                            : unknownSegmentPositions.removeFirst());
        } catch (ResyncRequiredException e) {
            resync(e);
        }
    }

    private void resume(WatchToken token) throws ResyncRequiredException {
        if (token.clusterHash() != clusterHash) {
            throw new ResyncRequiredException(Cause.OTHER_CLUSTER, "The resume token belongs to another cluster.");
        }
        if (token.filterHash() != filter.hash()) {
            throw otherFilter();
        }
        for (SubtreeWatchCursor cursor : subtreeCursors) {
            String position = token.subtreePositions().get(cursor.name());
            if (position == null) {
                throw otherFilter();
            }
            cursor.resume(position);
        }
        List<WatchToken.SegmentPosition> positions = token.segmentPositions();
        for (int i = 0; i < segmentCursors.size(); i++) {
            segmentCursors.get(i).resume(i < positions.size() ? positions.get(i) : WatchToken.SegmentPosition.NONE);
        }
        positions.stream().skip(segmentCursors.size()).forEach(unknownSegmentPositions::add);
    }

    private static ResyncRequiredException otherFilter() {
        return new ResyncRequiredException(
                Cause.OTHER_FILTER, "The resume token belongs to a watch with another filter or scope.");
    }

    private void snapshot() {
        scanning = true;
        positioned = false;
        phaseStartNanos = System.nanoTime();
        page = null;
        pageCursor = null;
        unknownSegmentPositions.clear();
        cursors.forEach(WatchCursor::startSnapshot);
    }

    /* --------------- notifications --------------- */

    void addMatch(int stream, long seq) {
        segmentCursors.get(stream).addMatch(seq);
    }

    void onGap(int stream, Cause reason) {
        try {
            segmentCursors.get(stream).onGap(reason);
        } catch (ResyncRequiredException e) {
            resync(e);
        }
    }

    void wakeSubtreeCursors() {
        if (!subtreeCursors.isEmpty()) { // Every record write wakes all sessions.
            subtreeCursors.forEach(SubtreeWatchCursor::wake);
            flush();
        }
    }

    /* --------------- sending --------------- */

    /** Sends the available events while the transport is ready. */
    void flush() {
        try {
            int events = 0;
            boolean more = !ended;
            while (more && sink.ready() && events < MAX_EVENTS_PER_TURN) {
                more = sendNext();
                events += more ? 1 : 0;
            }
            if (events == MAX_EVENTS_PER_TURN) {
                loop.scheduleFlush(this);
            }
        } catch (ResyncRequiredException e) {
            resync(e);
        } catch (RuntimeException e) {
            loop.failSession(this, e);
        }
    }

    /** Sends or prepares the next event. Returns false if there is nothing to do now. */
    private boolean sendNext() throws ResyncRequiredException {
        if (filter.scope().refresh()) {
            ProblemException refusal = filter.scope().refusal();
            if (refusal == null) {
                throw new ResyncRequiredException(Cause.OTHER_FILTER, "The scope of this credential has changed.");
            }
            end(refusal.problem());
            return false;
        }
        if (!positioned && !scanning) {
            positioned = allPositioned();
            if (!positioned) {
                return false; // No segment may advance until all have reached the resume token.
            }
        }
        List<WatchChange> changes = new ArrayList<>();
        for (WatchCursor cursor : cursors) {
            if (changes.size() < MAX_CHANGES_PER_EVENT) {
                changes.addAll(cursor.changes(MAX_CHANGES_PER_EVENT - changes.size()));
            }
        }
        if (!changes.isEmpty()) {
            send(new WatchEvent.Changes(changes), changes.size());
            return true;
        }
        return sendPage();
    }

    private boolean sendPage() throws ResyncRequiredException {
        Scan.Page read = page;
        WatchCursor pageSource = pageCursor;
        if (read == null || pageSource == null) {
            return fetchOrFinish();
        }
        page = null;
        if (read.last()) {
            pageSource.onScanFinished(read.seq());
        }
        if (!read.values().isEmpty()) {
            send(new WatchEvent.Snapshot(read.values()), read.values().size());
        }
        return true;
    }

    /**
     * Requests the next page from a bulk thread. If no page is left, sends the end of the snapshot and returns true.
     */
    private boolean fetchOrFinish() throws ResyncRequiredException {
        if (fetching || page != null) {
            return false;
        }
        for (WatchCursor cursor : cursors) {
            Scan scan = cursor.scan();
            if (scan != null) {
                fetching = true;
                loop.readPage(this, cursor, scan);
                return false;
            }
        }
        if (!scanning || !allPositioned()) {
            return false;
        }
        return finish();
    }

    private boolean finish() {
        scanning = false;
        positioned = true;
        send(new WatchEvent.SnapshotEnd(), 1);
        return true;
    }

    /** Receives a page from a bulk thread. The page is null if it could not be read. */
    void onPageRead(WatchCursor cursor, Scan scan, Scan.@Nullable Page read) {
        fetching = false;
        if (ended) {
            return;
        }
        if (cursor.scan() == scan) {
            if (read == null) {
                end(Problem.of(Reason.STALE_READ, "A replica on this node is being replaced. Use another node."));
                return;
            }
            page = read;
            pageCursor = cursor;
        }
        flush();
    }

    private boolean allPositioned() throws ResyncRequiredException {
        for (WatchCursor cursor : cursors) {
            if (!cursor.isPositioned()) {
                return false;
            }
        }
        return unknownSegmentPositions.isEmpty();
    }

    private void send(WatchEvent event, int weight) {
        loop.metrics().sent(weight);
        sink.send(
                event,
                positioned
                        ? WatchTokenBuilder.of(cursors, segmentCursors.size()).encode(clusterHash, filter)
                        : "");
    }

    private void sendProgress(long now) {
        lastProgressNanos = now;
        send(new WatchEvent.Progress(loop.stalenessMillis(filter)), 1);
    }

    /* --------------- timeouts --------------- */

    /** Sends a periodic progress event, even on a busy watch, and ends a watch that has timed out. */
    void tick(long now) {
        if (ended) {
            return;
        }
        flush();
        if (ended) {
            return;
        }
        boolean ready = sink.ready();
        lastReadyNanos = ready ? now : lastReadyNanos;
        long stalled = now - lastReadyNanos;
        boolean hasOpenScan = cursors.stream().anyMatch(cursor -> cursor.scan() != null);
        if (positioned && now - lastProgressNanos > PROGRESS_INTERVAL_NANOS && ready && lag() == 0) {
            sendProgress(now);
        } else if (!positioned && !scanning && now - phaseStartNanos > RESUME_TIMEOUT_NANOS) {
            WatchEvent behind = new WatchEvent.Resync(
                    Cause.NODE_BEHIND, "This node has not caught up with the resume token. Use another node.", false);
            loop.metrics().resync(Cause.NODE_BEHIND);
            send(behind, 1);
            end(null);
        } else if ((hasOpenScan && stalled > SNAPSHOT_STALL_TIMEOUT_NANOS)
                || (scanning && now - phaseStartNanos > SNAPSHOT_TIMEOUT_NANOS)) {
            end(Problem.of(
                    Reason.OVERLOADED,
                    "The snapshot was read too slowly and was holding back this node's store. Read it faster."));
        } else if (stalled > STALL_TIMEOUT_NANOS) {
            end(Problem.of(Reason.OVERLOADED, "The watcher accepted no events for several minutes."));
        }
    }

    /** Returns the number of change sets that the watcher is behind this node, in its slowest segment. */
    long lag() {
        long maxLag = 0;
        for (WatchCursor cursor : cursors) {
            maxLag = Math.max(maxLag, cursor.lag());
        }
        return maxLag;
    }

    /* --------------- end --------------- */

    private void resync(ResyncRequiredException required) {
        if (ended) {
            return;
        }
        loop.metrics().resync(required.resyncCause());
        positioned = false;
        send(new WatchEvent.Resync(required.resyncCause(), String.valueOf(required.getMessage()), wantsSnapshot), 1);
        if (wantsSnapshot) {
            snapshot();
            loop.scheduleFlush(this);
        } else {
            end(null);
        }
    }

    void end(@Nullable Problem reason) {
        if (close()) {
            sink.end(reason);
        }
    }

    /** Releases the watch without notifying the sink. Returns false if it had already ended. */
    boolean close() {
        if (ended) {
            return false;
        }
        ended = true;
        cursors.forEach(WatchCursor::close);
        loop.remove(this);
        return true;
    }

    boolean includesSessionRecords() {
        return subtreeCursors.stream().anyMatch(SubtreeWatchCursor::includesSessionRecords);
    }
}
